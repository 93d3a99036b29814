// Generated programs on one Socket.IO server with its default adapter, and on three with ours.
// Rule: every client, and every caller that asks, sees the same in both. `SOCKET_IO_SEEDS=N` runs
// more programs, and `SOCKET_IO_SEED=N` sets the first.

import { assertEquals } from "@std/assert";
import { Buffer } from "node:buffer";
import { Random } from "../../simulation/random.ts";
import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { TEST_SEED } from "../../support/seed.ts";
import { DevBroker } from "../../support/servers.ts";
import { type Browser, onFelix, type Untyped, World } from "./world.ts";

// Socket.IO never clears the timer of a broadcast with acks.
Deno.test.sanitizer({ ops: false, resources: false });

const ROUNDS = 40;
const TIMEOUT_MS = 20_000;
const NAMESPACES = ["/", "/", "/other", "/doc-1", "/doc-2"];
const ROOMS = ["red", "blue", 7];
const LEAVES: readonly (() => unknown)[] = [
  ...[null, undefined, true, -0, 1.5, NaN, "", "a\nü\ud800", new Date(0), new Date(NaN)]
    .map((value) => () => value),
  () => new Map([[1, 2]]),
  () => ({ toJSON: () => "5 EUR" }),
  () => ({ toJSON: () => ({ bytes: Buffer.of(3) }) }),
  () => ({ id: "x", value: [0, 1], "": [0, 1] }),
  () => Buffer.of(),
  () => Buffer.of(10, 0, 255),
  () => Uint8Array.of(1, 2, 3).subarray(1),
  () => Float32Array.of(1.5),
  () => Uint8Array.of(4, 5).buffer,
  () => new DataView(Uint8Array.of(6, 7, 8).buffer, 1),
];

interface User {
  readonly name: number;
  readonly namespace: string;
  readonly browser: Browser;
  /** The number of its server among three. */
  home: number;
  isAway: boolean;
}

/** One run of a program. It draws only from `random`, and from what its clients have seen. */
class Run {
  readonly users: User[] = [];
  /** The steps, and the answers that the servers got. */
  readonly trace: unknown[] = [];
  #asked: Promise<unknown>[] = [];
  #events = 0;

  constructor(
    readonly world: World,
    readonly random: Random,
    readonly stored: (pid: string) => Promise<unknown>,
  ) {}

  io(home: number): Untyped {
    return this.world.servers[home % this.world.servers.length];
  }

  socketOf({ home, namespace, browser }: User): Untyped {
    return this.io(home).of(namespace).sockets.get(browser.socket.id);
  }

  get connected(): User[] {
    return this.users.filter(({ browser }) => browser.socket.connected);
  }

  value(depth = 0): unknown {
    if (depth === 2 || this.random.chance(0.5)) return this.random.pick(LEAVES)();
    const [a, b] = [this.value(depth + 1), this.value(depth + 1)];
    return this.random.pick([[a, b], { a, b }]);
  }

  /** Emits an object, and then changes it. The last argument keeps a client's offset intact. */
  emit(target: Untyped, method = "emit"): Untyped {
    const state = { value: this.value() };
    const result = target[method](`event ${this.#events++}`, state, 0);
    // The default adapter would replay the changed object.
    if (!this.users.some(({ isAway }) => isAway)) state.value = "changed";
    return result;
  }

  /** Some of the sockets of a namespace. */
  some(from: Untyped): Untyped {
    const rooms = () => ROOMS.filter(() => this.random.chance(0.3));
    return from.to(rooms()).except(rooms().slice(1));
  }

  async join(): Promise<void> {
    const [home, namespace] = [this.random.below(3), this.random.pick(NAMESPACES)];
    const browser = await this.world.browser(home % this.world.servers.length, namespace);
    const user = { name: this.users.length, namespace, browser, home, isAway: false };
    this.users.push(user);
    this.socketOf(user).data = { name: user.name };
    browser.socket.onAny((_: string, state: unknown, __: unknown, ack: unknown) => {
      if (typeof ack === "function") ack([user.name, state]);
    });
    browser.socket.on("disconnect", (reason: string) => browser.events.push([reason]));
    await this.fetch(this.io(home).of(namespace));
  }

  async fetch(from: Untyped): Promise<void> {
    const sockets = await from.timeout(TIMEOUT_MS).fetchSockets();
    const shown = ({ id, data, rooms }: Untyped) =>
      `${data.name} in ${[...rooms].filter((room) => room !== id).sort()}`;
    this.trace.push(sockets.map(shown).sort());
  }

