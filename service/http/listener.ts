// An HTTP or HTTPS listener (spec/controlplane.md §15) that drains requests on shutdown and closes
// idle connections. Uses Node's server, because `Deno.serve` cannot close idle connections, reload
// certificates or require client certificates.

import { Buffer } from "node:buffer";
import http from "node:http";
import type { IncomingMessage, ServerResponse } from "node:http";
import https from "node:https";
import type { AddressInfo, Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { KeyPair } from "../certificates/key_pair.ts";
import { formatAddress } from "../settings/kinds.ts";
import { VerifiedClients } from "./verified_clients.ts";

/** A request handler. */
export type Answer = (
  request: Request,
  remote: { readonly remoteAddr: { readonly hostname: string } },
) => Response | Promise<Response>;

/** A listener's certificate, key and optional client CA, as PEM. */
export interface Credentials extends KeyPair {
  /** CA of the client certificates; if absent, none is required. */
  readonly ca?: string;
}

/** The TLS handshake timeout and the idle timeout of a connection. */
export type ListenerTimeouts = Readonly<Record<"handshakeMs" | "idleMs", number>>;

/** Default timeouts. Load balancers reuse an idle connection for up to a minute. */
const DEFAULT_TIMEOUTS: ListenerTimeouts = { handshakeMs: 10_000, idleMs: 75_000 };

/** Fits the largest token that a control plane issues (22 KiB) plus headers added by proxies. */
const MAX_HEADER_BYTES = 64 * 1024;
/**
 * Request body size above which the connection is closed. It exceeds the API's own limit, so that a
 * client can still read a 413 response.
 */
const MAX_BODY_BYTES = 8 * 1024 * 1024;
/** Pipelined requests of one connection that may await their responses. */
const MAX_PIPELINED = 32;

/** A connection, its number of pending requests, and its idle timer. */
interface Caller {
  readonly socket: Socket;
  requests: number;
  timer: ReturnType<typeof setTimeout>;
}

/** An HTTP or HTTPS server. */
export class Listener {
  readonly #server: http.Server;
  readonly #authority: Pick<Credentials, "ca">;
  /** Open connections by remote address and port. */
  readonly #callers = new Map<string, Caller>();
  #bound = { hostname: "", port: 0 };
  #answering = 0;
  #isStopping = false;

  private constructor(answer: Answer, credentials: Credentials | null, timeouts: ListenerTimeouts) {
    const { handshakeMs, idleMs } = timeouts;
    const ca = credentials?.ca;
    const asks = ca !== undefined;
    this.#authority = asks ? { ca } : {};
    this.#server = credentials === null
      ? http.createServer({ maxHeaderSize: MAX_HEADER_BYTES })
      : https.createServer({
        ...credentials,
        maxHeaderSize: MAX_HEADER_BYTES,
        requestCert: asks,
        rejectUnauthorized: asks,
      });
    this.#server.keepAliveTimeout = idleMs;
    this.#server.on("request", (incoming, outgoing) => {
      if (this.#isOverrun(incoming.socket)) {
        incoming.socket.destroy();
        return;
      }
      this.#hold(incoming.socket, outgoing, idleMs);
      this.#answering++;
      reply(answer, incoming, outgoing, () => this.#isStopping)
        .catch(() => outgoing.destroy())
        .finally(() => this.#answering--);
    });
    this.#server.on("connection", (socket: Socket) => {
      this.#watch(socket, credentials === null ? idleMs : handshakeMs);
    });
    const clients = new VerifiedClients();
    this.#server.on("secureConnection", (socket: TLSSocket) => {
      this.#watch(socket, idleMs);
      if (asks && !clients.admits(socket)) socket.destroy();
    });
  }

  /**
   * Listens at `address`; without `credentials`, for plain HTTP.
   * @throws {Deno.errors.AddrInUse} if the address is taken
   */
  static async open(
    address: { readonly hostname: string; readonly port: number },
    answer: Answer,
    credentials: Credentials | null = null,
    timeouts: Partial<ListenerTimeouts> = {},
  ): Promise<Listener> {
    const listener = new Listener(answer, credentials, { ...DEFAULT_TIMEOUTS, ...timeouts });
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    // Keep this handler after listening has begun: a later error, such as descriptor exhaustion,
    // must not crash the process.
    listener.#server.on("error", reject);
    listener.#server.listen(address.port, address.hostname, resolve);
    await promise.catch((error) => {
      throw error.code === "EADDRINUSE" ? addressTaken(address) : error;
    });
    listener.#bound = { ...address, port: (listener.#server.address() as AddressInfo).port };
    return listener;
  }

  /** The bound port, useful when port 0 was requested. */
  get port(): number {
    return this.#bound.port;
  }

  /** The bound address as `host:port`. */
  get address(): string {
    return formatAddress(this.#bound);
  }

  /** Presents a new certificate to new connections. The client CA is unchanged. */
  show({ cert, key }: KeyPair): void {
    if (!(this.#server instanceof https.Server)) return;
    this.#server.setSecureContext({ ...this.#authority, cert, key });
  }

  /** Stops accepting and drains; resolves to the number of requests cut off at `deadline`. */
  async stop(deadline: AbortSignal): Promise<number> {
    let lost = 0;
    const cut = (): void => {
      lost = this.#answering;
      this.#server.closeAllConnections();
    };
    this.#isStopping = true;
    deadline.addEventListener("abort", cut);
    const closed = new Promise<void>((resolve) => this.#server.close(() => resolve()));
    for (const { socket, requests } of this.#callers.values()) if (requests === 0) socket.destroy();
    await closed;
    for (const { timer } of this.#callers.values()) clearTimeout(timer);
    deadline.removeEventListener("abort", cut);
    return lost;
  }

  /**
   * Whether a client pipelines requests faster than they are served. Pausing a TLS socket does not
   * stop it from buffering, so a paused one with pending requests counts too.
   */
  #isOverrun(socket: Socket): boolean {
    const pending = this.#callers.get(otherEnd(socket))?.requests ?? 0;
    return socket.destroyed || pending >= MAX_PIPELINED ||
      ("encrypted" in socket && pending > 0 && socket.isPaused());
  }

  /** Closes a connection that sends no request within `ms`. */
  #watch(socket: Socket, ms: number): void {
    const end = otherEnd(socket);
    clearTimeout(this.#callers.get(end)?.timer);
    const caller = { socket, requests: 0, timer: setTimeout(() => socket.destroy(), ms) };
    this.#callers.set(end, caller);
    socket.on("close", () => {
      clearTimeout(caller.timer);
      if (this.#callers.get(end) === caller) this.#callers.delete(end);
    });
  }

  /** Suspends the idle timer until the response has been sent. */
  #hold(socket: Socket, outgoing: ServerResponse, idleMs: number): void {
    const caller = this.#callers.get(otherEnd(socket));
    if (caller === undefined) return;
    clearTimeout(caller.timer);
    caller.requests++;
    outgoing.on("close", () => {
      if (--caller.requests > 0 || socket.destroyed) return;
      if (this.#isStopping) socket.destroySoon();
      else caller.timer = setTimeout(() => socket.destroy(), idleMs);
    });
  }
}

/** The error for an address that another process is listening on. */
export function addressTaken(
  address: { readonly hostname: string; readonly port: number },
): Deno.errors.AddrInUse {
  return new Deno.errors.AddrInUse(`${formatAddress(address)} is in use by another process`);
}

/** Identifies a connection, the same before and after the TLS handshake. */
function otherEnd({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress} ${remotePort}`;
}

/** Reads a body eagerly: TLS sockets have no backpressure, so only closing stops a sender. */
function bodyOf(incoming: IncomingMessage): ReadableStream<Uint8Array> {
  let bytes = 0;
  let isCancelled = false;
  return new ReadableStream({
    start(controller) {
      incoming.on("data", (chunk: Uint8Array) => {
        bytes += chunk.length;
        if (bytes > MAX_BODY_BYTES) incoming.destroy(new RangeError("the body is too large"));
        else if (!isCancelled) controller.enqueue(new Uint8Array(chunk));
      });
      incoming.on("end", () => {
        if (!isCancelled && bytes <= MAX_BODY_BYTES) controller.close();
      });
      incoming.on("error", (error) => controller.error(error));
    },
    cancel: () => void (isCancelled = true),
  });
}

async function reply(
  answer: Answer,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  isLast: () => boolean,
): Promise<void> {
  const gone = new AbortController();
  outgoing.on("close", () => gone.abort());
  const { method = "GET", url = "/", headers, socket } = incoming;
  const hasBody = method !== "GET" && method !== "HEAD";
  const origin = `${"encrypted" in socket ? "https" : "http"}://${headers.host ?? "localhost"}`;
  const requestBody = bodyOf(incoming);
  const target = URL.parse(url, origin);
  if (target === null || target.username !== "" || target.password !== "") {
    const message = "the Host header or the request target is malformed";
    outgoing.writeHead(400, { "content-type": "application/json" });
    outgoing.end(JSON.stringify({ code: "validation_error", message, request_id: null }));
    return;
  }
  const request = new Request(target, {
    method,
    headers: Object.entries(headers).flatMap(([name, value]) =>
      [value ?? []].flat().map((each): [string, string] => [name, each])
    ),
    signal: gone.signal,
    ...(hasBody ? { body: requestBody } : {}),
  });
  const response = await answer(request, { remoteAddr: { hostname: socket.remoteAddress ?? "" } });
  const body = Buffer.from(await response.arrayBuffer());
  outgoing.statusCode = response.status;
  for (const [name, value] of response.headers) outgoing.setHeader(name, value);
  if (isLast()) outgoing.setHeader("connection", "close");
  outgoing.end(body);
}
