// The harness's side of its child processes: start, JSON-line exchange, CPU time, memory, stop.
// Rule: a child is stopped by ending its stdin and, if that does not help, by its own pid.

import type { LoadCommand } from "./cell.ts";
import { linesOf } from "./worker.ts";

/** A child that could not be started, failed, or answered with an error. */
export class ChildFailed extends Error {
  override readonly name = "ChildFailed";
  readonly code = "child_failed";
}

export interface ChildOptions {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
  readonly cwd?: string;
  /** Discards the child's output; used for third-party servers. */
  readonly quiet?: boolean;
  /** User id to run the child as; defaults to that of the harness. */
  readonly uid?: number;
  readonly gid?: number;
}

const STOP_WAIT_MS = 5000;
/** Clock ticks per second in /proc/PID/stat; 100 on every Linux that Deno runs on. */
const TICKS_PER_SECOND = 100;

/** The Deno config that maps the other systems' client packages, which deno.json leaves out. */
const CONFIG = new URL("bench.json", import.meta.url).pathname;

/** Arguments of `deno` that run a TypeScript module of this folder. */
export function moduleArguments(module: string, args: readonly string[]): string[] {
  const flags = ["run", "--quiet", "--no-check", "--unstable-net", "-A", `--config=${CONFIG}`];
  return [...flags, new URL(module, import.meta.url).pathname, ...args];
}

export class Child implements AsyncDisposable {
  readonly #process: Deno.ChildProcess;
  readonly #lines: AsyncGenerator<string>;
  readonly #input: WritableStreamDefaultWriter<Uint8Array>;
  #stopped = false;

  constructor(options: ChildOptions) {
    this.#process = new Deno.Command(options.command, {
      args: [...options.args],
      env: { ...options.env },
      ...(options.cwd === undefined ? {} : { cwd: options.cwd }),
      ...(options.uid === undefined ? {} : { uid: options.uid }),
      ...(options.gid === undefined ? {} : { gid: options.gid }),
      stdin: "piped",
      stdout: "piped",
      stderr: options.quiet === true ? "null" : "inherit",
    }).spawn();
    this.#lines = linesOf(this.#process.stdout);
    this.#input = this.#process.stdin.getWriter();
  }

  /** Starts a TypeScript module of this folder under the running Deno. */
  static module(module: string, args: readonly string[] = []): Child {
    return new Child({ command: Deno.execPath(), args: moduleArguments(module, args) });
  }

  get pid(): number {
    return this.#process.pid;
  }

  /** The next line that is a JSON object. @throws {ChildFailed} when the child ends first */
  async answer<T>(): Promise<T> {
    for (;;) {
      const { value, done } = await this.#lines.next();
      if (done) throw new ChildFailed(`process ${this.pid} ended without an answer`);
      if (!value.startsWith("{")) continue;
      const answer = JSON.parse(value) as T & { error?: string };
      if (answer.error !== undefined) throw new ChildFailed(answer.error);
      return answer;
    }
  }

  /** Sends a command and waits for its answer. */
  async ask<T>(command: LoadCommand | Readonly<Record<string, unknown>>): Promise<T> {
    await this.#input.write(new TextEncoder().encode(JSON.stringify(command) + "\n"));
    return await this.answer<T>();
  }

  /** CPU time used so far in microseconds (user and system, all threads). */
  cpuMicroseconds(): number {
    return cpuMicroseconds(this.pid);
  }

  residentBytes(): number {
    return residentBytes(this.pid);
  }

  /** Ends the child and waits for it. */
  async stop(): Promise<void> {
    if (this.#stopped) return;
    this.#stopped = true;
    await this.#input.close().catch(() => {});
    const timer = setTimeout(() => this.#kill("SIGKILL"), STOP_WAIT_MS);
    await this.#process.status;
    clearTimeout(timer);
    await this.#lines.return(undefined).catch(() => {});
    // A generator that never started has not closed the pipe.
    await this.#process.stdout.cancel().catch(() => {});
  }

  /** Sends `signal`; a child that has ended is left alone. */
  #kill(signal: Deno.Signal): void {
    try {
      this.#process.kill(signal);
    } catch { /* it has ended */ }
  }

  /** Ends a child that does not watch its stdin, with a signal. */
  async terminate(signal: Deno.Signal = "SIGTERM"): Promise<void> {
    this.#kill(signal);
    await this.stop();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.stop();
  }
}

/** CPU time of process `pid` in microseconds (all threads); 0 if /proc is missing. */
export function cpuMicroseconds(pid: number): number {
  const text = readProc(`/proc/${pid}/stat`);
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  const ticks = Number(fields[11] ?? 0) + Number(fields[12] ?? 0);
  return ticks * (1_000_000 / TICKS_PER_SECOND);
}

/** Resident bytes of process `pid`; 0 where /proc is missing. */
export function residentBytes(pid: number): number {
  const match = /VmRSS:\s+(\d+) kB/.exec(readProc(`/proc/${pid}/status`));
  return Number(match?.[1] ?? 0) * 1024;
}

/** The most resident bytes that process `pid` has had; 0 where /proc is missing. */
export function peakResidentBytes(pid: number): number {
  const match = /VmHWM:\s+(\d+) kB/.exec(readProc(`/proc/${pid}/status`));
  return Number(match?.[1] ?? 0) * 1024;
}

/**
 * Returns the text of a `/proc` file, or "" if it is missing. Uses `cat`, because Deno requires all
 * permissions to read `/proc` directly.
 */
export function readProc(path: string): string {
  try {
    const { stdout } = new Deno.Command("cat", { args: [path], stderr: "null" }).outputSync();
    return new TextDecoder().decode(stdout);
  } catch {
    return "";
  }
}
