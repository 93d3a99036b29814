// A replica that leads, and what ends that (spec/replication.md §9.1, §9.4). The others are played.

import { assert, assertEquals, assertRejects } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import { CopyPace, DEFAULT_COPY_LIMITS } from "./copy_pace.ts";
import type { LogAnswer, LogRequest } from "./messages.ts";
import type { ReplicaSet } from "./rules/judge_sender.ts";
import { NotLeadingError } from "./replica_setup.ts";
import { ShardReplica } from "./shard_replica.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const SET: ReplicaSet = {
  generation: 1,
  leader: "a",
  followers: ["b", "c"],
  learners: [],
  isQuorum: true,
  isDraining: false,
};
const RECORD = [{ payload: new Uint8Array(1) }];

/** Does everything that a leader asks. */
function obedient(request: LogRequest): LogAnswer {
  if (request.kind !== "records") {
    return { kind: "fenced", end: 0, commit: 0, lastGeneration: 0 };
  }
  const { first, records } = request.batch;
  return { kind: "stored", durable: first + records.length };
}

async function settled(): Promise<void> {
  for (let turn = 0; turn < 500; turn++) await null;
}

/** Replica `a` of three; `answer` is what both others say. */
async function open(answer: (request: LogRequest) => LogAnswer | null) {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
  const log = await store.openLog("streams", KEY);
  const replica = new ShardReplica({
    self: "a",
    log,
    isSynced: true,
    pace: new CopyPace(DEFAULT_COPY_LIMITS),
    askAs: () => (_node, request) => Promise.resolve(answer(request)),
    later: () => () => {},
  });
  replica.assign(SET);
  await settled();
  return { log, replica };
}

Deno.test("a write is acknowledged by a majority, under a promise of one", async () => {
  const { replica } = await open(obedient);
  assertEquals(replica.serves, 1);
  assertEquals(await replica.write(RECORD), { first: 0, next: 1 });
  assertEquals(replica.mark, 1);
  const alone = await open(() => null);
  assertEquals(alone.replica.serves, null);
  const error = await assertRejects(() => alone.replica.write(RECORD), NotLeadingError);
  assertEquals([error.isWritten, alone.log.tail], [false, 0]);
});

Deno.test("who obeys another leads no more, whatever it is assigned [FO11]", async () => {
  let isQuiet = false;
  const { log, replica } = await open((request) => isQuiet ? null : obedient(request));
  isQuiet = true;
  const waiting = assertRejects(() => replica.write(RECORD), NotLeadingError);
  await settled();
  const answer = await replica.answer({ node: "b", generation: 2 }, { kind: "fence" });
  assertEquals(answer, { kind: "fenced", end: 1, commit: 0, lastGeneration: 1 });
  assert((await waiting).isWritten, "nobody knows what became of it");
  isQuiet = false;
  assertEquals(replica.serves, null);
  await assertRejects(() => replica.write(RECORD), NotLeadingError);
  assertEquals(log.tail, 1);
});

Deno.test("a change of the set keeps the writes that wait", async () => {
  let isQuiet = false;
  const { log, replica } = await open((request) => isQuiet ? null : obedient(request));
  isQuiet = true;
  const waiting = replica.write(RECORD);
  await settled();
  isQuiet = false;
  replica.assign({ ...SET, generation: 2, followers: ["b", "d"] });
  assertEquals(await waiting, { first: 0, next: 1 });
  assertEquals([replica.serves, log.tail], [2, 2], "its generation began with a record");
});

Deno.test("a leader is told when others obey another one, and not before they answer", async () => {
  let answer: (request: LogRequest) => LogAnswer | null = obedient;
  const { replica } = await open((request) => answer(request));
  await replica.confirm();
  answer = () => ({ kind: "refused", code: "fenced_epoch", expected: 0, detail: "b leads" });
  await assertRejects(() => replica.confirm(), NotLeadingError);
  assertEquals(replica.leads, null, "it knows by now");
  await assertRejects(() => replica.confirm(), NotLeadingError);

  answer = obedient;
  const cutOff = await open((request) => answer(request));
  answer = () => null;
  let isAnswered = false;
  const waiting = cutOff.replica.confirm().finally(() => isAnswered = true);
  await settled();
  assertEquals([isAnswered, cutOff.replica.leads], [false, 1]);
  cutOff.replica.close();
  await assertRejects(() => waiting, NotLeadingError);
});

Deno.test("a leader waits for a majority as soon as its shard asks for one", async () => {
  let isQuiet = false;
  const { log, replica } = await open((request) => isQuiet ? null : obedient(request));
  replica.assign({ ...SET, generation: 2, isQuorum: false });
  await settled();
  isQuiet = true;
  await replica.write(RECORD);
  replica.assign({ ...SET, generation: 2 });
  await settled();
  assertEquals([replica.isServing, log.generations.floor], [true, 0]);
  const waiting = assertRejects(() => replica.write(RECORD), NotLeadingError);
  await settled();
  replica.close();
  await waiting;
});
