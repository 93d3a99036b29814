// An inbound connection from another broker (spec/replication.md §4.2, §4.3). Until the peer has
// authenticated, only small frames are read and no request is served. Requests start in arrival
// order and run concurrently.

import { X509Certificate } from "node:crypto";
import { checkServerIdentity, type PeerCertificate } from "node:tls";
import type { ByteStream, Connection } from "@felix/transport";
import type { ShardKey } from "@felix/storage";
import type { Leadership, LogAnswer, LogRequest } from "../replication/mod.ts";
import { answerMessage, readRequest } from "./replication_messages.ts";
import { isForward } from "./forward_handler.ts";
import type { AnswerForward, ForwardMessage } from "./forward_handler.ts";
import { type ForwardNotes, NOTE_MS } from "./forward_notes.ts";
import { FrameStream } from "./frame_stream.ts";
import { CAPABILITIES, PROGRESS_NOTE, REQUEST_NOTE } from "./link.ts";
import type { Peer } from "./peer.ts";
import { correlationOf, decodeFrame, isKnownKind, Kind } from "./protocol/mod.ts";
import { ProtocolError, refusalOf } from "./protocol/mod.ts";
import type { Introduce, LogName, PeerFrame, PeerMessage, RawFrame } from "./protocol/mod.ts";
import { CloseCode } from "./setup.ts";
import type { PeerSetup } from "./setup.ts";
import { isProof, newChallenge, proofOf } from "./tickets.ts";
import type { Tickets } from "./tickets.ts";

/** Handles a request from a shard's leader or candidate. A rejection is sent back as an error. */
export interface AnswerReplica {
  (from: Leadership, shard: ShardKey, log: LogName, request: LogRequest): Promise<LogAnswer>;
  /** Used instead of the function itself if present. It calls either `done` or `fail`, once. */
  readonly respond?: Respond;
}

type Respond = (
  from: Leadership,
  shard: ShardKey,
  log: LogName,
  request: LogRequest,
  done: (answer: LogAnswer) => void,
  fail: (error: unknown) => void,
) => void;

/** The `AnswerReplica` that responds with `respond`. */
export function answeringWith(respond: Respond): AnswerReplica {
  const answer: AnswerReplica = (...request) =>
    new Promise((done, fail) => respond(...request, done, fail));
  return Object.assign(answer, { respond });
}

/** Dependencies of inbound connections, in addition to `PeerSetup`. */
export interface InboundSetup extends PeerSetup {
  readonly tickets: Tickets;
  /** Looks up a peer by broker id. */
  readonly peerOf: (node: string) => Peer;
  readonly answer: AnswerReplica;
  readonly answerForward: AnswerForward;
  readonly forwardNotes: ForwardNotes;
}

/** Maximum frame body before authentication. */
const UNPROVEN_BYTES = 1024;
/** Bytes of in-progress requests on one stream at which reading pauses. */
const MAX_WORK_BYTES = 64 * 1024 * 1024;

/** A connection that another broker opened. */
export class Inbound {
  readonly #setup: InboundSetup;
  readonly #connection: Connection;
  readonly #streams = new Set<FrameStream>();
  /** The peer's id, once authenticated. */
  #node: string | null = null;
  /** The broker id that the peer claims, and the HMAC that it must send to authenticate. */
  #introduced: { readonly node: string; readonly proof: Uint8Array } | null = null;

  /** Creates the handler, which does not read from the connection until `serve` is called. */
  constructor(setup: InboundSetup, connection: Connection) {
    this.#setup = setup;
    this.#connection = connection;
  }

