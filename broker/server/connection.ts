// One client connection: accepts its streams, holds what they share (token verdicts, the byte
// budget of its publishes, its subscriptions), and closes it when nobody authenticates in time.

import type { AuthMessage, Message } from "@felix/wire";
import type {
  ByteStream,
  CloseInfo,
  Connection,
  ReceiveStream,
  SendStream,
} from "@felix/transport";
import type { ConnectionBudget } from "../core/mod.ts";
import { AuthRefused, hasExpired } from "../auth/grants.ts";
import type { Grants } from "../auth/grants.ts";
import { AnswerBudget } from "./answer_budget.ts";
import type { BrokerContext } from "./context.ts";
import { peerOf } from "./negotiation.ts";
import type { Peer } from "./negotiation.ts";
import { PreauthGate } from "./preauth_gate.ts";
import type { PreauthExcess } from "./preauth_gate.ts";
import type { ClientQuota } from "./quotas/client_quota.ts";
import { ConnectionSeats } from "./quotas/connection_seats.ts";
import { errorMessage, REFUSAL } from "./refusal.ts";
import type { Refusal } from "./refusal.ts";
import { CREDENTIAL_DELETED, isRevoked, verifyUnrevoked } from "./revocation.ts";
import { within } from "./within.ts";

/** Application close codes (spec/wire.md §1.6). */
export const CLOSE_SHUTDOWN = 0;
/** No stream authenticated in time, or the connection cost too much before one did. */
const CLOSE_UNAUTHENTICATED = 1;

const EXPIRED: Refusal = { code: "revoked", message: "the token has expired" };
const REVOKED: Refusal = { code: "revoked", message: CREDENTIAL_DELETED };
/** With this code a client asks its token source once more, and then gives up. */
const REVOKED_AT_AUTH: Refusal = { code: "unauthenticated", message: CREDENTIAL_DELETED };

/** How long the answer to the last refused token gets to arrive before the connection closes. */
const REFUSED_MS = 200;

/** How long a connection with only revoked tokens has to read why, and to bring a valid one. */
const REVOKED_MS = 2000;

/** How long a client may take to grant the credit for an event stream. */
const OPEN_STREAM_MS = 5_000;

/** Quiet readers of a connection that are looked after at once. */
const MAX_LOOKS = 1000;
/** How long a write to all readers may take, and the least time between two looks. */
const LOOK_MS = 1_000;
/** How long clients get to say that they stopped. */
const ANSWER_MS = 100;

/** Peers remembered per connection; more identities than this are verified anew. */
const MAX_PEERS = 64;

/** An event stream that the connection feeds. */
export interface Feed {
  /** Whether events are on their way or queued. */
  readonly busy: boolean;
  /** Whose token opened it. */
  readonly peer: Peer;
  /** Stops at once and gives the queue up. */
  abandon(): void;
  /** Ends, `last` being the final frame. */
  endWith(last: Message): void;
  /** Looks whether a quiet reader is there when it is time; answers whether it did. */
  lookAfter(nowMs: number): boolean;
  /** Looks whether the reader is there; `null`: nothing is to wait for. */
  probe(): Promise<void> | null;
  /** Says in the log that events were dropped, where they can be. */
  reportDrops?(subscriptionId: bigint, remoteAddress: string): void;
}

/** What serves one stream of a connection. */
export interface StreamSession {
  /** Whether answers are still owed or on their way. */
  readonly busy: boolean;
  /** Serves until the stream ends. Never rejects. */
  run(): Promise<void>;
  /** Who opened it; `null`: nobody has authenticated. */
  readonly peer: Peer | null;
  /** The client is gone. */
  abandon(): void;
  /** Reads nothing more; what is owed is still answered. */
  stopReading(): void;
  /** The same, and then says why and ends the stream. */
  endWith(refusal: Refusal): void;
}

/** Makes what serves the streams of a connection. */
export interface SessionMaker {
  /** For a stream in both directions. */
  session(connection: ClientConnection, stream: ByteStream): StreamSession;
  /** For one that only the client writes. */
  publishOnly(connection: ClientConnection, stream: ReceiveStream): Pick<StreamSession, "run">;
}

export class ClientConnection {
  readonly preauth: PreauthGate;
  readonly budget: ConnectionBudget;
  /** What its streams owe in answers. */
  readonly answers: AnswerBudget = new AnswerBudget();
  /** Event streams by subscription id. */
  readonly subscriptions = new Map<bigint, Feed>();
  readonly closed: Promise<CloseInfo>;
  readonly #context: BrokerContext;
  readonly #connection: Connection;
  readonly #sessions = new Set<StreamSession>();
  /** Subscription ids in use, with the quota that each counts towards. */
  readonly #reserved = new Map<bigint, ClientQuota | null>();
  #seats: ConnectionSeats | null = null;
  readonly #peers = new Map<string, Peer>();
  /** Whether `#peers` has dropped any, and so no longer lists every user of the connection. */
  #hasDroppedPeers = false;
  #isGone = false;
  /** The last look at all readers, and when it began. */
  #look: Promise<void> | null = null;
  #lookedMs = -Infinity;
  #authTimer: ReturnType<typeof setTimeout> | undefined;
  /** It was closed for what it cost before anybody authenticated. */
  #isShut = false;

