// Listing a stream's groups, and settling another process's claims, against a scripted broker.

import { assertEquals, assertRejects } from "@std/assert";
import { FEATURE_HI_ACK_DURABILITY, FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { FEATURE_EXTENDED, GROUP_LIST, readGroupListRequest } from "@felix/wire";
import type { GroupListEntry, Message } from "@felix/wire";
import { NotFoundError, StaleClaimError, UnsupportedError } from "../errors/classes.ts";
import type { BrokerStream } from "../../tests/scripted/broker_stream.ts";
import { connectTo } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on, reportingOwner } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

const entry = (group: string): GroupListEntry => ({
  group,
  shard: 0,
  committed: group === "a" ? null : 3,
  tail: 5,
  in_flight: 1,
  owed: 0,
  dead_letters: 2,
  oldest_claim_ms: 40,
  highest_attempts: 7,
});

/** Responds with one group per page; the stream `nobody` has none. */
function onePerPage(stream: BrokerStream, message: Message): boolean {
  if (message.type !== "extension") return false;
  const { stream: name, after = "" } = readGroupListRequest(message.body);
  const [group, ...more] = name === "orders" ? ["a", "b"].filter((each) => each > after) : [];
  const groups = group === undefined ? [] : [entry(group)];
  const body = { groups, ...(more.length === 0 ? {} : { next: group }) };
  stream.send({ type: "extension", name: GROUP_LIST, request_id: message.request_id!, body });
  return true;
}

test("the groups of a stream are listed in pages", async () => {
  await using broker = await ScriptedBroker.start({ message: onePerPage });
  await using client = await connectTo(broker);
  const [first, second] = await client.stream("orders").groups();
  assertEquals(first, {
    group: "a",
    shard: 0,
    committed: null,
    tail: 5n,
    lag: 5n,
    inFlight: 1,
    owed: 0,
    deadLetters: 2,
    oldestClaimMs: 40,
    highestAttempts: 7,
    waiting: 0,
  });
  assertEquals([second!.group, second!.committed, second!.lag], ["b", 3n, 2n]);
  assertEquals(broker.of("extension").length, 2);
  const quick = { timeoutMs: 20_000 };
  await assertRejects(() => client.stream("nobody").groups(quick), NotFoundError);
});

/** Serves the only shard from the given request on, as a new leader does. */
function servedFrom(first: number) {
  let requests = 0;
  return on("extension", (stream, { request_id }) => {
    const body = ++requests < first
      ? { groups: [], shards: [] }
      : { groups: [entry("b")], shards: [{ shard: 0, tail: 5 }] };
    stream.send({ type: "extension", name: GROUP_LIST, request_id: request_id!, body });
  });
}

/** A broker of `servedFrom`, whose stream has a log if `fsync` is given. */
function withLog(first: number, fsync?: "on_commit"): Promise<ScriptedBroker> {
  const lists = servedFrom(first);
  return ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "stream_shards") return lists.message!(stream, message);
      const ack_durability = { ack_at: "write", copies: "leader", ...fsync && { fsync } } as const;
      const { request_id } = message;
      stream.send({ type: "stream_shards_view", request_id, shards: 1, ack_durability });
      return true;
    },
  }, {
    features: (DEFAULT_FEATURES | FEATURE_EXTENDED) >>> 0,
    featuresHigh: FEATURE_HI_ACK_DURABILITY,
  });
}

test("a list waits for a shard that is changing its leader", async () => {
  await using broker = await withLog(4, "on_commit");
  await using client = await connectTo(broker);
  assertEquals((await client.stream("orders").groups()).map(({ group }) => group), ["b"]);
});

