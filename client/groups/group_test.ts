// Consumer groups against a scripted broker (spec/client.md §11; conformance ids of §22 in
// brackets). Faults are injected in front of its in-memory groups.

import { assert, assertEquals, assertInstanceOf, assertRejects, assertThrows } from "@std/assert";
import {
  FEATURE_CONSUMER_GROUP,
  FEATURE_ERROR_CODES,
  FEATURE_GROUP_CLAIM_CONTROL,
  FEATURE_STREAM_SHARDS,
} from "@felix/wire";
import type { Message } from "@felix/wire";
import {
  ClosedError,
  ConnectionError,
  InvalidArgumentError,
  NotFoundError,
  OutcomeUnknownError,
  StaleClaimError,
  UnsupportedError,
} from "../errors/classes.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { brokerWith, connectTo, until } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on } from "../testing/scripts.ts";
import type { Claim } from "./claim_types.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const texts = (claims: readonly Claim[]): string[] => claims.map((claim) => claim.text());

test("an ack ends delivery [queue.poll_returns_claimed, acknowledged_are]", async () => {
  await using broker = await brokerWith(["a", "b", "c"]);
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  assertEquals([group.stream, group.name], ["orders", "g"]);
  const before = Date.now();
  const claims = await group.poll({ maxRecords: 2, visibilityMs: 60_000 });
  assertEquals(texts(claims), ["a", "b"]);
  const [first] = claims;
  assertEquals([first!.shard, first!.offset, first!.attempts], [0, 0n, 1]);
  assert(first!.deadline.getTime() >= before + 60_000 && !first!.settled);
  await group.ackAll(claims);
  assert(first!.settled);
  await first!.nack();
  assertEquals(texts(await group.poll()), ["c"]);
  assertEquals(await group.poll({ waitMs: 0 }), []);
  assertEquals(broker.memory.groups.group("orders", "g").committed, 2);
  const { groups } = client.metrics();
  assertEquals([groups.polls, groups.claims, groups.acks, groups.nacks], [3n, 3n, 2n, 0n]);
  assert(client.supports("consumerGroup") && client.supports("groupAdmin"));
});

test("a long poll returns records published while it waits", async () => {
  await using broker = await brokerWith([]);
  await using client = await connectTo(broker);
  const polled = client.stream("orders").group("g").poll({ waitMs: 20_000 });
  await until(() => broker.of("group_poll").length === 1);
  await client.stream("orders").publish('{"n":1}');
  const [claim] = await polled;
  assertEquals(claim!.json(), { n: 1 });
});

test("nacked and expired records are redelivered [queue.unacknowledged]", async () => {
  await using broker = await brokerWith(["a"]);
  await using client = await connectTo(broker);
  const group = client.namespace("default").group("orders", "g");
  const [first] = await group.poll();
  await first!.nack({ delayMs: 30 });
  const [second] = await group.poll();
  assertEquals(second!.attempts, 2);
  broker.memory.groups.group("orders", "g").lapse();
  const [third] = await group.poll();
  assertEquals(third!.attempts, 3);
  await assertRejects(() => second!.nack(), StaleClaimError);
  await assertRejects(() => second!.extend(1000), StaleClaimError);
  {
    await using _dropped = third!;
  }
  assertEquals((await group.poll())[0]!.attempts, 4);
  assertEquals(client.metrics().groups.staleClaims, 2n);
});

test("extending a claim moves its deadline; an extension of 0 ms is rejected", async () => {
  await using broker = await brokerWith(["a"]);
  await using client = await connectTo(broker);
  const [claim] = await client.group("orders", "g").poll({ visibilityMs: 5000 });
  const before = Date.now();
  assertEquals(await claim!.extend(90_000), 90_000);
  // The deadline is computed from two clocks, so allow for rounding.
  assert(claim!.deadline.getTime() > before + 89_000);
  await assertRejects(() => claim!.extend(0), InvalidArgumentError);
});

test("dead letters: add, list, redrive, discard [queue.dead_letters]", async () => {
  await using broker = await brokerWith(["a", "b"]);
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  for (const claim of await group.poll()) await claim.deadLetter();
  const dead = [{ shard: 0, offset: 0n }, { shard: 0, offset: 1n }];
  assertEquals(await group.deadLetters(), dead);
  await group.redrive(dead[0]!);
  await group.discard(dead[1]!);
  assertEquals(await group.deadLetters(), []);
  assertEquals(texts(await group.poll()), ["a"]);
  const error = await assertRejects(() => group.discard(dead[1]!));
  assertEquals((error as { code?: string }).code, "invalid_request");
  const [lapsed] = await client.group("orders", "h").poll({ visibilityMs: 1 });
  await until(() => lapsed!.deadline.getTime() < Date.now());
  await assertRejects(() => lapsed!.deadLetter(), StaleClaimError);
});

