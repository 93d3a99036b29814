/**
 * A Socket.IO adapter on a Felix stream, with connection state recovery.
 *
 * @example
 * ```ts ignore
 * import * as base from "socket.io-adapter";
 *
 * const sessions = client.cache("sockets");
 * io.adapter(await socketIoAdapter(base, client.stream("sockets"), { sessions }));
 * ```
 * @module
 */

import type { CacheHandle } from "../cache/cache_handle.ts";
import { storeCalls } from "../cache/fail_fast.ts";
import { guarded } from "../call/call_guard.ts";
import { ClosedError } from "../errors/classes.ts";
import { microtask } from "../internal/microtask.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import { type Message, MessageLog, OPERATION } from "./socket_io_log.ts";
import { inOrder, type Socket, Turn, Turns } from "./socket_io_order.ts";
import { decodeSession, encodeSession } from "./socket_io_record.ts";
import { BROADCAST, EVENT, isReplayed, REPLAY_TIMEOUT_MS, replayer } from "./socket_io_replay.ts";

/** Socket.IO's numbers for messages between servers. */
const [HEARTBEAT, JOIN, LEAVE, DISCONNECT, FETCH, SERVER_EMIT] = [2, 4, 5, 6, 7, 9];
/** The number of the response to each request. */
const RESPONSES: Readonly<Record<number, number>> = {
  [BROADCAST]: 11,
  [FETCH]: 8,
  [SERVER_EMIT]: 10,
};
/** Begins the id of a server that has one id for all namespaces, and answers for all of them. */
const WHOLE_SERVER = "@";
const MAX_REPLAY_RECORDS = 100_000n;
/** Socket.IO's default for requests between servers. */
const REQUEST_TIMEOUT_MS = 5000;
const CLOSE_TIMEOUT_MS = 5000;
const CURSOR = /^(\d{1,15}):[\da-f-]{17}$/;
const SESSION_ID = /^[\w-]{1,64}$/;

/** Settings of `socketIoAdapter`. */
export interface SocketIoAdapterOptions {
  /** Holds the sessions of disconnected sockets; without it, no socket recovers. */
  readonly sessions?: CacheHandle;
  /** Receives the failures that Socket.IO hides; default: a warning of the process. */
  readonly onError?: (error: Error) => void;
}

interface Session {
  readonly sid: string;
  readonly pid: string;
  readonly rooms: readonly string[];
  readonly data?: unknown;
}

interface Namespace {
  readonly name: string;
  readonly sockets: ReadonlyMap<string, Socket>;
  readonly server: {
    readonly opts: { readonly connectionStateRecovery: { maxDisconnectionDuration: number } };
  };
}

/** The sockets that a call addresses. */
interface Target {
  readonly rooms: ReadonlySet<string>;
  readonly except: ReadonlySet<string>;
  readonly flags?: { readonly local?: boolean; readonly timeout?: number };
  /** Replaces `rooms` and `except`. */
  readonly sockets?: readonly Socket[];
}

type Ack = (error: unknown, responses?: unknown[]) => void;

/** What the adapter uses of `ClusterAdapterWithHeartbeat`. */
interface ClusterAdapter {
  uid: string;
  readonly nsp: Namespace;
  /** When each other server was last heard from. */
  readonly nodesMap: Map<string, number>;
  readonly customRequests: ReadonlyMap<string, unknown>;
  readonly ackRequests: ReadonlyMap<string, unknown>;
  onMessage(message: Message, cursor: string): void;
  onResponse(message: Message): void;
  removeNode(uid: string): void;
  serverCount(): Promise<number>;
  apply(target: Target, visit: (socket: Socket) => void): void;
  addOffsetIfNecessary(packet: object, target: object, cursor: string): void;
  broadcast(packet: object, target: Target): Promise<void> | undefined;
  broadcastWithAck(packet: object, target: Target, ...callbacks: unknown[]): void;
  addSockets(target: Target, rooms: string[]): void;
  delSockets(target: Target, rooms: string[]): void;
  disconnectSockets(target: Target, close: boolean): void;
  fetchSockets(target: Target): Promise<unknown[]>;
  serverSideEmit(packet: unknown[]): Promise<void>;
  addAll(id: string, rooms: Set<string>): void;
  delAll(id: string): void;
  close(): void | Promise<void>;
}

/** A socket between the start of its replay and its connection. */
interface Recovery {
  readonly rooms: readonly string[];
  /** The offset of the last event that the socket has received. */
  readonly offset: bigint;
  /** Its events among the records read meanwhile; `null` if some are missing. */
  events: unknown[][] | null;
}

/**
 * Subscribes to `stream`, and returns the argument for `io.adapter`. `base` is the
 * `socket.io-adapter` module. `io.close()` ends the subscription.
 * @throws {FelixError} the stream cannot be read
 */
