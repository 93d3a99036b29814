// One port for both peer connections and operators' HTTP requests (spec/raft.md §7). Every request
// must pass `refuse`, and with TLS the client needs a certificate first. A connection that sends
// malformed data or does not authenticate in time is closed without affecting others.

import http from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { MemberId } from "../core/entry.ts";
import { isHeaderAddress, PeerHeader, refuse } from "./access.ts";
import type { AccessReason, Headers, PeerIdentity } from "./access.ts";
import { ByteWriter } from "./byte_writer.ts";
import { FrameKind, MAX_FRAME_BYTES, RaftFrameReader } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { decodeMessage } from "./message_codec.ts";
import type { PeerTls } from "./peer_link.ts";
import { decodeRequest, encodeAnswer, jsonAnswer } from "./requests.ts";
import type { PeerAnswer, PeerHandler } from "./requests.ts";

/** Path prefix of all routes. */
const ROOT = "/internal/raft/";
/** Idle timeout of a peer connection; a live peer sends a probe every second. */
const IDLE_MS = 10_000;
/** Time allowed from connecting to the first authenticated request, regardless of traffic. */
const PROOF_MS = 10_000;
/** While bytes arrive, the peer gets an answer at least this often, if need be one with id 0. */
const NOTE_MS = 1500;
/** Size at which a request body closes its connection, because TLS sockets have no backpressure. */
const MAX_BODY_BYTES = MAX_FRAME_BYTES + 4 * 1024 * 1024;

export interface PeerListenerOptions {
  readonly identity: PeerIdentity;
  readonly tls: PeerTls | null;
  readonly handler: PeerHandler;
  /** Called for every rejected request or connection. */
  readonly refused: (reason: AccessReason) => void;
  /** Time allowed for a connection to authenticate; default 10 s. */
  readonly proofMs?: number;
}

export class PeerListener {
  readonly #options: PeerListenerOptions;
  readonly #server: http.Server;
  readonly #sockets = new Set<Socket>();
  /** Timers that close connections which have not authenticated yet, keyed by `endsOf`. */
  readonly #deadlines = new Map<string, ReturnType<typeof setTimeout>>();