test("seek, describe and delete apply to all shards of a group", async () => {
  const memory = new MemoryBroker({ orders: 3 });
  for (const shard of [0, 1, 2]) memory.fill("orders", [`a${shard}`, `b${shard}`], shard);
  await using broker = await ScriptedBroker.start({}, { memory });
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  const seen = [...texts(await group.poll()), ...texts(await group.poll())];
  seen.push(...texts(await group.poll()));
  assertEquals(seen.sort(), ["a0", "a1", "a2", "b0", "b1", "b2"]);
  assertEquals(await group.poll({ waitMs: 50 }), []);
  const moved = await group.seek("latest");
  assertEquals(moved.map(({ shard, offset }) => [shard, offset]), [[0, 2n], [1, 2n], [2, 2n]]);
  assertEquals(await group.seek({ 1: 1n }), [{ shard: 1, offset: 1n, moved: true }]);
  const [unmoved] = await group.seek("earliest", { ifNew: true });
  assertEquals(unmoved!.moved, false);
  const { shards } = await group.describe();
  assertEquals(shards.map(({ committed, tail, lag }) => [committed, tail, lag]), [
    [2n, 2n, 0n],
    [1n, 2n, 1n],
    [2n, 2n, 0n],
  ]);
  assertEquals(texts(await group.poll()), ["b1"]);
  assertEquals(texts(await client.group("orders", "one", { shards: 2 }).poll()), ["a2", "b2"]);
  assertEquals(await group.delete(), true);
  assertEquals(await group.delete(), false);
});

test(
  "acks of all groups share one stream, and polls reuse their streams",
  async () => {
    const streams = new Set<BrokerStream>();
    const polls = new Set<BrokerStream>();
    await using broker = await brokerWith(Array.from({ length: 50 }, (_, n) => `${n}`), {}, {
      message(stream: BrokerStream, message: Message): boolean {
        if (message.type === "group_ack") streams.add(stream);
        if (message.type === "group_poll") polls.add(stream);
        return false;
      },
    });
    await using client = await connectTo(broker);
    for (let round = 0; round < 5; round++) {
      const claims = await Promise.all(
        ["g", "h"].map((name) => client.group("orders", name).poll({ maxRecords: 10 })),
      );
      await client.group("orders", "g").ackAll(claims.flat());
    }
    assertEquals([streams.size, polls.size], [1, 2]);
    assertEquals(broker.of("group_ack").length, 100);
  },
);

test("group requests follow a redirect; later ones go straight to the leader", async () => {
  await using leader = await brokerWith(["a", "b", "c"]);
  const { memory } = leader;
  await using entry = await ScriptedBroker.start({
    message(stream, message): boolean {
      if (!message.type.startsWith("group_")) return false;
      stream.send({ type: "not_leader", node_id: "n2", addr: leader.address, generation: 4n });
      return true;
    },
  }, { memory });
  await using client = await connectTo(entry);
  const group = client.group("orders", "g");
  const claims = await group.poll({ maxRecords: 1 });
  await group.ackAll(claims);
  assertEquals((await group.describe()).shards[0]!.committed, 1n);
  assertEquals(texts(await group.poll()), ["b", "c"]);
  assertEquals(entry.messages.filter(({ type }) => type.startsWith("group_")).length, 1);
  assertEquals(client.metrics().redirects, 1n);
});

test("an ack or nack follows a redirect", async () => {
  await using leader = await brokerWith(["a", "b"]);
  const { memory } = leader;
  let moved = false;
  await using entry = await ScriptedBroker.start({
    message(stream, message): boolean {
      if (!moved || !message.type.startsWith("group_")) return false;
      stream.send({ type: "not_leader", node_id: "n2", addr: leader.address, generation: 4n });
      return true;
    },
  }, { memory });
  await using client = await connectTo(entry);
  const [first, second] = await client.group("orders", "g").poll();
  await first!.ack();
  moved = true;
  await second!.ack();
  assertEquals(memory.groups.group("orders", "g").committed, 2);
  assertEquals(leader.of("group_ack").length, 1);
});

