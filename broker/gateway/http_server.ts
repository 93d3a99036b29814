// HTTP/1.1 on the sockets that the broker's listener hands over (spec/http.md §8). A paused TLS
// socket keeps receiving in Deno, so every socket is always read, and is closed if too much
// unparsed input accumulates. Rule: a connection that waits for its peer has a deadline.

import type { HttpConnection } from "@felix/transport";
import { Buffer } from "node:buffer";
import { createServer, IncomingMessage, type ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { setImmediate } from "node:timers";
import type { ConnectionMemory, GatewayOptions } from "./options.ts";

/** Idle timeout of a connection; longer than load balancers keep an idle one for reuse. */
const IDLE_MS = 75_000;
/** Timeout for receiving a request's body, and for the peer to accept one write. */
const TRANSFER_MS = 60_000;
/**
 * After its last response, a connection discards input for up to this time and size, so that the
 * peer can read the response before a TCP reset.
 */
const LINGER = { ms: 2000, bytes: 32 * 1024 * 1024 };
const WRITE_BYTES = 256 * 1024;
const MAX_UNPARSED_BYTES = 1024 * 1024;
const MAX_PIPELINED = 16;
const UNCOUNTED: ConnectionMemory = {
  isNearExhaustion: false,
  charge() {},
  admit: (_, fetch) => fetch(Infinity),
  close() {},
};

/**
 * A request whose body goes straight to a callback. Reading it as a stream would take several event
 * loop ticks per request, and the socket cannot be paused anyway.
 */
export class HttpRequest extends IncomingMessage {
  /** Receives each chunk of the body, then `null`. Without it, the body is discarded. */
  onBody: ((chunk: Uint8Array | null) => void) | null = null;

  /** Called if the body is malformed or the connection ends before it is complete. */
  onAbort: (() => void) | null = null;

  override push(chunk: Uint8Array | null): boolean {
    if (chunk === null) (this.socket as unknown as Link).onRequestRead();
    this.onBody?.(chunk);
    return true;
  }
}

const SERVER_OPTIONS = {
  IncomingMessage: HttpRequest,
  // Fits the largest token that a control plane issues plus the headers that proxies add.
  maxHeaderSize: 64 * 1024,
  // Upgrade only to WebSocket; other upgrades, such as the `h2c` of Java's client, are ignored.
  shouldUpgradeCallback: ({ headers }: IncomingMessage) => /websocket/i.test(`${headers.upgrade}`),
};

interface Chunk {
  readonly chunk: Uint8Array | string;
  readonly encoding: Parameters<typeof Buffer.byteLength>[1];
}

export type OnRequest = (request: HttpRequest, response: ServerResponse, link: Link) => void;

/** One connection, as the stream that `node:http` parses. */
export class Link extends Duplex {
  readonly connection: HttpConnection;
  readonly memory: ConnectionMemory;
  /** Whether the peer's address has exceeded its connection limit. */
  isOverLimit = false;
  /** Number of requests that have no complete response yet. */
  requests = 0;
  /** The newest request that has no complete response yet. */
  latest: HttpRequest | null = null;
  /** Resolves when the newest request has been answered, or the connection has ended. */
  answered: Promise<void> = Promise.resolve();
  /** Whether the parser has rejected input. The connection ends after the pending responses. */
  isMalformed = false;
  /** Deadline for the next request, or for the rest of the current one. */
  readDueMs = performance.now() + TRANSFER_MS;
  #writeDueMs = Infinity;
  #discardedBytes = 0;
  #socket: Socket | null;

  constructor(connection: HttpConnection, memory: ConnectionMemory) {
    super({ decodeStrings: false });
    this.connection = connection;
    this.memory = memory;
    this.setMaxListeners(4 * MAX_PIPELINED);
    this.#socket = connection.socket as Socket;
    this.push(connection.received);
    this.#socket.on("data", this.#onData).on("end", this.#onEnd).on("close", this.#onEnd).resume();
  }

  /** Closes the connection if its read or write deadline has passed. */
  expire(nowMs: number): void {
    if (nowMs > Math.min(this.readDueMs, this.#writeDueMs)) this.destroy();
  }

  /** Cancels the read deadline while the request that has just arrived awaits its response. */
  onRequestRead(): void {
    if (this.requests > 0) this.readDueMs = Infinity;
  }

  /**
   * Handles input that cannot be parsed. Earlier requests may have been applied, so they must get
   * their own responses instead of this error.
   */
  onMalformed(code: string | undefined): void {
    if (this.isMalformed || !this.writable) return;
    this.isMalformed = true;
    if (this.latest !== null) return this.latest.onAbort?.();
    const isTooLarge = code === "HPE_HEADER_OVERFLOW";
    const status = isTooLarge ? "431 Request Header Fields Too Large" : "400 Bad Request";
    this.end(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`);
  }

  /** Ends this stream but leaves the socket open, so that the caller can take it over. */
  detach(): void {
    this.#socket?.off("data", this.#onData).off("end", this.#onEnd).off("close", this.#onEnd);
    this.#socket = null;
    this.destroy();
  }

  /** Called by `node:http` after the last response. */
  destroySoon(): void {
    this.end();
  }

  /** A no-op. `node:http` calls it to time out idle connections, but `expire` closes those. */
  setTimeout(): void {}

  override _read(): void {}

  override _writev(all: Chunk[], done: (error?: Error | null) => void): void {
    // Skip empty chunks; `node:http` ends each response with one.
    const chunks = all.filter(({ chunk }) => chunk.length > 0);
    if (chunks.length === 0) return done();
    const { chunk, encoding } = chunks[0]!;
    if (chunks.length === 1 && chunk.length <= WRITE_BYTES) {
      return this.#write(chunk, encoding, done);
    }
    const bytes = chunks.map(({ chunk, encoding }) =>
      typeof chunk === "string" ? Buffer.from(chunk, encoding) : chunk
    );
    // Joining a large body to its head would double what a slow reader holds.
    const isLarge = bytes.some(({ length }) => length > WRITE_BYTES);
    this.#send(isLarge ? bytes : [Buffer.concat(bytes)], done);
  }

  override _final(done: () => void): void {
    this.readDueMs = performance.now() + LINGER.ms;
    this.#socket?.end();
    done();
  }

  override _destroy(_: Error | null, done: (error: Error | null) => void): void {
    this.#socket?.destroy();
    this.memory.close();
    done(null);
  }

  /** Writes in chunks, so that the deadline applies to each chunk and not to the whole response. */
  #send(parts: Uint8Array[], done: (error?: Error | null) => void): void {
    const bytes = parts.shift()!;
    if (bytes.length > WRITE_BYTES) parts.unshift(bytes.subarray(WRITE_BYTES));
    this.#write(bytes.subarray(0, WRITE_BYTES), undefined, (error) => {
      if (error || parts.length === 0) done(error);
      else this.#send(parts, done);
    });
  }

  #write(
    chunk: Chunk["chunk"],
    encoding: Chunk["encoding"],
    done: (error?: Error | null) => void,
  ): void {
    this.#writeDueMs = performance.now() + TRANSFER_MS;
    this.#socket?.write(chunk, encoding, (error) => {
      this.#writeDueMs = Infinity;
      done(error);
    });
  }

  readonly #onData = (bytes: Uint8Array): void => {
    if (this.writableEnded || this.isMalformed) {
      if ((this.#discardedBytes += bytes.length) > LINGER.bytes) this.destroy();
      return;
    }
    this.push(bytes);
    if (this.readableLength <= MAX_UNPARSED_BYTES) return;
    // Close the connection only if the unparsed input is still over the limit on the next event
    // loop turn: the parser can pause briefly even while a request is being read.
    setImmediate(() => this.readableLength > MAX_UNPARSED_BYTES && this.destroy());
  };

  readonly #onEnd = (): void => void this.destroy();
}

export class HttpServer {
  readonly #options: GatewayOptions;
  readonly #links = new Set<Link>();
  readonly #perAddress = new Map<string, number>();
  readonly #onRequest: OnRequest;

  constructor(options: GatewayOptions, onRequest: OnRequest) {
    this.#options = options;
    this.#onRequest = onRequest;
  }

  /** Serves a connection until it ends. */
  serve(connection: HttpConnection): void {
    const { counters, maxConnectionsPerIp } = this.#options;
    const link = new Link(connection, this.#options.openMemory?.() ?? UNCOUNTED);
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
    parse(link, this.#onRequest);
  }

  /** Closes the connections whose deadline has passed. */
  sweep(nowMs: number): void {
    for (const link of this.#links) link.expire(nowMs);
  }

  close(): void {
    for (const link of this.#links) link.destroy();
  }
}

/**
 * Parses the requests of a connection. Each connection has its own server, because a server lists
 * its requests in a `Map`, and V8 retains a busy `Map`'s removed entries until a full GC.
 */
function parse(link: Link, onRequest: OnRequest): void {
  const server = createServer(SERVER_OPTIONS);
  // Deno closes a connection after one response unless the server claims to be listening.
  Object.defineProperty(server, "listening", { value: true });
  // This only sets the `Keep-Alive` header; `expire` enforces the timeout.
  server.keepAliveTimeout = IDLE_MS;
  server.on("request", (request, response) => {
    if (++link.requests > MAX_PIPELINED) {
      link.destroy();
      return;
    }
    link.readDueMs = performance.now() + TRANSFER_MS;
    link.latest = request;
    response.on("close", () => {
      if (--link.requests > 0) return;
      link.latest = null;
      if (link.isMalformed) link.end();
      else if (!link.writableEnded) link.readDueMs = performance.now() + IDLE_MS;
    });
    onRequest(request, response, link);
  });
  server.on("clientError", ({ code }: NodeJS.ErrnoException) => link.onMalformed(code));
  server.on("upgrade", ({ method, url, httpVersion, headers }, _, rest) => {
    if (link.requests > 0) {
      link.destroy();
      return;
    }
    link.detach();
    const fields = Object.entries(headers).map(([name, value]) => [name, `${value}`] as const);
    link.connection.upgrade(`${method} ${url} HTTP/${httpVersion}`, new Map(fields), rest);
  });
  server.emit("connection", link);
}
