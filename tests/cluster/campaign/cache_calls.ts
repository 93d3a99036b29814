// Cache workload of a campaign: unique values, and counters. A write with an unknown outcome is
// never retried, so a single-replica cache that waits for its broker is used like a replicated one.

import { CACHE, CALL_MS, type Caller, recorded } from "./ground.ts";

const KEYS = ["k0", "k1", "k2"] as const;
const COUNTERS = ["n0", "n1"] as const;
const timeoutMs = CALL_MS;

/** Puts `value` under a random cache key or reads one, and records the call in the history. */
export async function useKey(caller: Caller, value: string): Promise<void> {
  const { name, client, recorder, random } = caller;
  const key = random.pick(KEYS);
  if (random.chance(0.5)) return void await get(caller, key);
  const call = { kind: "put", client: name, object: CACHE, key, value } as const;
  await recorded(
    recorder,
    call,
    () => client.cache(CACHE).put(key, value, { timeoutMs }),
    () => ({}),
  );
}

/** Increments or reads a random counter, and records the call in the history. */
export async function useCounter(caller: Caller): Promise<void> {
  const { name, client, recorder, random } = caller;
  const key = random.pick(COUNTERS);
  if (random.chance(0.5)) return void await count(caller, key);
  const call = { kind: "add", client: name, object: CACHE, key } as const;
  const add = () => client.counters(CACHE).add(key, 1, { timeoutMs });
  await recorded(recorder, call, add, (sum) => ({ sum: Number(sum) }));
}

/** Reads every key and counter; returns whether all reads succeeded. */
export async function readAll(caller: Caller): Promise<boolean> {
  const answers = await Promise.all([
    ...KEYS.map((key) => get(caller, key)),
    ...COUNTERS.map((key) => count(caller, key)),
  ]);
  return answers.every((answer) => answer !== null);
}

function get({ name, client, recorder }: Caller, key: string): Promise<object | null> {
  const call = { kind: "get", client: name, object: CACHE, key, value: null } as const;
  const ask = () => client.cache(CACHE).getText(key, { timeoutMs });
  return recorded(recorder, call, ask, (value) => ({ value }));
}

function count({ name, client, recorder }: Caller, key: string): Promise<object | null> {
  const call = { kind: "count", client: name, object: CACHE, key, sum: null } as const;
  const ask = () => client.counters(CACHE).get(key, { timeoutMs });
  return recorded(recorder, call, ask, (sum) => ({ sum: sum === null ? null : Number(sum) }));
}
