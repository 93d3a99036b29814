// Client operations beyond those of a process campaign: batches, conditional writes, commits, paged
// reads and delayed jobs. Each is recorded in the history checker's format.

import { OffsetMismatchError } from "@felix/client/errors";
import { CACHE, CALL_MS, GROUP, QUEUE, recorded } from "../../../cluster/campaign/ground.ts";
import type { Caller } from "../../../cluster/campaign/ground.ts";
import { claimJobs } from "../../../cluster/campaign/queue_calls.ts";
import { classify } from "../../../cluster/replication/noted_calls.ts";
import { ignoreFailedCall } from "./liveness.ts";

const timeoutMs = CALL_MS;
const STATE_KEY = "state";

/** Reads a page from the beginning or near `end`; returns the offset after it. */
async function readPage(caller: Caller, list: string, end: number): Promise<bigint | null> {
  const { name, client, recorder, random } = caller;
  const from = BigInt(random.chance(0.2) ? 0 : Math.max(0, end - 8));
  const call = { kind: "read", client: name, object: list, shard: 0, records: [] } as const;
  const read = () => client.stream(list).read({ from, maxRecords: 32, timeoutMs });
  const done = await recorded(recorder, call, read, ({ records }) => ({
    records: records.map((record) => ({ offset: Number(record.offset), value: record.text() })),
  }));
  return done?.answer.next ?? null;
}

/** Reads a page, then publishes conditionally on the log ending after that page. */
export async function appendIf(caller: Caller, list: string, value: string, end: number) {
  const expectedOffset = await readPage(caller, list, end);
  if (expectedOffset === null) return;
  await recorded(
    caller.recorder,
    { kind: "append", client: caller.name, object: list, shard: 0, value },
    () => caller.client.stream(list).publish(value, { expectedOffset, timeoutMs }),
    ({ offset }) => ({ offset: Number(offset) }),
    (error) => error instanceof OffsetMismatchError ? "fail" : classify(error),
  );
}

/** Publishes three records in one batch. */
export async function appendBatch({ name, client, recorder }: Caller, list: string, id: string) {
  const values = ["a", "b", "c"].map((suffix) => id + suffix);
  const sent = client.stream(list).publishBatch(values, { timeoutMs });
  await Promise.all(values.map((value) => {
    const call = { kind: "append", client: name, object: list, shard: 0, value } as const;
    return recorded(recorder, call, () => sent, () => ({}), classify);
  }));
}

/** Commits an event together with a change of state. */
export async function commit({ name, client, recorder }: Caller, list: string, value: string) {
  const options = { shard: 0, changes: { [STATE_KEY]: value }, timeoutMs };
  await recorded(
    recorder,
    { kind: "append", client: name, object: list, shard: 0, value, stateKey: STATE_KEY },
    () => client.stream(list).commit(value, options),
    ({ offset }) => ({ offset: Number(offset) }),
    classify,
  );
}

export async function readState({ name, client, recorder }: Caller, list: string): Promise<void> {
  const call = { kind: "state", client: name, object: list, shard: 0, key: STATE_KEY } as const;
  await recorded(
    recorder,
    { ...call, value: null, version: null },
    () => client.stream(list).state(STATE_KEY, { shard: 0, timeoutMs }),
    (state) => ({
      value: state.text(),
      version: state.version === null ? null : Number(state.version),
    }),
  );
}

/** Compare-and-sets a cache entry. Returns the replaced version, or `null` if the put failed. */
export async function compareAndSet({ name, client, recorder }: Caller, value: string) {
  const cache = client.cache(CACHE);
  const call = { client: name, object: CACHE, key: "conditional" };
  const read = await recorded(
    recorder,
    { kind: "get", ...call, value: null },
    () => cache.entry(call.key, { timeoutMs }),
    (entry) => ({ value: entry?.text() ?? null }),
  );
  if (read === null) return null;
  const version = read.answer?.version ?? "absent";
  const running = recorder.begin({ kind: "put", ...call, value });
  const outcome = await cache.putIf(call.key, value, version, { timeoutMs })
    .then((next) => next === null ? "fail" as const : "ok" as const, ignoreFailedCall);
  running.end(outcome ?? "unknown");
  return outcome === "ok" ? version : null;
}

/** Claims one job, and postpones it or extends the claim and abandons it. */
export async function postpone(caller: Caller): Promise<void> {
  const { name, recorder, random } = caller;
  for (const claim of await claimJobs(caller, 1) ?? []) {
    const how = random.pick(["nack", "extend"] as const);
    const delayMs = 200 + random.below(4000);
    const call = { kind: "settle", client: name, object: QUEUE, shard: 0, group: GROUP } as const;
    const settle = (): Promise<unknown> =>
      how === "nack" ? claim.nack({ delayMs, timeoutMs }) : claim.extend(delayMs, { timeoutMs });
    await recorded(recorder, { ...call, how, offset: Number(claim.offset) }, settle, () => ({}));
  }
}
