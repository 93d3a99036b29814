// The Socket.IO adapter with bad input, a lagging recovery, retention and outages.

import type { FelixClient, FelixError } from "@felix/client";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../../support/dev_client.ts";
import { type SharedTest, testsOnOneBroker } from "../../support/one_broker.ts";
import { poll, within } from "../../support/poll.ts";
import type { DevBroker } from "../../support/servers.ts";
import { type Browser, onFelix, portless, sessionsStored, type Untyped, World } from "./world.ts";

// In Deno, a heartbeat timer of Socket.IO that has fired and was refreshed outlives `clearTimeout`.
Deno.test.sanitizer({ ops: false, resources: false });

interface Scene {
  readonly world: World;
  readonly io: Untyped;
  readonly client: FelixClient;
  readonly broker: DevBroker;
  /** The servers' clients. */
  readonly clients: FelixClient[];
  connect(): Promise<FelixClient>;
  codes(): string[];
}

function scene(
  test: (scene: Scene) => Promise<void>,
  { stream = "events", skipMiddlewares = true } = {},
): SharedTest {
  return async (broker, namespace) => {
    const [errors, clients]: [Error[], FelixClient[]] = [[], []];
    const connect = async () => {
      clients.push(await connectTo(broker, { namespace }));
      return clients.at(-1)!;
    };
    await using client = await connectTo(broker, { namespace });
    const options = { connectionStateRecovery: { skipMiddlewares } };
    await using world = await World.start(onFelix(connect, errors, stream), options);
    const codes = () => [...new Set(errors.map((error) => (error as FelixError).code))];
    await test({ world, io: world.servers[0], client, broker, clients, connect, codes });
  };
}

/** A client that has received one event, and whose session is stored. */
async function away({ world, io, client }: Scene): Promise<Browser> {
  const browser = await world.browser(1);
  io.emit("first");
  await browser.receives("first");
  await browser.drop();
  await sessionsStored(client);
  return browser;
}

const namesOf = ({ events }: Browser) => events.map(([name]) => name);

/** For 64 MiB, which every server reads. */
const BULK = { deadlineMs: 120_000 };
const env = { FELIX_MAX_FRAME_BYTES: `${2 * 2 ** 20}`, FELIX_DURABLE_RETENTION_SECONDS: "3600" };

