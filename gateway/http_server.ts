// HTTP/1.1 on the sockets that the broker's listener hands over (spec/http.md §8). A paused TLS
// socket keeps receiving in Deno, so every socket is always read, and closed if it is too far
// ahead. Rule: a connection that waits for its peer has a deadline.

import type { HttpConnection } from "@felix/transport";
import { Buffer } from "node:buffer";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers";
import type { GatewayOptions } from "./options.ts";

/** Longer than load balancers reuse an idle connection. */
const IDLE_MS = 75_000;
/** Time for a request's body, and for the peer to take one write. */
const TRANSFER_MS = 60_000;
/** After the last response, so that the peer reads it before a reset. */
const LINGER = { ms: 2000, bytes: 32 * 1024 * 1024 };
const WRITE_BYTES = 256 * 1024;
const MAX_UNPARSED_BYTES = 1024 * 1024;
const MAX_PIPELINED = 16;
/** Fits the largest token that a control plane issues beside the headers of proxies. */
const MAX_HEADER_BYTES = 64 * 1024;

/** Handles a request. */
export type OnRequest = (request: IncomingMessage, response: ServerResponse, link: Link) => void;

/** One connection, as the stream that `node:http` parses. */
export class Link extends Duplex {
  readonly connection: HttpConnection;
  /** Its address has more connections than it may. */
  isOverLimit = false;
  /** Requests that have no complete response yet. */
  requests = 0;
  /** When the next request, or the rest of this one, is overdue. */
  readDueMs = performance.now() + TRANSFER_MS;
  #writeDueMs = Infinity;
  #discardedBytes = 0;
  #socket: Socket | null;

  constructor(connection: HttpConnection) {
    super();
    this.connection = connection;
    this.setMaxListeners(4 * MAX_PIPELINED);
    this.#socket = connection.socket as Socket;
    this.push(connection.received);
    this.#socket.on("data", this.#onData).on("end", this.#onEnd).on("close", this.#onEnd).resume();
  }

  /** Closes it if a deadline has passed. */
  expire(nowMs: number): void {
    if (nowMs > Math.min(this.readDueMs, this.#writeDueMs)) this.destroy();
  }

  /** Ends this stream, and leaves the socket open. */
  detach(): void {
    this.#socket?.off("data", this.#onData).off("end", this.#onEnd).off("close", this.#onEnd);
    this.#socket = null;
    this.destroy();
  }

  /** Called by `node:http` after the last response. */
  destroySoon(): void {
    this.end();
  }

  /** Called by `node:http` for an idle connection; `expire` closes those instead. */
  setTimeout(): void {}

  override _read(): void {}

  override _writev(chunks: { chunk: Uint8Array }[], done: (error?: Error | null) => void): void {
    // `node:http` ends each response with an empty chunk.
    const bytes = chunks.map(({ chunk }) => chunk).filter(({ length }) => length > 0);
    if (bytes.length === 0) return done();
    this.#send(bytes.length === 1 ? bytes[0]! : Buffer.concat(bytes), done);
  }

  override _final(done: () => void): void {
    this.readDueMs = performance.now() + LINGER.ms;
    this.#socket?.end();
    done();
  }

  override _destroy(_: Error | null, done: (error: Error | null) => void): void {
    this.#socket?.destroy();
    done(null);
  }

  /** In pieces, so that the deadline is for progress and not for the whole response. */
  #send(bytes: Uint8Array, done: (error?: Error | null) => void): void {
    this.#writeDueMs = performance.now() + TRANSFER_MS;
    const isLast = bytes.length <= WRITE_BYTES;
    this.#socket?.write(isLast ? bytes : bytes.subarray(0, WRITE_BYTES), (error) => {
      this.#writeDueMs = Infinity;
      if (error || isLast) done(error);
      else this.#send(bytes.subarray(WRITE_BYTES), done);
    });
  }

  readonly #onData = (bytes: Uint8Array): void => {
    if (this.writableEnded) {
      if ((this.#discardedBytes += bytes.length) > LINGER.bytes) this.destroy();
      return;
    }
    this.push(bytes);
    if (this.readableLength <= MAX_UNPARSED_BYTES) return;
    // Within one turn the parser may be paused although its request is being read.
    setImmediate(() => this.readableLength > MAX_UNPARSED_BYTES && this.destroy());
  };

  readonly #onEnd = (): void => void this.destroy();
}

/** The connections of a gateway. */
export class HttpServer {
  readonly #options: GatewayOptions;
  readonly #links = new Set<Link>();
  readonly #perAddress = new Map<string, number>();
  readonly #server = createServer({
    maxHeaderSize: MAX_HEADER_BYTES,
    // Others, such as the `h2c` of Java's client, are ignored.
    ...{
      shouldUpgradeCallback: ({ headers }: IncomingMessage) =>
        /websocket/i.test(`${headers.upgrade}`),
    },
  });

  constructor(options: GatewayOptions, onRequest: OnRequest) {
    this.#options = options;
    // Deno closes each connection after one response unless the server listens.
    Object.defineProperty(this.#server, "listening", { value: true });
    // This only sets the `Keep-Alive` header.
    this.#server.keepAliveTimeout = IDLE_MS;
    this.#server.on("request", (request, response) => {
      const link = request.socket as unknown as Link;
      if (++link.requests > MAX_PIPELINED) return void link.destroy();
      link.readDueMs = performance.now() + TRANSFER_MS;
      request.on("end", () => link.requests > 0 && (link.readDueMs = Infinity));
      response.on("close", () => {
        if (--link.requests > 0 || link.writableEnded) return;
        link.readDueMs = performance.now() + IDLE_MS;
      });
      onRequest(request, response, link);
    });
    this.#server.on("upgrade", ({ method, url, httpVersion, headers }, link: Link, rest) => {
      if (link.requests > 0) return void link.destroy();
      link.detach();
      const fields = Object.entries(headers).map(([name, value]) => [name, `${value}`] as const);
      link.connection.upgrade(`${method} ${url} HTTP/${httpVersion}`, new Map(fields), rest);
    });
  }

  /** Serves a connection until it ends. */
  serve(connection: HttpConnection): void {
    const { counters, maxConnectionsPerIp } = this.#options;
    const link = new Link(connection);
    const address = connection.clientOf(undefined);
    const same = this.#perAddress.get(address) ?? 0;
    link.isOverLimit = !connection.isProxy && maxConnectionsPerIp > 0 &&
      same >= maxConnectionsPerIp;
    this.#perAddress.set(address, same + 1);
    this.#links.add(link);
    counters.connections++;
    link.on("close", () => {
      counters.connections--;
      this.#links.delete(link);
      const left = this.#perAddress.get(address)! - 1;
      if (left === 0) this.#perAddress.delete(address);
      else this.#perAddress.set(address, left);
    });
    this.#server.emit("connection", link);
  }

  /** Closes the connections whose deadline has passed. */
  sweep(nowMs: number): void {
    for (const link of this.#links) link.expire(nowMs);
  }

  /** Closes every connection. */
  close(): void {
    for (const link of this.#links) link.destroy();
  }
}
