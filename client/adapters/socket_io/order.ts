// Keeps what a server sends to its own sockets in the order of its calls (spec/client.md §20).
// Rule: an event waits for its place in the log, and whatever follows it to a socket waits for it,
// unless the log has stalled.

import { Deque } from "../../internal/deque.ts";
import { backgroundTimeout } from "../../runtime/runtime.ts";

/** The log has stalled after this many pauses without progress. A busy process skips none. */
const STALL = { pauses: 10, pauseMs: 300 };

/** The last event that a socket or its connection has waited for. */
const LAST = Symbol();

interface Connection {
  [LAST]?: Turn;
  readonly readyState: string;
  readonly writeBuffer: readonly unknown[];
  close(discard?: boolean): void;
}

/** What the adapter uses of a socket. */
export interface Socket {
  [LAST]?: Turn;
  readonly nsp: { readonly name: string };
  readonly connected: boolean;
  readonly conn: Connection;
  readonly client: {
    readonly encoder: { encode(packet: object): unknown };
    writeToEngine(encoded: unknown, options: object): void;
  };
  packet(packet: object, options?: object): void;
}

/** An event of this process on its way through the log. */
export class Turn {
  /** Its recipients, chosen when it was emitted. */
  sockets: Socket[] = [];
  /** Sends it; set once it is read back or has failed. */
  send: (() => void) | null = null;
  /** The writes that wait for it; `null` once it is sent, or they have passed it. */
  followers: (() => void)[] | null = [];

  /** `isFor` tells whether a socket that recovers with these rooms has missed the event. */
  constructor(readonly isFor: (namespace: string, rooms: readonly string[]) => boolean) {}

  add(socket: Socket): void {
    const { conn } = socket;
    if (socket[LAST] === undefined) orderPackets(socket);
    if (conn[LAST] === undefined) orderClose(conn);
    socket[LAST] = conn[LAST] = this;
    this.sockets.push(socket);
  }

  /** Lets the writes go that wait for it. */
  release(): void {
    const { followers } = this;
    this.followers = null;
    for (const follow of followers ?? []) follow();
  }
}

/** The events that are not yet sent, oldest first. */
export class Turns extends Deque<Turn> {
  #isAdvancing = false;
  #pauses = 0;
  #stopWatching: (() => void) | undefined;

  /** Sends the oldest events, as far as they are ready. */
  advance(): void {
    // An outgoing listener may emit.
    if (this.#isAdvancing) return;
    this.#isAdvancing = true;
    while (this.peek()?.send) {
      const turn = this.shift()!;
      if (!turn.followers) turn.sockets = turn.sockets.filter(({ connected }) => connected);
      turn.send!();
      turn.send = null;
      turn.sockets = [];
      this.#pauses = 0;
      turn.release();
    }
    this.#isAdvancing = false;
    if (this.size > 0) this.#stopWatching ??= backgroundTimeout(this.#watch, STALL.pauseMs);
    else this.#stopWatching = void this.#stopWatching?.();
  }

  readonly #watch = (): void => {
    this.#stopWatching = backgroundTimeout(this.#watch, STALL.pauseMs);
    if (++this.#pauses >= STALL.pauses) { for (const turn of this) turn.release(); }
  };
}

/** The socket, or a stand-in for it whose writes wait for its earlier events. */
export function inOrder(socket: Socket): Socket {
  const followers = socket[LAST]?.followers;
  if (!followers) return socket;
  const writeToEngine = (encoded: unknown, options: object) =>
    followers.push(() => socket.client.writeToEngine(encoded, options));
  return Object.create(socket, { client: { value: { writeToEngine } } });
}

/** Acks, the disconnect and, without recovery, `socket.emit` do not pass through an adapter. */
function orderPackets(socket: Socket): void {
  const send = socket.packet;
  socket.packet = (packet, options) => {
    if (!socket[LAST]!.followers) return send.call(socket, packet, options);
    const encoded = socket.client.encoder.encode({ ...packet, nsp: socket.nsp.name });
    inOrder(socket).client.writeToEngine(encoded, { compress: true, ...options });
  };
}

function orderClose(conn: Connection): void {
  const close = conn.close;
  conn.close = (discard) => {
    const { followers } = conn[LAST]!;
    if (discard || !followers) close.call(conn, discard);
    else followers.push(() => close.call(conn));
  };
}
