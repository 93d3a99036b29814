// Stop and reload requests to a running server: signals and, if the launcher opted in, standard
// input. There a line names a signal, since Windows cannot send one, and the end means a stop.

/** Handlers for stop and reload requests. */
export interface RequestActions {
  /** Called on SIGTERM or SIGINT; a second call asks for an immediate stop. */
  stop(cause: string): void;
  /** Called on SIGHUP. */
  reload(): void;
}

/**
 * A repeat within this time counts as the same request: a launcher may forward a signal that the
 * whole process group already received, as task runners do with Ctrl-C.
 */
const SAME_REQUEST_MS = 1000;

/** The signals that a launcher sends as a line of standard input. */
export const REQUEST_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/** A line of standard input that is longer than this names no signal. */
const MAX_LINE = 16;

/** Wraps `onRequest` to ignore quick repeats. `nowMs` returns monotonic milliseconds. */
export function oncePerRequest(
  onRequest: (cause: string) => void,
  nowMs: () => number = () => performance.now(),
): (cause: string) => void {
  let lastMs = -Infinity;
  return (cause) => {
    const now = nowMs();
    if (now - lastMs < SAME_REQUEST_MS) return;
    lastMs = now;
    onRequest(cause);
  };
}

/** Installs signal handlers; returns a function that removes them. */
export function onSignals(handlers: Partial<Record<Deno.Signal, () => void>>): () => void {
  const entries = Object.entries(handlers) as [Deno.Signal, () => void][];
  const installed = entries.filter(([signal, handler]) => {
    try {
      Deno.addSignalListener(signal, handler);
      return true;
    } catch {
      // Not every system has every signal.
      return false;
    }
  });
  return () => installed.forEach(([signal, handler]) => Deno.removeSignalListener(signal, handler));
}

/** Captures stop and reload requests from startup on; an early stop is deferred to `handle`. */
export class ProcessRequests {
  readonly #stopRequested = new AbortController();
  readonly close: () => void;
  #cause: string | null = null;
  #actions: RequestActions | null = null;

  /** Starts listening immediately. */
  constructor(stopWithStdin: boolean) {
    const stop = oncePerRequest((cause) => this.#stop(cause));
    const handlers = {
      SIGINT: () => stop("SIGINT"),
      SIGTERM: () => stop("SIGTERM"),
      SIGHUP: () => this.#actions?.reload(),
    };
    this.close = onSignals(handlers);
    if (!stopWithStdin) return;
    void readLines((line) => {
      for (const signal of REQUEST_SIGNALS) if (line === signal) handlers[signal]();
    }).then(() => stop("standard input ended"));
  }

  /** Aborted by the first stop request, to cancel pending waits. */
  get toldToStop(): AbortSignal {
    return this.#stopRequested.signal;
  }

  /** Sets the handlers, and replays a stop request that arrived earlier. */
  handle(actions: RequestActions): void {
    this.#actions = actions;
    if (this.#cause !== null) actions.stop(this.#cause);
  }

  #stop(cause: string): void {
    this.#cause ??= cause;
    this.#stopRequested.abort();
    this.#actions?.stop(cause);
  }
}

/** Calls `onLine` for each line of standard input; resolves when that ends or breaks. */
async function readLines(onLine: (line: string) => void): Promise<void> {
  const bytes = new Uint8Array(256);
  for (let rest = "";;) {
    const count = await Deno.stdin.read(bytes).catch(() => null);
    if (count === null) return;
    const lines = (rest + String.fromCharCode(...bytes.subarray(0, count))).split("\n");
    rest = lines.pop()!.slice(0, MAX_LINE);
    lines.forEach(onLine);
  }
}
