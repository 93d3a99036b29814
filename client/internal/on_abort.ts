// Ties what stays open, such as a subscription, to its caller's signal. Rule: the listener is
// removed at the end, because one signal may outlive many subscriptions.

/** Calls `close` when `signal` fires, or now if it has. Returns a function that stops listening. */
export function onAbort(signal: AbortSignal | undefined, close: () => void): () => void {
  if (signal?.aborted) close();
  else signal?.addEventListener("abort", close, { once: true });
  return () => signal?.removeEventListener("abort", close);
}