  readonly #maker: SessionMaker;

  /** `number`: higher than that of every earlier connection. */
  constructor(
    context: BrokerContext,
    connection: Connection,
    readonly number: number,
    maker: SessionMaker,
  ) {
    const { settings, pipeline } = context;
    this.#maker = maker;
    this.#context = context;
    this.#connection = connection;
    this.preauth = new PreauthGate(settings.preauthMaxStreamsPerConn, this.#onExcess);
    this.budget = pipeline.createBudget();
    this.closed = connection.closed;
    if (settings.authTimeoutMs > 0) {
      this.#authTimer = setTimeout(this.#authTimeout, settings.authTimeoutMs);
    }
  }

  /** Peer address, for logs. */
  get remoteAddress(): string {
    return this.#connection.remoteAddress;
  }

  /** Serves the connection until it ends. Never rejects. */
  async run(): Promise<void> {
    const accepting = [this.#acceptBidirectional(), this.#acceptUnidirectional()];
    const info = await this.#connection.closed;
    clearTimeout(this.#authTimer);
    for (const events of this.subscriptions.values()) events.abandon();
    this.#isGone = true;
    this.#seats?.release();
    for (const session of this.#sessions) session.abandon();
    this.#context.pipeline.closeBudget(this.budget);
    await Promise.all(accepting);
    this.#context.log.debug("connection closed", {
      remote_addr: this.remoteAddress,
      reason: info.reason,
      code: info.applicationCode,
      by: info.by,
    });
  }

  /** Verifies the token of one stream; a refusal is counted and logged here. */
  async authenticate(auth: AuthMessage): Promise<Peer | Refusal> {
    const { client_flags = "", client_features = "", client_features_hi = "" } = auth;
    const offer =
      `${client_flags},${client_features},${client_features_hi},${auth.client_flags_ext}`;
    const key = `${offer}\n${auth.tenant_id}\n${auth.token}`;
    const known = this.#peers.get(key);
    if (
      known !== undefined && known.grants.expiresAtSeconds * 1000 > this.#context.wallMs() &&
      !isRevoked(this.#context, known.grants)
    ) {
      this.#context.metrics.auth.ok++;
      return known;
    }
    if (this.preauth.isShut) return REFUSAL.authFailed;
    let grants: Grants;
    try {
      grants = await verifyUnrevoked(this.#context, auth.tenant_id, auth.token);
    } catch (error) {
      if (!(error instanceof AuthRefused)) throw error;
      this.#context.onAuthRefused(error.reason, this.remoteAddress);
      this.preauth.refused();
      if (error.reason === "revoked") return REVOKED_AT_AUTH;
      if (error.reason === "expired") return REFUSAL.tokenExpired;
      const { cluster } = this.#context;
      const isUndecided = error.reason === "keys_unavailable"
        ? cluster?.isStale !== undefined
        : error.reason === "unknown_tenant" && cluster?.isStale === true;
      return isUndecided ? REFUSAL.noKeys : REFUSAL.authFailed;
    }
    const overQuota = this.#takeSeat(grants);
    if (overQuota !== null) return overQuota;
    this.preauth.accepted();
    clearTimeout(this.#authTimer);
    this.#authTimer = undefined;
    this.#context.metrics.auth.ok++;
    const peer = peerOf(auth, grants, this.#context.settings);
    if (this.#peers.size >= MAX_PEERS) {
      this.#peers.clear();
      this.#hasDroppedPeers = true;
    }
    this.#peers.set(key, peer);
    return peer;
  }

  #takeSeat(grants: Grants): Refusal | null {
    const quota = this.#context.quotas?.of(grants);
    return quota && !this.#isGone ? (this.#seats ??= new ConnectionSeats()).take(quota) : null;
  }

  /**
   * Opens an event stream; `null` when the client does not grant the credit for it in time. Nothing
   * may be answered without one: the client would wait for ever.
   */
  async openEventStream(): Promise<SendStream | null> {
    const opening = this.#connection.openUnidirectional().catch(() => null);
    if (await within(opening, OPEN_STREAM_MS)) return await opening;
    opening.then((tooLate) => tooLate?.finish().catch(() => {}));
    return null;
  }

  /** Where there is no room for a subscription, finds those whose readers are gone. */
  makeRoom({ grants }: Peer): Promise<void> | null {
    const quota = this.#context.quotas?.of(grants);
    const isFull = (): boolean => this.#isFull || quota?.isFull("maxSubscriptions") === true;
    if (!isFull()) return null;
    // A connection whose readers are all there is not looked at with every refusal.
    const nowMs = this.#context.nowMs();
    if (nowMs - this.#lookedMs >= LOOK_MS) {
      this.#lookedMs = nowMs;
      this.#look = this.#lookAtAll(isFull);
    }
    return this.#look;
  }

  get #isFull(): boolean {
    return this.#reserved.size >= this.#context.settings.maxSubscriptionsPerConn;
  }

  async #lookAtAll(isFull: () => boolean): Promise<void> {
    // Two writes make a look: see `QuietReader`.
    await this.#writeToAll();
    if (isFull()) {
      await new Promise((resolve) => setTimeout(resolve, ANSWER_MS));
      await this.#writeToAll();
    }
    if (!isFull()) this.#lookedMs = -Infinity;
  }

  async #writeToAll(): Promise<void> {
    const looks = Array.from(this.subscriptions.values(), (events) => events.probe());
    await within(Promise.all(looks), LOOK_MS);
  }

  /** Looks whether readers that have been quiet are still there. */
  lookAfterReaders(): void {
    const nowMs = this.#context.nowMs();
    let looks = 0;
    for (const events of this.subscriptions.values()) {
      if (events.lookAfter(nowMs) && ++looks === MAX_LOOKS) return;
    }
  }

  /** Reserves a subscription id, or says why it cannot be had. */
  reserveSubscription(id: bigint, { grants }: Peer): Refusal | null {
    if (this.#isFull) {
      this.#context.metrics.subscribe.connectionLimitRejected++;
      return REFUSAL.tooManySubscriptions;
    }
    if (this.#reserved.has(id)) {
      return { code: "invalid_request", message: `subscription ${id} exists on this connection` };
    }
    const quota = this.#context.quotas?.of(grants) ?? null;
    const refusal = quota?.take("maxSubscriptions") ?? null;
    if (refusal === null) this.#reserved.set(id, quota);
    return refusal;
  }

  /** Gives a subscription id back. */
  releaseSubscription(id: bigint): void {
    this.#reserved.get(id)?.release("maxSubscriptions");
    this.#reserved.delete(id);
    this.subscriptions.delete(id);
  }

  /** Ends what was opened with a token that has expired or is revoked (spec/wire-next.md §6.2). */
  endExpired(): void {
    const nowSeconds = this.#context.wallMs() / 1000;
    const endOf = ({ grants }: Peer): Refusal | null =>
      isRevoked(this.#context, grants) ? REVOKED : hasExpired(grants, nowSeconds) ? EXPIRED : null;
    for (const session of this.#sessions) {
      const end = session.peer && endOf(session.peer);
      if (end !== null) session.endWith(end);
    }
    for (const events of this.subscriptions.values()) {
      const end = endOf(events.peer);
      if (end !== null) events.endWith(errorMessage(end, events.peer.readsCodes));
    }
    if (this.#authTimer !== undefined || this.#hasDroppedPeers || this.#isGone) return;
    const ends = Array.from(this.#peers.values(), endOf);
    if (!ends.includes(REVOKED) || ends.includes(null)) return;
    const close = () => this.close(CLOSE_UNAUTHENTICATED, CREDENTIAL_DELETED);
    this.#authTimer = setTimeout(close, REVOKED_MS);
  }

  /** Logs which subscribers lost events since the last time, as far as they may log again. */
  reportDrops(): void {
    for (const [id, events] of this.subscriptions) events.reportDrops?.(id, this.remoteAddress);
  }

  /** Whether answers or events of this connection are still on their way. */
  get busy(): boolean {
    for (const session of this.#sessions) if (session.busy) return true;
    for (const events of this.subscriptions.values()) if (events.busy) return true;
    return false;
  }

  /** Reads no further requests; those read are answered. */
  stopReading(): void {
    for (const session of this.#sessions) session.stopReading();
  }

  /** Closes it at once. */
  close(code: number, reason: string): void {
    this.#connection.close(code, reason);
  }

  readonly #authTimeout = (): void => {
    this.#context.metrics.auth.timeouts++;
    this.#connection.close(CLOSE_UNAUTHENTICATED, "authentication timeout");
  };

  readonly #onExcess = (excess: PreauthExcess): void => {
    if (excess === "too many streams before authentication") return this.#closeFor(excess);
    clearTimeout(this.#authTimer);
    this.#authTimer = setTimeout(() => this.#closeFor(excess), REFUSED_MS);
  };

  #closeFor(excess: PreauthExcess): void {
    if (this.#isShut) return;
    this.#isShut = true;
    this.#context.metrics.auth.excesses[excess]++;
    this.#connection.close(CLOSE_UNAUTHENTICATED, excess);
  }

  async #acceptBidirectional(): Promise<void> {
    for (;;) {
      const stream = await this.#connection.acceptBidirectional();
      if (stream === null) return;
      this.#serve(stream);
    }
  }

  async #serve(stream: ByteStream): Promise<void> {
    const session = this.#maker.session(this, stream);
    this.#sessions.add(session);
    if (this.#isGone) session.abandon();
    await session.run();
    this.#sessions.delete(session);
  }

  async #acceptUnidirectional(): Promise<void> {
    for (;;) {
      const stream = await this.#connection.acceptUnidirectional();
      if (stream === null) return;
      this.#maker.publishOnly(this, stream).run();
    }
  }
}
