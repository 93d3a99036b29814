// The part of a namespace's adapter that delivers events and recovers sessions. Rule: every server
// delivers events in the log's order.

import type { Hub } from "./hub.ts";
import type { Message } from "./log.ts";
import { inOrder, type Socket, Turn } from "./order.ts";
import { BROADCAST, EVENT, isReplayed } from "./replay.ts";
import type { Recovering } from "./sessions.ts";
import type { ClusterAdapter, Session, Target } from "./types.ts";

/** Socket.IO's numbers for messages between servers. */
const JOIN = 4;
const LEAVE = 5;
const DISCONNECT = 6;

/** Extends `Base` with broadcasts, rooms and recovery through `hub`. */
export function withDelivery(
  Base: new (namespace: object, options: object) => ClusterAdapter,
  hub: Hub,
): new (namespace: object, options: object) => ClusterAdapter & Pick<Recovering, "recoveries"> {
  const { turns, sessions, report } = hub;
  return class DeliveringAdapter extends Base {
    readonly recoveries: Recovering["recoveries"] = new Map();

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
      const recovery = this.recoveries.get(id);
      const socket = this.nsp.sockets.get(id);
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
  };
}

function locally(target: Target): Target {
  return { ...target, flags: { ...target.flags, local: true } };
}
