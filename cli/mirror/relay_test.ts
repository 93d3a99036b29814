// The rules of a stream mirror under faults (spec/mirror.md §1), on clusters in memory and a
// virtual clock.

import { encodeRecordBlock } from "@felix/wire";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { VirtualClock } from "../../tests/support/virtual_clock.ts";
import { FelixError } from "@felix/client";
import { toBytes } from "@felix/client/internal";
import { SYSTEM_CLOCK } from "./cluster.ts";
import type { Clock, MirrorCluster, SavedValues, ShardLog } from "./cluster.ts";
import { promote } from "./promotion.ts";
import { Relay, type RelayOptions } from "./relay.ts";
import { findState, requireState } from "./state.ts";
import { statusOf } from "./status.ts";
import { MemoryCluster } from "./testing/memory_cluster.ts";

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const failure = (code: string) => new FelixError(code, { message: code, operation: "test" });

class World {
  readonly source = new MemoryCluster();
  readonly target = new MemoryCluster();
  readonly from = this.source.create("orders");
  readonly to = this.target.create("orders");
  readonly ended = new AbortController();
  readonly running: Promise<string>[] = [];
  log = "";

  /** Runs a relay. Resolves to `ok`, or to the reason or code of its failure. */
  run(own: Partial<RelayOptions> = {}): Promise<string> {
    const running = new Relay({
      source: this.source,
      target: this.target,
      sourceStream: "orders",
      targetStream: "orders",
      subjects: [],
      without: [],
      keyToken: undefined,
      skipsGaps: false,
      isOnce: false,
      clock: { ...SYSTEM_CLOCK, random: () => 0.5 },
      signal: this.ended.signal,
      log: (line) => this.log += `${line}\n`,
      ...own,
    }).run().then(() => "ok", (error) => `${error.detail?.reason ?? error.code ?? error}`);
    this.running.push(running);
    return running;
  }

  /** Publishes, and copies to the source's end. */
  copy(...texts: string[]): Promise<string> {
    this.source.log("orders").publish(...texts);
    return this.run({ isOnce: true });
  }

  async status() {
    return statusOf("orders", await requireState(this.target, "orders"), Date.now(), 10_000);
  }
}

function test(name: string, body: (world: World) => Promise<void>): void {
  Deno.test(name, async () => {
    using clock = new VirtualClock();
    const world = new World();
    try {
      await body(world);
    } finally {
      world.ended.abort();
      await Promise.all(world.running);
    }
    clock.assertNoTimers();
  });
}

/** Makes a cluster fail these requests, until the returned function is called. */
function failing(cluster: MemoryCluster, requests: RegExp, code = "connection"): () => void {
  cluster.before = (request) => {
    if (requests.test(request)) throw failure(code);
  };
  return () => cluster.before = () => {};
}

/** `cluster` for a relay that creates the mirror, and then waits for `resumed`. */
function pausedAfterStart(cluster: MemoryCluster, resumed: Promise<void>): MirrorCluster {
  const putIf: SavedValues["putIf"] = async (name, text, version) => {
    const isStored = await cluster.saved.putIf(name, text, version);
    await resumed;
    return isStored;
  };
  return {
    stream: (name, signal) => cluster.stream(name, signal),
    saved: { ...cluster.saved, putIf },
  };
}

test("rule 1: two relays copy each record once, through failovers of both ends", async (world) => {
  const { from, to } = world;
  world.run();
  world.run();
  for (let round = 0; round < 12; round++) {
    from.publish(`${round}`);
    if (round % 3 === 0) (round % 2 === 0 ? from : to).failOver();
    await sleep(700);
  }
  await sleep(8000);
  assertEquals(to.texts, from.texts);
  assertEquals([(await world.status()).status, world.log], ["current", ""]);
});

test("rule 1: a write whose response is lost is not repeated", async (world) => {
  failing(world.target, /appended/, "outcome_unknown");
  assertEquals(await world.copy("a", "b"), "ok");
  assertEquals(world.to.texts, ["a", "b"]);
  assertMatch(world.log, /^shard 0: the target did not confirm a write; .* lost or repeated\n/);
});

