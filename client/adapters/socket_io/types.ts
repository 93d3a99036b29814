// What the Socket.IO adapter uses of Socket.IO's own types, which the client does not depend on.

import type { Message } from "./log.ts";
import type { Socket } from "./order.ts";

export interface Session {
  readonly sid: string;
  readonly pid: string;
  readonly rooms: readonly string[];
  readonly data?: unknown;
}

export interface Namespace {
  readonly name: string;
  readonly sockets: ReadonlyMap<string, Socket>;
  eventNames?(): (string | symbol)[];
  readonly server: {
    /** Absent until the server is attached to a port. */
    readonly engine?: object;
    readonly opts: { readonly connectionStateRecovery: { maxDisconnectionDuration: number } };
  };
}

/** The sockets that a call addresses. */
export interface Target {
  readonly rooms: ReadonlySet<string>;
  readonly except: ReadonlySet<string>;
  readonly flags?: { readonly local?: boolean; readonly timeout?: number };
  /** Replaces `rooms` and `except`. */
  readonly sockets?: readonly Socket[];
}

export type Ack = (error: unknown, responses?: unknown[]) => void;

/** What the adapter uses of `ClusterAdapterWithHeartbeat`. */
export interface ClusterAdapter {
  uid: string;
  readonly nsp: Namespace;
  /** When each other server was last heard from. */
  readonly nodesMap: Map<string, number>;
  readonly customRequests: ReadonlyMap<string, unknown>;
  readonly ackRequests: ReadonlyMap<string, unknown>;
  publish(message: Pick<Message, "type">): void;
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
