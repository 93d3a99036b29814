// `felix mirror` between two brokers (spec/mirror.md): what is copied, and what the operator reads.
// The rules under faults are tested beside the code, in cli/mirror/.

import { ConnectionError } from "@felix/client/errors";
import { encodeRecordBlock, shardForKey } from "@felix/wire";
import { assertEquals, assertLess, assertMatch, assertStringIncludes } from "@std/assert";
import { poll, sleep } from "../support/poll.ts";
import { Path } from "../support/memory_broker.ts";
import { testInMemory } from "../support/permissions.ts";
import { Site } from "../support/stream_mirror.ts";

const ORDERS = { name: "orders" };
const ONCE = "run orders --source prod --once";
const QUIET = { code: 0, out: "", err: "" };

function keyOfShard(shard: number): string {
  return [..."abcdefgh"].find((key) => shardForKey(new TextEncoder().encode(key), 2) === shard)!;
}

Deno.test("a stream mirror copies, shows its groups, translates and is promoted", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  const orders = source.client.stream("orders");
  await orders.publishBatch(["old", "older"]);
  await orders.trim(2n, { expectedOffset: 2n });
  await orders.publishBatch(["a", "b"], { subject: "orders.1", id: "one", dedupeMs: 60_000 });
  await orders.publish("c", { subject: "orders.2" });
  await orders.group("billing", { ordered: true, subjects: ["orders.>"] }).seek({ 0: 4n });
  assertEquals(
    (await target.mirror("show")).out,
    "STREAM  SOURCE  STATUS  SHARDS  LAG  LAG_TIME\n",
  );

  assertEquals(await target.mirror(ONCE, source), QUIET);
  assertEquals(await target.texts("orders"), ["a", "b", "c"], "a published id is no job");
  assertEquals((await orders.groups()).map(({ group }) => group), ["billing"]);
  assertMatch((await target.mirror("show")).out, /\norders +orders +current +1 +0 +\w+\n$/);
  const { out } = await target.mirror("show orders");
  assertMatch(out, /^orders, a stream mirror of orders: current\n\nSHARD .*\n +0 +6 +0 /);
  assertMatch(out, /\nbilling +felix +\w+ +0:4\n$/);
  const [listed] = JSON.parse((await target.mirror("show --json")).out).mirrors;
  assertEquals([listed.groups[0].sourceNext, listed.hasAllGroups], [{ 0: 4 }, true]);
  const behind = await poll(async () => {
    const shown = await target.mirror("show --max-lag-ms 0");
    return shown.code === 1 && shown;
  });
  assertStringIncludes(JSON.stringify(behind), "orders may lack records that are over 0 ms old");

  assertEquals((await target.mirror("offset orders 0:5")).out, "0:2\n");
  assertStringIncludes((await target.mirror("offset orders 1:5")).err, "orders has no shard 1");
  assertEquals((await target.mirror("promote orders")).code, 2, "it needs --yes");
  assertMatch((await target.mirror("promote orders -y")).out, /\nbilling +0 +1 +started\n$/);
  const billing = await target.client.stream("orders").group("billing").describe();
  assertEquals([billing.ordered, billing.subjects], [true, ["orders.>"]]);
  assertStringIncludes((await target.mirror("promote orders -y")).out, "kept its position");
});

Deno.test("a stream mirror follows, and reports to a terminal and to Prometheus", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  let stop = () => {};
  let page = () => "";
  let printed = "";
  const running = target.mirror("run orders --source prod --metrics-bind 9470", source, {
    isOutputTerminal: true,
    err: (text) => void (printed += text),
    onStop(handler) {
      stop = handler;
      return () => {};
    },
    serveMetrics({ host, port }, served) {
      page = served;
      return Promise.resolve({ url: `${host}:${port}`, [Symbol.asyncDispose]: async () => {} });
    },
  });
  await poll(() => printed.includes("caught up"));
  await source.client.stream("orders").publish("a");
  await poll(() => page().includes('copied_records_total{stream="orders"} 1'));
  stop();
  assertEquals((await running).code, 0);
  assertMatch(printed, /^metrics are at 127.0.0.1:9470\n(.*\n)*orders: 1 records copied\n$/);
});

