// Judges a set of calls. Each check returns what is wrong, or `null`. Pure.

import type { Evidence, KindName } from "./calls.ts";

/** Latency may rise by this factor, and by `SLACK_MS`, about one wait for a shared fsync. */
const SLACK_FACTOR = 1.3;
const SLACK_MS = 15;

/** A call of the load. */
export interface Sample extends Evidence {
  readonly kind: KindName;
  readonly key: string;
  readonly number: number;
  readonly startMs: number;
  /** `Infinity` while the call is in flight. */
  endMs: number;
  error?: { readonly name: string; readonly outcomeUnknown: boolean };
}

export function median(values: readonly number[]): number {
  return Math.round(values.toSorted((one, other) => one - other)[values.length >> 1] ?? 0);
}

/** The median latency. A call that is still in flight counts with its age. */
export function latencyMs(samples: readonly Sample[], nowMs: number): number {
  return median(samples.map(({ startMs, endMs }) => Math.min(endMs, nowMs) - startMs));
}

export function failures(samples: readonly Sample[]): string | null {
  const errors = samples.flatMap(({ error }) => error?.name ?? []);
  if (errors.length === 0) return null;
  return `${errors.length} of ${samples.length} calls fail (${[...new Set(errors)].join(", ")})`;
}

/** Whether calls fail, or are slower than `usualMs` allows. */
export function degradation(
  samples: readonly Sample[],
  usualMs: number,
  nowMs: number,
): string | null {
  return failures(samples) ?? slowness(samples, usualMs, nowMs);
}

/** Whether the median call is slower than `usualMs` allows. */
export function slowness(
  samples: readonly Sample[],
  usualMs: number,
  nowMs: number,
): string | null {
  const tookMs = latencyMs(samples, nowMs);
  const isSlow = tookMs > SLACK_FACTOR * usualMs + SLACK_MS;
  return isSlow ? `calls take ${tookMs} ms instead of ${usualMs}` : null;
}

/**
 * The gets, of `samples` in call order, that began from `fromMs` on and had nothing to wait for.
 * A get waits for the writes of its key, and for each get of its key that is left out here.
 */
export function independentGets(samples: readonly Sample[], fromMs: number): Sample[] {
  const busyUntilMs = new Map<string, number>();
  return samples.filter(({ kind, key, startMs, endMs, error }) => {
    const untilMs = busyUntilMs.get(key) ?? -Infinity;
    if (kind === "get" && startMs >= fromMs && untilMs < startMs) return true;
    // Nothing shows when the broker has answered a write whose caller gave up.
    const answeredMs = kind !== "get" && error?.outcomeUnknown ? Infinity : endMs;
    busyUntilMs.set(key, Math.max(untilMs, answeredMs));
    return false;
  });
}

/** The calls, of `samples` in call order, that took effect before an earlier one. */
export function overtakers(samples: readonly Sample[]): Sample[] {
  const highest = new Map<string, bigint>();
  return samples.filter(({ position }) => {
    if (position === undefined) return false;
    const { sequence, value } = position;
    if (value <= (highest.get(sequence) ?? -1n)) return true;
    highest.set(sequence, value);
    return false;
  });
}

/**
 * The reads, of `samples` in call order, that returned neither the last successful put before them
 * nor a put whose outcome is unknown. Such a put may take effect late, or before a repeated read.
 */
export function wrongReads(samples: readonly Sample[]): Sample[] {
  const latest = new Map<string, number>();
  const inDoubt = samples.filter(({ kind, error }) => kind === "put" && error?.outcomeUnknown);
  const unknown = new Set(inDoubt.map(({ number }) => number));
  return samples.filter(({ kind, key, number, error, readFrom }) => {
    if (kind === "put" && error === undefined) latest.set(key, number);
    return readFrom !== undefined && readFrom !== (latest.get(key) ?? 0) && !unknown.has(readFrom);
  });
}
