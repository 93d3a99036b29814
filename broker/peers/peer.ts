// The client side for one peer broker: connects on demand and disconnects when idle
// (spec/replication.md §4.3). While the peer is unreachable, requests fail immediately until the
// next connection attempt is due.

import { backoffMs } from "../replication/mod.ts";
import { probeTcp } from "./dial.ts";
import { Link } from "./link.ts";
import type { OnOutcome, PeerOutcome } from "./link.ts";
import { Kind } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";
import type { PeerSetup } from "./setup.ts";
import type { Tickets } from "./tickets.ts";

/**
 * When switching from QUIC to TCP, how long new requests wait for those in flight to finish, and
 * how often that is checked.
 */
const DRAIN = { maxMs: 250, pollMs: 5 };

/** Sends requests to one other broker. */
export class Peer {
  /** Number of connections that were established. */
  connections = 0;
  readonly #setup: PeerSetup;
  readonly #tickets: Tickets;
  readonly #node: string;
  #link: Link | null = null;
  #inFlight = 0;
  /** Consecutive failed attempts, and the earliest time for the next one. */
  #failures = 0;
  #notBeforeMs = -Infinity;
  #cancelIdle: (() => void) | null = null;
  #cancelTcpRetry: (() => void) | null = null;
  /**
   * Set while in-flight QUIC requests finish before a switch to TCP. New requests wait for it,
   * which keeps them in order.
   */
  #draining: Promise<void> | null = null;
  /** Set while the peer's process is known to be dead; requests then do not wait for a dial. */
  #isGone = false;
  readonly #closing = new AbortController();

  /** Creates the client, which does not connect until the first request. */
  constructor(setup: PeerSetup, tickets: Tickets, node: string) {
    this.#setup = setup;
    this.#tickets = tickets;
    this.#node = node;
  }

  get inFlight(): number {
    return this.#inFlight;
  }

  /** The current connection, if there is one. */
  get link(): Pick<Link, "movedMs" | "window"> | null {
    return this.#link;
  }

  /** Sends a request; never rejects. `timeoutMs` starts when it is sent. */
  ask(
    message: PeerMessage,
    incarnation: number | null = null,
    timeoutMs?: number,
  ): Promise<PeerOutcome> {
    return new Promise((done) => this.send(message, incarnation, done, timeoutMs));
  }

  /** Like `ask`, without a promise. If nothing can be sent, `done` is called at once. */
  send(
    message: PeerMessage,
    incarnation: number | null,
    done: OnOutcome,
    timeoutMs: number = this.#setup.settings.requestTimeoutMs,
  ): void {
    const { counters, settings } = this.#setup;
    if (this.#inFlight >= settings.maxInFlight) {
      counters.requests.shed++;
      return done("shed");
    }
    this.#inFlight++;
    const counted: OnOutcome = (outcome) => {
      this.#inFlight--;
      counters.requests[typeof outcome === "string" ? outcome : "answered"]++;
      done(outcome);
    };
    const link = this.#readyLink();
    const sendOn = (link: Link | null): void =>
      link === null ? counted("unreachable") : link.send(message, incarnation, timeoutMs, counted);
    if (link instanceof Promise) void link.then(sendOn);
    else sendOn(link);
  }

  /**
   * Authenticates a peer that dialled this broker: sends the peer's random `ticket` and the secret
   * `challenge` to its registered address. Returns whether the broker there had issued the ticket.
   */
  async challenge(ticket: Uint8Array, challenge: Uint8Array): Promise<boolean> {
    const { handshakeTimeoutMs } = this.#setup.settings;
    const message = { kind: Kind.challenge, ticket, challenge };
    for (const timeoutMs of [handshakeTimeoutMs / 4, handshakeTimeoutMs]) {
      // The peer has just contacted this broker, so it is up: clear the reconnect back-off. If it
      // then does not respond, the existing connection is stale, so close it and dial again.
      this.heard();
      const link = this.#link ?? this.#dial();
      if (link === null || !await link.reached) continue;
      const answer = await link.ask(message, null, timeoutMs + link.roundTripMs);
      if (typeof answer !== "string") return answer.kind === Kind.proven;
      link.close("no response to the authentication challenge");
    }
    return false;
  }

  /** Records contact from the peer and clears the reconnect back-off. */
  heard(): void {
    this.#isGone = false;
    this.#notBeforeMs = -Infinity;
  }

