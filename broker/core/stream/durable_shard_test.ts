// Durable streams in the core, on a simulated disk: what is acknowledged when, what readers see,
// how history joins the live tail, and what a failing disk does (spec/semantics.md §12 ST26,
// ST29-ST32).

import { assert, assertEquals } from "@std/assert";
import { encodeCommitBody, encodeTrimBody, RecordKind, SimulatedDisk } from "@felix/storage";
import { drain, replayed, subscribed } from "../testing/core_fixture.ts";
import { durableWorld as world } from "../testing/durable_fixture.ts";
import type { PublishOutcome } from "../publish/publish_job.ts";

const written = (offset: number): PublishOutcome => ({ kind: "written", offset, durable: true });

Deno.test("records are acked with offsets and delivered only after fsync [ST26]", async () => {
  const { disk, shard, publish } = await world();
  const subscriber = subscribed(shard);
  let release = () => {};
  disk.beforeSync = () => new Promise((resolve) => release = resolve);
  let answered = false;
  const outcomes = Promise.all([publish("a"), publish("b", "c"), publish("d")]);
  outcomes.then(() => answered = true);
  for (let turn = 0; turn < 10; turn++) await null;
  assertEquals([answered, drain(subscriber), shard.tail], [false, [], 0]);
  disk.beforeSync = null;
  release();
  assertEquals(await outcomes, [written(0), written(1), written(3)]);
  assertEquals(drain(subscriber), ["0:a", "1:b", "2:c", "3:d"]);
});

Deno.test("after a failed fsync, no record is acked or delivered any more [ST29]", async () => {
  const { disk, shard, publish } = await world();
  const subscriber = subscribed(shard);
  assertEquals(await publish("kept"), written(0));
  disk.fail({ operation: "sync", code: "io" });
  const [lost, behind] = await Promise.all([publish("lost"), publish("behind")]);
  for (const outcome of [lost, behind, await publish("later")]) {
    assert(outcome.kind === "failed" && outcome.code === "storage" && outcome.unsure);
  }
  assertEquals(drain(subscriber), ["0:kept"]);
  assertEquals(await replayed(subscribed(shard, "earliest")), ["0:kept"]);
  const again = await world(disk.afterCrash({ names: "kept", data: "kept" }));
  assertEquals((await replayed(subscribed(again.shard, "earliest")))[0], "0:kept");
  assertEquals(await again.publish("after"), written(again.shard.tail - 1));
});

Deno.test("a publish refused by a full disk does not use up its offset [ST30]", async () => {
  const { disk, publish } = await world();
  assertEquals(await publish("kept"), written(0));
  disk.capacityBytes = 0;
  const outcome = await publish("no room");
  assert(outcome.kind === "failed" && outcome.code === "storage" && !outcome.unsure);
  disk.capacityBytes = Infinity;
  assertEquals(await publish("room"), written(1));
});

Deno.test("a failed disk write fails only its own publish [CD3]", async () => {
  const { disk, shard, publish } = await world();
  await publish("kept");
  disk.fail({ operation: "write", code: "io", afterBytes: 9 });
  assertEquals([(await publish("half")).kind, await publish("next")], ["failed", written(1)]);
  assertEquals(await replayed(subscribed(shard, "earliest")), ["0:kept", "1:next"]);
});

Deno.test("subscribers skip a trim record at the log's end, also after a restart", async () => {
  const { disk, shard, publish } = await world();
  await publish("a", "b");
  const trim = encodeTrimBody({ before: 1, headers: null });
  await new Promise((resolve) => shard.log!.stageTrim(trim, resolve));
  const again = await world(disk.afterCrash({ names: "kept", data: "kept" }));
  for (const each of [shard, again.shard]) {
    const result = each.subscribe("earliest", { policy: "drop_new", capacityEnvelopes: 8 });
    assertEquals(result.kind === "subscribed" && [result.start, result.live], [1, 2]);
  }
});

Deno.test("appends that wait for a segment roll keep their order [ST32]", async () => {
  const { log, shard, publish } = await world(new SimulatedDisk(), 200);
  const subscriber = subscribed(shard);
  const texts = Array.from({ length: 60 }, (_, at) => `record ${at}`);
  const outcomes = await Promise.all(texts.map((text) => publish(text)));
  assertEquals(outcomes, texts.map((_, at) => written(at)));
  assertEquals(drain(subscriber), texts.map((text, at) => `${at}:${text}`));
  assert(log.segments > 1);
});

