// Where the other members, and operators, reach this one: one port for connections between members
// and for plain HTTP requests (spec/raft.md §7). Rules: nobody gets past `refuse`; with
// certificates, nobody without one gets that far; a connection that sends nonsense, or proves
// nothing in time, is closed, and only that one.

import http from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import https from "node:https";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { MemberId } from "../core/entry.ts";
import { PeerHeader, refuse } from "./access.ts";
import type { AccessReason, Headers, PeerIdentity } from "./access.ts";
import { ByteWriter } from "./byte_writer.ts";
import { FrameKind, MAX_FRAME_BYTES, RaftFrameReader } from "./frames.ts";
import type { Frame } from "./frames.ts";
import { decodeMessage } from "./message_codec.ts";
import type { PeerTls } from "./peer_link.ts";
import { decodeRequest, encodeAnswer, jsonAnswer } from "./requests.ts";
import type { PeerAnswer, PeerHandler } from "./requests.ts";

/** Below this path a route's name stands. */
const ROOT = "/internal/raft/";
/** A member proves every second that it is there; one that was silent for so long is gone. */
const IDLE_MS = 10_000;
/** From connecting to the first request that is let in, whatever is sent meanwhile. */
const PROOF_MS = 10_000;
/** A longer body closes its connection: TLS sockets have no backpressure to stop a sender. */
const MAX_BODY_BYTES = MAX_FRAME_BYTES + 4 * 1024 * 1024;

/** What a listener is made of. */
export interface PeerListenerOptions {
  readonly identity: PeerIdentity;
  readonly tls: PeerTls | null;
  readonly handler: PeerHandler;
  /** Told of everyone who was turned away. */
  readonly refused: (reason: AccessReason) => void;
  /** How long a connection has to prove who it is; default 10 s. */
  readonly proofMs?: number;
}

/** An open listener. */
export class PeerListener {
  readonly #options: PeerListenerOptions;
  readonly #server: http.Server;
  readonly #sockets = new Set<Socket>();
  /** What ends each connection that has proved nothing yet, by `endsOf`. */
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
    // The runtime verifies no certificate on resumption, and members never resume.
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
    // Stays: later errors, of a process without free descriptors for one, must not end it.
    listener.#server.on("error", reject);
    listener.#server.listen(port, hostname, resolve);
    await promise;
    return listener;
  }

  /** The port that it listens at. */
  get port(): number {
    const address = this.#server.address();
    return typeof address === "object" && address !== null ? address.port : 0;
  }

  /** Whoever connects from now on is shown `tls`; its authority is asked for as well. */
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
    // What nobody read of this request would be in the way of the next one.
    request.resume();
  }

  async #ask(request: IncomingMessage): Promise<PeerAnswer> {
    const [path = ""] = (request.url ?? "").split("?");
    if (!path.startsWith(ROOT)) return jsonAnswer(404, { error: "not_found" });
    const pieces: Uint8Array[] = [];
    let bytes = 0;
    for await (const piece of request as AsyncIterable<Uint8Array>) {
      bytes += piece.length;
      // The rest is read and forgotten: who still sends does not hear the answer.
      if (bytes <= MAX_FRAME_BYTES) pieces.push(piece);
    }
    if (bytes > MAX_FRAME_BYTES) return jsonAnswer(413, { error: "payload_too_large" });
    const body = new Uint8Array(await new Blob(pieces as BlobPart[]).arrayBuffer());
    return await this.#answer(path.slice(ROOT.length), body, 0);
  }

  /** A handler that fails costs its asker the answer, and nobody anything else. */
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

  /** A member wants a connection of its own; `head` is what it sent on it already. */
  #accept({ headers }: IncomingMessage, socket: Socket, head: Uint8Array): void {
    const end = () => socket.destroy();
    socket.on("error", end);
    // A half that is open would stay so for ever.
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
    const frames = new RaftFrameReader();
    const writer = new ByteWriter();
    const receive = (piece: Uint8Array) => {
      try {
        for (const frame of frames.push(piece)) this.#take(frame, from, socket, writer);
      } catch {
        // Nonsense, or a handler that failed at it: the end of this connection, not of the process.
        end();
      }
    };
    receive(head);
    socket.on("data", receive);
  }

  #take({ kind, payload }: Frame, from: MemberId, socket: Socket, writer: ByteWriter): void {
    const { handler, identity } = this.#options;
    if (kind === FrameKind.message) {
      const message = decodeMessage(payload);
      // Whoever says that it is somebody else is not listened to.
      if (message.from === from && message.to === identity.memberId) handler.message(message);
      return;
    }
    const { id, route, body } = decodeRequest(payload);
    this.#answer(route, body, from).then((answer) => {
      // Answers that nobody reads are not collected.
      if (socket.writableLength > MAX_FRAME_BYTES) socket.destroy();
      if (socket.destroyed) return;
      encodeAnswer(writer, id, answer);
      socket.write(writer.take());
    });
  }
}

/** Names a connection: under TLS a request comes on another socket than was accepted. */
function endsOf({ localAddress, remoteAddress, remotePort }: Socket): string {
  return `${localAddress} ${remoteAddress} ${remotePort}`;
}