test("rule 2: an idle relay copies again what the target has lost", async (world) => {
  world.from.publish("a", "b", "c");
  world.run();
  await sleep(5000);
  world.to.failOver(1);
  await sleep(40_000);
  assertEquals(world.to.texts, ["a", "b", "c"]);
  assertMatch(world.log, /the target has lost writes .* copying again from offset 1\n/);
});

test("rule 2: lost copies whose originals are gone too are a gap", async (world) => {
  await world.copy("a", "b");
  world.to.failOver(0);
  world.from.oldest = 1;
  assertEquals(await world.copy("c"), "gap");
  assertEquals([(await world.status()).shards[0]?.stopped, world.to.texts], ["gap", []]);
});

test("rule 2: the saved position serves a target that retention has emptied", async (world) => {
  await world.copy("a", "b");
  world.to.oldest = 2;
  assertEquals([await world.copy("c"), world.to.texts], ["ok", ["c"]]);
});

test("rule 2: an emptied target stops the shard if the saved position is older", async (world) => {
  await world.copy("a");
  const restore = failing(world.target, /putIf/);
  assertEquals(await world.copy("b"), "connection");
  restore();
  world.to.oldest = 2;
  assertEquals([await world.copy("c"), world.to.texts], ["position_lost", []]);
  assertEquals(await world.run({ isOnce: true, skipsGaps: true }), "ok");
  assertEquals(world.to.texts, ["b", "c"]);
});

test("rule 2: the relay that created the mirror repeats nothing after a pause", async (world) => {
  const paused = Promise.withResolvers<void>();
  world.from.publish("a");
  world.run({ target: pausedAfterStart(world.target, paused.promise) });
  await sleep(100);
  await world.copy("b");
  world.to.oldest = 2;
  paused.resolve();
  world.from.publish("c");
  await sleep(10_000);
  assertEquals(world.to.texts, ["c"]);
});

test("rule 2: what the target removed before the mirror began held no copies", async (world) => {
  world.to.failOver();
  world.to.oldest = 1;
  const restore = failing(world.source, /tail/);
  assertEquals(await world.copy("a"), "connection");
  restore();
  assertEquals([await world.copy(), world.to.texts], ["ok", ["a"]]);
});

test("rule 2: a relay that began after a gap does not pass it in silence", async (world) => {
  const restore = failing(world.target, /append/);
  world.from.publish("a", "b", "c");
  world.from.oldest = 2;
  assertEquals(await world.copy(), "connection");
  restore();
  // The late write of a relay that began before the source was trimmed.
  const value = toBytes(`0 1 ${world.from.logId} 0`, "");
  world.to.add(toBytes("a", ""), encodeRecordBlock({ headers: [{ name: "felix-origin", value }] }));
  assertEquals([await world.copy(), world.to.texts], ["gap", ["a"]]);
});

test("rule 2: lost copies are copied again although their start was not saved", async (world) => {
  await world.copy("a");
  world.target.values.clear();
  await world.copy("b");
  world.to.failOver(0);
  assertEquals([await world.copy(), world.to.texts], ["ok", ["a", "b"]]);
});

test("rule 2: a filter that rarely matches outlasts a failover and retention", async (world) => {
  const block = encodeRecordBlock({ key: toBytes("other", ""), headers: [] });
  world.run({ without: ["other"] });
  for (let second = 0; second < 60; second++) {
    world.from.add(new Uint8Array(0), block);
    if (second === 5) world.to.failOver();
    await sleep(1000);
  }
  world.to.oldest = 1;
  world.from.publish("a");
  await sleep(15_000);
  assertEquals([world.to.texts, world.log], [["a"], ""]);
});

test("rule 3: a record with a forwarded origin does not rewind the mirror", async (world) => {
  await world.copy("a", "b");
  world.to.add(new Uint8Array(0), world.to.records[0]?.block);
  assertEquals([await world.copy("c"), world.to.texts], ["target_written", ["a", "b", ""]]);
  assertEquals((await world.status()).status, "stopped");
});