Deno.test("a replay followed by live delivery yields each offset once [ST10, ST15]", async () => {
  const { shard, publish } = await world(new SimulatedDisk(), 300);
  const texts = Array.from({ length: 100 }, (_, at) => `record ${at}`);
  const expected = texts.map((text, at) => `${at}:${text}`);
  const seen: Promise<string[]>[] = [];
  for (const [at, text] of texts.entries()) {
    await publish(text);
    if (at % 7 !== 0) continue;
    const start = at % 2 === 0 ? "earliest" : { offset: at >> 1 };
    seen.push(replayed(subscribed(shard, start)));
  }
  for (const [index, records] of (await Promise.all(seen)).entries()) {
    const at = index * 7;
    const first = at % 2 === 0 ? 0 : at >> 1;
    assert(records.length > at - first);
    assertEquals(records, expected.slice(first, first + records.length));
  }
});

Deno.test("a replay that the subscriber does not read holds little memory", async () => {
  const { shard, publish } = await world(new SimulatedDisk(), 1 << 30);
  const empty = Array.from({ length: 1000 }, () => "");
  for (let at = 0; at < 200; at++) await publish(...empty);
  const subscriber = subscribed(shard, "earliest");
  while (subscriber.wantsHistory) await shard.replay(subscriber);
  const buffers = new Set(
    subscriber.take(Infinity, Infinity).map(({ envelope }) => envelope.storage.buffer),
  );
  const bytes = [...buffers].reduce((sum, buffer) => sum + buffer.byteLength, 0);
  assert(bytes > 0 && bytes <= 2 * 1024 * 1024, `${bytes} bytes`);
});

Deno.test("ST7: a subscriber with a full queue misses records but stays subscribed", async () => {
  const { shard, publish } = await world();
  const subscriber = subscribed(shard, "latest", { capacityEnvelopes: 3 });
  for (const text of ["a", "b", "c", "d", "e"]) await publish(text);
  assertEquals(drain(subscriber), ["0:a", "1:b", "2:c"]);
  await publish("f");
  assertEquals([drain(subscriber), subscriber.dropped], [["5:f"], 2]);
});

Deno.test("ST16: records that overflow the queue during replay are read from the log", async () => {
  const { shard, publish } = await world(new SimulatedDisk(), 300);
  const text = (at: number) => `record ${at}`;
  let published = 0;
  const more = async (count: number) => {
    while (count-- > 0) await publish(text(published++));
  };
  await more(50);
  const subscriber = subscribed(shard, "earliest", { capacityEnvelopes: 2 });
  const seen: string[] = [];
  let returns = 0;
  // Read one delivery at a time, and overflow the queue each time the subscriber becomes live.
  for (let pass = 0; subscriber.historyFrom !== null || subscriber.queuedEnvelopes > 0; pass++) {
    assert(pass < 200);
    const live = subscriber.historyFrom === null;
    if (returns < 8) await more(live ? 6 : 1);
    if (live && subscriber.historyFrom !== null) returns++;
    const [delivery] = subscriber.take(1, 1);
    if (delivery !== undefined) {
      for (let at = 0; at < delivery.count; at++) seen.push(text(delivery.base + at));
    }
    if (subscriber.queuedEnvelopes === 0) await shard.replay(subscriber);
  }
  assertEquals(returns, 8);
  assertEquals(subscriber.dropped, 0);
  assertEquals(seen, Array.from({ length: published }, (_, at) => text(at)));
});

Deno.test("ST16: a subscriber recovers from 8 queue overflows, but drops on the 9th", async () => {
  const { shard, publish } = await world();
  for (const text of ["a", "b"]) await publish(text);
  const subscriber = subscribed(shard, "earliest", { capacityEnvelopes: 1 });
  for (let at = 0; at < 8; at++) {
    await publish("fits");
    await publish("returns");
    assert(subscriber.historyFrom !== null && subscriber.dropped === 0);
    await shard.replay(subscriber);
    assertEquals(subscriber.historyFrom, null);
  }
  await publish("fits");
  await publish("is dropped");
  assertEquals([subscriber.historyFrom, subscriber.dropped], [null, 1]);
  assertEquals(drain(subscriber).length, 19);
});

Deno.test("ST31: a client that disconnects between append and flush changes nothing", async () => {
  const { disk, shard, publish, disconnect } = await world();
  const subscriber = subscribed(shard);
  let release = () => {};
  disk.beforeSync = () => new Promise((resolve) => release = resolve);
  const outcome = publish("on its way");
  for (let turn = 0; turn < 10; turn++) await null;
  assertEquals([shard.log!.tail, shard.tail], [1, 0], "appended and not flushed");
  disconnect();
  disk.beforeSync = null;
  release();
  await outcome;
  assertEquals(drain(subscriber), ["0:on its way"]);
  assertEquals(await replayed(subscribed(shard, "earliest")), ["0:on its way"]);
});

