// The points of live charts. Rule: only the last few minutes are retained.

const HISTORY_MS = 10 * 60_000;

/** Chart values at one moment; `null` means not known yet. */
export type Point<Name extends string> =
  & { readonly atMs: number }
  & Readonly<Record<Name, number | null>>;

/** `points` with `next` after them, and without those that are too old. */
export function extended<Each extends { readonly atMs: number }>(
  points: readonly Each[],
  next: Each,
): Each[] {
  return [...points.filter(({ atMs }) => atMs > next.atMs - HISTORY_MS), next];
}