test("rules 4 and 9: another cluster with the same log id is not spliced in", async (world) => {
  world.source.groups = [{ name: "__proto__", next: { 0: 1 } }];
  await world.copy("a", "b");
  await sleep(10);
  const source = new MemoryCluster();
  source.create("orders").publish("x", "y", "z");
  source.groups = [{ name: "other", next: { 0: 3 } }];
  assertEquals([await world.run({ source }), world.to.texts], ["source_changed", ["a", "b"]]);
  world.to.oldest = 2;
  assertEquals(await world.run({ source }), "source_changed", "also without a copy to compare");
  assertEquals((await world.status()).groups.map(({ group }) => group), ["__proto__"]);
  assertEquals([await world.copy("c"), (await world.status()).status], ["ok", "current"]);
});

test("rule 5: a source that loses copied records stops the shard", async (world) => {
  await world.copy("a", "b");
  world.from.failOver(1);
  assertEquals([await world.copy("x", "y"), world.to.texts], ["source_changed", ["a", "b"]]);
});

test("rule 5: a recreated target stops the relay, and the next begins again", async (world) => {
  world.from.publish("a");
  const running = world.run();
  await sleep(3000);
  const to = world.target.create("orders");
  world.from.publish("b");
  assertEquals(await running, "target_recreated");
  assertEquals(await findState(world.target, "orders"), null);
  assertEquals([await world.copy(), to.texts], ["ok", ["a", "b"]]);
});

test("rule 5: a target that is recreated during the start gets no copies", async (world) => {
  const paused = Promise.withResolvers<void>();
  world.from.publish("a");
  const running = world.run({ target: pausedAfterStart(world.target, paused.promise) });
  await sleep(100);
  const to = world.target.create("orders");
  paused.resolve();
  await sleep(100);
  assertEquals(to.texts, []);
  assertEquals(await running, "target_recreated");
});

test("rule 5: a gap that spans a failover of the source can be skipped", async (world) => {
  await world.copy("a");
  world.from.failOver();
  world.from.publish("b", "c");
  world.from.oldest = 3;
  assertEquals(await world.run({ isOnce: true, skipsGaps: true }), "ok");
  assertEquals(world.to.texts, ["a", "c"]);
});

test("rule 5: a gap stops the shard, unless it may be skipped", async (world) => {
  await world.copy("a");
  world.from.oldest = 3;
  assertEquals(await world.copy("b", "c", "d"), "gap");
  assertMatch(world.log, /stopped \(gap\): .* offsets 1 to 2, .* pass --skip-gaps\n/);
  assertEquals(await world.run({ isOnce: true, skipsGaps: true }), "ok");
  assertEquals([world.to.texts, (await world.status()).shards[0]?.missed], [["a", "d"], 2]);
});

test("rule 6: records that another relay has copied are no gap", async (world) => {
  await world.copy("a");
  const paused = Promise.withResolvers<void>();
  const source = new MemoryCluster();
  source.streams.set("orders", [world.from]);
  world.run({ source });
  await sleep(1000);
  source.before = () => paused.promise;
  failing(world.target, /putIf/);
  await world.copy("b", "c");
  world.from.oldest = 3;
  paused.resolve();
  world.from.publish("d");
  await sleep(5000);
  assertEquals(world.to.texts, ["a", "b", "c", "d"]);
});

test("rule 6: records that another relay has left out are no gap", async (world) => {
  const without = ["other"];
  const paused = Promise.withResolvers<void>();
  const source = new MemoryCluster();
  source.streams.set("orders", [world.from]);
  world.run({ source, without });
  await sleep(500);
  source.before = () => paused.promise;
  world.from.add(new Uint8Array(0), encodeRecordBlock({ key: toBytes("other", ""), headers: [] }));
  await world.run({ isOnce: true, without });
  world.from.oldest = 1;
  await sleep(200);
  paused.resolve();
  world.from.publish("a");
  await sleep(5000);
  assertEquals([world.to.texts, world.log], [["a"], ""]);
});