Deno.test("an interrupted single run fails, so that no script promotes its copy", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  await source.client.stream("orders").publish("a");
  const onStop = (handler: () => void) => {
    queueMicrotask(handler);
    return () => {};
  };
  const { code, err } = await target.mirror(ONCE, source, { onStop });
  assertEquals(code, 1);
  assertStringIncludes(err, "the copy was interrupted");
});

Deno.test("a promotion warns of dead letters, and of redriven ones", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  const orders = source.client.stream("orders");
  await orders.publishBatch(["a", "b"]);
  await orders.group("audit").ackAll(await orders.group("audit").poll());
  for (const claim of await orders.group("billing").poll()) await claim.deadLetter();
  await orders.group("billing").redrive({ shard: 0, offset: 1n });
  assertEquals(await target.mirror(ONCE, source), QUIET);
  const { err } = await target.mirror("promote orders -y");
  assertMatch(err, /^warning: the group billing had dead letters .* \(2\);.*\n$/);
});

Deno.test("a promotion reports the started groups, and then fails for a refused one", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  await source.client.stream("orders").group("audit", { ordered: "shard" }).seek("earliest");
  await source.client.stream("orders").group("billing").seek("earliest");
  await source.client.stream("orders").publish("a");
  assertEquals(await target.mirror(ONCE, source), QUIET);
  const early = target.client.stream("orders").group("audit");
  await early.ackAll(await early.poll());
  const { code, out, err } = await target.mirror("promote orders -y");
  assertEquals(code, 4);
  assertMatch(out, /\nbilling +0 +0 +started\n$/);
  assertMatch(err, /not started: the group audit exists .* delete it here, and promote again\n$/);
  assertEquals(err.includes("group update"), false, "an updated group keeps its wrong position");
  const { refusals } = JSON.parse((await target.mirror("promote orders -y --json")).out);
  assertMatch(refusals.join(), /^the group audit exists /);
  await early.delete();
  assertMatch((await target.mirror("promote orders -y")).out, /\naudit +0 +0 +started\n/);
});

Deno.test("a cut-over fails after a rehearsal", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  await source.client.stream("orders").publish("a");
  assertEquals(await target.mirror(ONCE, source), QUIET);
  await target.mirror("promote orders -y");
  const { code, err } = await target.mirror(ONCE, source);
  assertEquals(code, 1);
  assertMatch(err, /^felix: orders is already promoted, .* copy it again\n$/);
});

Deno.test("one command promotes several mirrors, and one that fails stops no other", async () => {
  const names = ["orders", "payments", "refunds"];
  await using source = await Site.start(...names.map((name) => ({ name })));
  await using target = await Site.start(...names.map((name) => ({ name })));
  for (const name of names) {
    await source.client.stream(name).group("billing", { ordered: "shard" }).seek("earliest");
    await source.client.stream(name).publish("a");
  }
  for (const claim of await source.client.stream("refunds").group("billing").poll()) {
    await claim.deadLetter();
  }
  await target.mirror(`run ${names.join(" ")} --source prod --once`, source);
  const early = target.client.stream("orders").group("billing");
  await early.ackAll(await early.poll());
  assertEquals((await target.mirror("promote orders payments")).code, 2, "it needs --yes");
  assertEquals((await target.mirror("show")).out.includes("promoted"), false);

  const { code, out, err } = await target.mirror(`promote typo ${names.join(" ")} payments -y`);
  assertEquals(code, 5);
  assertEquals(out.match(/^\w+(?= is promoted$)/gm), names);
  assertEquals(out.match(/ started$/gm)?.length, 2);
  assertMatch(err, /^warning: refunds: the group billing had dead letters/);
  assertMatch(err, /\nfelix: 2 of 4 promotions failed\. typo: .*\. orders: groups were not /);

  const json = async (line: string) => (await target.mirror(`promote ${line} -y --json`)).out;
  assertEquals(await json("payments refunds"), await json("payments") + await json("refunds"));
});

Deno.test("a stream mirror says so if it copies from another namespace", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  source.options = { namespace: "default" };
  const { err } = await target.mirror("run events --as orders --source prod --once", source);
  assertStringIncludes(err, "copying from the namespace default into mirrored\n");
});

