// Checks atomic commits (R8): an event and the state it wrote appear together. A state read reports
// the offset that wrote it, which is compared with that record and with the newest known event.

import type { Append, FinalRecord, StateRead } from "./entry.ts";
import { groupBy } from "./real_time.ts";
import type { Stream, Streams } from "./streams.ts";
import { type Observation, only, pieceOf, type Violation } from "./violation.ts";

/** An atomic commit's event, and the earliest time at which a client had acked or read it. */
interface Known {
  readonly atMs: number;
  readonly offset: number;
  readonly commit: Append;
  /** Proof of the commit's event: a read of it or, if it was acked, its final log record. */
  readonly shown: Observation | FinalRecord;
}

/** R8: a commit's event and state appear together or not at all. */
export function* partialCommits(streams: Streams): Generator<Violation> {
  for (const stream of streams.all) {
    if (stream.states.length === 0) continue;
    for (const state of stream.states) yield* withoutEvent(stream, state, streams);
    if (!stream.isQuorum) continue;
    const keyOf = (shard: number, key: string | undefined) => `${shard} ${key}`;
    const known = groupBy(eventsKnown(stream, streams), ([shard, { commit }]) => {
      return keyOf(shard, commit.stateKey);
    });
    for (const [key, states] of groupBy(stream.states, (each) => keyOf(each.shard, each.key))) {
      yield* olderThanEvents(states, (known.get(key) ?? []).map(([, event]) => event));
    }
  }
}

/**
 * Checks that the log record at the offset (`version`) that a state read returned is the commit
 * that wrote that state.
 */
function* withoutEvent(
  { logs, object, isQuorum }: Stream,
  state: StateRead,
  { writers }: Streams,
): Generator<Violation> {
  const { shard, key, value, version } = state;
  const log = logs.get(shard);
  if (value === null || version === null || !isQuorum) return;
  if (log === undefined || version < log.facts.base) return;
  const record = log.at(version);
  const commit = writers.get(value);
  if (record?.value === value && commit?.stateKey === key) return;
  const what =
    `the state of ${key} in ${object} is ${value} from ${shard}/${version}, where there ` +
    `is ${record?.value ?? "nothing"}`;
  yield { rule: "R8", what, piece: pieceOf(commit, state, log.facts, record) };
}

/** Yields each commit with the times at which a client got its ack or read its event. */
function* eventsKnown(
  { appends, observations, places }: Stream,
  { writers }: Streams,
): Generator<readonly [number, Known]> {
  for (const commit of appends) {
    const { value, stateKey, outcome, completedMs: atMs } = commit;
    const place = places.get(value);
    if (stateKey === undefined || outcome !== "ok" || place === undefined) continue;
    yield [place.shard, { atMs, offset: place.offset, commit, shown: place }];
  }
  for (const observation of observations) {
    for (const { value, offset } of observation.records) {
      const commit = writers.get(value);
      if (commit?.stateKey === undefined) continue;
      yield [observation.shard, {
        atMs: observation.completedMs,
        offset,
        commit,
        shown: observation,
      }];
    }
  }
}

/** Checks that no state read returns state older than a commit that a client had already seen. */
function* olderThanEvents(states: StateRead[], known: Known[]): Generator<Violation> {
  known.sort((a, b) => a.atMs - b.atMs);
  states.sort((a, b) => a.invokedMs - b.invokedMs);
  let next = 0;
  let newest: Known | null = null;
  for (const state of states) {
    for (; next < known.length && known[next]!.atMs < state.invokedMs; next++) {
      if (newest === null || newest.offset < known[next]!.offset) newest = known[next]!;
    }
    if (newest === null || (state.version ?? -1) >= newest.offset) continue;
    const { offset, commit, shown } = newest;
    const what =
      `the state of ${state.key} in ${state.object} was that of ${state.version} after ` +
      `its event at ${state.shard}/${offset} was known`;
    const event = { offset, value: commit.value };
    const seen = shown.kind === "record" ? shown : only(shown, event);
    yield { rule: "R8", what, piece: pieceOf(commit, seen, state) };
  }
}
