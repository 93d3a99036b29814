// A server process for a test. It runs under the current Deno, its output is collected up to a
// limit, and it is stopped by its process id. A process that outlives its test is killed.

import { BROKER_V8_FLAGS } from "@felix/broker/launch";
import { fromBundle } from "./bundles.ts";
import { REPOSITORY_ROOT } from "./repository.ts";
import { poll, within } from "./poll.ts";
import { TEST_CONGESTION_CONTROL } from "./test_transport.ts";

/** A server that could not be started or did not stop. */
export class ServerFailed extends Error {
  override readonly name = "ServerFailed";
  readonly code = "server_failed";
}

export interface ServerProcessOptions {
  /** Module to run, a path from the root of the repository. */
  readonly module: string;
  /** Checkout of another release to run the module from, which is then never a bundle. */
  readonly root?: string | undefined;
  readonly args?: readonly string[];
  /** Extra variables; the caller's `FELIX_*` variables are not inherited. */
  readonly env?: Readonly<Record<string, string>>;
}

/** The exact arguments and environment of a process. */
export interface ServerPlan {
  /** Arguments of the `deno` executable. */
  readonly args: readonly string[];
  /** The process's complete environment. */
  readonly env: Readonly<Record<string, string>>;
}

/** Maximum characters of output retained per pipe; the oldest are dropped. */
const MAX_OUTPUT = 256 * 1024;

const SERVER_PERMISSIONS: readonly string[] = [
  "--unstable-net",
  "--allow-net",
  "--allow-read",
  "--allow-write",
  "--allow-env",
  "--allow-ffi",
  "--allow-sys",
  "--allow-run",
];

/** Flags that make a server report its memory. */
const MEMORY_PROBE: readonly string[] = ["--preload", import.meta.resolve("./memory_probe.ts")];

/** The caller's environment without its `FELIX_*` variables, plus `env`. */
export function cleanEnvironment(env: Readonly<Record<string, string>>): Record<string, string> {
  const inherited = Object.entries(Deno.env.toObject()).filter(([name]) =>
    !name.startsWith("FELIX_") && name !== "RUST_LOG"
  );
  if (TEST_CONGESTION_CONTROL === "bbr") inherited.push(["FELIX_QUIC_CONGESTION_CONTROL", "bbr"]);
  return { ...Object.fromEntries(inherited), ...env };
}

export class ServerProcess implements AsyncDisposable {
  readonly #child: Deno.ChildProcess;
  readonly #name: string;
  readonly #pipes: Promise<void>;
  #status: Deno.CommandStatus | null = null;
  /** The last 256 Ki characters of the process's standard output. */
  stdout = "";
  /** The last 256 Ki characters of the process's standard error. */
  stderr = "";

  /** Starts the process; `plan`, if given, overrides the options. */
  constructor({ module, root, args = [], env = {} }: ServerProcessOptions, plan?: ServerPlan) {
    this.#name = module;
    const flags = ["--quiet", ...SERVER_PERMISSIONS];
    if (module === "broker/main.ts") flags.push(BROKER_V8_FLAGS);
    const fromSource = plan?.args ?? ["run", ...flags, module, ...args];
    const command = root === undefined ? fromBundle(module, fromSource) : [...fromSource];
    if ("TEST_MEMORY_PROBE" in env) command.splice(1, 0, ...MEMORY_PROBE);
    this.#child = new Deno.Command(Deno.execPath(), {
      args: command,
      cwd: root ?? REPOSITORY_ROOT,
      clearEnv: true,
      env: { ...(plan?.env ?? cleanEnvironment(env)) },
      // Stdin stays open for the test's lifetime, since a broker can be set to stop when it closes.
      stdin: "piped",
      stdout: "piped",
      stderr: "piped",
    }).spawn();
    this.#pipes = this.#collect();
  }

  get pid(): number {
    return this.#child.pid;
  }

  /** The exit status; `null` while the process is running. */
  get status(): Deno.CommandStatus | null {
    return this.#status;
  }

  async #collect(): Promise<void> {
    const keep = (text: string, more: string): string => (text + more).slice(-MAX_OUTPUT);
    const read = async (pipe: ReadableStream<Uint8Array>, take: (text: string) => void) => {
      const decoder = new TextDecoder();
      for await (const chunk of pipe) take(decoder.decode(chunk, { stream: true }));
    };
    const [status] = await Promise.all([
      this.#child.status,
      read(this.#child.stdout, (text) => this.stdout = keep(this.stdout, text)),
      read(this.#child.stderr, (text) => this.stderr = keep(this.stderr, text)),
    ]);
    await this.#child.stdin.close().catch(() => {});
    this.#status = status;
  }

  /** Sends a signal, unless the process has exited. */
  signal(signal: Deno.Signal): void {
    if (this.#status !== null) return;
    try {
      Deno.kill(this.pid, signal);
    } catch (error) {
      if (!(error instanceof Deno.errors.NotFound) && !(error instanceof TypeError)) throw error;
    }
  }

  /** Waits until the process has exited and its output is collected. @throws {PollTimeout} */
  async ended(deadlineMs = 60_000): Promise<Deno.CommandStatus> {
    await within(this.#pipes, `the end of ${this.#name}`, deadlineMs);
    return this.#status!;
  }

  /**
   * Waits for the JSON file that the server writes once it is serving.
   *
   * @throws {ServerFailed} if the process exits first
   */
  async serving<File>(path: string, deadlineMs = 60_000): Promise<File> {
    const read = async (): Promise<File | "ended"> =>
      this.#status === null ? JSON.parse(await Deno.readTextFile(path)) : "ended";
    const file = await poll(read, { deadlineMs, what: `the start of ${this.#name}` });
    if (file !== "ended") return file;
    const output = this.stderr + this.stdout;
    throw new ServerFailed(`${this.#name} ended with ${this.#status!.code}: ${output}`);
  }

  /** Sends SIGTERM, waits for the process to exit and returns its exit code. */
  async stop(deadlineMs = 60_000): Promise<number> {
    this.signal("SIGTERM");
    return (await this.ended(deadlineMs)).code;
  }

  /** Closes the process's standard input, as its parent's exit would. */
  async endInput(): Promise<void> {
    await this.#child.stdin.close();
  }

  /** Sends SIGKILL and waits for the process to exit. */
  async kill(): Promise<void> {
    this.signal("SIGKILL");
    await this.ended();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.kill();
  }
}
