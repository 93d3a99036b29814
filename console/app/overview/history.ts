// The points of live charts. Rule: only the last few minutes are retained.

const HISTORY_MS = 10 * 60_000;

/** Chart values at one moment; `null` means not known yet. */
export type Point<Name extends string> =
  & { readonly atMs: number }
  & Readonly<Record<Name, number | null>>;

/** Returns `points` with `next` appended and expired points removed. */
export function extended<Each extends { readonly atMs: number }>(
  points: readonly Each[],
  next: Each,
): Each[] {
  return [...points.filter(({ atMs }) => atMs > next.atMs - HISTORY_MS), next];
}
