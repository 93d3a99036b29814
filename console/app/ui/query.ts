// Data that a view loads and refreshes. Rules: one request at a time, none while the tab is hidden,
// and the last answer stays on screen when a refresh fails.

import { useEffect, useMemo, useState } from "preact/hooks";

/** The state of one load. */
export interface Query<Data> {
  /** The latest result; `undefined` until the first load succeeds. */
  readonly data: Data | undefined;
  /** Why the last attempt failed. */
  readonly error: Error | undefined;
  /** Reloads immediately. */
  readonly reload: () => void;
}

const RETRY_MS = 5000;

/**
 * Calls `load` when `inputs` change, after a failure, and `everyMs` after each result. Periodic
 * reloading stops if `everyMs` is `null` or `isFinal` accepts the result. The signal of `load`
 * aborts once its result is no longer wanted.
 */
export function useQuery<Data>(
  load: (signal: AbortSignal) => Promise<Data>,
  inputs: readonly unknown[],
  everyMs: number | null | ((data: Data) => number) = 5000,
  isFinal?: (data: Data) => boolean,
): Query<Data> {
  const subject = useMemo(() => ({}), inputs);
  const [state, setState] = useState<{ subject?: object; data?: Data | undefined; error?: Error }>(
    {},
  );
  const [round, setRound] = useState(0);
  useEffect(() => {
    const stop = new AbortController();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const run = async (): Promise<void> => {
      if (document.hidden) {
        return document.addEventListener("visibilitychange", run, {
          once: true,
          signal: stop.signal,
        });
      }
      const outcome = await load(stop.signal).then(
        (data) => ({ data }),
        (error: Error) => ({ error }),
      );
      if (stop.signal.aborted) return;
      setState((last) => ({
        subject,
        data: last.subject === subject ? last.data : undefined,
        ...outcome,
      }));
      if ("data" in outcome && isFinal?.(outcome.data)) return;
      const pauseMs = typeof everyMs !== "function"
        ? everyMs
        : "data" in outcome
        ? everyMs(outcome.data)
        : null;
      const againMs = "error" in outcome ? Math.min(pauseMs ?? RETRY_MS, RETRY_MS) : pauseMs;
      if (againMs !== null) timer = setTimeout(run, againMs);
    };
    void run();
    return () => {
      stop.abort();
      clearTimeout(timer);
    };
  }, [subject, round]);
  const { data, error } = state.subject === subject ? state : {};
  return { data, error, reload: () => setRound((last) => last + 1) };
}
