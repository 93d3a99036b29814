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
import { CallGuard, guarded } from "../call/call_guard.ts";
import { ClosedError, CursorError } from "../errors/classes.ts";
import { microtask } from "../internal/microtask.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import { BUDGET_BYTES, cursorOf, messageIn, MessageLog, OPERATION } from "./socket_io_log.ts";
import type { Message } from "./socket_io_log.ts";
import { decodeRecord, encodeRecord, newRecordId } from "./socket_io_record.ts";

/** Socket.IO's numbers for two messages between servers, and for an event packet. */
const [HEARTBEAT, BROADCAST, EVENT] = [2, 3, 2];
const MAX_REPLAY_RECORDS = 100_000n;
const REPLAY_TIMEOUT_MS = 10_000;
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
}

interface Namespace {
  readonly name: string;
  readonly sockets: ReadonlyMap<string, { readonly conn: { close(): void } }>;
  readonly server: {
    readonly opts: { readonly connectionStateRecovery: { maxDisconnectionDuration: number } };
  };
}

/** What the adapter uses of `ClusterAdapterWithHeartbeat`. */
interface ClusterAdapter {
  readonly nsp: Namespace;
  onMessage(message: Message, cursor: string): void;
  broadcast(packet: object, options: object): Promise<void>;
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
  const log = new MessageLog(stream, {
    message(message, cursor) {
      for (const adapter of adapters.get(message.nsp) ?? []) {
        try {
          adapter.collect(message, cursor);
          adapter.onMessage(message, cursor);
        } catch (error) {
          report(error);
        }
      }
    },
    gap() {
      for (const adapter of [...adapters.values()].flatMap((set) => [...set])) {
        for (const recovery of adapter.recoveries.values()) recovery.events = null;
      }
    },
    error: report,
  });
  const Base = base.ClusterAdapterWithHeartbeat as unknown as new (
    namespace: object,
    options: object,
  ) => ClusterAdapter;

  class FelixAdapter extends Base {
    /** By socket id. */
    readonly recoveries = new Map<string, Recovery>();

    constructor(namespace: object) {
      super(namespace, {});
      adapters.set(this.nsp.name, (adapters.get(this.nsp.name) ?? new Set()).add(this));
    }

    doPublish(message: Message): Promise<string> {
      // In Deno, the library's heartbeat timer can fire once more after it was cleared.
      const isLate = message.type === HEARTBEAT && !adapters.get(this.nsp.name)?.has(this);
      return isLate ? Promise.resolve("") : log.publish(message);
    }

    /** Socket.IO ignores the promise, so an event that cannot be encoded would end the process. */
    override broadcast(packet: object, options: object): Promise<void> {
      return super.broadcast(packet, options).catch(report);
    }

    doPublishResponse(_requester: string, response: Message): Promise<string> {
      return log.publish(response);
    }

    persistSession(session: Session): void {
      if (sessions === undefined) return;
      const ttlMs = this.nsp.server.opts.connectionStateRecovery.maxDisconnectionDuration;
      const save = async (): Promise<void> => {
        const value = encodeRecord(newRecordId(), session);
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
        const session = decodeRecord<Session>(stored).value;
        const recovery = { rooms: session.rooms, offset: BigInt(offset), events: [] };
        this.recoveries.set(sid = session.sid, recovery);
        const missedPackets = await replay(log, stream, this.nsp.name, recovery, cursor);
        if (missedPackets !== null) return { ...session, missedPackets };
      } catch (error) {
        if (!(error instanceof CursorError)) report(error);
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
        const event = since > 0n && eventFor(recovery.rooms, message, cursor);
        if (event) recovery.events?.push(event);
      }
    }

    /** A socket joins the room of its id at the moment at which it becomes connected. */
    override addAll(id: string, rooms: Set<string>): void {
      super.addAll(id, rooms);
      const [recovery, socket] = [this.recoveries.get(id), this.nsp.sockets.get(id)];
      if (recovery === undefined || socket === undefined) return;
      this.recoveries.delete(id);
      if (recovery.events === null) return socket.conn.close();
      const to = { rooms: new Set([id]), except: new Set(), flags: { local: true } };
      for (const data of recovery.events) this.broadcast({ type: EVENT, data }, to);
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
      const isLast = adapters.size === 0;
      const guard = new CallGuard(OPERATION, {}, CLOSE_TIMEOUT_MS);
      await guard.wait(Promise.all([log.flush(), ...saving])).catch(report);
      guard.dispose();
      if (!isLast) return;
      log.close(new ClosedError({ message: "the adapter is closed", operation: OPERATION }));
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

/**
 * Reads a socket's events between `cursor` and this process's position; `null` unless they are
 * complete. The record at the cursor must be the one that it names, which a forged cursor or one of
 * a deleted stream does not.
 */
async function replay(
  log: MessageLog,
  stream: StreamHandle,
  namespace: string,
  recovery: Recovery,
  cursor: string,
): Promise<unknown[][] | null> {
  const { rooms, offset } = recovery;
  if (log.next === null || log.next - offset > MAX_REPLAY_RECORDS + 1n) return null;
  const end = log.next > offset ? log.next : offset + 1n;
  const events: unknown[][] = [];
  return await guarded(OPERATION, {}, REPLAY_TIMEOUT_MS, async (guard) => {
    let [from, bytes, isKnown] = [offset, 0, false];
    while (from < end) {
      const { records, next } = await stream.read({ shard: 0, from, end, signal: guard.signal });
      for (const record of records) {
        const envelope = messageIn(record.payload);
        const at = cursorOf(record.offset, envelope?.id ?? "");
        if (!isKnown) {
          if (at !== cursor) return null;
          isKnown = true;
        } else if (envelope?.value.nsp === namespace) {
          const event = eventFor(rooms, envelope.value, at);
          if (event === null) continue;
          if ((bytes += record.payload.length) > BUDGET_BYTES) return null;
          events.push(event);
        }
      }
      if (!isKnown || next <= from) return null;
      from = next;
    }
    // A server that is behind the socket's previous one would repeat events.
    while (recovery.events !== null && log.next! < end) await guard.delay(10);
    return recovery.events === null ? null : events;
  });
}

/** The arguments of the event that `message` holds for a recovering socket in `rooms`, if any. */
function eventFor(rooms: readonly string[], message: Message, cursor: string): unknown[] | null {
  const { packet, opts, requestId } = message.data ?? {};
  if (message.type !== BROADCAST || packet?.type !== EVENT || opts === undefined) return null;
  if ((requestId ?? packet.id ?? opts.flags?.volatile) !== undefined) return null;
  const isIn = (room: string): boolean => rooms.includes(room);
  const isFor = (opts.rooms.length === 0 || opts.rooms.some(isIn)) && !opts.except.some(isIn);
  return isFor ? [...packet.data, cursor] : null;
}

function warn(error: Error): void {
  (globalThis as { process?: { emitWarning(error: Error): void } }).process?.emitWarning(error);
}