testsOnOneBroker("the Socket.IO adapter", { durable: true, env }, {
  "all clients get concurrent broadcasts in the log's order": scene(async ({ world }) => {
    const browsers = [await world.browser(0), await world.browser(1), await world.browser(2)];
    for (let round = 1; round <= 20; round++) {
      for (const [at, io] of world.servers.entries()) io.emit("n", round, at);
      await poll(() => browsers.every(({ events }) => events.length === 3 * round), { everyMs: 1 });
    }
    for (const { events } of browsers) assertEquals(events, browsers[0]!.events);
  }),

  "a socket misses nothing while its middleware runs": scene(async (scene) => {
    const { io, world } = scene;
    const [watcher, browser] = [await world.browser(0), await away(scene)];
    io.emit("missed");
    io.volatile.emit("volatile");
    io.use((_: unknown, next: () => void) => {
      io.emit("meanwhile");
      void watcher.receives("meanwhile").then(() => next());
    });
    assert(await browser.connect(io));
    io.emit("live");
    await browser.receives("live");
    assertEquals(namesOf(browser), ["first", "missed", "meanwhile", "live"]);
  }, { skipMiddlewares: false }),

  "a forged offset or session recovers nothing": scene(async (scene) => {
    const { world, codes } = scene;
    const forgeries = [
      (cursor: string) => cursor.replace(/^\d+/, "0"),
      (cursor: string) => cursor.replace(/^\d+/, "99999"),
      (cursor: string) => cursor.replace(/^\d+/, "9".repeat(30)),
      () => "-1",
      () => "1",
    ];
    for (const forge of forgeries) {
      const { socket, events } = await away(scene);
      const auth = { pid: socket._pid, offset: forge(events[0]!.at(-1)) };
      await world.browser(2, "/", auth);
      assertEquals([...world.servers[2].of("/").sockets.values()].some(isRecovered), false);
      await scene.client.cache("sessions").delete(`socket.io:events:/:${socket._pid}`);
    }
    const { socket, events } = await away(scene);
    const [pid, offset] = [socket._pid, events[0]!.at(-1)];
    const recovers = async (namespace: string, pid: string) => {
      const { id } = (await world.browser(2, namespace, { pid, offset })).socket;
      return world.servers[2].of(namespace).sockets.get(id).recovered;
    };
    for (const bad of ["", "\ud800", "x".repeat(70_000)]) assert(!await recovers("/", bad));
    assert(!await recovers("/other", pid), "in another namespace");
    assertEquals([await recovers("/", pid), await recovers("/", pid)], [true, false]);
    assertEquals(codes(), []);
  }),

  "a socket whose offset was removed starts afresh": scene(async (scene) => {
    const [browser, stream] = [await away(scene), scene.client.stream("events")];
    scene.io.emit("missed");
    await scene.io.fetchSockets();
    const { next } = await stream.read();
    await poll(async () => stream.trim(next, { expectedOffset: (await stream.read()).next }));
    assertEquals([await browser.connect(scene.io), namesOf(browser)], [false, ["first"]]);
  }),

  "a socket that is over 100,000 records behind starts afresh": scene(async (scene) => {
    const [browser, watcher] = [await away(scene), await scene.world.browser(0)];
    const records = Array(10_000).fill(JSON.stringify({ id: "", value: { nsp: "/unused" } }));
    for (let at = 0; at < 10; at++) await scene.client.stream("events").publishBatch(records);
    scene.io.emit("last");
    await watcher.receives("last");
    assertEquals([await browser.connect(scene.io), scene.codes()], [false, []]);
  }),

  "foreign and oversized records are reported, and stop nothing": scene(async (scene) => {
    const { world, io, client, codes } = scene;
    const [local, browser] = [await world.browser(0), await away(scene)];
    await client.stream("events").publishBatch(["", "text", "null", "{}\n", Uint8Array.of(255)]);
    await poll(() => codes().length > 0);
    io.to("nobody").emit("large", new Uint8Array(17 * 2 ** 20));
    io.emit("after");
    await local.receives("after");
    assert(await browser.connect(world.servers[2]));
    await browser.receives("after");
    assertEquals(codes(), ["protocol", "invalid_argument"]);
  }),

  "an event that cannot be encoded is reported": scene(async ({ world, io, codes }) => {
    const browser = await world.browser(0);
    io.emit("unencodable", 1n);
    io.emit("after");
    await browser.receives("after");
    assertEquals([namesOf(browser), codes().length > 0], [["after"], true]);
  }),

  "an in-memory stream broadcasts, and recovers nothing": scene(async (scene) => {
    assertEquals(await (await away(scene)).connect(scene.io), false);
    assertEquals(scene.codes(), []);
  }, { stream: "passing" }),

  "after its client is closed, a server still serves its own sockets": scene(async (scene) => {
    const browser = await scene.world.browser(0);
    await scene.clients[0]!.close();
    scene.io.emit("local");
    await browser.receives("local");
    assertEquals(scene.codes(), ["closed"]);
  }),

  "a server without a port emits when its client closes, and none waits for it": scene(
    async ({ world, io, connect }) => {
      const browser = await world.browser(1);
      await using client = await connect();
      const worker = await portless(client);
      assertEquals((await worker.fetchSockets()).length, 1);
      assertEquals(await worker.of("/absent").fetchSockets(), []);
      assertEquals(await io.sockets.adapter.serverCount(), 3);
      browser.socket.on("question", (ack: (answer: string) => void) => ack("answer"));
      assertEquals(await io.timeout(5000).emitWithAck("question"), ["answer"]);
      worker.emit("report");
      await client.close();
      await browser.receives("report");
      assert(worker.sockets.adapter.cleanupTimer._destroyed, "its timers have ended");
    },
  ),

  "a server without a port is awaited once it has a listener": scene(async ({ io, connect }) => {
    await using client = await connect();
    const worker = await portless(client);
    await worker.fetchSockets();
    worker.on("ping", (ack: (answer: string) => void) => ack("pong"));
    await poll(async () => await io.sockets.adapter.serverCount() === 4);
    await client.close();
    await poll(async () => await io.sockets.adapter.serverCount() === 3, { deadlineMs: 5000 });
  }),

  "a message above the broker's limit fails alone": scene(async ({ world, io, codes }) => {
    const browser = await world.browser(1);
    io.emit("large", new Uint8Array(3 * 2 ** 20));
    io.emit("after");
    await browser.receives("after");
    assertEquals([namesOf(browser), codes()], [["after"], ["limit_exceeded"]]);
  }),

  "a burst above the buffer of a stall arrives in full": scene(async ({ world, io, codes }) => {
    const browsers = [await world.browser(0), await world.browser(1)];
    await world.servers[2].close();
    const megabyte = new Uint8Array(2 ** 20);
    for (let count = 0; count < 66; count++) io.to("nobody").emit("large", megabyte);
    io.emit("last");
    await poll(() => browsers.every(({ events }) => events.length > 0), BULK);
    assertEquals(codes(), []);
  }),

  "io.close() delivers all of the last events": scene(async ({ world, io }) => {
    const browser = await world.browser(0, "/other");
    for (const name of ["one", "two", "three"]) io.of("/other").emit(name, Uint8Array.of(1));
    await io.close();
    await poll(() => !browser.socket.connected);
    assertEquals(namesOf(browser), ["one", "two", "three"]);
  }),

  "sockets that return together share their reads": scene(async (scene) => {
    const { world, io, client, clients } = scene;
    const browsers: Browser[] = [];
    for (let at = 0; at < 20; at++) {
      const browser = await world.browser(0);
      browsers.push(browser);
      io.sockets.sockets.get(browser.socket.id).join(["all", `half ${at % 2}`]);
      io.to(browser.socket.id).emit("first");
      await browser.receives("first");
      await browser.drop();
      io.to(["all", "half 0"]).except("half 1").emit("missed", at);
    }
    await sessionsStored(client, browsers.length);
    const handles = Object.getPrototypeOf(clients[0]!.stream("events"));
    const { read } = handles;
    using restore = new DisposableStack();
    restore.defer(() => handles.read = read);
    let reads = 0;
    handles.read = async function (options: object) {
      reads++;
      // The others arrive during the first read.
      await poll(async () => (await client.cache("sessions").keys()).keys.length === 0);
      await io.fetchSockets();
      return read.call(this, options);
    };
    assert((await Promise.all(browsers.map((browser) => browser.connect(io)))).every(Boolean));
    io.emit("live");
    for (const [at, browser] of browsers.entries()) {
      await browser.receives("live");
      const missed = browser.events.slice(1, -1).map(([, number]) => number);
      assertEquals(missed, at % 2 === 0 ? [...browsers.keys()].slice(at) : []);
    }
    assert(reads < browsers.length / 2, `${reads} reads`);
  }),

  "servers without a namespace give no answer for it": scene(async ({ world, io }) => {
    world.servers[1].of("/doc-1").on("who", (ack: Untyped) => ack("one"));
    assertEquals(await io.of("/doc-1").serverSideEmitWithAck("who"), ["one"]);
  }),

  "a server that falls silent fails requests, and is then dropped": scene(async (scene) => {
    const { world, io, clients } = scene;
    await world.browser(1);
    await world.browser(2);
    await clients[2]!.close();
    await assertRejects(() => io.of("/doc-1").timeout(200).fetchSockets());
    // Shortens the wait: Socket.IO looks for servers that have been silent for ten seconds.
    io.sockets.adapter.nodesMap.set(world.servers[2].sockets.adapter.uid, Date.now() - 10_000);
    assertEquals((await io.timeout(30_000).fetchSockets()).length, 1);
    assertEquals(await io.of("/doc-1").fetchSockets(), []);
  }),

  "in a stall, acks and disconnects pass the events that wait": scene(async (scene) => {
    const { world, io, broker } = scene;
    const [stays, leaves] = [await world.browser(0), await world.browser(0)];
    const socketOf = ({ socket }: Browser) => io.sockets.sockets.get(socket.id);
    socketOf(stays).on("ask", (ack: (answer: string) => void) => ack("answer"));
    broker.signal("SIGSTOP");
    using stall = new DisposableStack();
    stall.defer(() => broker.signal("SIGCONT"));
    io.emit("during");
    socketOf(leaves).disconnect(true);
    assertEquals(await within(stays.socket.emitWithAck("ask"), "the ack", 20_000), "answer");
    await poll(() => !leaves.socket.connected);
    stall.dispose();
    await stays.receives("during");
  }),

  "a stall fills a bounded buffer, which is then delivered": scene(async (scene) => {
    const { world, io, broker, codes } = scene;
    const browser = await world.browser(1);
    broker.signal("SIGSTOP");
    using stall = new DisposableStack();
    stall.defer(() => broker.signal("SIGCONT"));
    io.emit("during");
    const megabyte = new Uint8Array(2 ** 20);
    for (let count = 0; count < 65; count++) io.to("nobody").emit("large", megabyte);
    const closed = within(world.servers[2].close(), "io.close()");
    // Outlasts the ten seconds after which Socket.IO takes a silent server for gone.
    const asked = assertRejects(() => io.timeout(11_500).fetchSockets());
    await poll(() => codes().includes("overloaded"));
    await Promise.all([closed, asked]);
    stall.dispose();
    await browser.receives("during");
    io.emit("after");
    await poll(() => browser.events.length > 1, BULK);
    assertEquals(namesOf(browser), ["during", "after"]);
  }),
});

function isRecovered(socket: Untyped): boolean {
  return socket.recovered;
}
