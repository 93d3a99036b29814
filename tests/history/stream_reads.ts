// Checks that all reads agree with the final log (R3), and that a subscriber gets each record once
// (R11). An acknowledged offset counts as a read of one record.

import type { Delivered, SeenRecord } from "./entry.ts";
import type { ShardLog, Stream, Streams } from "./streams.ts";
import { type Observation, only, pieceOf, placeOf, type Violation } from "./violation.ts";
import { groupBy } from "./real_time.ts";

/** R3: reads agree with the final log. */
export function* disagreeingReads({ all }: Streams): Generator<Violation> {
  for (const stream of all) {
    for (const observation of stream.observations) {
      if (observation.kind === "read") yield* descents(observation);
    }
    if (!stream.isQuorum) continue;
    yield* misplacedAppends(stream);
    for (const [shard, observations] of groupBy(stream.observations, ({ shard }) => shard)) {
      yield* differences(observations, stream.logs.get(shard));
    }
  }
}

function* descents(read: Observation): Generator<Violation> {
  for (let at = 1; at < read.records.length; at++) {
    const [before, record] = [read.records[at - 1]!, read.records[at]!];
    if (before.offset < record.offset) continue;
    const what = `${read.client} read offset ${record.offset} after ${before.offset}`;
    yield { rule: "R3", what, piece: [only(read, before, record)] };
  }
}

function* misplacedAppends({ object, appends, places, logs }: Stream): Generator<Violation> {
  for (const append of appends) {
    const { value, client, outcome, shard, offset } = append;
    const place = places.get(value);
    if (outcome !== "ok" || place === undefined) continue;
    const isThere = (shard ?? place.shard) === place.shard &&
      (offset ?? place.offset) === place.offset;
    // Skip a value that is also at its acknowledged offset: that duplicate is reported under R2.
    const isDoubled = () =>
      offset !== undefined && logs.get(shard ?? 0)?.at(offset)?.value === value;
    if (isThere || isDoubled()) continue;
    const ackedAt = `${shard ?? place.shard}/${offset ?? "?"}`;
    const what = `${value} of ${client} was acknowledged at ${ackedAt} of ${object}, and is at ` +
      placeOf(place);
    yield { rule: "R3", what, piece: pieceOf(append, logs.get(place.shard)?.facts, place) };
  }
}

/**
 * Checks each record that was read against the final log. A record that retention has since removed
 * is checked against the first read of its offset.
 */
function* differences(
  observations: readonly Observation[],
  log: ShardLog | undefined,
): Generator<Violation> {
  const trimmed = new Map<number, readonly [Observation, SeenRecord]>();
  const base = log?.facts.base ?? Infinity;
  for (const observation of observations) {
    const { client, object, shard } = observation;
    for (const record of observation.records) {
      const { offset, value } = record;
      const before = offset < base ? trimmed.get(offset) : undefined;
      if (offset < base && before === undefined) {
        trimmed.set(offset, [observation, record]);
        continue;
      }
      const logged = before === undefined ? log?.at(offset) : undefined;
      const found = (before?.[1] ?? logged)?.value;
      if (found === value) continue;
      const what = `${client} read ${value} at ${shard}/${offset} of ${object}; the log has ` +
        `${found ?? "nothing"}`;
      const other = before === undefined ? [log?.facts, logged] : [only(...before)];
      yield { rule: "R3", what, piece: pieceOf(...other, only(observation, record)) };
    }
  }
}

/** R11: a subscriber gets every record exactly once. */
export function* brokenSessions({ all }: Streams): Generator<Violation> {
  for (const { observations } of all) {
    const handed = observations.filter((observation): observation is Delivered =>
      observation.kind === "handed"
    );
    const sessions = groupBy(handed, ({ client, shard }) => `${shard} ${client}`);
    for (const session of sessions.values()) yield* brokenSession(session);
  }
}

function* brokenSession(session: readonly Delivered[]): Generator<Violation> {
  let next: number | null = null;
  let last: readonly [Delivered, SeenRecord] | null = null;
  for (const delivery of session) {
    const { client, object, shard, records, from } = delivery;
    let isLagged = delivery.lagged ?? false;
    if (from !== undefined) [next, last] = [from, null];
    for (const record of records) {
      const { offset, skippedBefore = 0 } = record;
      const isNext = next === null || offset === next + skippedBefore ||
        isLagged && offset >= next;
      if (!isNext) {
        const what = `${client} received ${shard}/${offset} of ${object} instead of ${next}`;
        const here = last === null ? { ...delivery, records: [record] } : later(delivery, record);
        yield { rule: "R11", what, piece: pieceOf(last && later(...last), here) };
      }
      isLagged = false;
      next = offset + 1;
      last = [delivery, record];
    }
  }
}

/** Copies a delivery with only `record`, and without its now wrong start offset (`from`). */
function later({ from: _, ...delivery }: Delivered, record: SeenRecord): Delivered {
  return { ...delivery, records: [record] };
}
