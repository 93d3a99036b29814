// Checks that a final log follows real-time order (R4) and each idempotent producer's order (R9),
// without holes (R10). A plain client's calls are sequential, so R4 covers its order.

import type { Append, FinalRecord } from "./entry.ts";
import { groupBy, inversions } from "./real_time.ts";
import { Retention } from "./stream_content.ts";
import type { ShardLog, Stream, Streams } from "./streams.ts";
import { pieceOf, placeOf, type Violation } from "./violation.ts";

/** An append call, paired with the record that it produced in the final log. */
interface Landed {
  readonly append: Append;
  readonly record: FinalRecord;
  readonly invokedMs: number;
  readonly completedMs: number;
}

/** Pairs each record of a log with the call that appended it; skips repeats of a value. */
function landedIn(log: ShardLog, stream: Stream, { writers }: Streams): Landed[] {
  return log.records.flatMap((record) => {
    const append = writers.get(record.value);
    if (append?.object !== stream.object || stream.places.get(record.value) !== record) return [];
    const { invokedMs, completedMs } = append;
    return { append, record, invokedMs, completedMs };
  });
}

/** R4: real-time order. With `Leader` consistency, only among one leader's records. */
export function* disorderedRecords(streams: Streams): Generator<Violation> {
  for (const stream of streams.all) {
    for (const log of stream.logs.values()) {
      const landed = landedIn(log, stream, streams);
      const epochs = groupBy(landed, (each) => stream.isQuorum ? 0 : log.epochs.of(each));
      for (const [epoch, records] of epochs) {
        if (epoch === null) continue;
        const pairs = inversions(records, ({ append }) => append.outcome === "ok");
        for (const [before, after] of pairs) {
          const what =
            `${after.append.value} was acknowledged before ${before.append.value} began` +
            `, but is stored after it in ${stream.object}: ${placeOf(after.record)} and ` +
            placeOf(before.record);
          const records = [before.record, after.record];
          const piece = pieceOf(after.append, before.append, log.facts, ...records);
          yield { rule: "R4", what, piece };
        }
      }
    }
  }
}

/** R9: an idempotent producer's records are in order, without gaps. */
export function* disorderedProducers(streams: Streams): Generator<Violation> {
  for (const stream of streams.all) {
    for (const log of stream.logs.values()) {
      const sent = landedIn(log, stream, streams).filter(({ append }) =>
        append.sequence !== undefined
      );
      for (const ofOne of groupBy(sent, ({ append }) => append.client).values()) {
        for (let at = 1; at < ofOne.length; at++) {
          const [before, after] = [ofOne[at - 1]!, ofOne[at]!];
          if (before.append.sequence! < after.append.sequence!) continue;
          const what = `${after.append.value} of ${after.append.client} is stored after ` +
            `${before.append.value}, which was sent after it`;
          const records = [before.record, after.record];
          const piece = pieceOf(after.append, before.append, log.facts, ...records);
          yield { rule: "R9", what, piece };
        }
      }
    }
    if (stream.isQuorum) yield* gaps(stream);
  }
}

/** Finds gaps in a producer's sequence. R1 covers missing records that were acknowledged. */
function* gaps(stream: Stream): Generator<Violation> {
  const retention = new Retention(stream);
  const sent = stream.appends.filter(({ sequence, shard }) =>
    sequence !== undefined && shard !== undefined
  );
  for (const ofOne of groupBy(sent, ({ client, shard }) => `${shard} ${client}`).values()) {
    let missing: Append | null = null;
    for (const append of ofOne.sort((a, b) => a.sequence! - b.sequence!)) {
      const record = stream.places.get(append.value);
      if (record === undefined) {
        if (append.outcome === "unknown" && !retention.mayHaveRemoved(append)) missing ??= append;
      } else if (missing !== null) {
        const what = `${append.value} of ${append.client} is in ${stream.object} without ` +
          `${missing.value}, which was sent before it`;
        const piece = pieceOf(missing, append, record, ...retention.evidence(missing));
        yield { rule: "R9", what, piece };
        missing = null;
      }
    }
  }
}

/** R10: the final log has no unreported holes. */
export function* holes({ all }: Streams): Generator<Violation> {
  for (const { object, isQuorum, logs } of all) {
    if (!isQuorum) continue;
    for (const { facts, records } of logs.values()) {
      let next = facts.base;
      let last: FinalRecord | null = null;
      for (const record of records) {
        const { offset, skippedBefore = 0 } = record;
        if (offset !== next + skippedBefore) {
          const what =
            `${placeOf(record)} of ${object} appears where offset ${next} was expected, with ` +
            `${skippedBefore} reported as skipped`;
          yield { rule: "R10", what, piece: pieceOf(cut(facts, last, record), last, record) };
        }
        next = offset + 1;
        last = record;
      }
      if (next === facts.end) continue;
      const what = `${facts.shard} of ${object} ends at ${facts.end}, its records before ${next}`;
      yield { rule: "R10", what, piece: pieceOf(cut(facts, last, null), last) };
    }
  }
}

/** Narrows a log's bounds to the range from `first` to `last`. */
function cut(
  facts: ShardLog["facts"],
  first: FinalRecord | null,
  last: FinalRecord | null,
): ShardLog["facts"] {
  const base = first === null ? facts.base : first.offset - (first.skippedBefore ?? 0);
  return { ...facts, base, end: last === null ? facts.end : last.offset + 1 };
}