Deno.test("a stream mirror stops at a job, and the other streams continue", async () => {
  await using source = await Site.start(ORDERS, { name: "mail" });
  await using target = await Site.start(ORDERS, { name: "mail" });
  await source.client.stream("mail").publish("plain");
  await source.client.queue("mail").add("job", { id: "one" });
  await source.client.stream("orders").publish("a");
  const { code, err } = await target.mirror("run mail orders --source prod --once", source);
  assertEquals(code, 1);
  assertStringIncludes(err, "mail: shard 0: stopped (job): the source's record 1 is a job");
  assertEquals([await target.texts("mail"), await target.texts("orders")], [["plain"], ["a"]]);
  const shown = await target.mirror("show");
  assertMatch(shown.out, /\nmail +mail +stopped .*\norders +orders +current /);
  assertMatch(shown.err, /^felix: shard 0 of mail has stopped: /);
  assertStringIncludes((await target.mirror("promote mail -y")).err, "shard 0 had stopped (job)");
});

Deno.test("a stream mirror warns of commits and hidden groups, with few permissions", async () => {
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  await source.client.stream("orders").commit("event");
  const read = "stream.read:stream:t1/mirrored/orders";
  source.options = { token: await source.broker.mintToken([read]) };
  const cache = ["read", "write"].map((verb) => `cache.${verb}:cache:t1/mirrored/felix-mirrors`);
  const append = "stream.append:stream:t1/mirrored/orders";
  target.options = { token: await target.broker.mintToken([read, append, ...cache]) };
  const { code, err } = await target.mirror(ONCE, source);
  assertEquals(code, 0, err);
  assertMatch(err, /^orders: warning: .* give it the permission group\.read$/m);
  assertMatch(err, /^orders: warning: the source has commits/m);
  assertEquals(await target.texts("orders"), ["event"]);
  assertStringIncludes((await target.mirror("show orders")).out, "groups may be missing");

  await source.client.stream("orders").publish("more");
  target.options = { token: await target.broker.mintToken([read, ...cache]) };
  const refused = await target.mirror(ONCE, source);
  assertStringIncludes(refused.err, "stopped (forbidden): the target refused the copies of");
});

Deno.test("a stream mirror fits Kafka records to the target's timestamp type", async () => {
  const timed = { name: "timed", kafka_timestamp_type: "LogAppendTime" };
  await using site = await Site.start(ORDERS, timed, { name: "back" });
  // A tombstone whose eighth header is null, so that the origin header needs another byte of bits.
  const stamp = { name: "felix.kafka", value: Uint8Array.of(1, 0, 0, 0, 0, 0, 0, 0, 9, 0x80) };
  const headers = Array.from({ length: 8 }, () => ({ name: "h", value: new Uint8Array(0) }));
  const blocks = [encodeRecordBlock({ headers: [stamp, ...headers] })];
  await site.stored("orders").append({ next: 0, logId: "" }, {
    payloads: [new Uint8Array(0)],
    blocks,
  });
  const { code, err } = await site.mirror("run orders --as timed --once");
  assertEquals(code, 0, err);
  assertMatch(err, /^timed: shard 0: the target has LogAppendTime.*\n$/);
  assertEquals(await site.mirror("run timed --as back --once"), QUIET);
  const [original] = (await site.client.stream("timed").read()).records;
  const [copy] = (await site.client.stream("back").read()).records;
  assertEquals([copy?.isNull, copy?.producerTime, copy?.headers.length], [true, original?.time, 9]);
});

Deno.test("`felix mirror` refuses what it cannot do, and says what to do", async () => {
  await using site = await Site.start({ name: "two", shards: 2 }, { name: "three", shards: 3 }, {
    name: "four",
    shards: 4,
  }, { name: "jump", shards: 2, routing: "jump_hash" });
  assertEquals(await site.mirror("run two --as four --route-by subject --once"), QUIET);
  const refusals = {
    "run two": "give --source",
    "run two --as two": "give --source",
    "run two three --as four": "--as takes one stream",
    "run two --as four --route-by 0": "--route-by takes",
    "run two --as four --without a..b": "has an empty token",
    "run two --as four --metrics-bind 70000": "--metrics-bind takes PORT",
    "run two --as four": "pass --route-by",
    "run two --as three": "it needs the source's 2",
    "run two --as jump": "maps keys to shards by modulo",
    "run two --as four --route-by 2":
      "already a stream mirror of two (2 shards) --route-by subject",
    "offset four 7": "a position is SHARD:OFFSET",
    "offset four 0:1 0:2": "shard 0 has two positions",
  };
  for (const [line, text] of Object.entries(refusals)) {
    const { code, err } = await site.mirror(line);
    assertStringIncludes(err, text);
    assertEquals(code, 2, line);
  }
  for (const line of ["show two", "show nowhere", "promote two -y", "offset two 0:0"]) {
    const { code, err } = await site.mirror(line);
    assertStringIncludes(err, "is not a stream mirror");
    assertEquals(code, 5, line);
  }
});

