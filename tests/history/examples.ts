// Builders of history entries for tests of the rules. By default a call takes one millisecond and
// succeeds; the last argument overrides fields. The stream is `s`, the cache `c`, and the group `g`
// of stream `s`.

import { assertEquals } from "@std/assert";
import { violationsOf } from "./checker.ts";
import type {
  Add,
  Append,
  Call,
  Claim,
  Count,
  Delivered,
  Entry,
  FinalLog,
  FinalRecord,
  Get,
  GroupSettings,
  Leadership,
  Poll,
  Put,
  Read,
  SeenRecord,
  Settle,
} from "./entry.ts";
import type { Rule } from "./violation.ts";

const call = (object: string, invokedMs: number): Call => ({
  client: "a",
  object,
  invokedMs,
  completedMs: invokedMs + 1,
  outcome: "ok",
});

/** Builds a history entry: an append that is acknowledged without an offset. */
export const append = (value: string, atMs: number, more: Partial<Append> = {}): Append => ({
  ...call("s", atMs),
  kind: "append",
  value,
  ...more,
});

/** One record per character of `values`, at consecutive offsets. */
export const seen = (values: string, first = 0): SeenRecord[] =>
  [...values].map((value, at) => ({ offset: first + at, value }));

/** Builds a history entry: a stream read that returned `values`, from offset `first` on. */
export const read = (
  values: string,
  first: number,
  atMs: number,
  more: Partial<Read> = {},
): Read => ({
  ...call("s", atMs),
  kind: "read",
  shard: 0,
  records: seen(values, first),
  ...more,
});

/** Builds a history entry: a subscriber received `values`, from offset `first` on. */
export const handed = (
  values: string,
  first: number,
  atMs: number,
  more: Partial<Delivered> = {},
): Delivered => ({
  ...call("s", atMs),
  kind: "handed",
  shard: 0,
  records: seen(values, first),
  ...more,
});

/** The final log of the stream: `values` from offset `base` on. */
export function log(values: string, base = 0): (FinalLog | FinalRecord)[] {
  const place = { object: "s", shard: 0 };
  return [
    { kind: "log", ...place, base, end: base + values.length },
    ...seen(values, base).map((record) => ({ kind: "record" as const, ...place, ...record })),
  ];
}

/** Builds a history entry: a cache put of `value` to the key `k`. */
export const put = (value: string, atMs: number, more: Partial<Put> = {}): Put => ({
  ...call("c", atMs),
  kind: "put",
  key: "k",
  value,
  ...more,
});

/** Builds a history entry: a cache get of the key `k` that returned `value`. */
export const get = (value: string | null, atMs: number, more: Partial<Get> = {}): Get => ({
  ...call("c", atMs),
  kind: "get",
  key: "k",
  value,
  ...more,
});

/** Builds a history entry: an increment of the counter `n`. */
export const add = (atMs: number, more: Partial<Add> = {}): Add => ({
  ...call("c", atMs),
  kind: "add",
  key: "n",
  ...more,
});

/** Builds a history entry: a read of the counter `n` that returned `sum`. */
export const count = (sum: number | null, atMs: number, more: Partial<Count> = {}): Count => ({
  ...call("c", atMs),
  kind: "count",
  key: "n",
  sum,
  ...more,
});

const ofGroup = { shard: 0, group: "g" };

/** Group settings: claims expire after 100 ms, and three attempts make a dead letter. */
export const group = (more: Partial<GroupSettings> = {}): GroupSettings => ({
  kind: "group",
  object: "s",
  ...ofGroup,
  start: 0,
  visibilityMs: 100,
  maxAttempts: 3,
  drained: false,
  ...more,
});

/** Builds a history entry: a poll that returned these `[offset, attempt]` pairs. */
export const poll = (
  claims: readonly (readonly [number, number])[],
  atMs: number,
  more: Partial<Poll> = {},
): Poll => ({
  ...call("s", atMs),
  ...ofGroup,
  kind: "poll",
  claims: claims.map(([offset, attempt]): Claim => ({ offset, attempt })),
  ...more,
});

/** Builds a history entry: a consumer settled the record at `offset` in the way `how`. */
export const settle = (
  how: Settle["how"],
  offset: number,
  atMs: number,
  more: Partial<Settle> = {},
): Settle => ({ ...call("s", atMs), ...ofGroup, kind: "settle", how, offset, ...more });

/** A leadership entry: `broker` became the shard's leader at `atMs`. */
export const leader = (broker: string, generation: number, atMs: number): Leadership => ({
  kind: "leadership",
  object: "s",
  shard: 0,
  broker,
  generation,
  assignedMs: atMs,
  openedMs: atMs + 10,
});

/** Fails if `history` has any violation. */
export function assertGood(...history: Entry[]): void {
  assertEquals(violationsOf(history), []);
}

/**
 * Fails unless `history` violates only `rule`, with minimal evidence: it reproduces the violation
 * by itself, but not with any entry removed.
 */
export function assertBreaks(rule: Rule, ...history: Entry[]): void {
  const violations = violationsOf(history);
  const rules = new Set(violations.map((violation) => violation.rule));
  assertEquals([...rules], [rule], violations.map(({ what }) => what).join("\n"));
  for (const { what, piece } of violations) {
    const isShownBy = (part: readonly Entry[]) =>
      violationsOf(part).some((found) => found.rule === rule && found.what === what);
    assertEquals(isShownBy(piece), true, `not reproduced by its evidence: ${what}`);
    const needless = piece.filter((entry) => isShownBy(piece.filter((other) => other !== entry)));
    assertEquals(needless, [], `needless for: ${what}`);
  }
}