test("rules 7 and 8: an outage, also at the start, is waited out as lag", async (world) => {
  let restore = failing(world.source, /./);
  assertEquals(await world.copy("a"), "connection", "except with `isOnce`");
  world.run();
  await sleep(60_000);
  restore();
  await sleep(5000);
  assertEquals([world.to.texts, world.log], [["a"], "waiting: connection\n"]);
  restore = failing(world.source, /./);
  await sleep(60_000);
  const { status, shards: [shard] } = await world.status();
  assertEquals(status, "behind");
  assert(shard?.lagMs && shard.lagMs >= 60_000 && shard.lagMs < 65_000);
  restore();
  await sleep(5000);
  assertEquals((await world.status()).status, "current");
  assertEquals(world.log.match(/shard 0: .*/g), [
    "shard 0: waiting: connection",
    "shard 0: copying again",
  ]);
});

test("rule 7: `isOnce` fails if a shard or the groups cannot be read", async (world) => {
  failing(world.target, /append/);
  assertEquals(await world.copy("a"), "connection");
  failing(world.target, /^$/);
  failing(world.source, /groups/);
  assertEquals([await world.copy(), world.to.texts], ["connection", ["a"]]);
});

test("rule 7: `isOnce` ends although the source has lost its end", async (world) => {
  let reads = 0;
  world.source.before = (request) => {
    // The first three reads only check places.
    if (request === "read" && ++reads === 4) world.from.failOver(1);
  };
  assertEquals([await world.copy("a", "b", "c"), world.to.texts], ["ok", ["a"]]);
});

test("rule 9: a group does not skip a record that has replaced a lost one", async (world) => {
  world.from.publish("a");
  world.run();
  await sleep(1000);
  world.source.groups = [{ name: "billing", next: { 0: 4 } }];
  await sleep(5000);
  failing(world.source, /groups/);
  world.from.failOver(1);
  world.from.publish("b");
  await sleep(1000);
  const { groups } = await promote(world.target, "orders");
  assertEquals([world.to.texts, groups[0]?.offset], [["a", "b"], 1]);
});

test("a relay that has missed the promotion writes nothing after an application", async (world) => {
  const running = world.run();
  await sleep(2100);
  await promote(world.target, "orders");
  world.to.publish("own");
  world.from.publish("late");
  assertEquals([await running, world.to.texts], ["ok", ["own"]]);
});

test("rule 9: only a promotion starts a group, and it ends the relay", async (world) => {
  world.from.failOver();
  world.from.publish("a", "b");
  world.source.groups = [{ name: "billing", next: { 0: 2 }, ordered: "shard" }];
  const running = world.run();
  await sleep(7000);
  assertEquals(world.target.groups, []);
  const { groups } = await promote(world.target, "orders");
  assertEquals(groups, [{ group: "billing", shard: 0, offset: 1, moved: true }]);
  assertEquals([await running, (await world.status()).status], ["ok", "promoted"]);
});

test("`isOnce` fails for a promoted mirror, even if that has all records", async (world) => {
  assertEquals([await world.copy("a"), world.to.texts], ["ok", ["a"]]);
  await promote(world.target, "orders");
  assertEquals(await world.copy(), "mirror_promoted");
  world.to.publish("own");
  assertEquals([await world.copy("b"), world.to.texts], ["mirror_promoted", ["a", "own"]]);
  assertEquals(await world.run(), "ok", "a permanent relay just ends");
});

test("`isOnce` fails if a promotion ends its copy early", async (world) => {
  await world.copy("a");
  const slow = (source: MirrorCluster): MirrorCluster => ({
    saved: source.saved,
    stream(name, signal) {
      const stream = source.stream(name, signal);
      const shard = (index: number): ShardLog => {
        const log = stream.shard(index);
        const read: ShardLog["read"] = async (from, limits) => {
          await sleep(500);
          return await log.read(from, { ...limits, maxRecords: 1 });
        };
        return { ...log, read };
      };
      return { ...stream, shard };
    },
  });
  world.from.publish(..."bcdefghijklmnopqrstuvwxyz");
  const running = world.run({ source: slow(world.source), isOnce: true });
  await sleep(3000);
  await promote(world.target, "orders");
  assertEquals(await running, "mirror_promoted");
});