  /** Closes the connection permanently. */
  close(): void {
    this.#closing.abort();
    this.#link?.close();
  }

  /** The authenticated connection, dialled if necessary; `null` if the peer is unreachable. */
  #readyLink(): Link | null | Promise<Link | null> {
    if (this.#draining !== null) return this.#draining.then(() => this.#dialledLink());
    return this.#dialledLink();
  }

  #dialledLink(): Link | null | Promise<Link | null> {
    if (this.#setup.isCutOff(this.#node)) return null;
    const link = this.#link ?? this.#dial();
    if (link === null || link.isReady) return link;
    return this.#isGone ? null : link.ready.then((isReady) => isReady ? link : null);
  }

  #dial(): Link | null {
    const { addressOf, isCutOff, nowMs } = this.#setup;
    const address = addressOf(this.#node);
    if (address === null || this.#closing.signal.aborted || isCutOff(this.#node)) return null;
    if (nowMs() < this.#notBeforeMs) return null;
    const link = new Link(this.#setup, this.#tickets, this.#node, address, (wasReady) => {
      this.#lost(wasReady);
    });
    this.#link = link;
    void link.ready.then((isReady) => {
      if (!isReady || this.#link !== link) return;
      this.#setup.counters.dialled++;
      this.connections++;
      this.#failures = 0;
      this.#isGone = false;
      this.#closeWhenIdle(link);
      if (link.isTcp) void this.#reportIfGone(link, address);
      else if (this.#setup.tcp !== undefined) this.#retryTcpLater(link, address);
    });
    return link;
  }

  /** Detects a dead broker from its host's TCP reset, without waiting for a timeout. */
  async #reportIfGone(link: Link, address: string): Promise<void> {
    const { signal } = this.#closing;
    if (!await link.wasReset || signal.aborted) return;
    const isGone = await probeTcp(this.#setup, this.#node, address, signal) === "refused";
    if (!isGone || this.#link?.isReady) return;
    this.#isGone = true;
    // Abort any connection attempt that has fallen back to QUIC; otherwise its requests would wait
    // until it times out.
    this.#link?.close("gone");
    this.#setup.tcp!.onGone?.(this.#node);
  }

  /** Probes TCP periodically; once it works, replaces the QUIC connection, failing no request. */
  #retryTcpLater(link: Link, address: string): void {
    const { later, settings } = this.#setup;
    this.#cancelTcpRetry = later(settings.tcpRetryMs, async () => {
      const outcome = await probeTcp(this.#setup, this.#node, address, this.#closing.signal);
      if (outcome === "connected" && link.isReady) {
        await (this.#draining = this.#closeOnceDrained(link));
        this.#draining = null;
      }
      if (link.isReady) this.#retryTcpLater(link, address);
    });
  }

  async #closeOnceDrained(link: Link): Promise<void> {
    for (let waitedMs = 0; link.inFlight > 0; waitedMs += DRAIN.pollMs) {
      if (waitedMs >= DRAIN.maxMs) return;
      await new Promise<void>((resolve) => this.#setup.later(DRAIN.pollMs, resolve));
    }
    link.close("switching to TCP");
  }

  #lost(wasReady: boolean): void {
    const { settings, nowMs, random, counters } = this.#setup;
    this.#link = null;
    if (this.#cancelIdle !== null) counters.dialled--;
    this.#cancelIdle?.();
    this.#cancelIdle = null;
    this.#cancelTcpRetry?.();
    // The connection was working, so the next request redials without back-off.
    if (wasReady) return;
    const { reconnectBaseMs, reconnectMaxMs } = settings;
    const maxMs = backoffMs(reconnectBaseMs, reconnectMaxMs, Math.min(20, this.#failures++));
    this.#notBeforeMs = nowMs() + maxMs * (0.5 + random() / 2);
  }

  #closeWhenIdle(link: Link): void {
    const { idleTimeoutMs } = this.#setup.settings;
    const leftMs = link.usedMs + idleTimeoutMs - this.#setup.nowMs();
    if (leftMs <= 0 && link.inFlight === 0) return link.close("unused");
    this.#cancelIdle = this.#setup.later(Math.max(leftMs, 1000), () => this.#closeWhenIdle(link));
  }
}
