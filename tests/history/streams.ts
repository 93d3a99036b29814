// Indexes a history's streams for the rules, in one pass: each value's writer, the final logs and
// the reads.

import type {
  Append,
  FinalLog,
  FinalRecord,
  History,
  LeaderOnly,
  Leadership,
  StateRead,
} from "./entry.ts";
import { Epochs, groupBy } from "./real_time.ts";
import type { Observation } from "./violation.ts";

export class ShardLog {
  readonly facts: FinalLog;
  /** The log's records, sorted by offset. */
  readonly records: readonly FinalRecord[];
  readonly #at: ReadonlyMap<number, FinalRecord>;
  /** The periods between the shard's leader changes. */
  readonly epochs: Epochs;

  constructor(facts: FinalLog, records: FinalRecord[], leaderships: readonly Leadership[]) {
    this.facts = facts;
    this.records = records.sort((a, b) => a.offset - b.offset);
    this.#at = new Map(records.map((record) => [record.offset, record]));
    this.epochs = new Epochs(leaderships.map(({ assignedMs, openedMs }) => (
      { invokedMs: assignedMs, completedMs: openedMs }
    )));
  }

  at(offset: number): FinalRecord | undefined {
    return this.#at.get(offset);
  }
}

export interface Stream {
  readonly object: string;
  /** False for `Leader` consistency, where a failover may lose acknowledged records. */
  readonly isQuorum: boolean;
  readonly logs: ReadonlyMap<number, ShardLog>;
  readonly appends: readonly Append[];
  readonly observations: readonly Observation[];
  readonly states: readonly StateRead[];
  /** For each value, the first record that holds it in the final logs. */
  readonly places: ReadonlyMap<string, FinalRecord>;
}

export interface Streams {
  readonly all: readonly Stream[];
  /** For each record value, the call that appended it, across all streams. */
  readonly writers: ReadonlyMap<string, Append>;
}

/** A history's entries that the stream rules check, grouped by kind. */
interface Sorted {
  readonly appends: Append[];
  readonly observations: Observation[];
  readonly states: StateRead[];
  readonly logs: FinalLog[];
  readonly records: FinalRecord[];
  readonly leaderships: Leadership[];
  readonly weak: LeaderOnly[];
}

/** Groups the entries by kind, dropping failed reads. */
function sortOut(history: History): Sorted {
  const sorted: Sorted = {
    appends: [],
    observations: [],
    states: [],
    logs: [],
    records: [],
    leaderships: [],
    weak: [],
  };
  for (const entry of history) {
    if (entry.kind === "append") sorted.appends.push(entry);
    else if (entry.kind === "record") sorted.records.push(entry);
    else if (entry.kind === "log") sorted.logs.push(entry);
    else if (entry.kind === "leadership") sorted.leaderships.push(entry);
    else if (entry.kind === "leader only") sorted.weak.push(entry);
    else if (entry.kind === "read" || entry.kind === "handed") {
      if (entry.outcome === "ok") sorted.observations.push(entry);
    } else if (entry.kind === "state" && entry.outcome === "ok") sorted.states.push(entry);
  }
  return sorted;
}

export function streamsOf(history: History): Streams {
  const sorted = sortOut(history);
  const nameOf = ({ object }: { readonly object: string }) => object;
  const appends = groupBy(sorted.appends, nameOf);
  const observations = groupBy(sorted.observations, nameOf);
  const states = groupBy(sorted.states, nameOf);
  const logs = groupBy(sorted.logs, nameOf);
  const records = groupBy(sorted.records, nameOf);
  const leaderships = groupBy(sorted.leaderships, nameOf);
  const weak = new Set(sorted.weak.map(nameOf));
  const writers = new Map<string, Append>();
  for (const append of sorted.appends) {
    if (!writers.has(append.value)) writers.set(append.value, append);
  }
  const names = new Set([appends, observations, states, logs].flatMap((each) => [...each.keys()]));
  const all = [...names].map((object): Stream => {
    const shardOf = ({ shard }: { readonly shard: number }) => shard;
    const ofShards = groupBy(records.get(object) ?? [], shardOf);
    const led = groupBy(leaderships.get(object) ?? [], shardOf);
    const places = new Map<string, FinalRecord>();
    for (const record of records.get(object) ?? []) {
      if (!places.has(record.value)) places.set(record.value, record);
    }
    return {
      object,
      isQuorum: !weak.has(object),
      logs: new Map((logs.get(object) ?? []).map((facts) => {
        const { shard } = facts;
        return [shard, new ShardLog(facts, ofShards.get(shard) ?? [], led.get(shard) ?? [])];
      })),
      appends: appends.get(object) ?? [],
      observations: observations.get(object) ?? [],
      states: states.get(object) ?? [],
      places,
    };
  });
  return { all, writers };
}