Deno.test("with `endsAtDrop`, a subscriber gets nothing after an overflow [ST8, ST9]", async () => {
  const { shard, publish } = await world();
  const options = { capacityEnvelopes: 2, endsAtDrop: true };
  const subscriber = subscribed(shard, "latest", options);
  for (const text of ["a", "b", "c"]) await publish(text);
  assertEquals(drain(subscriber), ["0:a", "1:b"]);
  await publish("d");
  assertEquals([drain(subscriber), subscriber.firstDroppedAt], [[], 2]);
  assertEquals(await replayed(subscribed(shard, { offset: 2 })), ["2:c", "3:d"]);
});

Deno.test("a `block` subscriber with a one-batch queue gets every committed record", async () => {
  const { shard, publish } = await world();
  const options = { policy: "block", capacityEnvelopes: 1 } as const;
  const subscriber = subscribed(shard, "latest", options);
  const outcomes = Promise.all(["a", "b", "c", "d"].map((text) => publish(text)));
  const seen: string[] = [];
  while (seen.length < 4) {
    seen.push(...drain(subscriber));
    await new Promise((resolve) => setImmediate(resolve));
  }
  assertEquals(seen, ["0:a", "1:b", "2:c", "3:d"]);
  assertEquals(await outcomes, [0, 1, 2, 3].map(written));
});

Deno.test("a subscriber whose `end` offset is already stored gets no live records", async () => {
  const { shard, publish } = await world();
  for (const text of ["a", "b", "c"]) await publish(text);
  const past = subscribed(shard, "earliest", { end: 3 });
  const future = subscribed(shard, "earliest", { end: 4 });
  assertEquals([past.isComplete, future.isComplete, shard.subscribers], [true, false, 1]);
  await publish("d");
  assertEquals(await replayed(past), ["0:a", "1:b", "2:c"]);
  shard.unsubscribe(past);
  const far = subscribed(shard, { offset: 0 }, { end: 1 });
  for (let at = 0; at < 8; at++) await publish("later");
  assertEquals([await replayed(far), far.isComplete], [["0:a"], true]);
});

Deno.test("ST17: replaying removed history is a typed error, not a silent skip", async () => {
  const { log, shard, publish } = await world(new SimulatedDisk(), 200);
  for (let at = 0; at < 40; at++) await publish(`record ${at}`);
  const subscriber = subscribed(shard, "earliest");
  await log.trimBefore(20);
  const error = await shard.replay(subscriber).then(() => null, (error) => error);
  assertEquals(error?.code, "trimmed");
  const result = shard.subscribe({ offset: 0 }, { policy: "drop_new", capacityEnvelopes: 8 });
  assertEquals(result, { kind: "too_old", requested: 0, available: log.base });
});

Deno.test("readers see atomic commit events but not generation-start records [ST18]", async () => {
  const first = await world();
  const bytes = (text: string) => new TextEncoder().encode(text);
  await first.publish("before");
  const { generationStart, commit } = RecordKind;
  const body = encodeCommitBody({ event: bytes("event"), operations: [] });
  await first.log.append([{ payload: new Uint8Array(8), kind: generationStart }]);
  await first.log.append([{ payload: body, kind: commit }, { payload: bytes("after") }]);
  const image = first.disk.afterCrash({ names: "lost", data: "lost" });
  const { log, shard } = await world(image);
  assertEquals(await replayed(subscribed(shard, "earliest")), ["0:before", "2:event", "3:after"]);
  await log.append([{ payload: bytes("cut"), kind: commit }]);
  const { shard: again } = await world(image.afterCrash({ names: "lost", data: "lost" }));
  const subscriber = subscribed(again, { offset: 4 });
  const error = await again.replay(subscriber).then(() => null, (error) => error);
  assertEquals(error?.code, "corruption");
});

Deno.test("a publish that waits for a stuck shard move is refused and never written", async () => {
  const { shard, pipeline, publish, publishAt } = await world();
  shard.log!.pause();
  shard.log!.moveHoldMs = 300;
  const held = Promise.all([publish("a"), publishAt(0, "b")]);
  pipeline.expire(300);
  const moving = { kind: "refused", code: "moving" } as const;
  assertEquals(await held, [moving, moving]);
  assertEquals([pipeline.queuedJobs, pipeline.queuedBytes], [0, 0]);
  const later = publish("c");
  shard.log!.proceed();
  assertEquals(await later, written(0));
});

Deno.test("a publish fails if a new leader's internal record takes its offset [B12]", async () => {
  const { log, publish } = await world();
  const starting = log.beginGeneration(1);
  const outcome = await publish("a");
  assertEquals([outcome.kind, await starting, log.tail], ["failed", 0, 1]);
  assertEquals(await publish("a"), written(1));
});
