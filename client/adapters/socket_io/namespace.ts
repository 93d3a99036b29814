// The Socket.IO adapter of one namespace. Its class extends the one that the application passes,
// so that the client needs no dependency. Rule: every server delivers events in the log's order.

import { guarded } from "../../call/call_guard.ts";
import { type Hub, WHOLE_SERVER } from "./hub.ts";
import { type Message, OPERATION } from "./log.ts";
import { inOrder, type Socket, Turn } from "./order.ts";
import { BROADCAST, EVENT, isReplayed } from "./replay.ts";
import type { Recovering } from "./sessions.ts";
import type { Ack, ClusterAdapter, Session, Target } from "./types.ts";

/** Socket.IO's numbers for messages between servers. */
const [JOIN, LEAVE, DISCONNECT] = [4, 5, 6];
/** Socket.IO's default for requests between servers. */
const REQUEST_TIMEOUT_MS = 5000;

/** The class of the adapters that share `hub`; `Base` is `ClusterAdapterWithHeartbeat`. */
export function adapterClass(
  Base: new (namespace: object, options: object) => ClusterAdapter,
  hub: Hub,
): new (namespace: object) => object {
  const { log, turns, sessions, report } = hub;
  return class FelixAdapter extends Base {
    readonly recoveries: Recovering["recoveries"] = new Map();
    /** The adapter of this server's main namespace, which knows the other servers. */
    readonly #root: FelixAdapter;
    /** Pending while other servers may still be unknown. */
    #meeting: Promise<void> | null = null;
    /** Whether the next `serverCount` belongs to a call with the flag `local`. */
    #isLocalCall = false;

    constructor(namespace: object) {
      super(namespace, {});
      this.#root = hub.open(this);
      if (this.nsp.name === "/") this.uid = WHOLE_SERVER + this.uid;
      this.uid = this.#root.uid;
      if (this.#root !== this) return;
      hub.addServer(this);
      this.#meeting = log.meet().then(() => void (this.#meeting = null));
    }

    doPublish(message: Message): Promise<string> {
      hub.publishFor(this, message);
      return Promise.resolve("");
    }

    doPublishResponse(_requester: string, response: Message): Promise<string> {
      hub.respond(response);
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
      const isQueued = hub.publish(sent, ({ data }, cursor) => {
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

    /** Socket.IO drops a silent server, although it may be the log that is silent. */
    override removeNode(uid: string): void {
      const silentMs = Date.now() - (this.nodesMap.get(uid) ?? 0);
      const hasClosed = silentMs < REQUEST_TIMEOUT_MS;
      const isKnown = this.#root !== this && this.#root.nodesMap.has(uid);
      if (hasClosed || (!isKnown && log.provesDown(silentMs))) super.removeNode(uid);
    }

    persistSession(session: Session): void {
      sessions?.persist(this.nsp, session);
    }

    restoreSession(pid: string, cursor: string): Promise<object | null> {
      return sessions?.restore(this, pid, cursor) ?? Promise.resolve(null);
    }

    /** A socket joins the room of its id at the moment at which it becomes connected. */
    override addAll(id: string, rooms: Set<string>): void {
      super.addAll(id, rooms);
      hub.announceServers();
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
      if (!hub.remove(this)) return;
      super.close();
      await hub.drain(this, this.#root === this);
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
      if (!target.flags?.local) hub.publish(this.#message(type, target, data));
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
  };
}

function locally(target: Target): Target {
  return { ...target, flags: { ...target.flags, local: true } };
}
