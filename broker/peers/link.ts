// One outbound connection to another broker (spec/replication.md §4.1 to §4.3). No request is sent
// before both ends have authenticated; pending requests fail as soon as the connection ends.

import type { Connection } from "@felix/transport";
import type { PeerFailure } from "./counters.ts";
import { dial } from "./dial.ts";
import { FrameStream } from "./frame_stream.ts";
import { CONTROL, laneOf } from "./lanes.ts";
import { decodeFrame, Kind, ProtocolError, READ_LEASE, readableBy } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";
import type { PeerSetup } from "./setup.ts";
import { proofOf } from "./tickets.ts";
import type { Tickets } from "./tickets.ts";

/** The capability bits of this release (spec/replication.md §4.1). */
export const CAPABILITIES: bigint = 0x20ffn | READ_LEASE;

/** A response, or the reason for its absence. */
export type PeerOutcome = PeerMessage | PeerFailure;

/** Receives the outcome of a request. */
export type OnOutcome = (outcome: PeerOutcome) => void;

/** Interval between checks for timed-out requests. */
const SWEEP_MS = 100;

interface Waiter {
  readonly untilMs: number;
  readonly done: OnOutcome;
}

/** A connection that this broker dialled. */
export class Link {
  /** Resolves to whether the peer's certificate was verified, so that secrets may be sent to it. */
  readonly reached: Promise<boolean>;
  /** Resolves to whether both ends authenticated, so that any request may be sent. */
  readonly ready: Promise<boolean>;
  isReady = false;
  /**
   * Resolves when the connection ends: `true` if it was a TCP connection that was reset or dropped
   * rather than closed cleanly.
   */
  wasReset: Promise<boolean> = Promise.resolve(false);
  /** Time of the last request. */
  usedMs: number;
  readonly #setup: PeerSetup;
  readonly #node: string;
  readonly #dialling = new AbortController();
  readonly #reached = Promise.withResolvers<boolean>();
  readonly #challenged = Promise.withResolvers<Uint8Array | null>();
  readonly #waiting = new Map<number, Waiter>();
  readonly #lanes: (FrameStream | undefined)[] = [];
  #connection: Connection | null = null;
  #cancelSweep: (() => void) | null = null;
  #correlation = 0;
  #peerBits = 0n;
  #hasEnded = false;
  readonly #onEnd: (wasReady: boolean) => void;

  /** Starts dialling; `onEnd` is called once, when the link closes. */
  constructor(
    setup: PeerSetup,
    tickets: Tickets,
    node: string,
    address: string,
    onEnd: (wasReady: boolean) => void,
  ) {
    this.#setup = setup;
    this.#node = node;
    this.#onEnd = onEnd;
    this.usedMs = setup.nowMs();
    this.reached = this.#reached.promise;
    this.ready = this.#open(tickets, address);
  }

  get inFlight(): number {
    return this.#waiting.size;
  }

  get isTcp(): boolean {
    return this.#connection?.isTcp === true;
  }

  /** Sends a request; never rejects. */
  ask(message: PeerMessage, incarnation: number | null, timeoutMs: number): Promise<PeerOutcome> {
    return new Promise((done) => this.send(message, incarnation, timeoutMs, done));
  }

