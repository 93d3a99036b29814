// The Socket.IO adapter with bad input, a lagging recovery, retention and outages.

import type { FelixClient, FelixError } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import { connectTo } from "../../support/dev_client.ts";
import { type SharedTest, testsOnOneBroker } from "../../support/one_broker.ts";
import { poll, within } from "../../support/poll.ts";
import type { DevBroker } from "../../support/servers.ts";
import { type Browser, onFelix, sessionsStored, type Untyped, World } from "./world.ts";

// In Deno, a heartbeat timer of Socket.IO that has fired and was refreshed outlives `clearTimeout`.
Deno.test.sanitizer({ ops: false, resources: false });

interface Scene {
  readonly world: World;
  readonly io: Untyped;
  readonly client: FelixClient;
  readonly broker: DevBroker;
  /** The servers' clients. */
  readonly clients: FelixClient[];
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
    await test({ world, io: world.servers[0], client, broker, clients, codes });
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

const env = { FELIX_MAX_FRAME_BYTES: `${2 * 2 ** 20}` };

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

  "a message above the broker's limit fails alone": scene(async ({ world, io, codes }) => {
    const browser = await world.browser(1);
    io.emit("large", new Uint8Array(3 * 2 ** 20));
    io.emit("after");
    await browser.receives("after");
    assertEquals([namesOf(browser), codes()], [["after"], ["limit_exceeded"]]);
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
    await poll(() => codes().includes("overloaded"));
    await within(world.servers[2].close(), "io.close()");
    stall.dispose();
    await browser.receives("during");
    io.emit("after");
    await browser.receives("after");
    assertEquals(namesOf(browser), ["during", "after"]);
  }),
});

function isRecovered(socket: Untyped): boolean {
  return socket.recovered;
}