test("an ack survives a cut connection, whether or not its first try arrived", async () => {
  let cuts = 0;
  await using broker = await brokerWith(["a", "b"], {}, {
    async message(stream, message): Promise<boolean> {
      if (message.type !== "group_ack" || cuts === 2) return false;
      if (++cuts === 2) await broker.memory.message(stream, message);
      stream.connection.close();
      return true;
    },
  });
  await using client = await connectTo(broker);
  const [first, second] = await client.group("orders", "g").poll();
  await first!.ack();
  await second!.ack();
  assertEquals([cuts, broker.memory.groups.group("orders", "g").committed], [2, 2]);
});

test("a retried nack or dead letter succeeds if the first was applied", async () => {
  let cut = false;
  await using broker = await brokerWith(["a", "b"], {}, {
    async message(stream, message): Promise<boolean> {
      const settles = message.type === "group_nack" || message.type === "group_dead_letter";
      if (!settles || !cut) return false;
      cut = false;
      await broker.memory.message(stream, message);
      stream.connection.close();
      return true;
    },
  });
  await using client = await connectTo(broker);
  const [first, second] = await client.group("orders", "g").poll();
  cut = true;
  await first!.nack();
  cut = true;
  await second!.deadLetter();
  assertEquals([...broker.memory.groups.group("orders", "g").dead], [1]);
});

test("an ack rejected as stale is retried, and throws after its last attempt", async () => {
  let refusals = 1;
  await using broker = await brokerWith(["a", "b"], {}, {
    message(stream, message): boolean {
      if (message.type !== "group_ack" || refusals-- <= 0) return false;
      stream.refuse("stale_claim", "retry");
      return true;
    },
  });
  await using client = await connectTo(broker, {
    reconnect: { attempts: 3, backoffMs: 1, maxBackoffMs: 2 },
  });
  const [first, second] = await client.group("orders", "g").poll();
  await first!.ack();
  refusals = 3;
  const error = await assertRejects(() => second!.ack(), StaleClaimError);
  assertEquals([error.code, error.attempts, second!.settled], ["stale_claim", 3, false]);
});

test("records that arrive for an abandoned poll are released at once", async () => {
  await using broker = await brokerWith([]);
  await using client = await connectTo(broker);
  const group = client.group("orders", "g");
  const reason = new Error("enough");
  const early = AbortSignal.abort(reason);
  assertEquals(await assertRejects(() => group.poll({ signal: early })), reason);
  const abort = new AbortController();
  const polled = group.poll({ waitMs: 20_000, signal: abort.signal });
  await until(() => broker.of("group_poll").length === 1);
  abort.abort(reason);
  assertEquals(await assertRejects(() => polled), reason);
  // The broker still answers the aborted poll with this record, as a real one does if it has just
  // claimed it.
  broker.memory.fill("orders", ["a"]);
  await until(() => broker.of("group_nack").length === 1);
  const [claim] = await group.poll();
  assertEquals([claim!.text(), claim!.attempts], ["a", 2]);
  assertEquals(client.connections().every(({ state }) => state === "open"), true);
});

test("a release in doubt is not repeated, since it would undo the next delivery", async () => {
  await using broker = await brokerWith([], {}, on("group_nack", (at) => at.connection.close()));
  await using client = await connectTo(broker);
  const abort = new AbortController();
  const polled = client.group("orders", "g").poll({ waitMs: 20_000, signal: abort.signal });
  await until(() => broker.of("group_poll").length === 1);
  abort.abort();
  await assertRejects(() => polled);
  broker.memory.fill("orders", ["a"]);
  await new Promise((resolve) => setTimeout(resolve, 60_000));
  assertEquals(broker.of("group_nack").length, 1);
});

test("a poll survives a cut connection", async () => {
  await using broker = await brokerWith([]);
  await using client = await connectTo(broker);
  const polled = client.group("orders", "g").poll({ waitMs: 20_000 });
  await until(() => broker.of("group_poll").length === 1);
  broker.drop();
  await until(() => broker.of("group_poll").length === 2);
  broker.memory.fill("orders", ["a"]);
  assertEquals(texts(await polled), ["a"]);
});

test("a consumer reclaims the records of its earlier connection", async () => {
  await using broker = await brokerWith(["a"]);
  await using first = await connectTo(broker);
  await first.group("orders", "g", { consumer: "me" }).poll();
  await using second = await connectTo(broker);
  assertEquals(await second.group("orders", "g", { consumer: "you" }).poll({ waitMs: 0 }), []);
  const mine = await second.group("orders", "g", { consumer: "me" }).poll({ reclaim: true });
  assertEquals(texts(mine), ["a"]);
});