export async function socketIoAdapter<Adapter extends object>(
  base: { readonly ClusterAdapterWithHeartbeat: { readonly prototype: Adapter } },
  stream: StreamHandle,
  options: SocketIoAdapterOptions = {},
): Promise<(namespace: object) => Adapter> {
  const { sessions, onError = warn } = options;
  const report = (error: unknown): void => microtask(() => onError(error as Error));
  const call = storeCalls(sessions ?? {}, OPERATION);
  const adapters = new Map<string, Set<FelixAdapter>>();
  const saving = new Set<Promise<void>>();
  /** Closed adapters that may await responses: a namespace can close before `disconnect` fires. */
  const closed = new Set<FelixAdapter>();
  const forgetIdle = (): void => {
    for (const adapter of closed) {
      if (adapter.customRequests.size + adapter.ackRequests.size === 0) closed.delete(adapter);
    }
  };
  const turns = new Turns();
  const replay = replayer(stream);
  const log = new MessageLog(stream, {
    message(message, cursor) {
      try {
        for (const adapter of adapters.get(message.nsp) ?? []) {
          adapter.collect(message, cursor);
          adapter.onMessage(message, cursor);
        }
        if (message.data?.requestId === undefined) return;
        for (const root of adapters.get("/") ?? []) root.answerIfAbsent(message);
        const absent = message.nsp.startsWith(WHOLE_SERVER) && adapters.get(message.nsp.slice(1));
        for (const adapter of [...closed, ...absent || []]) adapter.onResponse(message);
        forgetIdle();
      } catch (error) {
        report(error);
      }
    },
    gap() {
      for (const adapter of [...adapters.values()].flatMap((set) => [...set])) {
        for (const recovery of adapter.recoveries.values()) recovery.events = null;
      }
    },
    error: report,
  });
  /** Socket.IO has no caller to throw to, so a message that cannot be encoded is reported. */
  const publish = (...args: Parameters<MessageLog["publish"]>): boolean => {
    try {
      log.publish(...args);
      return true;
    } catch (error) {
      report(error);
      return false;
    }
  };
  const Base = base.ClusterAdapterWithHeartbeat as unknown as new (
    namespace: object,
    options: object,
  ) => ClusterAdapter;

  class FelixAdapter extends Base {
    /** By socket id. */
    readonly recoveries = new Map<string, Recovery>();
    /** The adapter of this server's main namespace, which knows the other servers. */
    readonly #root: FelixAdapter;
    /** Pending while other servers may still be unknown. */
    #meeting: Promise<void> | null = null;
    /** Whether the next `serverCount` belongs to a call with the flag `local`. */
    #isLocalCall = false;

    constructor(namespace: object) {
      super(namespace, {});
      const { name, server } = this.nsp;
      adapters.set(name, (adapters.get(name) ?? new Set()).add(this));
      const roots = [...adapters.get("/") ?? []];
      this.#root = roots.reverse().find(({ nsp }) => nsp.server === server) ?? this;
      if (name === "/") this.uid = WHOLE_SERVER + this.uid;
      this.uid = this.#root.uid;
      if (this.#root === this) this.#meeting = log.meet().then(() => void (this.#meeting = null));
    }

    doPublish(message: Message): Promise<string> {
      const isOpen = adapters.get(this.nsp.name)?.has(this);
      if (!isOpen && message.data?.requestId !== undefined) closed.add(this);
      // In Deno, the library's heartbeat timer can fire once more after it was cleared.
      if (isOpen || message.type !== HEARTBEAT) publish(message);
      return Promise.resolve("");
    }

    doPublishResponse(_requester: string, response: Message): Promise<string> {
      publish(response);
      return Promise.resolve("");
    }

    override apply(target: Target, visit: (socket: Socket) => void): void {
      if (target.sockets === undefined) super.apply(target, visit);
      else for (const socket of target.sockets) visit(socket);
    }

    /** Chooses this server's recipients now, and sends them the event when it is read back. */
    override broadcast(packet: object, target: Target): undefined {
      if (target.flags?.local) return this.#send(packet, this.#inOrder(target));
      const sent = this.#message(BROADCAST, target, { packet });
      const turn = new Turn((name, rooms) => name === sent.nsp && isReplayed(sent, rooms));
      const isQueued = publish(sent, ({ data }, cursor) => {
        turn.send = () => {
          if (turn.sockets.length === 0) return;
          const own = { ...data!.packet, data: [...data!.packet!.data] };
          this.addOffsetIfNecessary(own, target, cursor);
          this.#send(own, { ...locally(target), sockets: turn.sockets });
        };
        turns.advance();
      });
      if (!isQueued) return;
      super.apply(target, (socket) => turn.add(socket));
      turns.push(turn);
      turns.advance();
    }

    override broadcastWithAck(packet: object, target: Target, ...callbacks: unknown[]): void {
      super.broadcastWithAck(packet, this.#inOrder(target), ...callbacks);
      this.#isLocalCall = target.flags?.local === true;
    }

    override addSockets(target: Target, rooms: string[]): void {
      super.addSockets(this.#share(JOIN, target, { rooms }), rooms);
    }

    override delSockets(target: Target, rooms: string[]): void {
      super.delSockets(this.#share(LEAVE, target, { rooms }), rooms);
    }

    override disconnectSockets(target: Target, close: boolean): void {
      super.disconnectSockets(this.#share(DISCONNECT, target, { close }), close);
    }

    /** Socket.IO asks right after a broadcast with acks, and awaits that many servers. */
    override async serverCount(): Promise<number> {
      const isLocal = this.#isLocalCall;
      this.#isLocalCall = false;
      if (isLocal) return 1;
      if (this.#root.#meeting) await this.#root.#meeting;
      this.#copyServers();
      return 1 + this.nodesMap.size;
    }

    override async fetchSockets(target: Target): Promise<unknown[]> {
      if (target.flags?.local) this.#isLocalCall = true;
      else if (this.#root.#meeting) await this.#meet(target.flags?.timeout);
      return await super.fetchSockets(target);
    }

    override async serverSideEmit(packet: unknown[]): Promise<void> {
      const ack = packet.at(-1) as Ack;
      if (typeof ack !== "function") return await super.serverSideEmit(packet);
      try {
        if (this.#root.#meeting) await this.#meet();
      } catch (error) {
        return ack(error, []);
      }
      this.#copyServers();
      const filter: Ack = (error, all) => ack(error, all?.filter((each) => each !== this.uid));
      await super.serverSideEmit([...packet.slice(0, -1), filter]);
    }

    /** Answers a request for a namespace that this server lacks. The sender's id is no answer. */
    answerIfAbsent({ uid, nsp, type, data }: Message): void {
      if (!RESPONSES[type] || uid === this.uid || !uid.startsWith(WHOLE_SERVER)) return;
      if ([...adapters.get(nsp) ?? []].some((adapter) => adapter.uid === this.uid)) return;
      const nothing = { requestId: data!.requestId, clientCount: 0, sockets: [], packet: uid };
      // Under the namespace's own name, a server of release 0.4.0 would take this one for a peer.
      const response = { uid: this.uid, nsp: WHOLE_SERVER + nsp, type: RESPONSES[type] };
      publish({ ...response, data: nothing as object });
    }

    /** Socket.IO drops a silent server, although it may be the log that is silent. */
    override removeNode(uid: string): void {
      const silentMs = Date.now() - (this.nodesMap.get(uid) ?? 0);
      const hasClosed = silentMs < REQUEST_TIMEOUT_MS;
      const isKnown = this.#root !== this && this.#root.nodesMap.has(uid);
      if (hasClosed || (!isKnown && log.provesDown(silentMs))) super.removeNode(uid);
    }

    persistSession(session: Session): void {
      if (sessions === undefined) return;
      const ttlMs = this.nsp.server.opts.connectionStateRecovery.maxDisconnectionDuration;
      const save = async (): Promise<void> => {
        const value = encodeSession(session);
        await call((limit) => sessions.put(this.#keyOf(session.pid), value, { ttlMs, ...limit }));
      };
      const saved: Promise<void> = save().catch(report).then(() => void saving.delete(saved));
      saving.add(saved);
    }

    /** Both arguments come from a browser. */
    async restoreSession(pid: string, cursor: string): Promise<object | null> {
      const offset = CURSOR.exec(cursor)?.[1];
      if (sessions === undefined || offset === undefined || !SESSION_ID.test(pid)) return null;
      let sid = "";
      try {
        const stored = await call((limit) => sessions.delete(this.#keyOf(pid), limit));
        if (stored === null) return null;
        const session = decodeSession<Session>(stored);
        const recovery = { rooms: session.rooms, offset: BigInt(offset), events: [] };
        this.recoveries.set(sid = session.sid, recovery);
        const missedPackets = await this.#missed(recovery, cursor);
        if (missedPackets !== null) return { ...session, missedPackets };
      } catch (error) {
        report(error);
      }
      this.recoveries.delete(sid);
      return null;
    }

    /** Keeps an event for the recovering sockets, which Socket.IO does not deliver to yet. */
    collect(message: Message, cursor: string): void {
      if (this.recoveries.size === 0) return;
      for (const recovery of this.recoveries.values()) {
        const since = (log.next ?? 0n) - 1n - recovery.offset;
        if (since > 2n * MAX_REPLAY_RECORDS) recovery.events = null;
        if (since <= 0n || !isReplayed(message, recovery.rooms)) continue;
        recovery.events?.push([...message.data!.packet!.data, cursor]);
      }
    }

    /** A socket joins the room of its id at the moment at which it becomes connected. */
    override addAll(id: string, rooms: Set<string>): void {
      super.addAll(id, rooms);
      const [recovery, socket] = [this.recoveries.get(id), this.nsp.sockets.get(id)];
      if (recovery === undefined || socket === undefined) return;
      this.recoveries.delete(id);
      if (recovery.events === null) return socket.conn.close();
      const to = { rooms: new Set([id]), except: new Set<string>(), flags: { local: true } };
      for (const data of recovery.events) this.broadcast({ type: EVENT, data }, to);
      for (const turn of turns) if (turn.isFor(this.nsp.name, recovery.rooms)) turn.add(socket);
    }

    override delAll(id: string): void {
      super.delAll(id);
      this.recoveries.delete(id);
    }

    override async close(): Promise<void> {
      const siblings = adapters.get(this.nsp.name);
      if (!siblings?.delete(this)) return;
      if (siblings.size === 0) adapters.delete(this.nsp.name);
      super.close();
      closed.add(this);
      forgetIdle();
      const isLast = adapters.size === 0;
      // `io.close()` does not await a namespace that it empties, so the main one waits for all.
      await null;
      // Socket.IO closes the connections next, and discards what they have not written.
      const last = this.#root === this || isLast ? [...turns] : [];
      const conns = new Set(last.flatMap(({ sockets }) => sockets.map(({ conn }) => conn)));
      await guarded(OPERATION, {}, CLOSE_TIMEOUT_MS, async (guard) => {
        await guard.wait(Promise.all([log.flush(), ...saving]));
        while (last.at(-1)?.followers) await guard.delay(5);
        for (const conn of conns) {
          while (conn.readyState === "open" && conn.writeBuffer.length > 0) await guard.delay(5);
        }
      }).catch(report);
      if (!isLast) return;
      log.close(new ClosedError({ message: "the adapter is closed", operation: OPERATION }));
    }

    #send(packet: object, target: Target): undefined {
      super.broadcast(packet, target)?.catch(report);
    }

    #message(type: number, { rooms, except, flags }: Target, data: object): Message {
      const opts = { rooms: [...rooms], except: [...except], flags: flags as object };
      return { uid: this.uid, nsp: this.nsp.name, type, data: { ...data, opts } };
    }

    /** Passes a call on to the other servers. Returns its target for this one, which acts now. */
    #share(type: number, target: Target, data: object): Target {
      if (!target.flags?.local) publish(this.#message(type, target, data));
      return locally(target);
    }

    #inOrder(target: Target): Target {
      const sockets: Socket[] = [];
      super.apply(target, (socket) => sockets.push(inOrder(socket)));
      return { ...target, sockets };
    }

    #meet(timeoutMs?: number): Promise<void> {
      const meeting = this.#root.#meeting!;
      return guarded(OPERATION, {}, timeoutMs || REQUEST_TIMEOUT_MS, (it) => it.wait(meeting));
    }

    /** Makes a request await every server, whether or not it is known to have this namespace. */
    #copyServers(): void {
      const known = this.#root.nodesMap;
      for (const uid of this.nodesMap.keys()) {
        if (uid.startsWith(WHOLE_SERVER) && !known.has(uid)) super.removeNode(uid);
      }
      for (const [uid, heardMs] of known) {
        if (uid.startsWith(WHOLE_SERVER)) this.nodesMap.set(uid, heardMs);
      }
    }

    /** A socket's events between `cursor` and this process's position; `null` unless complete. */
    async #missed(recovery: Recovery, cursor: string): Promise<unknown[][] | null> {
      const { rooms, offset } = recovery;
      if (log.next === null || log.next - offset > MAX_REPLAY_RECORDS + 1n) return null;
      const end = log.next > offset ? log.next : offset + 1n;
      const events = await replay({ namespace: this.nsp.name, rooms, cursor, offset, end });
      // A server that is behind the socket's previous one would repeat events.
      await guarded(OPERATION, {}, REPLAY_TIMEOUT_MS, async (guard) => {
        while (events && recovery.events && log.next! < end) await guard.delay(10);
      });
      return recovery.events && events;
    }

    /** With the namespace, because a recovered socket skips its namespace's middleware. */
    #keyOf(pid: string): string {
      return `socket.io:${stream.name}:${this.nsp.name}:${pid}`;
    }
  }

  await log.open();
  // Not an arrow function: Socket.IO calls it with `new`.
  return function (namespace) {
    return new FelixAdapter(namespace) as unknown as Adapter;
  };
}

function locally(target: Target): Target {
  return { ...target, flags: { ...target.flags, local: true } };
}

function warn(error: Error): void {
  (globalThis as { process?: { emitWarning(error: Error): void } }).process?.emitWarning(error);
}