test("with onPartial, a list omits a shard that stays without a leader", async () => {
  await using broker = await withLog(Infinity, "on_commit");
  await using client = await connectTo(broker);
  for (const limit of [{}, { timeoutMs: 150 }, { timeoutMs: 2000 }]) {
    const codes: string[] = [];
    const onPartial = ({ code }: { code: string }) => codes.push(code);
    assertEquals(await client.stream("orders").groups({ ...limit, onPartial }), []);
    assertEquals(codes, ["shard_unavailable"]);
  }
});

test("a list does not wait for a stream in memory, which has no groups", async () => {
  await using broker = await withLog(Infinity);
  await using client = await connectTo(broker);
  assertEquals([await client.stream("orders").groups(), broker.of("extension").length], [[], 1]);
});

test("a list does not wait for a leader that names no shards to this token", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
  await using withGroup = await ScriptedBroker.start(servedFrom(1));
  await using without = await ScriptedBroker.start(on("extension", (stream, { request_id }) => {
    const body = { groups: [] };
    stream.send({ type: "extension", name: GROUP_LIST, request_id: request_id!, body });
  }));
  const owners = [withGroup, without, without].map(({ address: addr }, shard) => {
    return { shard, node_id: addr, addr, generation: 1n };
  });
  const reporting = on(["shard_owners", "stream_shards"], (stream, { type, request_id }) => {
    if (type === "shard_owners") stream.send({ type: "shard_owners_view", owners, request_id });
    else stream.send({ type: "stream_shards_view", shards: 3, request_id });
  });
  await using entry = await ScriptedBroker.start(reporting, { features });
  await using client = await connectTo(entry);
  assertEquals((await client.stream("orders").groups()).map(({ group }) => group), ["b"]);
  assertEquals(without.of("extension").length, 1);
});

test("a list looks for the leader again when the one that it asked has gone", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
  await using old = await ScriptedBroker.start();
  await using next = await ScriptedBroker.start(servedFrom(1));
  const leaders = [old.address];
  const owner = reportingOwner(() => leaders.pop() ?? next.address);
  await using entry = await ScriptedBroker.start(owner, { features });
  await using client = await connectTo(entry);
  await old.stop();
  assertEquals((await client.stream("orders").groups()).map(({ group }) => group), ["b"]);
});

test("a list waits however long no leader serves a shard", async () => {
  await using broker = await withLog(40, "on_commit");
  await using client = await connectTo(broker);
  const listed = await client.stream("orders").groups();
  assertEquals(listed.map(({ group, committed }) => [group, committed]), [["b", 3n]]);
});

test("a timeout says that a shard is not served", async () => {
  await using broker = await withLog(Infinity, "on_commit");
  await using client = await connectTo(broker);
  const list = () => client.stream("orders").groups({ timeoutMs: 1000 });
  await assertRejects(list, Error, "only 0 of the 1 shards");
});

test("listing groups fails as unsupported on an older broker", async () => {
  await using broker = await ScriptedBroker.start(on("extension", (stream, { type, name }) => {
    stream.send({ type: "unsupported", request_type: type, extension: name });
  }));
  await using client = await connectTo(broker);
  const error = await assertRejects(() => client.stream("orders").groups(), UnsupportedError);
  assertEquals(error.feature, GROUP_LIST);
});

test("another process's claim can be settled by its shard and offset", async () => {
  const memory = new MemoryBroker();
  memory.fill("orders", ["a", "b"]);
  await using broker = await ScriptedBroker.start({}, { memory });
  await using worker = await connectTo(broker);
  await using operator = await connectTo(broker);
  const [first, second] = await worker.group("orders", "g").poll();
  const group = operator.group("orders", "g");
  await group.claimed(first!).ack();
  const stale = group.claimed({ shard: 0, offset: second!.offset, attempts: 9 });
  await assertRejects(() => stale.nack(), StaleClaimError);
  await group.claimed({ shard: 0, offset: second!.offset }).deadLetter();
  assertEquals(await group.deadLetters(), [{ shard: 0, offset: 1n }]);
  assertEquals((await group.describe()).shards[0]!.committed, 2n);
});