  /** Like `ask`, without a promise. If nothing can be sent, `done` is called at once. */
  send(message: PeerMessage, incarnation: number | null, timeoutMs: number, done: OnOutcome): void {
    const { nowMs, settings } = this.#setup;
    if (this.#hasEnded) return done("unreachable");
    message = readableBy(this.#peerBits, message);
    const correlation = ++this.#correlation;
    let isSent: boolean;
    try {
      const lane = this.#lane(laneOf(message, settings.streamsPerConnection));
      isSent = lane.send(correlation, message, incarnation);
    } catch (error) {
      if (error instanceof ProtocolError) return done("not_sendable");
      throw error;
    }
    if (!isSent) return done("shed");
    this.usedMs = nowMs();
    this.#waiting.set(correlation, { untilMs: this.usedMs + timeoutMs, done });
    this.#sweepLater();
  }

  close(reason = ""): void {
    if (this.#hasEnded) return;
    this.#hasEnded = true;
    const wasReady = this.isReady;
    this.isReady = false;
    this.#dialling.abort();
    this.#connection?.close(0, reason);
    this.#cancelSweep?.();
    this.#reached.resolve(false);
    this.#challenged.resolve(null);
    const waiting = [...this.#waiting.values()];
    this.#waiting.clear();
    this.#onEnd(wasReady);
    for (const { done } of waiting) done("disconnected");
  }

  async #open(tickets: Tickets, address: string): Promise<boolean> {
    const { settings, later, counters } = this.#setup;
    const { attempts } = counters;
    const cancelTimeout = later(
      settings.handshakeTimeoutMs,
      () => this.close("peer authentication timed out"),
    );
    const ticket = tickets.issue(this.#challenged.resolve);
    try {
      const connection = await this.#dial(address);
      if (connection === null) {
        attempts.unreachable++;
        return false;
      }
      void connection.closed.then(() => this.close());
      if (connection.isTcp) {
        counters.overTcp++;
        this.wasReset = connection.closed.then(({ by }) => by === "lost");
        void connection.closed.then(() => counters.overTcp--);
        this.#reached.resolve(true);
      }
      this.isReady = (connection.isTcp || await this.#introduce(ticket)) && await this.#greet();
      attempts[this.isReady ? "connected" : "handshake"]++;
      return this.isReady;
    } finally {
      cancelTimeout();
      tickets.withdraw(ticket);
      if (!this.isReady) this.close("not proven");
    }
  }

  async #dial(address: string): Promise<Connection | null> {
    const connection = await dial(this.#setup, this.#node, address, this.#dialling.signal);
    if (this.#hasEnded) connection?.close();
    else this.#connection = connection;
    return this.#connection;
  }

  /** Proves this broker's id without a client certificate: the peer dials back with a secret. */
  async #introduce(ticket: Uint8Array): Promise<boolean> {
    const { node } = this.#setup;
    this.#lane(CONTROL).send(++this.#correlation, { kind: Kind.introduce, node, ticket });
    this.#reached.resolve(true);
    const challenge = await this.#challenged.promise;
    if (challenge === null) return false;
    const proven = await this.#exchange({
      kind: Kind.proof,
      proof: proofOf(challenge, this.#node),
    });
    return proven?.kind === Kind.proven;
  }

  /** Exchanges broker ids and capabilities; returns whether the peer is the dialled broker. */
  async #greet(): Promise<boolean> {
    const { node } = this.#setup;
    const hello = await this.#exchange({ kind: Kind.helloCapable, node, bits: CAPABILITIES });
    if (hello?.kind === Kind.helloCapableOk) this.#peerBits = hello.bits;
    return hello?.kind === Kind.helloCapableOk && hello.node === this.#node && !this.#hasEnded;
  }

  async #exchange(message: PeerMessage): Promise<PeerMessage | null> {
    const answer = await this.ask(message, null, this.#setup.settings.handshakeTimeoutMs);
    return typeof answer === "string" ? null : answer;
  }

  #lane(number: number): FrameStream {
    const open = this.#lanes[number];
    if (open !== undefined) return open;
    const lane = new FrameStream(this.#connection!.openBidirectional(), this.#connection!.isTcp);
    this.#lanes[number] = lane;
    void this.#read(lane);
    return lane;
  }

  /** Dispatches responses. The end of any stream closes the whole connection. */
  async #read(lane: FrameStream): Promise<void> {
    try {
      do {
        for (let frame = lane.reader.next(); frame !== null; frame = lane.reader.next()) {
          const { correlation, message } = decodeFrame(frame);
          const waiter = this.#waiting.get(correlation);
          this.#waiting.delete(correlation);
          waiter?.done(message);
        }
      } while (await lane.fill());
      this.close("the peer ended a request stream");
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.close(error.message);
    }
  }

  #sweepLater(): void {
    if (this.#cancelSweep !== null || this.#waiting.size === 0) return;
    this.#cancelSweep = this.#setup.later(SWEEP_MS, () => {
      this.#cancelSweep = null;
      const now = this.#setup.nowMs();
      for (const [correlation, { untilMs, done }] of this.#waiting) {
        if (untilMs > now) continue;
        this.#waiting.delete(correlation);
        done("timed_out");
      }
      this.#sweepLater();
    });
  }
}
