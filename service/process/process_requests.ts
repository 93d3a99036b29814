// What tells a running server to stop or to look at its files again: signals, and the end of
// standard input where a launcher asked for it.

/** What a request does. */
export interface RequestActions {
  /** SIGTERM, SIGINT; a second one means to hurry. */
  stop(cause: string): void;
  /** SIGHUP. */
  reload(): void;
}

/** A repeat that comes sooner is the same request: whoever starts a process may hand on to it a
 * signal that its whole group got, as task runners do with Ctrl-C. */
const SAME_REQUEST_MS = 1000;

/** Calls `told` for each request, but not for repeats of one. `nowMs`: monotonic milliseconds. */
export function oncePerRequest(
  told: (cause: string) => void,
  nowMs: () => number = () => performance.now(),
): (cause: string) => void {
  let lastMs = -Infinity;
  return (cause) => {
    const now = nowMs();
    if (now - lastMs < SAME_REQUEST_MS) return;
    lastMs = now;
    told(cause);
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

/** Requests to this process from its start on: what comes before it can be done is done then. */
export class ProcessRequests {
  readonly #told = new AbortController();
  /** Stops listening. */
  readonly close: () => void;
  #cause: string | null = null;
  #actions: RequestActions | null = null;

  /** Listens at once. */
  constructor(stopWithStdin: boolean) {
    const stop = oncePerRequest((cause) => this.#stop(cause));
    this.close = onSignals({
      SIGINT: () => stop("SIGINT"),
      SIGTERM: () => stop("SIGTERM"),
      SIGHUP: () => this.#actions?.reload(),
    });
    if (stopWithStdin) void stdinEnded().then(() => stop("standard input ended"));
  }

  /** Aborted by the first request to stop: whatever waits should not wait on. */
  get toldToStop(): AbortSignal {
    return this.#told.signal;
  }

  /** Hands requests on, an early one included. */
  handle(actions: RequestActions): void {
    this.#actions = actions;
    if (this.#cause !== null) actions.stop(this.#cause);
  }

  #stop(cause: string): void {
    this.#cause ??= cause;
    this.#told.abort();
    this.#actions?.stop(cause);
  }
}

/** Resolves when standard input ends or breaks. */
async function stdinEnded(): Promise<void> {
  const bytes = new Uint8Array(256);
  try {
    while (await Deno.stdin.read(bytes) !== null) {
      // What a launcher writes means nothing.
    }
  } catch {
    // As good as its end.
  }
}