/** A clock that is ahead by what `aheadMs` returns. */
function fastClock(aheadMs: () => number): Clock {
  return { ...SYSTEM_CLOCK, random: () => 0.5, nowMs: () => Date.now() + aheadMs() };
}

test("rule 8: a time that a fast clock has saved makes no mirror current", async (world) => {
  await world.run({ isOnce: true, clock: fastClock(() => 3_600_000) });
  assertEquals((await world.status()).status, "behind");
  await world.copy();
  assertEquals((await world.status()).status, "current");
  await sleep(11_000);
  assertEquals((await world.status()).status, "behind");
});

test("rule 8: an observer's clock may be half a minute behind the relay's", async (world) => {
  await world.run({ isOnce: true, clock: fastClock(() => 30_000) });
  assertEquals((await world.status()).status, "current");
});

for (const aheadMs of [5000, 3_600_000]) {
  test(`rule 9: groups replace those of a clock that was ${aheadMs} ms ahead`, async (world) => {
    world.from.publish("a", "b");
    world.source.groups = [{ name: "billing", next: { 0: 1 } }];
    await world.run({ isOnce: true, clock: fastClock(() => aheadMs) });
    world.source.groups = [{ name: "billing", next: { 0: 2 } }];
    await world.copy();
    assertEquals((await promote(world.target, "orders")).groups[0]?.offset, 2);
  });
}

test("rules 8 and 9: a running relay recovers when its clock is corrected", async (world) => {
  let aheadMs = 3_600_000;
  world.source.groups = [{ name: "billing", next: { 0: 0 } }];
  world.run({ clock: fastClock(() => aheadMs) });
  await sleep(5000);
  aheadMs = 0;
  world.from.publish("a");
  world.source.groups = [{ name: "billing", next: { 0: 1 } }];
  await sleep(5000);
  const { status, groups } = await world.status();
  assertEquals([status, groups[0]?.sourceNext], ["current", { 0: 1 }]);
  failing(world.source, /./);
  await sleep(15_000);
  assertEquals((await world.status()).status, "behind");
});

test("rule 9: a relay that has lost the source does not save its groups again", async (world) => {
  world.source.groups = [{ name: "billing", next: { 0: 0 } }];
  world.run();
  await sleep(5000);
  const restore = failing(world.source, /groups/);
  await sleep(3500);
  restore();
  world.source.groups = [{ name: "billing", next: { 0: 1 } }];
  await world.run({ isOnce: true, clock: fastClock(() => 30_000) });
  failing(world.source, /groups/);
  await sleep(5000);
  assertEquals((await world.status()).groups[0]?.sourceNext, { 0: 1 });
});

test("rule 9: a relay that may not read the groups erases none", async (world) => {
  world.source.groups = [{ name: "billing", next: { 0: 0 } }];
  await world.copy("a");
  world.source.groups = [];
  world.source.caveats = ["leader_consistency"];
  world.source.hidesGroups = true;
  await world.copy("b");
  assertEquals((await world.status()).groups.length, 1);
  assertMatch(world.log, /^warning: .*`leader` consistency.*\nwarning: .*group\.read\n$/);
});

test("rule 9: a group that the target refuses keeps no other from starting", async (world) => {
  world.source.groups = ["audit", "billing"].map((name) => ({ name, next: { 0: 1 } }));
  await world.copy("a");
  let starts = 0;
  world.target.before = (request) => {
    if (request === "startGroup" && starts++ === 0) throw failure("invalid_request");
  };
  assertEquals((await promote(world.target, "orders")).refusals.length, 1);
  assertEquals(world.target.groups.map(({ name }) => name), ["billing"]);
});

