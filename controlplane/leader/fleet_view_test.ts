// How the time that most brokers agree on is found, and what a Raft follower knows about brokers.

import { assertEquals } from "@std/assert";
import { DEFAULT_PLACEMENT_POLICY } from "../placement/input.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { Heartbeats } from "./heartbeats.ts";
import { LeaderRequests } from "./leader_requests.ts";

const HOUR_MS = 3_600_000;
const START_MS = 1_800_000_000_000;

async function open(brokers: number) {
  const time = { nowMs: 0, offsetMs: 0 };
  const clocks = { nowMs: () => time.nowMs, wallMs: () => START_MS + time.nowMs + time.offsetMs };
  const store = new MemoryStore(clocks.wallMs);
  const heartbeats = new Heartbeats(
    store,
    new LeaderRequests(store),
    DEFAULT_PLACEMENT_POLICY,
    clocks,
  );
  for (let at = 0; at < brokers; at++) {
    const spec = specOf(`10.0.0.${at}:1`);
    await store.write({ op: "register_node", node_id: `n${at}`, features: [], spec });
  }
  /** Sends one heartbeat per broker, with these clock offsets; returns the responses. */
  const beat = async (...offsetsMs: number[]) => {
    const answers = [];
    for (const [at, offsetMs] of offsetsMs.entries()) {
      const health = { clock: { wall_millis: START_MS + time.nowMs + offsetMs, is_wrong: false } };
      const beat = { node_id: `n${at}`, incarnation: 1, suspects: [], health };
      answers.push((await heartbeats.take(beat)).clock_offset_ms);
    }
    return answers;
  };
  return { time, store, fleet: heartbeats.fleet, beat };
}

Deno.test("clock skew is measured against the broker majority, not the Raft leader", async () => {
  const { time, store, beat } = await open(3);
  let writes = 0;
  store.watch(() => writes++);
  time.offsetMs = HOUR_MS;
  assertEquals(await beat(HOUR_MS, 0, 0), [null, null, 0]);
  assertEquals(await beat(HOUR_MS, 0, 0), [HOUR_MS, 0, 0]);
  time.nowMs += 60_000;
  assertEquals(await beat(HOUR_MS), [null], "the others are silent");
  assertEquals(writes, 0);
});

Deno.test("no clock offset is reported if the only two brokers' clocks disagree", async () => {
  assertEquals(await (await open(2)).beat(HOUR_MS, 0), [null, null]);
});

Deno.test("one broker's wrong clock does not change the cluster's time", async () => {
  const { fleet, beat } = await open(1);
  await beat(-HOUR_MS);
  await fleet.refresh();
  assertEquals(fleet.wallMs(), START_MS);
});

Deno.test("a Raft follower with a wrong clock knows cluster time and heartbeat ages", async () => {
  const { time, store, fleet, beat } = await open(3);
  await beat(0, 0, 0);
  Object.defineProperty(store, "leads", { value: false });
  const changes: number[] = [];
  fleet.onClockChange = (offsetMs) => changes.push(offsetMs);
  time.offsetMs = -HOUR_MS;
  await fleet.refresh();
  time.nowMs += 700;
  assertEquals(fleet.wallMs(), START_MS + 700);
  const node = store.state.nodes.get("n0")!;
  const health = { clock: { offset_ms: 0, is_wrong: false } };
  assertEquals(fleet.reader()(node), { incarnation: 1, silentMs: 700, health });
  time.offsetMs = 0;
  time.nowMs += 60_000;
  assertEquals([fleet.reader()(node), fleet.wallMs()], [undefined, START_MS + 60_700]);
  await fleet.refresh();
  assertEquals(changes, [-HOUR_MS, 0]);
});

Deno.test("late heartbeats are not taken for a wrong clock, but a clock set back is", async () => {
  const { time, store, fleet, beat } = await open(3);
  const shown = () => fleet.reader()(store.state.nodes.get("n0")!)?.health?.clock?.offset_ms;
  await beat(0, 0, 0);
  time.nowMs += 10_000;
  await beat(-9000, -9000);
  assertEquals((await beat(-6000, -6000, 0))[2], 0, "the punctual broker is not outvoted");
  assertEquals(shown(), 0);
  await beat(-12_000, 0, 0);
  await beat(-12_000, 0, 0);
  assertEquals(shown(), -12_000);
  await beat(-HOUR_MS, 0, 0);
  assertEquals(shown(), -HOUR_MS, "no heartbeat is that late");
});
