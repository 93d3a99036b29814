// A model of a correct broker, for property tests of the checker. Each call takes effect atomically
// between its start and end or, if its outcome is unknown, later or never. The same seed gives the
// same history.

import type { Random } from "../../simulation/random.ts";
import type { Entry, SeenRecord } from "../entry.ts";
import { ModelCalls, type ModelLog, SLOWEST_MS } from "./model_calls.ts";
import { ModelQueue } from "./model_queue.ts";

const newLog = (object: string, shard: number): ModelLog => ({
  object,
  shard,
  values: [],
  states: new Map(),
  producer: { client: `producer of ${object}/${shard}`, sequence: 0 },
  subscribedTo: 0,
});

/** The records that a read from `from` returns. */
function recordsOf({ values }: ModelLog, from: number, to = values.length): SeenRecord[] {
  const records: SeenRecord[] = [];
  let skippedBefore = 0;
  for (let offset = from; offset < to; offset++) {
    const value = values[offset]!;
    if (value === null) skippedBefore++;
    else {
      records.push(skippedBefore === 0 ? { offset, value } : { offset, value, skippedBefore });
      skippedBefore = 0;
    }
  }
  return records;
}

/** A history of about `steps` calls of every kind. */
export function modelHistory(random: Random, steps: number): Entry[] {
  const calls = new ModelCalls(random);
  const logs = [newLog("list", 0), newLog("list", 1), newLog("short", 0), newLog("queue", 0)];
  const queue = new ModelQueue(calls, logs[3]!);
  const cache = new Map<string, string>();
  const sums = new Map<string, number>();
  for (let step = 0; step < steps; step++) {
    calls.nowMs += random.between(0, 10);
    const log = random.pick(logs);
    const dice = random.next();
    if (dice < 0.4) append(calls, log, `${step}`);
    else if (dice < 0.55) readSome(calls, log);
    else if (dice < 0.7) useCache(calls, cache, `${step}`);
    else if (dice < 0.8) useCounter(calls, sums);
    else queue.step();
  }
  for (const log of logs) {
    calls.nowMs += SLOWEST_MS;
    const { object, shard, values } = log;
    const value = `last of ${object}/${shard}`;
    values.push(value);
    calls.entries.push({ ...calls.call("last", object), kind: "append", value });
  }
  queue.drain();
  for (const log of logs) noteLog(calls, log);
  return calls.entries;
}

function append(calls: ModelCalls, log: ModelLog, value: string): void {
  const { random, entries } = calls;
  const { object, shard, values, producer, states } = log;
  const isProducer = random.chance(0.4);
  const outcome = calls.outcome(isProducer ? ["unknown"] : undefined);
  const client = isProducer ? producer.client : `client ${random.below(3)}`;
  const lands = calls.lands(outcome);
  const isPlaced = outcome === "ok" && random.chance(0.8);
  const stateKey = random.chance(0.3) ? `key ${random.below(2)}` : null;
  entries.push({
    ...calls.call(client, object, outcome),
    kind: "append",
    value,
    ...isPlaced || isProducer ? { shard } : {},
    ...isPlaced ? { offset: values.length } : {},
    ...isProducer ? { sequence: producer.sequence++ } : {},
    ...stateKey === null ? {} : { stateKey },
  });
  if (lands) {
    if (stateKey !== null) states.set(stateKey, { value, version: values.length });
    values.push(value);
  } else if (isProducer) log.producer = { client: `${client}'`, sequence: 0 };
}

function readSome(calls: ModelCalls, log: ModelLog): void {
  const { random, entries } = calls;
  const { object, shard, values, states } = log;
  const kind = random.pick(["read", "handed", "state"] as const);
  if (kind === "read") {
    const records = recordsOf(log, random.below(values.length + 1));
    entries.push({ ...calls.call(`client ${random.below(3)}`, object), kind, shard, records });
  } else if (kind === "handed") {
    const lagged = random.chance(0.1) && log.subscribedTo < values.length;
    const skipped = lagged ? random.below(values.length - log.subscribedTo) : 0;
    const records = recordsOf(log, log.subscribedTo + skipped);
    if (records.length === 0) return;
    log.subscribedTo = records.at(-1)!.offset + 1;
    const call = calls.call("subscriber", object);
    entries.push({ ...call, kind, shard, records, ...lagged ? { lagged } : {} });
  } else {
    const key = `key ${random.below(2)}`;
    const state = states.get(key) ?? { value: null, version: null };
    entries.push({ ...calls.call("reader", object), kind, shard, key, ...state });
  }
}

function useCache(calls: ModelCalls, cache: Map<string, string>, value: string): void {
  const { random, entries } = calls;
  const key = `key ${random.below(3)}`;
  const client = `client ${random.below(3)}`;
  if (random.chance(0.5)) {
    const found = cache.get(key) ?? null;
    entries.push({ ...calls.call(client, "cache"), kind: "get", key, value: found });
    return;
  }
  const outcome = calls.outcome();
  entries.push({ ...calls.call(client, "cache", outcome), kind: "put", key, value });
  if (calls.lands(outcome)) cache.set(key, value);
}

function useCounter(calls: ModelCalls, sums: Map<string, number>): void {
  const { random, entries } = calls;
  const key = `counter ${random.below(2)}`;
  const client = `client ${random.below(3)}`;
  if (random.chance(0.5)) {
    const sum = sums.get(key) ?? null;
    entries.push({ ...calls.call(client, "cache"), kind: "count", key, sum });
    return;
  }
  const outcome = calls.outcome();
  const sum = (sums.get(key) ?? 0) + 1;
  const answer = outcome === "ok" ? { sum } : {};
  entries.push({ ...calls.call(client, "cache", outcome), kind: "add", key, ...answer });
  if (calls.lands(outcome)) sums.set(key, sum);
}

/**
 * Records a final log. The log of the stream `short` starts at a random base, as after retention.
 */
function noteLog({ random, entries }: ModelCalls, log: ModelLog): void {
  const { object, shard, values } = log;
  const base = object === "short" ? random.below(values.length) : 0;
  entries.push({ kind: "log", object, shard, base, end: values.length });
  for (const record of recordsOf(log, base)) {
    entries.push({ kind: "record", object, shard, ...record });
  }
}
