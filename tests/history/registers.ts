// Checks that cache keys are linearizable registers (R7, spec/cluster-tests.md §4.6). Every value
// is written once, so each read identifies its write, and one sort decides a key (Gibbons and
// Korach, "Testing shared memories", §4).

import type { Get, History, Put } from "./entry.ts";
import { countBelow, groupBy } from "./real_time.ts";
import { pieceOf, type Violation } from "./violation.ts";

/** A write and all reads that saw it. No other write of the key may take effect between them. */
interface Cluster {
  readonly value: string | null;
  /** The put that wrote `value`; `null` for the key's initial, absent state. */
  readonly put: Put | null;
  /** The earliest end of a call that wrote or read this value, which was written by then. */
  firstEndMs: number;
  firstEnded: Put | Get | null;
  /** The latest start of a call that wrote or read this value, which was still current then. */
  lastBeginMs: number;
  lastBegun: Put | Get | null;
}

/** Checks R7 (linearizability), and R5 and R6 for the values that were read. */
export function* brokenRegisters(history: History): Generator<Violation> {
  const weak = new Set<string>();
  const calls: (Put | Get)[] = [];
  const writers = new Map<string, Put>();
  for (const entry of history) {
    if (entry.kind === "leader only") weak.add(entry.object);
    else if (entry.kind === "put") {
      writers.set(entry.value, entry);
      calls.push(entry);
    } else if (entry.kind === "get" && entry.outcome === "ok") calls.push(entry);
  }
  const keys = groupBy(calls, ({ object, key }) => `${object} ${key}`);
  for (const ofKey of keys.values()) {
    const clusters = new Map<string | null, Cluster>();
    yield* fill(clusters, ofKey, writers);
    if (!weak.has(ofKey[0]!.object)) yield* overlaps([...clusters.values()], ofKey[0]!);
  }
}

/** Groups a key's puts and gets by value; yields a violation for a get that no put explains. */
function* fill(
  clusters: Map<string | null, Cluster>,
  calls: readonly (Put | Get)[],
  writers: ReadonlyMap<string, Put>,
): Generator<Violation> {
  clusters.set(null, {
    value: null,
    put: null,
    firstEndMs: -Infinity,
    firstEnded: null,
    lastBeginMs: -Infinity,
    lastBegun: null,
  });
  for (const call of calls) {
    if (call.kind !== "put" || call.outcome === "fail") continue;
    clusters.set(call.value, {
      value: call.value,
      put: call,
      firstEndMs: call.outcome === "ok" ? call.completedMs : Infinity,
      firstEnded: call,
      lastBeginMs: call.invokedMs,
      lastBegun: call,
    });
  }
  for (const call of calls) {
    if (call.kind !== "get") continue;
    const { value, client, object, key, invokedMs, completedMs } = call;
    const put = value === null ? null : writers.get(value);
    const read = `${client} read ${value} from ${key} of ${object}`;
    const cluster = clusters.get(value);
    if (put?.outcome === "fail") {
      yield { rule: "R6", what: `${read}, which was refused`, piece: [put, call] };
    } else if (cluster === undefined) {
      const why = put === undefined ? "nobody wrote" : `was written to ${put!.key}`;
      yield { rule: "R5", what: `${read}, which ${why}`, piece: pieceOf(put, call) };
    } else if (put && completedMs < put.invokedMs) {
      yield { rule: "R5", what: `${read} before it was written`, piece: [put, call] };
    } else {
      if (completedMs < cluster.firstEndMs) {
        [cluster.firstEndMs, cluster.firstEnded] = [completedMs, call];
      }
      if (invokedMs > cluster.lastBeginMs) {
        [cluster.lastBeginMs, cluster.lastBegun] = [invokedMs, call];
      }
    }
  }
}

/**
 * Checks a key's linearizability by comparing clusters (a put and the gets that saw its value). Two
 * clusters conflict if each has a call that ended before a call of the other began. At least one of
 * them then has `firstEndMs < lastBeginMs`, which makes it a span. In a valid history spans are
 * disjoint, so each cluster needs to be compared with only one span.
 */
function* overlaps(clusters: readonly Cluster[], { object, key }: Put | Get): Generator<Violation> {
  const report = (one: Cluster, other: Cluster): Violation => ({
    rule: "R7",
    what: `${one.value ?? "absence"} and ${other.value ?? "absence"} of ${key} in ${object} were ` +
      "each seen after the other",
    piece: pieceOf(
      ...[one, other].flatMap(({ put, firstEnded, lastBegun }) => [put, firstEnded, lastBegun]),
    ),
  });
  const spans = clusters.filter(({ firstEndMs, lastBeginMs }) => firstEndMs < lastBeginMs)
    .sort((a, b) => a.firstEndMs - b.firstEndMs);
  const apart: Cluster[] = [];
  for (const span of spans) {
    const before = apart.at(-1);
    if (before !== undefined && span.firstEndMs < before.lastBeginMs) yield report(before, span);
    else apart.push(span);
  }
  const starts = apart.map(({ firstEndMs }) => firstEndMs);
  for (const cluster of clusters) {
    if (cluster.firstEndMs < cluster.lastBeginMs) continue;
    const span = apart[countBelow(starts, cluster.lastBeginMs) - 1];
    if (span !== undefined && cluster.firstEndMs < span.lastBeginMs) yield report(span, cluster);
  }
}