test("a target that was recreated or restored says why it is no mirror", async (world) => {
  await world.copy("a");
  world.target.create("orders");
  await assertRejects(() => promote(world.target, "orders"), FelixError, "recreated or restored");
});

test("rule 10: pages grow while they are fast, and shrink after a timeout", async (world) => {
  const sizes: number[] = [];
  /** The bytes that the link carries in a second, from the third page on. */
  const rate = 20_000;
  const source: MirrorCluster = {
    saved: world.source.saved,
    stream(name, signal) {
      const stream = world.source.stream(name, signal);
      const shard = (index: number): ShardLog => ({
        ...stream.shard(index),
        async read(from, limits) {
          if (limits.maxRecords > 1 && sizes.push(limits.maxBytes / 1024) > 2) {
            const ms = 1000 * limits.maxBytes / rate;
            await sleep(Math.min(ms, 30_000));
            if (ms > 30_000) throw failure("timeout");
          }
          return await stream.shard(index).read(from, limits);
        },
      });
      return { ...stream, shard };
    },
  };
  world.from.publish(...Array(3000).fill("x"));
  assertEquals(await world.run({ source, isOnce: true }), "ok");
  assertEquals(sizes, [64, 256, 1024, 64, 256, 256]);
});

/** Publishes a backlog, and calls `meanwhile` in the first write during which it reads ahead. */
function duringReadAhead({ from, to, target }: World, meanwhile: () => void): void {
  from.publish(...Array.from({ length: 80_000 }, (_, at) => `${at}`));
  target.before = async (request) => {
    if (request !== "append" || to.slots.length < 5000) return;
    target.before = () => {};
    await sleep(100);
    meanwhile();
  };
}

test("rule 10: a page that was read ahead of a failed write is not copied", async (world) => {
  const { from, to } = world;
  let unwritten = 0;
  duringReadAhead(world, () => {
    unwritten = from.readEnd - to.slots.length;
    throw failure("connection");
  });
  assertEquals(await world.run({ isOnce: true }), "ok");
  assertEquals(unwritten, 2 * 16_384, "the page that is written, and the next");
  assert(to.texts.join() === from.texts.join());
});

test("rule 10: a gap that a read ahead finds stops the shard after the write", async (world) => {
  const { from, to, source } = world;
  duringReadAhead(world, () => {});
  source.before = () => {
    if (from.readEnd > 20_000) from.oldest = 70_000;
  };
  assertEquals(await world.run({ isOnce: true }), "gap");
  assertEquals([to.texts.length, to.texts.at(-1)], [from.readEnd, `${from.readEnd - 1}`]);
});

test("rule 10: an unavailable shard holds up no other", async (world) => {
  world.source.create("wide", 3);
  world.source.before = (_, shard) => {
    if (shard === 1) throw failure("shard_unavailable");
  };
  world.source.log("wide", 2).publish("a");
  world.run({ sourceStream: "wide", targetStream: "wide" });
  await sleep(100);
  assertEquals(world.target.log("wide", 2).texts, ["a"]);
});

test("rule 10: an unavailable first shard does not prevent a restart", async (world) => {
  const wide = { sourceStream: "wide", targetStream: "wide" };
  world.source.create("wide", 2);
  await world.run({ ...wide, isOnce: true });
  for (const cluster of [world.source, world.target]) {
    cluster.before = (_, shard) => {
      if (shard === 0) throw failure("connection");
    };
  }
  world.source.log("wide", 1).publish("a");
  world.run(wide);
  await sleep(2000);
  assertEquals(world.target.log("wide", 1).texts, ["a"]);
});

test("a saved value that cannot be read is refused, and left as it is", async ({ target }) => {
  for (
    const [text, advice] of [["{", "delete"], ["null", "delete"], ['{"version":2}', "upgrade"]]
  ) {
    target.values.set("orders", { text: text!, version: 1n });
    await assertRejects(() => findState(target, "orders"), FelixError, advice);
  }
});
