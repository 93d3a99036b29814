// What the Socket.IO namespaces of one process share: one log, whose messages it passes to their
// adapters. Rules: nothing here throws into Socket.IO; a failure is reported. No server waits for
// one that only emits.

import type { Holder } from "../../call/accepted_calls.ts";
import type { CacheHandle } from "../../cache/cache_handle.ts";
import { guarded } from "../../call/call_guard.ts";
import { ClosedError } from "../../errors/classes.ts";
import { microtask } from "../../internal/microtask.ts";
import { type FelixStream, HOLDERS, type StreamHandle } from "../../stream/stream_handle.ts";
import { type Message, MessageLog, type OnSettled, OPERATION } from "./log.ts";
import { Turns } from "./order.ts";
import { BROADCAST } from "./replay.ts";
import { type Recovering, Sessions } from "./sessions.ts";
import type { ClusterAdapter } from "./types.ts";

/** Socket.IO's numbers for messages between servers. */
const HEARTBEAT = 2;
const FETCH = 7;
const SERVER_EMIT = 9;
/** The number of the response to each request. */
const RESPONSES: Readonly<Record<number, number>> = {
  [BROADCAST]: 11,
  [FETCH]: 8,
  [SERVER_EMIT]: 10,
};
/** Begins the id of a server that has one id for all namespaces, and answers for all of them. */
export const WHOLE_SERVER = "@";
/** Socket.IO's id for a sender that is not a server, and that no server waits for. */
const EMITTER = "emitter";
/** The events of a namespace that do not come from other servers. */
const OWN_EVENTS: readonly unknown[] = ["connect", "connection", "new_namespace"];
const CLOSE_TIMEOUT_MS = 5000;

type Adapter = ClusterAdapter & Recovering;

export class Hub {
  readonly log: MessageLog;
  readonly turns: Turns = new Turns();
  /** Absent without a cache for them; then no socket recovers. */
  readonly sessions: Sessions | undefined;
  readonly report: (error: unknown) => void;
  /** The open adapters, by the name of their namespace. */
  readonly #adapters = new Map<string, Set<Adapter>>();
  /** Closed adapters that may await responses: a namespace can close before `disconnect` fires. */
  readonly #closed = new Set<Adapter>();
  /** The main adapters of the servers that have no port and no listener so far, by their id. */
  readonly #emitters = new Map<string, Adapter>();
  /** Absent if the handle is not a client's own. */
  readonly #holders: Set<Holder> | undefined;

  constructor(stream: StreamHandle, cache: CacheHandle | undefined, report: Hub["report"]) {
    this.report = report;
    this.#holders = (stream as Partial<FelixStream>)[HOLDERS];
    this.log = new MessageLog(stream, {
      message: (message, cursor) => this.#receive(message, cursor),
      gap: () => {
        for (const adapter of this.#all) {
          for (const recovery of adapter.recoveries.values()) recovery.events = null;
        }
      },
      error: report,
    });
    this.sessions = cache && new Sessions(cache, stream, this.log, report);
  }