Deno.test("a stream that is in use does not become a stream mirror", async () => {
  await using source = await Site.start({ ...ORDERS, shards: 2 });
  await using target = await Site.start({ ...ORDERS, shards: 2 });
  for (const [shard, site] of [source, target].entries()) {
    await site.client.stream("orders").publish("own", { key: keyOfShard(shard) });
  }
  const { code, err } = await target.mirror(ONCE, source);
  assertEquals(code, 1);
  assertStringIncludes(err, "are not swapped");
  assertEquals(await target.texts("orders", 0), []);
  assertEquals((await target.mirror("show --json")).out.includes("orders"), false);
});

Deno.test("a relay of a promoted stream mirror ends although the source is gone", async () => {
  await using source = await Site.start(ORDERS);
  await using empty = await Site.start();
  await using target = await Site.start(ORDERS);
  await target.mirror(ONCE, source);
  source.connect = () =>
    Promise.reject(new ConnectionError("dial", { message: "gone", operation: "connect" }));
  assertStringIncludes((await target.mirror(ONCE, source)).err, "gone");
  assertStringIncludes((await target.mirror(ONCE, empty)).err, "check the name and --source");

  await target.mirror("promote orders -y");
  const ended = { ...QUIET, err: "orders: the mirror was promoted, so nothing more is copied\n" };
  for (const site of [source, empty]) {
    assertEquals(await target.mirror("run orders --source prod", site), ended);
    const { code, err } = await target.mirror(ONCE, site);
    assertEquals(code, 1);
    assertMatch(err, /^felix: orders is already promoted, /);
  }
});

Deno.test("no saved name lets a stream mirror forge a line or emit terminal controls", async () => {
  const hostile = "a\nforged\t1\x1b[2J\u202eb";
  await using source = await Site.start(ORDERS);
  await using target = await Site.start(ORDERS);
  await source.client.stream("orders").publish("a");
  await target.mirror(ONCE, source);
  const saved = target.client.cache("felix-mirrors");
  const state = JSON.parse(new TextDecoder().decode((await saved.get("orders"))!));
  state.definition.source = hostile;
  state.groups.kafkaGroups = [{ name: hostile, next: { 0: 0 } }];
  state.shards[0].stopped = { reason: hostile, message: hostile };
  await saved.put("orders", JSON.stringify(state));

  for (const line of ["show", "show orders", "promote orders -y"]) {
    const { out } = await target.mirror(line);
    assertStringIncludes(out, "a\\nforged\\t1\\x1b[2J\\u202eb", line);
    assertEquals(["\x1b", "\u202e", "\nforged"].filter((text) => out.includes(text)), [], line);
  }
});

testInMemory("a single run waits for a target that is briefly unavailable", async () => {
  await using source = await Site.start({ name: "orders" });
  await using target = await Site.start({ name: "orders" });
  await source.client.stream("orders").publish("a");
  // Other commands give up soon.
  target.options = { reconnect: { attempts: 1 }, dialTimeoutMs: 500 };
  let restarted: Promise<void> | undefined;
  const connect = source.connect.bind(source);
  source.connect = async () => {
    await target.broker.stop();
    restarted = sleep(3000).then(() => target.broker.restart());
    return await connect();
  };
  const outcome = await target.mirror(ONCE, source);
  await restarted;
  assertEquals([outcome, await target.texts("orders")], [QUIET, ["a"]]);
});

testInMemory("the groups of a distant source are not read one after another", async () => {
  const roundTripMs = 100;
  await using source = await Site.start(ORDERS);
  const orders = source.client.stream("orders");
  for (let at = 0; at < 100; at++) await orders.group(`group-${at}`).seek("earliest");
  await using target = await Site.start(ORDERS);
  source.options = { transport: source.broker.transportOver(new Path(roundTripMs)) };
  const startMs = performance.now();
  assertEquals(await target.mirror(ONCE, source), QUIET);
  assertLess(performance.now() - startMs, 70 * roundTripMs);
  assertEquals(JSON.parse((await target.mirror("show orders --json")).out).groups.length, 100);
});
