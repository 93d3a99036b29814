// The processes of a development cluster. Rule: all of them end with this process, and when one
// ends that the others cannot do without, so do they.

import { interruptibleSleep } from "../process/shutdown.ts";

const POLL_MS = 50;
/** Exit code of who ends by the signal, or passes on that its own processes did. */
const SIGTERM_CODE = 143;

/** A part of the cluster that ended before it served, or that refused what it was asked. */
export class ClusterFailed extends Error {
  override readonly name = "ClusterFailed";
  readonly code = "cluster_failed";
}

/** One of the processes. */
export interface ClusterProcess {
  readonly pid: number;
  /** Resolves when it has ended. */
  readonly status: Promise<Deno.CommandStatus>;
  /** What it writes to `path` once it serves; `null`: it has ended instead. */
  read<Contents>(path: string): Promise<Contents | null>;
}

export class ClusterProcesses {
  /** Resolves with the first exit code that is not 0, when all have ended. */
  readonly ended: Promise<number>;
  readonly #children = new Set<Deno.ChildProcess>();
  readonly #end = Promise.withResolvers<number>();
  readonly #stopping = new AbortController();
  #code = 0;

  constructor() {
    this.ended = this.#end.promise;
  }

  /** Whether they were asked to stop. */
  get isStopping(): boolean {
    return this.#stopping.signal.aborted;
  }

  /** Starts `deno` with these arguments. @throws {ClusterFailed} all are to stop */
  start(args: readonly string[], env: Readonly<Record<string, string>>): ClusterProcess {
    if (this.isStopping) throw new ClusterFailed("the cluster is stopping");
    const child = new Deno.Command(Deno.execPath(), {
      args: [...args],
      env: { ...env, FELIX_STOP_WITH_STDIN: "true" },
      // Held open for as long as this process lives: the child stops when it closes.
      stdin: "piped",
      stdout: "inherit",
      stderr: "inherit",
    }).spawn();
    this.#children.add(child);
    const status = child.status.then(async (status) => {
      await child.stdin.close().catch(() => {});
      this.#children.delete(child);
      if (this.isStopping) {
        // Who had not begun to listen to signals ends by ours, and that is no failure.
        if (status.code !== SIGTERM_CODE) this.#code ||= status.code;
        this.#endIfOver();
      }
      return status;
    });
    const isThere = () => this.#children.has(child);
    return { pid: child.pid, status, read: (path) => readFrom(path, isThere) };
  }

  /** Asks all of them to stop, unless they were; `code`: of the one whose end is the reason. */
  stop(code = 0): void {
    if (this.isStopping) return;
    this.#code = code;
    this.#stopping.abort();
    for (const child of this.#children) {
      try {
        child.kill("SIGTERM");
      } catch {
        // It has ended.
      }
    }
    this.#endIfOver();
  }

  #endIfOver(): void {
    if (this.#children.size === 0) this.#end.resolve(this.#code);
  }

  /** Resolves after `ms`, or as soon as all are to stop. */
  rest(ms: number): Promise<void> {
    return interruptibleSleep(ms, this.#stopping.signal);
  }

  /** Stops them when this process is told to stop. */
  stopOnSignals(): () => void {
    const stop = (): void => this.stop();
    const signals = ["SIGINT", "SIGTERM"] as const;
    for (const signal of signals) Deno.addSignalListener(signal, stop);
    return () => signals.forEach((signal) => Deno.removeSignalListener(signal, stop));
  }
}

async function readFrom<Contents>(path: string, isThere: () => boolean): Promise<Contents | null> {
  while (isThere()) {
    try {
      return JSON.parse(await Deno.readTextFile(path)) as Contents;
    } catch {
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
  }
  return null;
}
