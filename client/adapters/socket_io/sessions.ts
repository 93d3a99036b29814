// Socket.IO's connection state recovery: stores the sessions of disconnected sockets, and finds the
// events that each has missed. Rule: a socket recovers with all of its events, or not at all.

import type { CacheHandle } from "../../cache/cache_handle.ts";
import { storeCalls } from "../../cache/fail_fast.ts";
import { guarded } from "../../call/call_guard.ts";
import type { StreamHandle } from "../../stream/stream_handle.ts";
import { type Message, type MessageLog, OPERATION } from "./log.ts";
import { decodeSession, encodeSession } from "./record.ts";
import { isReplayed, REPLAY_TIMEOUT_MS, replayer } from "./replay.ts";
import type { Namespace, Session } from "./types.ts";

const MAX_REPLAY_RECORDS = 100_000n;
const CURSOR = /^(\d{1,15}):[\da-f-]{17}$/;
const SESSION_ID = /^[\w-]{1,64}$/;

/** A socket between the start of its replay and its connection. */
interface Recovery {
  readonly rooms: readonly string[];
  /** The offset of the last event that the socket has received. */
  readonly offset: bigint;
  /** Its events among the records read meanwhile; `null` if some are missing. */
  events: unknown[][] | null;
}

/** A namespace, with its recovering sockets by id. */
export interface Recovering {
  readonly nsp: Namespace;
  readonly recoveries: Map<string, Recovery>;
}

export class Sessions {
  /** The sessions that are being stored. */
  readonly saving: Set<Promise<void>> = new Set();
  readonly #cache: CacheHandle;
  readonly #call: ReturnType<typeof storeCalls>;
  readonly #stream: StreamHandle;
  readonly #replay: ReturnType<typeof replayer>;
  readonly #log: MessageLog;
  readonly #report: (error: unknown) => void;

  constructor(
    cache: CacheHandle,
    stream: StreamHandle,
    log: MessageLog,
    report: (error: unknown) => void,
  ) {
    this.#cache = cache;
    this.#call = storeCalls(cache, OPERATION);
    this.#stream = stream;
    this.#replay = replayer(stream);
    this.#log = log;
    this.#report = report;
  }

  persist(nsp: Namespace, session: Session): void {
    const ttlMs = nsp.server.opts.connectionStateRecovery.maxDisconnectionDuration;
    const save = async (): Promise<void> => {
      const value = encodeSession(session);
      await this.#call((limit) =>
        this.#cache.put(this.#keyOf(nsp, session.pid), value, { ttlMs, ...limit })
      );
    };
    const saved: Promise<void> = save().catch(this.#report).then(() =>
      void this.saving.delete(saved)
    );
    this.saving.add(saved);
  }

  /** `pid` and `cursor` come from a browser. */
  async restore(
    { nsp, recoveries }: Recovering,
    pid: string,
    cursor: string,
  ): Promise<object | null> {
    const offset = CURSOR.exec(cursor)?.[1];
    if (offset === undefined || !SESSION_ID.test(pid)) return null;
    let sid = "";
    try {
      const stored = await this.#call((limit) => this.#cache.delete(this.#keyOf(nsp, pid), limit));
      if (stored === null) return null;
      const session = decodeSession<Session>(stored);
      const recovery = { rooms: session.rooms, offset: BigInt(offset), events: [] };
      recoveries.set(sid = session.sid, recovery);
      const missedPackets = await this.#missed(nsp, recovery, cursor);
      if (missedPackets !== null) return { ...session, missedPackets };
    } catch (error) {
      this.#report(error);
    }
    recoveries.delete(sid);
    return null;
  }

  /** Keeps an event for the recovering sockets, which Socket.IO does not deliver to yet. */
  collect({ recoveries }: Recovering, message: Message, cursor: string): void {
    if (recoveries.size === 0) return;
    for (const recovery of recoveries.values()) {
      const since = (this.#log.next ?? 0n) - 1n - recovery.offset;
      if (since > 2n * MAX_REPLAY_RECORDS) recovery.events = null;
      if (since <= 0n || !isReplayed(message, recovery.rooms)) continue;
      recovery.events?.push([...message.data!.packet!.data, cursor]);
    }
  }

  /** A socket's events between `cursor` and this process's position; `null` unless complete. */
  async #missed(nsp: Namespace, recovery: Recovery, cursor: string): Promise<unknown[][] | null> {
    const { rooms, offset } = recovery;
    if (this.#log.next === null || this.#log.next - offset > MAX_REPLAY_RECORDS + 1n) return null;
    const end = this.#log.next > offset ? this.#log.next : offset + 1n;
    const events = await this.#replay({ namespace: nsp.name, rooms, cursor, offset, end });
    // A server that is behind the socket's previous one would repeat events.
    await guarded(OPERATION, {}, REPLAY_TIMEOUT_MS, async (guard) => {
      while (events && recovery.events && this.#log.next! < end) await guard.delay(10);
    });
    return recovery.events && events;
  }

  /** With the namespace, because a recovered socket skips its namespace's middleware. */
  #keyOf(nsp: Namespace, pid: string): string {
    return `socket.io:${this.#stream.name}:${nsp.name}:${pid}`;
  }
}
