// The logs of groups between a leader and a follower: what is shipped when, and what goes when the
// leader has compacted.

import { assertEquals } from "@std/assert";
import { LogStore, SimulatedDisk } from "@felix/storage";
import type { LogKind } from "@felix/storage";
import { CopyPace, DEFAULT_COPY_LIMITS } from "./copy_pace.ts";
import { GroupLogs } from "./group_logs.ts";
import type { GroupLogName, Leadership, LogAnswer, LogRequest } from "./messages.ts";

const KEY = { tenant: "t", namespace: "n", name: "s", shard: 0 };
const KINDS: Readonly<Record<GroupLogName, LogKind>> = {
  group_cursors: "groups",
  group_dead_letters: "dead-letters",
};
const LEADER: Leadership = { node: "a", generation: 3 };

type Asked = (name: GroupLogName, request: LogRequest) => Promise<LogAnswer | null>;

async function start(ask: Asked = () => Promise.resolve(null)) {
  const disk = new SimulatedDisk();
  const store = await LogStore.open({ disk, root: "/data", nowMicros: () => 1, owner: null });
  let waiting: (() => void)[] = [];
  const logs = new GroupLogs({
    isSynced: true,
    pace: new CopyPace(DEFAULT_COPY_LIMITS),
    has: (name) => store.has(KINDS[name], KEY),
    open: (name) => store.openLog(KINDS[name], KEY),
    close: (name) => store.closeLog(KINDS[name], KEY),
    discard: (name) => store.removeLog(KINDS[name], KEY),
    askAs: (_, name) => (_node, request) => ask(name, request),
    later: (_, run) => {
      waiting.push(run);
      return () => waiting = waiting.filter((other) => other !== run);
    },
  });
  /** Everything happens that is due. */
  const pass = async (): Promise<void> => {
    for (let time = 0; time < 5; time++) {
      for (const run of waiting.splice(0)) run();
      for (let turn = 0; turn < 500; turn++) await null;
    }
  };
  const open = (name: GroupLogName) => store.openLog(KINDS[name], KEY);
  return { disk, store, logs, open, pass };
}

const record = (text: string) => [{ payload: new TextEncoder().encode(text) }];

Deno.test("group logs: a cursor waits for what was set aside before it", async () => {
  const follower = await start();
  let isHeldUp = true;
  const leader = await start(async (name, request) =>
    isHeldUp && name === "group_dead_letters"
      ? null
      : await follower.logs.answer(LEADER, name, request)
  );
  await (await leader.open("group_dead_letters")).append(record("set aside"));
  await (await leader.open("group_cursors")).append(record("past it"));
  leader.logs.lead(LEADER, ["b"]);
  await leader.pass();
  assertEquals(follower.store.has("groups", KEY), false);
  isHeldUp = false;
  await leader.pass();
  const held = [await follower.open("group_dead_letters"), await follower.open("group_cursors")];
  assertEquals(held.map(({ tail }) => tail), [1, 1]);
});

Deno.test("group logs: cursors do not wait for dead letters that are compacted away", async () => {
  const follower = await start();
  const leader = await start((name, request) => follower.logs.answer(LEADER, name, request));
  const letters = await leader.open("group_dead_letters");
  await letters.append(record("set aside, and discarded"));
  await letters.trimBefore(await letters.roll());
  await (await leader.open("group_cursors")).append(record("past it"));
  leader.logs.lead(LEADER, ["b"]);
  assertEquals(leader.logs.isLevel("b"), false);
  await leader.pass();
  assertEquals([(await follower.open("group_cursors")).tail, leader.logs.isLevel("b")], [1, true]);
});

Deno.test("group logs: what the leader has compacted goes at its followers too", async () => {
  const follower = await start();
  const leader = await start((name, request) => follower.logs.answer(LEADER, name, request));
  const cursors = await leader.open("group_cursors");
  leader.logs.lead(LEADER, ["b"]);
  const copy = await follower.open("group_cursors");
  for (let pass = 0; pass < 4; pass++) {
    for (let at = 0; at < 10; at++) await cursors.append(record(`${pass} ${at}`));
    const cut = await cursors.roll();
    await cursors.append(record("again"));
    await leader.pass();
    await cursors.trimBefore(cut);
    await leader.pass();
    assertEquals([copy.tail, copy.base <= cursors.base], [cursors.tail, true]);
  }
  // Two compactions behind: it is told with the next record, and its segments end elsewhere.
  assertEquals([cursors.base, copy.base], [43, 22]);
});

Deno.test("group logs: a copy that is too old begins anew, and nobody takes one over", async () => {
  const follower = await start();
  const copy = await follower.open("group_cursors");
  await copy.append(record("old"));
  const leader = await start((name, request) => follower.logs.answer(LEADER, name, request));
  const cursors = await leader.open("group_cursors");
  await cursors.append([..."abcdef"].flatMap(record));
  await cursors.trimBefore(await cursors.roll());
  await cursors.append(record("live"));
  leader.logs.lead(LEADER, ["b"]);
  await leader.pass();
  assertEquals([copy.base, copy.tail], [6, 7]);
  const answer = await follower.logs.answer(LEADER, "group_cursors", { kind: "fence" });
  assertEquals(answer.kind === "refused" && answer.code, "malformed");
});

Deno.test("group logs: a damaged copy is fetched anew", async () => {
  const follower = await start();
  const held = await follower.open("group_cursors");
  await held.append(record("older"));
  await follower.store.closeLog("groups", KEY);
  const segment = follower.disk.paths().find((path) => path.endsWith(".log"))!;
  follower.disk.setBytes(segment, follower.disk.bytes(segment).with(0, 0));
  const leader = await start((name, request) => follower.logs.answer(LEADER, name, request));
  await (await leader.open("group_cursors")).append(record("newer"));
  leader.logs.lead(LEADER, ["b"]);
  for (let time = 0; time < 3; time++) await leader.pass();
  const { records } = await (await follower.open("group_cursors")).read(0);
  assertEquals(records.map(({ payload }) => new TextDecoder().decode(payload)), ["newer"]);
  for (const { logs, store } of [leader, follower]) {
    logs.stop();
    await store.close();
  }
});