  /** Lets one server take several steps without yielding. */
  async burst(user: User): Promise<void> {
    const { random } = this;
    const [socket, namespace] = [this.socketOf(user), this.io(user.home).of(user.namespace)];
    const answer = await new Promise<(...values: unknown[]) => void>((resolve) => {
      socket.once("ask", resolve);
      user.browser.socket.emit("ask", (value: unknown) => user.browser.events.push(["ack", value]));
    });
    const ask = (target: Untyped) => {
      const answers = this.emit(target.timeout(TIMEOUT_MS), "emitWithAck");
      this.#asked.push(answers.then((all: Untyped[]) => target === socket ? all : all.sort()));
    };
    const elsewhere = () => this.io(user.home).of(random.pick(NAMESPACES));
    const steps = {
      broadcast: () => this.emit(this.some(namespace)),
      toAll: () => this.emit(namespace),
      toOthers: () => this.emit(this.some(socket.broadcast)),
      toNamespace: () => this.emit(elsewhere()),
      direct: () => this.emit(socket),
      local: () => this.emit(namespace.local.to(socket.id)),
      answer: () => answer(this.value()),
      join: () => socket.join(random.pick(ROOMS)),
      leave: () => socket.leave(random.pick(ROOMS)),
      socketsJoin: () => this.some(namespace).socketsJoin(random.pick(ROOMS)),
      socketsLeave: () => this.some(namespace).socketsLeave(random.pick(ROOMS)),
    };
    const questions = {
      askOne: () => ask(socket),
      askSome: () => ask(this.some(elsewhere())),
      askLocal: () => ask(namespace.local.to(socket.id)),
    };
    let closing: Promise<unknown> | undefined;
    const endings = {
      disconnect: () => socket.disconnect(random.chance(0.5)),
      closeConnection: () => {
        socket.conn.close();
        closing = poll(() => socket.disconnected, { everyMs: 1 });
      },
      disconnectSockets: () => namespace.in(random.pick(ROOMS)).disconnectSockets(),
    };
    const take = (choices: Record<string, () => unknown>) => {
      const [name, step] = random.pick(Object.entries(choices));
      this.trace.push(`${name} by ${user.name}`);
      step();
    };
    // A client that is disconnected answers no question.
    const isEnding = random.chance(0.25);
    for (let left = random.below(8); left >= 0; left--) {
      take(isEnding ? steps : { ...steps, ...questions });
    }
    if (isEnding) take(endings);
    this.trace.push(await Promise.all(this.#asked.splice(0)));
    await closing;
    // The namespace may have been cleaned up with its last socket.
    await this.fetch(namespace);
  }

  /** Waits until the clients have what server `home` has sent, and the servers know who left. */
  async settle(home: number): Promise<void> {
    const mark = `mark ${this.#events++}`;
    for (const name of new Set(NAMESPACES)) {
      if (this.users.some(({ namespace }) => namespace === name)) this.io(home).of(name).emit(mark);
    }
    const hasMark = ({ browser }: User) => browser.events.some(([name]) => name === mark);
    await poll(() => this.connected.every(hasMark), { what: mark, everyMs: 1 });
    await poll(() => {
      const namespaces = this.world.servers.flatMap((io) => [...io._nsps.values()]);
      return namespaces.reduce((sum, { sockets }) => sum + sockets.size, 0) ===
        this.connected.length;
    }, { what: "the disconnects", everyMs: 1 });
  }

  async round(): Promise<void> {
    const { random, connected } = this;
    const away = this.users.find(({ isAway }) => isAway);
    const user = random.pick(connected);
    const kind = connected.length < 5 ? "join" : random.pick(
      ["burst", "burst", "burst", "burst", "volatile", "fetch", away ? "return" : "drop"],
    );
    const home = kind === "burst" ? user.home : random.below(3);
    this.trace.push(`${kind} at server ${home}`);
    if (kind === "join") await this.join();
    else if (kind === "burst") await this.burst(user);
    else if (kind === "volatile") this.emit(this.io(home).of(user.namespace).volatile);
    else if (kind === "fetch") await this.fetch(this.some(this.io(home).of(user.namespace)));
    else if (kind === "drop") {
      user.isAway = true;
      await user.browser.drop();
      if (user.browser.socket._pid) await this.stored(user.browser.socket._pid);
    } else {
      away!.home = random.below(3);
      // This event is still on its way to the log when the client returns.
      const namespace = this.io(away!.home).of(away!.namespace);
      this.emit(namespace);
      away!.isAway = false;
      if (!away!.browser.socket._pid) await this.settle(away!.home);
      this.trace.push(await away!.browser.connect(this.io(away!.home)));
      this.socketOf(away!).data.name ??= `${away!.name} again`;
      await this.settle(away!.home);
    }
    await this.settle(home);
  }

  /** Runs the program, which ends with a server's last event and its `close`. */
  async observe(): Promise<object> {
    for (let round = 0; round < ROUNDS; round++) await this.round();
    const { home, namespace } = this.connected[0] ?? this.users[0]!;
    const seen = ({ browser }: User) =>
      browser.events.map((event) => event.slice(0, event[0].startsWith("mark") ? 1 : 2));
    const before = this.users.map(seen);
    const own = this.connected.filter((user) => user.home === home);
    this.io(home).of(namespace).emit("closing", 0);
    await this.io(home).close();
    await poll(() => own.every(({ browser }) => !browser.socket.connected), { everyMs: 1 });
    return { trace: this.trace, before, closed: own.map((user) => seen(user).slice(-2)) };
  }
}

Deno.test("three servers behave as one with the default adapter", async (test) => {
  const first = Number(Deno.env.get("SOCKET_IO_SEED") ?? TEST_SEED);
  const streams = [{ name: "events", durable: true, retention: { max_age_seconds: 600 } }];
  const caches = [{ name: "sessions" }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
  await using broker = await DevBroker.start({ durable: true, catalog });
  await using client = await connectTo(broker);
  const stored = (pid: string) =>
    poll(async () => (await client.cache("sessions").keys()).keys.some((key) => key.endsWith(pid)));
  for (let seed = first; seed < first + Number(Deno.env.get("SOCKET_IO_SEEDS") ?? 2); seed++) {
    await test.step(`SOCKET_IO_SEED=${seed}`, async () => {
      const options = () => ({
        // The default adapter loses a namespace's sessions with it.
        cleanupEmptyChildNamespaces: seed % 2 === 1,
        ...seed % 2 === 0 && { connectionStateRecovery: {} },
      });
      const errors: Error[] = [];
      await using one = await World.start(null, options());
      const expected = await new Run(one, new Random(seed), () => Promise.resolve()).observe();
      await using three = await World.start(onFelix(() => connectTo(broker), errors), options());
      assertEquals(await new Run(three, new Random(seed), stored).observe(), expected);
      assertEquals(errors, []);
    });
  }
});
