// Real Socket.IO servers and clients in this process. The libraries are installed into `.peers/`,
// so that the repository's lock holds none of them.
// deno-lint-ignore-file no-explicit-any -- the libraries are loaded without their types

import type { FelixClient } from "@felix/client";
import { socketIoAdapter } from "@felix/client/socket-io";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { installedPeer } from "../../support/install.ts";
import { poll, within } from "../../support/poll.ts";

const PACKAGES = "socket.io@4.8.4 socket.io-client@4.8.4 socket.io-adapter@2.5.9 " +
  "@socket.io/redis-streams-adapter@0.3.1 ioredis@6.2.0";
const folder = await installedPeer("socket.io-4.8.4", `echo {} >package.json; npm i ${PACKAGES}`);
const require = createRequire(`${folder}/package.json`);

/** An object of the libraries. */
export type Untyped = any;
/** Creates the argument of `io.adapter` for one server. */
export type AdapterMaker = (resources: AsyncDisposableStack) => Promise<unknown>;

/** Our adapter, with a client for each server. Failures are added to `errors`. */
export function onFelix(
  connect: () => Promise<FelixClient>,
  errors: Error[],
  stream = "events",
): AdapterMaker {
  return async (resources) => {
    const client = resources.use(await connect());
    return await socketIoAdapter(require("socket.io-adapter"), client.stream(stream), {
      sessions: client.cache("sessions"),
      onError: (error) => void errors.push(error),
    });
  };
}

/** A server without a port, as a job worker has it. */
export async function portless(client: FelixClient): Promise<Untyped> {
  const io = new (require("socket.io").Server)();
  return io.adapter(await socketIoAdapter(require("socket.io-adapter"), client.stream("events")));
}

/** Waits until `count` sessions of disconnected sockets are stored. */
export async function sessionsStored(client: FelixClient, count = 1): Promise<void> {
  const isStored = async () => (await client.cache("sessions").keys()).keys.length >= count;
  await poll(isStored, { what: "the session" });
}

/** The Redis Streams adapter. */
export function onRedis(port: number, options: object = {}): AdapterMaker {
  return async (resources) => {
    const redis = new (require("ioredis").Redis)({ host: "127.0.0.1", port });
    resources.defer(() => redis.quit());
    await redis.ping();
    return require("@socket.io/redis-streams-adapter").createAdapter(redis, options);
  };
}

/** A client, and the arguments of the events that it has received. */
export class Browser {
  readonly events: Untyped[][] = [];

  constructor(readonly socket: Untyped) {
    socket.onAny((...event: unknown[]) => this.events.push(event));
  }

  /** Waits for an event of that name. */
  async receives(name: string): Promise<void> {
    await poll(() => this.events.some(([own]) => own === name), { what: name, everyMs: 5 });
  }

  /** Loses the connection, as on a bad network. */
  async drop(): Promise<void> {
    const closed = new Promise((resolve) => this.socket.once("disconnect", resolve));
    this.socket.io.engine.close();
    await within(closed, "the disconnect");
  }

  /** Connects to `server`; resolves to whether the session was recovered. */
  async connect(server: Untyped): Promise<boolean> {
    this.socket.io.uri = urlOf(server);
    const connected = new Promise((resolve) => this.socket.once("connect", resolve));
    this.socket.connect();
    await within(connected, "the connection");
    return this.socket.recovered;
  }
}

function urlOf(server: Untyped): string {
  return `http://127.0.0.1:${server.httpServer.address().port}`;
}

export class World implements AsyncDisposable {
  readonly servers: Untyped[] = [];
  readonly #resources = new AsyncDisposableStack();

  /**
   * Starts three servers with the namespaces `/`, `/other` and `/doc-N`, and waits until they have
   * met. Without an `adapter` it starts one server, with Socket.IO's own.
   */
  static async start(adapter: AdapterMaker | null, options: object = {}): Promise<World> {
    const count = adapter === null ? 1 : 3;
    await using starting = new AsyncDisposableStack();
    const world = starting.use(new World());
    while (world.servers.length < count) {
      const http = createServer();
      const own = { ...options, adapter: await adapter?.(world.#resources) };
      const io = new (require("socket.io").Server)(http, own);
      io.of("/other");
      io.of(/^\/doc-\d+$/);
      world.#resources.defer(() => io.close());
      await once(http.listen(0, "127.0.0.1"), "listening");
      world.servers.push(io);
    }
    for (const namespace of world.servers.flatMap((io) => [io.of("/"), io.of("/other")])) {
      await poll(async () => await namespace.adapter.serverCount() === count, { what: "servers" });
    }
    starting.move();
    return world;
  }

  /** Connects a new client to server number `at`. */
  async browser(at: number, namespace = "/", auth: object = {}): Promise<Browser> {
    const server = this.servers[at];
    const options = { transports: ["websocket"], reconnection: false, autoConnect: false, auth };
    const browser = new Browser(
      require("socket.io-client").io(urlOf(server) + namespace, { ...options, forceNew: true }),
    );
    this.#resources.defer(() => void browser.socket.disconnect());
    await browser.connect(server);
    return browser;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#resources.disposeAsync();
  }
}
