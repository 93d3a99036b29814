// One scenario through our Socket.IO adapter and, where Redis is installed, through the Redis
// Streams adapter. Both must give the observations in `EXPECTED`.

import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { findProgram, startRedis } from "../../bench/load/peer_servers.ts";
import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";
import {
  type AdapterMaker,
  onFelix,
  onRedis,
  sessionsStored,
  type Untyped,
  World,
} from "./world.ts";

const RICH = { at: "1970-01-01T00:00:00.000Z", price: "5 EUR", list: [null], text: "a\nü" };
const BINARY = { a: Buffer.of(1, 10), deep: [{ b: Buffer.of(2) }], none: Buffer.of() };

const EXPECTED = {
  all: { a: [[1]], b: [[1]], c: [[1]] },
  room: { a: [[]], b: [[]] },
  rooms: { a: [[]], b: [[]], c: [[]] },
  except: { a: [[]] },
  others: { b: [[]], c: [[]] },
  local: { a: [[]] },
  namespace: { d: [[]] },
  volatile: { c: [[]] },
  json: { a: [[RICH]], b: [[RICH]] },
  binary: { a: [[BINARY]], b: [[BINARY]] },
  acks: ["a", "b", "c"],
  binaryAck: Buffer.of(7),
  lateAcks: ["operation has timed out", ["a", "b"]],
  directAck: "a",
  sockets: [["a", ["red"]], ["b", ["blue", "red"]]],
  joined: { b: [[]], c: [[]] },
  left: { c: [[]] },
  serverAcks: [42, 43],
  recovery: [true, true, { name: "b" }, ["blue", "red"]],
  missed: [["missed", 1], ["missed", Buffer.of(2)], ["missed", 3], ["live"]],
  disconnected: ["io server disconnect", true],
};

async function observe(adapter: AdapterMaker, stored?: () => Promise<void>): Promise<object> {
  await using world = await World.start(adapter, { connectionStateRecovery: {} });
  const [one, two, three] = world.servers;
  const [a, b, c] = [await world.browser(0), await world.browser(1), await world.browser(2)];
  const browsers = { a, b, c, d: await world.browser(1, "/other") };
  const [ofA, ofB, ofC] = [a, b, c].map(({ socket }, at) => {
    const [name, own] = ["abc"[at], world.servers[at].of("/").sockets.get(socket.id)];
    own.data = { name };
    socket.on("who", (ack: Untyped) => ack(name));
    socket.on("bytes", (ack: Untyped) => ack(Buffer.of(7)));
    socket.on("slow", (ack: Untyped) => name === "c" || ack(name));
    return own;
  });
  ofA.join("red"), ofB.join(["red", "blue"]), ofC.join("blue");
  const roomsOf = ({ id, rooms }: Untyped) => [...rooms].filter((room) => room !== id).sort();
  const seen: Record<string, unknown> = {};
  /** Notes who receives the event `name`, without the offset that all but a few events end with. */
  const note = async (name: string, emit: (name: string) => void, hasOffset = true) => {
    emit(name);
    for (const namespace of ["/", "/other"]) one.of(namespace).emit(`after ${name}`);
    for (const browser of Object.values(browsers)) await browser.receives(`after ${name}`);
    const received = Object.entries(browsers).map(([who, { events }]) => {
      const own = events.filter(([event]) => event === name);
      return [who, own.map((event) => event.slice(1, hasOffset ? -1 : undefined))] as const;
    });
    seen[name] = Object.fromEntries(received.filter(([, events]) => events.length > 0));
  };

  await note("all", (name) => one.emit(name, 1));
  await note("room", (name) => one.to("red").emit(name));
  await note("rooms", (name) => one.to(["red", "blue"]).emit(name));
  await note("except", (name) => one.except("blue").emit(name));
  await note("others", (name) => ofA.broadcast.emit(name));
  await note("local", (name) => one.local.emit(name), false);
  await note("namespace", (name) => one.of("/other").emit(name));
  await note("volatile", (name) => one.to(ofC.id).volatile.emit(name), false);
  const rich = { ...RICH, at: new Date(0), price: { toJSON: () => "5 EUR" }, list: [undefined] };
  await note("json", (name) => one.to("red").emit(name, { ...rich, absent: undefined }));
  const binary = { ...BINARY, deep: [{ b: Uint8Array.of(1, 2, 3).subarray(1, 2) }] };
  await note("binary", (name) => one.to("red").emit(name, binary));

  seen["acks"] = (await one.timeout(30_000).emitWithAck("who")).sort();
  [seen["binaryAck"]] = await one.to(ofC.id).timeout(30_000).emitWithAck("bytes");
  const late = await one.timeout(2000).emitWithAck("slow").catch((error: Error) => error);
  seen["lateAcks"] = [late.message, late.responses.sort()];
  seen["directAck"] = await ofA.emitWithAck("who");
  seen["sockets"] = (await three.in("red").fetchSockets())
    .map((socket: Untyped) => [socket.data.name, roomsOf(socket)]).sort();
  await note("joined", (name) => (one.in("blue").socketsJoin("new"), one.to("new").emit(name)));
  await note("left", (name) => (one.in("red").socketsLeave("new"), one.to("new").emit(name)));
  [two, three].forEach((io, at) => io.on("add", (n: number, ack: Untyped) => ack(n + at)));
  seen["serverAcks"] = (await one.serverSideEmitWithAck("add", 42)).sort();

  await b.drop();
  await poll(() => ofB.disconnected);
  b.events.length = 0;
  one.emit("missed", 1);
  one.to("red").emit("missed", Buffer.of(2));
  one.to("new").emit("not in the room");
  one.except("blue").emit("excepted");
  one.of("/other").emit("in another namespace");
  one.to(ofB.id).emit("missed", 3);
  // Redis has the session once it has a later write of the same server.
  two.to(ofA.id).emit("stored");
  await a.receives("stored");
  await stored?.();
  const isRecovered = await b.connect(three);
  const again = three.of("/").sockets.get(b.socket.id);
  seen["recovery"] = [isRecovered, again.id === ofB.id, again.data, roomsOf(again)];
  one.emit("live");
  await b.receives("live");
  seen["missed"] = b.events.map((event) => event.slice(0, -1));

  const reason = new Promise((resolve) => c.socket.once("disconnect", resolve));
  one.in("new").disconnectSockets();
  seen["disconnected"] = [await reason, b.socket.connected];
  return seen;
}

// Socket.IO never clears the timer of a broadcast with acks.
Deno.test.sanitizer({ ops: false, resources: false });

Deno.test("the Socket.IO adapter gives the expected observations", async () => {
  const streams = [{ name: "events", durable: true, retention: { max_age_seconds: 600 } }];
  const caches = [{ name: "sessions" }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const errors: Error[] = [];
  const adapter = onFelix(() => connectTo(broker), errors);
  assertEquals(await observe(adapter, () => sessionsStored(client)), EXPECTED);
  assertEquals(errors, []);
});

Deno.test({
  name: "the Redis Streams adapter gives the same observations",
  // Only the reference is left out where Redis is not installed.
  ignore: findProgram("redis-server") === null,
  async fn() {
    await using redis = await startRedis(null);
    assertEquals(await observe(onRedis(redis!.port)), EXPECTED);
  },
});