test("no request is sent for a feature that the broker lacks", async () => {
  await using none = await brokerWith(["a"], { features: FEATURE_ERROR_CODES });
  await using client = await connectTo(none);
  const group = client.group("orders", "g", { shards: 0 });
  const error = await assertRejects(() => group.poll(), UnsupportedError);
  assertEquals(error.feature, "consumerGroup");
  for (const ask of [() => group.deadLetters(), () => group.describe(), () => group.delete()]) {
    await assertRejects(ask, UnsupportedError);
  }
  assertEquals(none.messages, []);
  const plain = FEATURE_ERROR_CODES | FEATURE_CONSUMER_GROUP | FEATURE_STREAM_SHARDS;
  await using old = await brokerWith(["a"], { features: plain });
  await using other = await connectTo(old);
  await assertRejects(() => other.group("orders", "g").poll({ visibilityMs: 1 }), UnsupportedError);
  const named = other.group("orders", "g", { consumer: "me" });
  await assertRejects(() => named.poll(), UnsupportedError);
  const [claim] = await other.group("orders", "g").poll();
  await assertRejects(() => claim!.extend(1000), UnsupportedError);
  await assertRejects(() => claim!.deadLetter(), UnsupportedError);
  await assertRejects(() => claim!.nack({ delayMs: 5 }), UnsupportedError);
  await claim!.nack();
  assertEquals(old.of("group_nack").map(({ attempts }) => attempts), [0]);
  assertEquals(DEFAULT_FEATURES & FEATURE_GROUP_CLAIM_CONTROL, FEATURE_GROUP_CLAIM_CONTROL);
});

test("arguments are checked before anything is sent", async () => {
  await using broker = await brokerWith(["a"]);
  const client = await connectTo(broker);
  const group = client.group("orders", "g");
  for (const options of [{ maxRecords: 0 }, { maxRecords: 1001 }, { waitMs: -1 }]) {
    await assertRejects(() => group.poll(options), InvalidArgumentError);
  }
  await assertRejects(() => group.poll({ reclaim: true }), InvalidArgumentError);
  assertThrows(() => client.group("orders", ""), InvalidArgumentError);
  assertThrows(() => client.group("orders", "g", { consumer: "" }), InvalidArgumentError);
  assertThrows(() => client.group("orders", "g", { shards: -1 }), InvalidArgumentError);
  assertThrows(() => group.consume(() => undefined, { concurrency: 0 }), InvalidArgumentError);
  assertEquals(broker.of("group_poll").length, 0);
  const [claim] = await group.poll();
  await client.close();
  await assertRejects(() => group.poll(), ClosedError);
  await assertRejects(() => claim!.ack(), ClosedError);
  assertThrows(() => group.consume(() => undefined), ClosedError);
});

test("group calls throw NotFoundError, or OutcomeUnknownError if unanswered", async () => {
  await using broker = await brokerWith(["a"], {}, {
    message: (stream, message) => {
      if (message.type === "group_ack") return true;
      if (message.type !== "group_delete") return false;
      stream.connection.close();
      return true;
    },
  });
  await using client = await connectTo(broker, { reconnect: { attempts: 1 } });
  await assertRejects(() => client.group("none", "g").poll(), NotFoundError);
  const group = client.group("orders", "g");
  const [claim] = await group.poll();
  // Leave enough time to send the ack: only one that was sent fails with `OutcomeUnknownError`.
  const ack = () => claim!.ack({ timeoutMs: 2000 });
  const unanswered = await assertRejects(ack, OutcomeUnknownError);
  assertEquals(unanswered.operation, "group.ack");
  const lost = await assertRejects(() => group.delete(), OutcomeUnknownError);
  assertInstanceOf(lost.cause, ConnectionError);
});

test("acks for different shards are sent on different transport streams", async () => {
  const streams: BrokerStream[] = [];
  const script = on("group_ack", (stream, message) => {
    streams.push(stream);
    stream.send({ type: "cache_ok", request_id: message.request_id });
  });
  await using broker = await ScriptedBroker.start(script, {
    memory: new MemoryBroker({ orders: 2 }),
  });
  await using client = await connectTo(broker);
  for (const shard of [0, 1, 0]) {
    await client.group("orders", "g").claimed({ shard, offset: 0n }).ack();
  }
  assert(streams[0] !== streams[1] && streams[0] === streams[2]);
});
