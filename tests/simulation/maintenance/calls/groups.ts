// The rows of consumer groups. A row that changes a group has a new one, on the three records of
// `pool`.

import type { GroupHandle, GroupWorker } from "@felix/client";
import { after, call, count, HOUR_MS, type Row, rowsOn, texts } from "./row.ts";

async function hold(group: GroupHandle) {
  const [claim] = await group.poll({ maxRecords: 1, visibilityMs: HOUR_MS });
  return claim!;
}

async function bury(group: GroupHandle) {
  const claim = await hold(group);
  await claim.deadLetter();
  return { shard: claim.shard, offset: claim.offset };
}

async function state(group: GroupHandle) {
  return (await group.describe()).shards.map(({ lag, deadLetters }) => ({ lag, deadLetters }));
}

/** Runs a worker until it has handled the three records. */
export async function handleAll(start: (handle: (count: number) => void) => GroupWorker) {
  const { promise, resolve } = Promise.withResolvers<void>();
  let handled = 0;
  const worker = start((count) => {
    handled += count;
    if (handled === 3) resolve();
  });
  await Promise.race([promise, worker.done]);
  await worker.stop();
  return handled;
}

const CHANGES = rowsOn("pool", (client, name, id): GroupHandle => client.group(name, id), {
  "GroupHandle.poll": call(async (group) => texts(await group.poll({ maxRecords: 1 }))),
  "GroupHandle.poll, without a wait": call(async (group) => texts(await group.poll({ waitMs: 0 }))),
  "ClaimControl.ack": after(hold, (group, _id, claim) => claim.ack().then(() => state(group))),
  "ClaimControl.nack": after(hold, (_group, _id, claim) => claim.nack()),
  "ClaimControl.extend": after(hold, (_group, _id, claim) => claim.extend(60_000)),
  "ClaimControl.deadLetter": after(
    hold,
    (group, _id, claim) => claim.deadLetter().then(() => state(group)),
  ),
  "GroupHandle.ackAll": after(
    (group) => group.poll({ visibilityMs: HOUR_MS }),
    (group, _id, claims) => group.ackAll(claims).then(() => state(group)),
  ),
  "GroupHandle.claimed": after(
    hold,
    (group, _id, { shard, offset }) => group.claimed({ shard, offset }).ack(),
  ),
  "GroupHandle.redrive": after(bury, (group, _id, record) => group.redrive(record)),
  "GroupHandle.discard": after(bury, (group, _id, record) => group.discard(record)),
  "GroupHandle.seek": call((group) => group.seek("latest").then(() => state(group))),
  "GroupHandle.delete": after((group) => group.seek("earliest"), (group) => group.delete()),
  "GroupHandle.consume and GroupWorker.stop": call((group) =>
    handleAll((handle) => group.consume(() => handle(1)))
  ),
  "GroupHandle.consumeBatch": call((group) =>
    handleAll((handle) => group.consumeBatch((records) => handle(records.length)))
  ),
});

const READS = rowsOn("fixed", (client, name) => client.stream(name), {
  "StreamHandle.groups": call(async (fixed) =>
    (await fixed.groups()).map(({ group, shard, lag }) => [group, shard, lag])
  ),
  "GroupHandle.describe": call((fixed) => state(fixed.group("g"))),
  "GroupHandle.deadLetters": call(async (fixed) => (await fixed.group("g").deadLetters()).length),
  "GroupHandle.readDeadLetters": call((fixed) => count(fixed.group("g").readDeadLetters())),
});

export const GROUP_ROWS: readonly Row[] = [...CHANGES, ...READS];
