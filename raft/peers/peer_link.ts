// The outgoing connection to one peer; the peer sends its messages on its own connection. The send
// buffer is bounded and dropped if the peer does not read, since Raft retransmits. An unresponsive
// connection is closed and reopened.

import http from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import type { Message } from "../core/messages.ts";
import { RaftError } from "../raft_error.ts";
import { ByteWriter } from "./byte_writer.ts";
import { FrameKind, RaftFrameReader } from "./frames.ts";
import { encodeMessage } from "./message_codec.ts";
import { decodeAnswer, encodeRequest, writeFrame } from "./requests.ts";
import type { PeerAnswer } from "./requests.ts";

/** Certificates for both ends of a connection, as PEM. */
export interface PeerTls {
  readonly cert: string;
  readonly key: string;
  /** CA of the member certificates. */
  readonly ca: string;
}

export interface PeerLinkOptions {
  /** `host:port`. */
  readonly address: string;
  readonly headers: () => Record<string, string>;
  readonly tls: PeerTls | null;
  /** Called when a message was not delivered. */
  readonly lost: () => void;
}

/** Maximum bytes buffered for the peer. */
const MAX_WAITING_BYTES = 8 * 1024 * 1024;
/** Silence in a connection attempt (TCP, TLS, the upgrade) after which messages are lost. */
const SILENCE_MS = 500;
/** Silence after which the attempt itself ends. Until then, a distant peer can complete it. */
const CONNECT_MS = 2000;
/** Minimum interval between connection attempts. */
const RETRY_MS = 100;
/** Interval between liveness probes of the peer; `PROOF_WAIT_MS` of silence ends the connection. */
const PROOF_MS = 1000;
const PROOF_WAIT_MS = 3000;

/** A connection to one peer that reconnects on demand. */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #writer = new ByteWriter();
  #socket: Socket | null = null;
  /** Aborts the current connection attempt; `null` if there is none. */
  #giveUp: (() => void) | null = null;
  #closed = false;
  /** When the last connection attempt began. */
  #attemptMs = -RETRY_MS;
  #nextId = 0;
  readonly #questions = new Map<number, (answer: PeerAnswer | null) => void>();
  #proof: ReturnType<typeof setInterval> | null = null;

  constructor(options: PeerLinkOptions) {
    this.#options = options;
  }

  /** Sends messages in one write, as soon as there is a connection. */
  send(messages: readonly Message[]): void {
    for (const message of messages) {
      writeFrame(this.#writer, FrameKind.message, () => encodeMessage(this.#writer, message));
    }
    this.#flush();
  }

  /** Sends a request; resolves to `null` if no response arrives within `timeoutMs`. */
  request(route: string, body: Uint8Array, timeoutMs: number): Promise<PeerAnswer | null> {
    const id = this.#nextId++ % 0xffff_ffff + 1;
    const { promise, resolve } = Promise.withResolvers<PeerAnswer | null>();
    const timer = setTimeout(() => answer(null), timeoutMs);
    const answer = (value: PeerAnswer | null) => {
      clearTimeout(timer);
      this.#questions.delete(id);
      resolve(value);
    };
    this.#questions.set(id, answer);
    encodeRequest(this.#writer, { id, route, body });
    this.#flush();
    return promise;
  }

  /** Closes the connection and drops buffered data. */
  close(): void {
    this.#closed = true;
    this.#giveUp?.();
    this.#drop();
  }

  #flush(): void {
    const socket = this.#socket;
    const waiting = this.#writer.length + (socket?.writableLength ?? 0);
    if (this.#closed || waiting > MAX_WAITING_BYTES) this.#drop();
    else if (socket !== null) socket.write(this.#writer.take());
    else if (this.#giveUp === null) this.#connect();
  }

  /** Drops buffered data and fails all pending requests. */
  #lose(): void {
    this.#writer.take();
    for (const answer of [...this.#questions.values()]) answer(null);
    if (!this.#closed) this.#options.lost();
  }

  /**
   * Connects, at most once per `RETRY_MS`: the `lost` callback may resend at once, which would
   * otherwise cause a busy loop. Messages are buffered meanwhile.
   */
  #connect(): void {
    let request: http.ClientRequest | null = null;
    const giveUp = () => {
      clearTimeout(timer);
      request?.destroy();
      if (this.#giveUp !== giveUp) return;
      this.#giveUp = null;
      this.#lose();
    };
    const watch = (silentMs: number) => {
      timer = setTimeout(() => {
        if (silentMs + SILENCE_MS >= CONNECT_MS) return giveUp();
        watch(silentMs + SILENCE_MS);
        this.#lose();
      }, SILENCE_MS);
    };
    const attempt = () => {
      this.#attemptMs = performance.now();
      request = requestStream(this.#options);
      if (request === null) return giveUp();
      watch(0);
      const progressed = () => {
        if (this.#giveUp !== giveUp) return;
        clearTimeout(timer);
        watch(0);
      };
      request.on(
        "socket",
        (socket) => socket.once("connect", progressed).once("secureConnect", progressed),
      );
      request.on("error", giveUp);
      // A plain HTTP response instead of an upgrade means that the peer refused the connection.
      request.on("response", giveUp);
      request.on("upgrade", (_response, socket) => {
        clearTimeout(timer);
        if (this.#giveUp !== giveUp) return socket.destroy();
        this.#giveUp = null;
        this.#open(socket as Socket);
      });
      request.end();
    };
    const pauseMs = this.#attemptMs + RETRY_MS - performance.now();
    let timer = setTimeout(attempt, Math.max(0, pauseMs));
    this.#giveUp = giveUp;
  }

  #open(socket: Socket): void {
    const ended = () => {
      socket.destroy();
      if (this.#socket === socket) this.#drop();
    };
    socket.on("error", ended);
    socket.on("close", ended);
    socket.on("end", ended);
    socket.setNoDelay(true);
    const frames = new RaftFrameReader();
    let reads = 0;
    socket.on("data", (piece: Uint8Array) => {
      reads++;
      try {
        for (const { payload } of frames.push(piece)) {
          const answer = decodeAnswer(payload);
          this.#questions.get(answer.id)?.(answer);
        }
      } catch (error) {
        if (!(error instanceof RaftError)) throw error;
        ended();
      }
    });
    this.#socket = socket;
    this.#proof = setInterval(async () => {
      const readsBefore = reads;
      const answer = await this.request("alive", new Uint8Array(0), PROOF_WAIT_MS);
      // The probe may be queued behind a large frame, whose progress the peer reports.
      if (answer === null && reads === readsBefore && this.#socket === socket) ended();
    }, PROOF_MS);
    if (this.#writer.length > 0) this.#flush();
  }

  #drop(): void {
    if (this.#proof !== null) clearInterval(this.#proof);
    this.#proof = null;
    this.#socket?.destroy();
    this.#socket = null;
    this.#lose();
  }
}

/** Starts the upgrade request; `null` if the address, which may come from a peer, is invalid. */
function requestStream({ address, headers, tls }: PeerLinkOptions): http.ClientRequest | null {
  const url = URL.parse(`http://${address}`);
  if (url === null) return null;
  return (tls === null ? http : https).request({
    host: url.hostname.replace(/^\[|\]$/g, ""),
    port: url.port || 80,
    path: "/internal/raft/stream",
    headers: { ...headers(), connection: "Upgrade", upgrade: "felix-raft" },
    ...tls,
  });
}
