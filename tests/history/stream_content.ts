// Checks log contents: every acknowledged record appears once (R1, R2), and no record is phantom
// (R5) or refused (R6). Records that retention may have removed do not count as lost.

import type { Append, Entry, FinalRecord, SeenRecord } from "./entry.ts";
import type { ShardLog, Stream, Streams } from "./streams.ts";
import { type Observation, only, pieceOf, placeOf, type Violation } from "./violation.ts";

/** Decides which appends retention may have removed. */
export class Retention {
  readonly #stream: Stream;
  /** For each log, the earliest acknowledged append that is still retained. */
  readonly #oldest = new Map<ShardLog, Append>();

  constructor(stream: Stream) {
    this.#stream = stream;
    for (const append of stream.appends) {
      const place = stream.places.get(append.value);
      const log = place && stream.logs.get(place.shard);
      if (append.outcome !== "ok" || log === undefined || log.facts.base === 0) continue;
      const oldest = this.#oldest.get(log);
      if (oldest === undefined || append.completedMs < oldest.completedMs) {
        this.#oldest.set(log, append);
      }
    }
  }

  /**
   * Whether retention may have removed this append's record. It cannot have if the append began
   * after another one was acknowledged whose record is still in the log.
   */
  mayHaveRemoved({ shard, offset, invokedMs }: Append): boolean {
    return [...this.#stream.logs.values()].some((log) => {
      const { base } = log.facts;
      if (base === 0 || shard !== undefined && shard !== log.facts.shard) return false;
      if (offset !== undefined) return offset < base;
      return invokedMs <= (this.#oldest.get(log)?.completedMs ?? Infinity);
    });
  }

  /** The history entries that show that retention cannot have removed an append from its log. */
  evidence({ shard }: Append): Entry[] {
    const { logs, places } = this.#stream;
    return [...logs.values()].filter(({ facts }) => facts.shard === (shard ?? facts.shard))
      .flatMap((log) => {
        const oldest = this.#oldest.get(log);
        return pieceOf(log.facts, oldest, oldest && places.get(oldest.value));
      });
  }
}

/** R1: no acknowledged record is lost. */
export function* lostRecords({ all }: Streams): Generator<Violation> {
  for (const stream of all) {
    if (!stream.isQuorum || stream.logs.size === 0) continue;
    const retention = new Retention(stream);
    for (const append of stream.appends) {
      const { value, client, object, shard, offset, outcome } = append;
      if (outcome !== "ok" || stream.places.has(value)) continue;
      const isRead = shard === undefined || stream.logs.has(shard);
      if (!isRead || retention.mayHaveRemoved(append)) continue;
      const at = offset === undefined ? "" : ` at ${shard ?? 0}/${offset}`;
      const what = `${value} of ${client} was acknowledged${at} and is not in ${object}`;
      yield { rule: "R1", what, piece: pieceOf(append, ...retention.evidence(append)) };
    }
  }
}

/** R2: no record is duplicated. Reads of streams with `Leader` consistency are not compared. */
export function* doubledRecords({ all }: Streams): Generator<Violation> {
  for (const stream of all) {
    const { object, isQuorum, logs, observations, places } = stream;
    for (const { facts, records } of logs.values()) {
      for (const record of records) {
        const first = places.get(record.value)!;
        if (first === record) continue;
        const what = `${record.value} is at ${placeOf(first)} and ${placeOf(record)} of ${object}`;
        const piece = pieceOf(logs.get(first.shard)?.facts, facts, first, record);
        yield { rule: "R2", what, piece };
      }
    }
    const shared = new Map<string, Found>();
    for (const observation of observations) {
      const found = isQuorum ? shared : new Map<string, Found>();
      for (const record of observation.records) {
        const { value, offset } = record;
        const { shard } = observation;
        const before = found.get(value) ?? (isQuorum ? places.get(value) : undefined);
        if (before === undefined) found.set(value, { shard, offset, observation, record });
        else if (before.offset !== offset || before.shard !== shard) {
          yield seenTwice(stream, before, { shard, offset, observation, record });
        }
      }
    }
  }
}

interface Found {
  readonly shard: number;
  readonly offset: number;
  readonly observation: Observation;
  readonly record: SeenRecord;
}

function seenTwice(stream: Stream, before: Found | FinalRecord, here: Found): Violation {
  const { value } = here.record;
  const what = `${value} was seen at ${placeOf(before)} and ${placeOf(here)} of ${stream.object}`;
  const last = only(here.observation, here.record);
  if ("kind" in before) {
    return { rule: "R2", what, piece: pieceOf(stream.logs.get(before.shard)?.facts, before, last) };
  }
  const piece = before.observation === here.observation
    ? [only(here.observation, before.record, here.record)]
    : [only(before.observation, before.record), last];
  return { rule: "R2", what, piece };
}

/** A record value that appears in a log or a read although it must not. */
interface Suspect {
  readonly value: string;
  readonly writer: Append | undefined;
  readonly place: string;
  readonly piece: readonly Entry[];
}

/** Whether a value is invalid at the place or time at which it was observed. */
type IsWrong = (writer: Append | undefined, object: string, seenMs: number) => boolean;

/** Yields every value in the final logs and reads for which `isWrong` is true. */
function* suspects({ all, writers }: Streams, isWrong: IsWrong): Generator<Suspect> {
  for (const { object, logs, observations } of all) {
    for (const log of logs.values()) {
      for (const record of log.records) {
        const { value } = record;
        const writer = writers.get(value);
        if (!isWrong(writer, object, Infinity)) continue;
        const place = `at ${placeOf(record)} of ${object}`;
        yield { value, writer, place, piece: pieceOf(writer, log.facts, record) };
      }
    }
    for (const observation of observations) {
      for (const record of observation.records) {
        const { value, offset } = record;
        const writer = writers.get(value);
        if (!isWrong(writer, object, observation.completedMs)) continue;
        const place =
          `at ${observation.shard}/${offset} of ${object}, as ${observation.client} read it`;
        yield { value, writer, place, piece: pieceOf(writer, only(observation, record)) };
      }
    }
  }
}

/** R5: every record was written to that stream by a client. */
export function* phantomRecords(streams: Streams): Generator<Violation> {
  const isPhantom: IsWrong = (writer, object, seenMs) =>
    writer === undefined || writer.object !== object || writer.invokedMs > seenMs;
  for (const { value, writer, place, piece } of suspects(streams, isPhantom)) {
    const why = writer === undefined
      ? "written by nobody"
      : `written to ${writer.object} by a call that began at ${writer.invokedMs} ms`;
    yield { rule: "R5", what: `${value} is ${place}, and was ${why}`, piece };
  }
}

/** R6: no refused record appears. */
export function* refusedRecords(streams: Streams): Generator<Violation> {
  for (const suspect of suspects(streams, (writer) => writer?.outcome === "fail")) {
    const { value, writer, place, piece } = suspect;
    yield { rule: "R6", what: `${value} of ${writer!.client} was refused and is ${place}`, piece };
  }
}
