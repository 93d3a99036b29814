// Runs the broker's entry points as child processes for tests: collects their output, waits for
// their files, and always terminates them.

import { fileURLToPath } from "node:url";

/** The exit status and output of a process. */
export interface Finished {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface TestProcess {
  readonly pid: number;
  /** Everything printed on stdout so far. */
  stdout(): string;
  kill(signal: Deno.Signal): void;
  /** Resolves when the process has ended and its output is complete. */
  readonly finished: Promise<Finished>;
}

const DEADLINE_MS = 60_000;
const CONFIG = path("../../../deno.json");

/** Resolves a path relative to this folder. */
export function path(relative: string): string {
  return fileURLToPath(new URL(relative, import.meta.url));
}

/** Starts the module at `entry` with only the variables in `env` and those that Deno needs. */
export function start(
  entry: string,
  args: readonly string[],
  env: Readonly<Record<string, string>>,
): TestProcess {
  const inherited: Record<string, string> = {};
  // Keep `DENO_V8_FLAGS`: different V8 flags would invalidate the code cache that all tests share.
  for (const name of ["HOME", "PATH", "DENO_DIR", "DENO_V8_FLAGS", "TMPDIR"]) {
    const value = Deno.env.get(name);
    if (value !== undefined) inherited[name] = value;
  }
  const child = new Deno.Command(Deno.execPath(), {
    args: ["run", "--quiet", "--no-prompt", "-A", "--unstable-net", `--config=${CONFIG}`, entry]
      .concat(args),
    env: { ...inherited, ...env },
    clearEnv: true,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const out = collect(child.stdout);
  const err = collect(child.stderr);
  const finished = Promise.all([child.status, out.done, err.done]).then(([{ code }]) => ({
    code,
    stdout: out.text(),
    stderr: err.text(),
  }));
  return { pid: child.pid, stdout: out.text, kill: (signal) => child.kill(signal), finished };
}

/** Runs `entry` until it exits. */
export function run(
  entry: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Finished> {
  return start(entry, args, env).finished;
}

/** Polls until `probe` returns something other than `null`. */
export async function eventually<T>(
  what: string,
  probe: () => T | null | Promise<T | null>,
): Promise<T> {
  const until = Date.now() + DEADLINE_MS;
  for (;;) {
    const found = await probe();
    if (found !== null) return found;
    if (Date.now() > until) throw new Error(`gave up waiting: ${what}`);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

/** The JSON in `file`, or `null` while there is none. */
export function readJson(file: string): Record<string, unknown> | null {
  try {
    return JSON.parse(Deno.readTextFileSync(file));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
}

function collect(stream: ReadableStream<Uint8Array>): { text(): string; done: Promise<void> } {
  const decoder = new TextDecoder();
  let text = "";
  const done = (async () => {
    for await (const chunk of stream) text += decoder.decode(chunk, { stream: true });
  })();
  return { text: () => text, done };
}
