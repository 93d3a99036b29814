// Runs servers as child processes of a launcher; the launcher decides about restarts. Rule: no
// child outlives its launcher. Each stops when its standard input closes, even after a SIGKILL.

import { setTimeout as sleep } from "node:timers/promises";
import { REQUEST_SIGNALS } from "./process_requests.ts";

const POLL_MS = 20;
/** Exit code of a process that SIGTERM killed before it had installed its handlers. */
const SIGTERM_CODE = 143;

type Variables = Readonly<Record<string, string>>;

/** A server process that shares this process's standard output and error. */
export class Child {
  readonly process: Deno.ChildProcess;
  /** Resolves when the process has exited. */
  readonly status: Promise<Deno.CommandStatus>;
  hasExited = false;
  /** The last write to the child's standard input. */
  #written: Promise<void> = Promise.resolve();

  /** Starts `deno` with `args`. */
  constructor(args: readonly string[], env: Variables, options: Deno.CommandOptions = {}) {
    this.process = new Deno.Command(Deno.execPath(), {
      ...options,
      args: [...args],
      env: { ...env, FELIX_STOP_WITH_STDIN: "true" },
      stdin: "piped",
    }).spawn();
    this.status = this.process.status.then(async (status) => {
      this.hasExited = true;
      await this.#written;
      await this.process.stdin.close().catch(() => {});
      return status;
    });
  }

  /**
   * Sends a signal, unless the process has exited. Windows would kill the process or refuse, so
   * there a stop or reload is sent as a line of input.
   */
  signal(signal: Deno.Signal): void {
    const isRequest = REQUEST_SIGNALS.some((name) => name === signal);
    try {
      if (!isRequest || Deno.build.os !== "windows") return this.process.kill(signal);
    } catch {
      // The process has already exited, or this system lacks the signal.
    }
    if (isRequest) this.#written = this.#written.then(() => this.#write(`${signal}\n`));
  }

  async #write(line: string): Promise<void> {
    if (this.hasExited) return;
    const writer = this.process.stdin.getWriter();
    await writer.write(new TextEncoder().encode(line)).catch(() => {});
    writer.releaseLock();
  }

  /** Waits for the JSON file that the server writes once it is ready; `null` if it exits first. */
  async read<Contents>(
    path: string,
    isCurrent: (contents: Contents) => boolean = () => true,
  ): Promise<Contents | null> {
    while (!this.hasExited) {
      const contents = await Deno.readTextFile(path).then(JSON.parse).catch(() => null);
      if (contents !== null && isCurrent(contents)) return contents;
      await sleep(POLL_MS);
    }
    return null;
  }
}

/** Thrown when a child is started during shutdown. */
class ShuttingDown extends Error {
  override readonly name = "ShuttingDown";
  readonly code = "shutting_down";
}

/**
 * Supervises child processes that stop together. With `inOrder`, the first child started stops
 * after all the others; otherwise all stop at once.
 */
export class Supervisor {
  readonly #end = Promise.withResolvers<number>();
  readonly #stop = new AbortController();
  /** Resolves after `stop`, when all children have exited, to the first nonzero exit code. */
  readonly ended = this.#end.promise;
  /** Aborted by `stop`. */
  readonly stopping = this.#stop.signal;
  /** The running children, the newest first. */
  #children: Child[] = [];
  #oldest: Child | undefined;
  #code = 0;

  constructor(readonly inOrder = false) {}

  /** Starts `deno` with `args`. @throws {ShuttingDown} after `stop` */
  start(args: readonly string[], env: Variables): Child {
    if (this.stopping.aborted) throw new ShuttingDown("the launcher is shutting down");
    // Detach the child, so that the terminal's Ctrl-C does not stop it out of order.
    const child = new Child(args, env, { detached: this.inOrder });
    this.#children.unshift(child);
    this.#oldest ??= child;
    void child.status.then(({ code }) => {
      this.#children = this.#children.filter((other) => other !== child);
      if (this.stopping.aborted && code !== SIGTERM_CODE) this.#code ||= code;
    });
    return child;
  }

  /** Stops the children; later calls do nothing. `code` is the exit code of the causing failure. */
  stop(code = 0): void {
    if (this.stopping.aborted) return;
    this.#code = code;
    this.#stop.abort();
    void this.#stopChildren();
  }

  async #stopChildren(): Promise<void> {
    while (this.#children.length > 0) {
      const draining = this.#draining();
      for (const child of draining) child.signal("SIGTERM");
      await Promise.all(draining.map(({ status }) => status));
    }
    this.#end.resolve(this.#code);
  }

  /** The children to stop now: with `inOrder`, the oldest only after all others have exited. */
  #draining(): Child[] {
    const others = this.#children.filter((child) => child !== this.#oldest);
    return this.inOrder && others.length > 0 ? others : this.#children;
  }

  /**
   * Actions for `ProcessRequests`. A repeated stop request sends another SIGTERM to the children
   * that are draining.
   */
  readonly actions = {
    stop: (): void => {
      if (!this.stopping.aborted) return this.stop();
      for (const child of this.#draining()) child.signal("SIGTERM");
    },
    reload: (): void => this.#children.forEach((child) => child.signal("SIGHUP")),
  };

  /** Waits `ms`; resolves early, to false, on `stop`. */
  pause(ms: number): Promise<boolean> {
    return sleep(ms, true, { signal: this.stopping }).catch(() => false);
  }
}