  /** Serves the connection until it ends. */
  async serve(): Promise<void> {
    const { later, settings } = this.#setup;
    const cancelTimeout = later(settings.handshakeTimeoutMs, () => {
      if (this.#node === null) this.#reject("peer authentication timed out");
    });
    for (;;) {
      const stream = await this.#connection.acceptBidirectional();
      if (stream === null) break;
      void this.#read(stream);
    }
    cancelTimeout();
  }

  #reject(reason: string): void {
    if (this.#node === null) this.#setup.counters.rejected.unproven++;
    this.#connection.close(CloseCode.unproven, reason);
  }

  async #read(opened: ByteStream): Promise<void> {
    const maxBodyBytes = this.#node === null ? UNPROVEN_BYTES : undefined;
    const stream = new FrameStream(Promise.resolve(opened), this.#connection.isTcp, maxBodyBytes);
    this.#streams.add(stream);
    const work = new Work();
    // Reads since the last whole frame, and when the next progress note is due.
    let reads = 0;
    let noteMs = 0;
    try {
      for (;;) {
        const frame = stream.reader.next();
        if (frame !== null) reads = 0;
        else if (++reads === 2) noteMs = this.#setup.nowMs() + NOTE_MS;
        else if (reads > 2 && this.#node !== null && this.#setup.nowMs() >= noteMs) {
          noteMs = this.#setup.nowMs() + NOTE_MS;
          stream.send(PROGRESS_NOTE, { kind: Kind.pong });
        }
        if (!(frame === null ? await stream.fill() : this.#take(stream, frame, work))) break;
        if (work.bytes >= MAX_WORK_BYTES) await work.below(MAX_WORK_BYTES);
        if (stream.isBacklogged) await stream.capacity();
      }
      await work.below(1);
      await stream.end();
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#connection.close(CloseCode.normal, error.message);
    } finally {
      this.#streams.delete(stream);
    }
  }

  /** Starts handling a peer's frame; returns whether to read more frames from its stream. */
  #take(stream: FrameStream, raw: RawFrame, work: Work): boolean {
    const correlation = correlationOf(raw);
    if (correlation === null) {
      throw new ProtocolError("not_a_frame", "the frame has no correlation id");
    }
    let frame: PeerFrame;
    try {
      if (!isKnownKind(raw.kind)) {
        this.#setup.counters.served.unsupported_kind++;
        const detail = `kind ${raw.kind}`;
        stream.send(correlation, {
          kind: Kind.forwardPublishError,
          code: "unsupported_kind",
          detail,
        });
        return true;
      }
      frame = decodeFrame(raw);
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.#setup.counters.served.refused++;
      stream.send(correlation, refusalOf(raw, "malformed", error.message));
      return error.code === "checksum";
    }
    const { message } = frame;
    if (this.#node === null && this.#connection.isTcp && message.kind !== Kind.challenge) {
      if (!this.#identify(message)) return false;
    }
    if (this.#node === null) this.#meet(stream, correlation, message);
    else if (this.#setup.isCutOff(this.#node)) this.#connection.close(CloseCode.normal, "cut off");
    else this.#serve(this.#node, stream, raw, frame, work);
    return true;
  }

  /** Accepts a hello's broker id if the client certificate matches it; otherwise disconnects. */
  #identify(message: PeerMessage): boolean {
    const isHello = message.kind === Kind.hello || message.kind === Kind.helloCapable;
    if (!isHello) this.#reject("not proven");
    else if (!isFor(this.#connection.peerCertificate, message.node)) {
      this.#reject("the certificate does not match the broker id");
    } else if (!this.#isMember(message.node)) {
      this.#reject("the broker id is not a known cluster member");
    } else this.#trust(message.node);
    return this.#node !== null;
  }

  #isMember(node: string): boolean {
    const { addressOf, isCutOff } = this.#setup;
    return node !== this.#setup.node && addressOf(node) !== null && !isCutOff(node);
  }

  #trust(node: string): void {
    this.#node = node;
    for (const { reader } of this.#streams) reader.allowAll();
  }

  /** Handles an authentication message from a peer whose identity is not verified yet. */
  #meet(stream: FrameStream, correlation: number, message: PeerMessage): void {
    switch (message.kind) {
      case Kind.introduce:
        if (this.#introduced !== null) return this.#reject("introduced twice");
        this.#challenge(message);
        return;
      case Kind.challenge:
        return this.#redeem(stream, correlation, message.ticket, message.challenge);
      case Kind.proof:
        if (this.#introduced === null || !isProof(message.proof, this.#introduced.proof)) {
          return this.#reject("the authentication proof is invalid");
        }
        this.#trust(this.#introduced.node);
        stream.send(correlation, { kind: Kind.proven });
        return;
      default:
        return this.#reject("not proven");
    }
  }

  async #challenge({ node, ticket }: Introduce): Promise<void> {
    const { peerOf } = this.#setup;
    if (!this.#isMember(node)) return this.#reject("the broker id is not a known cluster member");
    const challenge = newChallenge();
    this.#introduced = { node, proof: proofOf(challenge, this.#setup.node) };
    if (!await peerOf(node).challenge(ticket, challenge)) {
      this.#reject("the broker at the registered address did not confirm the connection");
    }
  }

  #redeem(
    stream: FrameStream,
    correlation: number,
    ticket: Uint8Array,
    challenge: Uint8Array,
  ): void {
    // Copy the challenge, so that it does not pin the frame's possibly large buffer.
    const isKnown = this.#setup.tickets.redeem(ticket, challenge.slice());
    const detail = "unknown or expired ticket";
    stream.send(
      correlation,
      isKnown
        ? { kind: Kind.proven }
        : { kind: Kind.forwardPublishError, code: "unauthorized", detail },
    );
  }

  #serve(node: string, stream: FrameStream, raw: RawFrame, frame: PeerFrame, work: Work): void {
    const { counters, peerOf, answer, answerForward, forwardNotes } = this.#setup;
    const { correlation, message } = frame;
    peerOf(node).heard();
    switch (message.kind) {
      case Kind.ping:
        stream.send(correlation, { kind: Kind.pong });
        return;
      case Kind.challenge:
        return this.#redeem(stream, correlation, message.ticket, message.challenge);
      case Kind.hello:
      case Kind.helloCapable: {
        if (message.node !== node) {
          return this.#reject("the broker id differs from the authenticated one");
        }
        const { node: self } = this.#setup;
        stream.send(
          correlation,
          message.kind === Kind.hello
            ? { kind: Kind.helloOk, node: self }
            : { kind: Kind.helloCapableOk, node: self, bits: CAPABILITIES },
        );
        return;
      }
    }
    const request = isForward(message) ? null : readRequest(frame);
    if (request === null && !isForward(message)) {
      counters.served.unsupported_kind++;
      stream.send(correlation, refusalOf(raw, "unsupported_kind", "not served"));
      return;
    }
    const bytes = raw.body.length;
    const fail = (error: unknown): void => {
      counters.served.error++;
      const detail = error instanceof Error ? error.message : String(error);
      stream.send(correlation, refusalOf(raw, "storage_failed", detail));
      work.end(bytes);
    };
    const reply = (response: PeerMessage): void => {
      try {
        stream.send(correlation, response);
      } catch (error) {
        return fail(error);
      }
      counters.served["code" in response || response.kind === Kind.notLeader ? "refused" : "ok"]++;
      work.end(bytes);
    };
    work.bytes += bytes;
    try {
      if (request === null) {
        const forward = message as ForwardMessage;
        const answered = answerForward(forward, frame.incarnation);
        const note = () => stream.send(REQUEST_NOTE + correlation, { kind: Kind.pong });
        if (correlation < REQUEST_NOTE) forwardNotes.during(forward, answered, note);
        answered.then(reply, fail);
        return;
      }
      const { ref: { generation }, shard, log, request: asked } = request;
      const done = (answer: LogAnswer): void => reply(answerMessage(request, answer));
      if (answer.respond) answer.respond({ node, generation }, shard, log, asked, done, fail);
      else answer({ node, generation }, shard, log, asked).then(done, fail);
    } catch (error) {
      fail(error);
    }
  }
}

/**
 * Whether a DER certificate was issued for `node`. As in QUIC, only subject alternative names
 * count, not the common name.
 */
function isFor(certificate: Uint8Array | null, node: string): boolean {
  if (certificate === null) return false;
  const names = { subject: {}, subjectaltname: new X509Certificate(certificate).subjectAltName };
  return checkServerIdentity(node, names as PeerCertificate) === undefined;
}

/** Tracks the bytes of requests in progress. */
class Work {
  bytes = 0;
  #wake: (() => void) | null = null;

  /** Subtracts a request that has been answered. */
  end(bytes: number): void {
    this.bytes -= bytes;
    this.#wake?.();
    this.#wake = null;
  }

  /** Resolves when the requests in progress total fewer than `bytes` bytes. */
  async below(bytes: number): Promise<void> {
    while (this.bytes >= bytes) {
      await new Promise<void>((resolve) => this.#wake = resolve);
    }
  }
}