  private constructor(options: PeerListenerOptions) {
    this.#options = options;
    const { tls } = options;
    const serve = (request: IncomingMessage, response: ServerResponse) => {
      this.#serve(request, response).catch(() => response.destroy());
    };
    this.#server = tls === null
      ? http.createServer(serve)
      : https.createServer({ ...tls, requestCert: true, rejectUnauthorized: true }, serve);
    this.#server.on("connection", (socket: Socket) => this.#watch(socket));
    // Refuse resumed TLS sessions: the runtime skips their certificate checks, and members never
    // resume.
    this.#server.on("secureConnection", (socket: TLSSocket) => {
      if (socket.isSessionReused()) socket.destroy();
    });
    this.#server.on(
      "upgrade",
      (request, socket, head) => this.#accept(request, socket as Socket, head),
    );
  }

  /** Listens at `hostname` and `port`; 0 takes any port that is free. */
  static async open(
    options: PeerListenerOptions,
    hostname: string,
    port: number,
  ): Promise<PeerListener> {
    const listener = new PeerListener(options);
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // Leave this error handler installed: a later error, such as running out of file descriptors,
    // must not crash the process.
    listener.#server.on("error", reject);
    listener.#server.listen(port, hostname, resolve);
    await promise;
    return listener;
  }

  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Uses the certificate and CA in `tls` for new connections. */
  renewCertificates(tls: PeerTls): void {
    if (this.#server instanceof https.Server) this.#server.setSecureContext({ ...tls });
  }

  /** Ends every connection. */
  async close(): Promise<void> {
    const closed = Promise.withResolvers<void>();
    this.#server.close(() => closed.resolve());
    for (const deadline of this.#deadlines.values()) clearTimeout(deadline);
    for (const socket of this.#sockets) socket.destroy();
    await closed.promise;
  }

  #watch(socket: Socket): void {
    const ends = endsOf(socket);
    const deadline = setTimeout(() => socket.destroy(), this.#options.proofMs ?? PROOF_MS);
    this.#sockets.add(socket);
    this.#deadlines.set(ends, deadline);
    socket.on("close", () => {
      clearTimeout(deadline);
      this.#sockets.delete(socket);
      if (this.#deadlines.get(ends) === deadline) this.#deadlines.delete(ends);
    });
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    let bytes = 0;
    request.on("data", ({ length }: Uint8Array) => {
      bytes += length;
      if (bytes > MAX_BODY_BYTES && this.#options.tls !== null) request.destroy();
    });
    const answer = this.#reject(request.socket, request.headers, false) ??
      await this.#ask(request);
    response.writeHead(answer.status, { "content-type": "application/json" });
    response.end(answer.body);
    // Drain the unread body, or it would block the next request on this connection.
    request.resume();
  }

  async #ask(request: IncomingMessage): Promise<PeerAnswer> {
    const [path = ""] = (request.url ?? "").split("?");
    if (!path.startsWith(ROOT)) return jsonAnswer(404, { error: "not_found" });
    const pieces: Uint8Array[] = [];
    let bytes = 0;
    for await (const piece of request as AsyncIterable<Uint8Array>) {
      bytes += piece.length;
      // Read and discard the excess: a client that is still sending would miss the response.
      if (bytes <= MAX_FRAME_BYTES) pieces.push(piece);
    }
    if (bytes > MAX_FRAME_BYTES) return jsonAnswer(413, { error: "payload_too_large" });
    const body = new Uint8Array(await new Blob(pieces as BlobPart[]).arrayBuffer());
    return await this.#answer(path.slice(ROOT.length), body, 0);
  }

  /** Calls the handler; a failure becomes a 500 response for this request only. */
  async #answer(route: string, body: Uint8Array, from: MemberId): Promise<PeerAnswer> {
    try {
      return await this.#options.handler.request(route, body, from);
    } catch {
      return jsonAnswer(500, { error: "internal" });
    }
  }

  #reject(socket: Socket, headers: Headers, member: boolean): PeerAnswer | null {
    const refusal = refuse(headers, this.#options.identity, member);
    if (refusal === null) {
      clearTimeout(this.#deadlines.get(endsOf(socket)));
      return null;
    }
    this.#options.refused(refusal.reason);
    return jsonAnswer(refusal.status, { error: refusal.reason });
  }

  /** Handles a peer's upgrade request; `head` is the data that it has already sent. */
  #accept({ headers }: IncomingMessage, socket: Socket, head: Uint8Array): void {
    const end = () => socket.destroy();
    socket.on("error", end);
    // A half-open connection would otherwise never close.
    socket.on("end", end);
    socket.setTimeout(IDLE_MS, end);
    const refusal = this.#reject(socket, headers, true);
    if (refusal !== null) {
      socket.end(`HTTP/1.1 ${refusal.status} Refused\r\nContent-Length: 0\r\n\r\n`, end);
      return;
    }
    socket.write(
      "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: felix-raft\r\n\r\n",
    );
    socket.setNoDelay(true);
    const from = Number(headers[PeerHeader.from]);
    const given = headers[PeerHeader.address];
    const address = isHeaderAddress(given) ? given : null;
    const frames = new RaftFrameReader();
    const writer = new ByteWriter();
    let askedMs = performance.now();
    const receive = (piece: Uint8Array) => {
      try {
        let isPartial = piece.length > 0;
        for (const frame of frames.push(piece)) {
          isPartial = false;
          if (frame.kind === FrameKind.request) askedMs = performance.now();
          this.#take(frame, from, address, socket, writer);
        }
        if (isPartial) this.#options.handler.arriving?.(from);
        if (performance.now() - askedMs < NOTE_MS || socket.writableLength > 0) return;
        askedMs = performance.now();
        encodeAnswer(writer, 0, { status: 102, body: new Uint8Array(0) });
        socket.write(writer.take());
      } catch {
        // Malformed data or a handler error closes this connection, not the process.
        end();
      }
    };
    receive(head);
    socket.on("data", receive);
  }

  #take(
    { kind, payload }: Frame,
    from: MemberId,
    address: string | null,
    socket: Socket,
    writer: ByteWriter,
  ): void {
    const { handler, identity } = this.#options;
    if (kind === FrameKind.message) {
      const message = decodeMessage(payload);
      // Drop messages whose sender or recipient does not match the connection's.
      if (message.from === from && message.to === identity.memberId) {
        handler.message(message, address);
      }
      return;
    }
    const { id, route, body } = decodeRequest(payload);
    this.#answer(route, body, from).then((answer) => {
      // Disconnect a peer that does not read its responses, instead of buffering them.
      if (socket.writableLength > MAX_FRAME_BYTES) socket.destroy();
      if (socket.destroyed) return;
      encodeAnswer(writer, id, answer);
      socket.write(writer.take());
    });
  }
}

/** Identifies a connection by address: under TLS, requests arrive on a different socket object. */
function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