  /** Adds an adapter, and returns that of its server's main namespace. */
  open<Own extends Adapter>(adapter: Own): Own {
    const { name, server } = adapter.nsp;
    this.#adapters.set(name, (this.#adapters.get(name) ?? new Set()).add(adapter));
    const roots = [...this.#adapters.get("/") ?? []] as Own[];
    return roots.findLast(({ nsp }) => nsp.server === server) ?? adapter;
  }

  /** Registers a server by its main adapter, once that has its id. */
  addServer(root: Adapter): void {
    this.#holders?.add(this.#flush);
    if (!this.#isEmitter(root)) return;
    this.#emitters.set(root.uid, root);
    // Socket.IO's constructor creates the adapter before it attaches the server.
    microtask(() => this.announceServers());
  }

  /** Makes the emitters that have gained a port or a listener known to the other servers. */
  announceServers(): void {
    for (const [uid, root] of this.#emitters) {
      if (this.#isEmitter(root)) continue;
      this.#emitters.delete(uid);
      for (const adapter of this.#adaptersOf(root)) adapter.publish({ type: HEARTBEAT });
    }
  }

  /** Whether a server has nothing to answer: neither sockets, nor listeners for other servers. */
  #isEmitter(root: Adapter): boolean {
    if (root.nsp.server.engine !== undefined) return false;
    const events = this.#adaptersOf(root).flatMap(({ nsp }) => nsp.eventNames?.() ?? []);
    return events.every((event) => OWN_EVENTS.includes(event));
  }

  #adaptersOf(root: Adapter): Adapter[] {
    return this.#all.filter(({ nsp }) => nsp.server === root.nsp.server);
  }

  get #all(): Adapter[] {
    return [...this.#adapters.values()].flatMap((set) => [...set]);
  }

  /** `io.close()` fails on a server without a port, so closing the client closes its adapters. */
  readonly #flush = async (isClosing: boolean): Promise<void> => {
    const portless = this.#all.filter(({ nsp }) => nsp.server.engine === undefined);
    if (isClosing) await Promise.all(portless.map((adapter) => adapter.close()));
    await this.log.flush();
  };

  /** Removes an adapter; false if it is closed already. */
  remove(adapter: Adapter): boolean {
    const siblings = this.#adapters.get(adapter.nsp.name);
    if (!siblings?.delete(adapter)) return false;
    if (siblings.size === 0) this.#adapters.delete(adapter.nsp.name);
    return true;
  }

  /** Waits for what a removed adapter has sent. After the last adapter, it closes the log. */
  async drain(adapter: Adapter, isRoot: boolean): Promise<void> {
    const { log, turns, report } = this;
    this.#closed.add(adapter);
    this.#forgetIdle();
    const isLast = this.#adapters.size === 0;
    // `io.close()` does not await a namespace that it empties, so the main one waits for all.
    await null;
    // Socket.IO closes the connections next, and discards what they have not written.
    const last = isRoot || isLast ? [...turns] : [];
    const conns = new Set(last.flatMap(({ sockets }) => sockets.map(({ conn }) => conn)));
    await guarded(OPERATION, {}, CLOSE_TIMEOUT_MS, async (guard) => {
      await guard.wait(Promise.all([log.flush(), ...this.sessions?.saving ?? []]));
      while (last.at(-1)?.followers) await guard.delay(5);
      for (const conn of conns) {
        while (conn.readyState === "open" && conn.writeBuffer.length > 0) await guard.delay(5);
      }
    }).catch(report);
    if (!isLast) return;
    this.#holders?.delete(this.#flush);
    log.close(new ClosedError({ message: "the adapter is closed", operation: OPERATION }));
  }

  /** Socket.IO has no caller to throw to, so a message that cannot be encoded is reported. */
  publish(message: Message, onSettled?: OnSettled): boolean {
    const { uid: sender } = message;
    const sent = this.#emitters.has(sender) ? { ...message, uid: EMITTER, sender } : message;
    try {
      this.log.publish(sent, onSettled);
      return true;
    } catch (error) {
      this.report(error);
      return false;
    }
  }

  /** Publishes a response, unless it is an emitter's, which would count as another server's. */
  respond(response: Message): void {
    if (!this.#emitters.has(response.uid)) this.publish(response);
  }

  /** Publishes a message of Socket.IO's own for `adapter`, which may have closed. */
  publishFor(adapter: Adapter, message: Message): void {
    const isOpen = this.#adapters.get(adapter.nsp.name)?.has(adapter);
    if (!isOpen && message.data?.requestId !== undefined) this.#closed.add(adapter);
    // In Deno, the library's heartbeat timer can fire once more after it was cleared.
    if (isOpen || message.type !== HEARTBEAT) this.publish(message);
  }

  #receive(message: Message, cursor: string): void {
    const adapters = this.#adapters;
    try {
      this.announceServers();
      for (const adapter of adapters.get(message.nsp) ?? []) {
        this.sessions?.collect(adapter, message, cursor);
        if (message.sender !== adapter.uid) adapter.onMessage(message, cursor);
      }
      if (message.data?.requestId === undefined) return;
      for (const root of adapters.get("/") ?? []) this.#answerIfAbsent(root, message);
      const absent = message.nsp.startsWith(WHOLE_SERVER) && adapters.get(message.nsp.slice(1));
      for (const adapter of [...this.#closed, ...absent || []]) adapter.onResponse(message);
      this.#forgetIdle();
    } catch (error) {
      this.report(error);
    }
  }

  /** Answers a request for a namespace that this server lacks. The sender's id is no answer. */
  #answerIfAbsent(root: Adapter, message: Message): void {
    const { nsp, type, data } = message;
    const uid = message.sender ?? message.uid;
    if (!RESPONSES[type] || uid === root.uid || !uid.startsWith(WHOLE_SERVER)) return;
    if ([...this.#adapters.get(nsp) ?? []].some((adapter) => adapter.uid === root.uid)) return;
    const nothing = { requestId: data!.requestId, clientCount: 0, sockets: [], packet: uid };
    // The prefix keeps the sender from counting this server as a peer in that namespace.
    const response = { uid: root.uid, nsp: WHOLE_SERVER + nsp, type: RESPONSES[type] };
    this.respond({ ...response, data: nothing as object });
  }

  #forgetIdle(): void {
    for (const adapter of this.#closed) {
      if (adapter.customRequests.size + adapter.ackRequests.size === 0) {
        this.#closed.delete(adapter);
      }
    }
  }
}
