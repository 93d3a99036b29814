// Queue workload of a campaign (spec/cluster-tests.md §4.8). Consumers acknowledge most records,
// nack some and let some claims expire. At the end they acknowledge everything.

import type { Claim } from "@felix/client";
import { CALL_MS, type Caller, GROUP, QUEUE, recorded } from "./ground.ts";

/** Visibility timeout of a claim. */
export const VISIBILITY_MS = 1500;
/** Number of deliveries after which a record is dead-lettered. */
export const MAX_ATTEMPTS = 4;

const WAIT_MS = 300;
const BATCH = 4;
const OF_GROUP = { object: QUEUE, shard: 0, group: GROUP } as const;

/** Polls, then acks, nacks or abandons each record; returns their count, or `null` on failure. */
export async function work(caller: Caller, isDraining: boolean): Promise<number | null> {
  const claims = await claimJobs(caller, BATCH);
  if (claims === null) return null;
  for (const claim of claims) {
    const dice = isDraining ? 0 : caller.random.next();
    if (dice < 0.85) await settle(caller, claim, dice < 0.7 ? "ack" : "nack");
  }
  return claims.length;
}

/** Polls once; `null` if the poll failed. */
export async function claimJobs(caller: Caller, maxRecords: number): Promise<Claim[] | null> {
  const { name, client, recorder, lostPolls } = caller;
  const group = client.stream(QUEUE).group(GROUP);
  const call = { kind: "poll", client: name, ...OF_GROUP, claims: [] } as const;
  const options = { maxRecords, waitMs: WAIT_MS, visibilityMs: VISIBILITY_MS };
  const poll = () => group.poll({ ...options, timeoutMs: CALL_MS });
  const invokedMs = performance.now();
  lostPolls.count = 0;
  const done = await recorded(recorder, call, poll, (claims) => ({
    claims: claims.map((claim) => ({
      offset: Number(claim.offset),
      value: claim.text(),
      ...claim.attempts > 0 ? { attempt: claim.attempts } : {},
    })),
  }));
  // Record each poll whose response was lost with an unknown outcome: it may have claimed records
  // that the consumer never saw.
  for (let lost = 0; lost < lostPolls.count; lost++) {
    recorder.note({ ...call, invokedMs, completedMs: performance.now(), outcome: "unknown" });
  }
  return done?.answer ?? null;
}

async function settle(caller: Caller, claim: Claim, how: "ack" | "nack"): Promise<void> {
  const offset = Number(claim.offset);
  const call = { kind: "settle", client: caller.name, ...OF_GROUP, how, offset } as const;
  await recorded(caller.recorder, call, () => claim[how]({ timeoutMs: CALL_MS }), () => ({}));
}

/** Records the group's cursor; returns whether the call succeeded. */
export async function describe({ name, client, recorder }: Caller): Promise<boolean> {
  const group = client.stream(QUEUE).group(GROUP);
  const call = { kind: "describe", client: name, ...OF_GROUP, cursor: 0 } as const;
  const ask = () => group.describe({ timeoutMs: CALL_MS });
  const cursor = (committed: bigint | null | undefined) => ({ cursor: Number(committed ?? 0) });
  const done = await recorded(recorder, call, ask, ({ shards }) => cursor(shards[0]?.committed));
  return done !== null;
}

/** Records the group's dead letters; returns whether the call succeeded. */
export async function listDeadLetters({ name, client, recorder }: Caller): Promise<boolean> {
  const group = client.stream(QUEUE).group(GROUP);
  const call = { kind: "dead letters", client: name, ...OF_GROUP, offsets: [] } as const;
  const ask = () => group.deadLetters({ timeoutMs: CALL_MS });
  const done = await recorded(recorder, call, ask, (records) => (
    { offsets: records.map(({ offset }) => Number(offset)) }
  ));
  return done !== null;
}
