// A listening TCP socket. A new connection costs no cryptography until the application accepts it,
// at most 256 wait for that, and each has 5 s from its arrival to complete the handshake (T8).

import { Buffer } from "node:buffer";
import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import {
  createServer as createTlsServer,
  type Server as TlsServer,
  type TLSSocket,
} from "node:tls";
import { formatAddress, isLoopback } from "../address.ts";
import { DEFAULT_HANDSHAKE_TIMEOUT_MS, DEFAULT_IDLE_TIMEOUT_MS } from "../defaults.ts";
import { messageOf } from "../ended.ts";
import { TransportError } from "../transport.ts";
import type {
  Connection,
  HttpConnection,
  IncomingConnection,
  ListenOptions,
  RenewableListener,
} from "../transport.ts";
import { TrustedProxies } from "../websocket/forwarded_for.ts";
import { WebSocketFraming } from "../websocket/framing.ts";
import { subprotocolsOf } from "../websocket/target.ts";
import {
  answerUpgrade,
  HTTP_ALPN,
  isUpgrade,
  matchesOrigin,
  readHead,
} from "../websocket/upgrade.ts";
import type { HttpHead } from "../websocket/upgrade.ts";
import { type Handshake, TcpConnection } from "./tcp_connection.ts";
import {
  checkCertificate,
  connectionKey,
  MIN_TLS_VERSION,
  protocolsOf,
  refusalOfPeer,
} from "./tls_options.ts";

const MAX_WAITING = 256;
/** First byte of every TLS connection (RFC 8446 §5.1). */
const TLS_HANDSHAKE = 22;

/** A socket between its arrival and the end of its handshake. */
interface Arrival {
  readonly key: string;
  /** The TCP socket, replaced by the TLS socket after the TLS handshake. */
  socket: Socket;
  deadline: ReturnType<typeof setTimeout>;
  /**
   * Whether the socket was handed to an HTTP server, so that its close is not a handshake failure.
   */
  isHttp?: boolean;
  outcome?: { resolve(connection: Connection): void; reject(error: TransportError): void };
}

export class TcpListener implements RenewableListener {
  address = "";
  port = 0;
  #options: ListenOptions;
  readonly #server: Server = createServer({ pauseOnConnect: true, noDelay: true });
  /** A TLS server that does not listen itself; accepted sockets are handed to it. */
  #tls!: TlsServer;
  readonly #arrivals = new Map<string, Arrival>();
  /** New sockets that `accept` has not returned yet. */
  readonly #waiting = new Set<Arrival>();
  readonly #acceptors: ((incoming: IncomingConnection | null) => void)[] = [];
  readonly #connections = new Set<Connection>();
  readonly #proxies: TrustedProxies | undefined;
  #isStopped = false;

  /** Binds and listens. @throws {TransportError} `bad_certificate`, `bind_failed` */
  static async listen(options: ListenOptions): Promise<TcpListener> {
    const listener = new TcpListener(options);
    const server = listener.#server;
    const { hostname: host, port } = options;
    try {
      // Leave the error handler installed: a failed `accept` (no descriptors left) must not crash
      // the process.
      await new Promise<void>((resolve, reject) => {
        server.on("error", reject).listen({ host, port }, resolve);
      });
    } catch (cause) {
      const message = `TCP ${formatAddress(host, port)}: ${messageOf(cause)}`;
      throw new TransportError("bind_failed", message, 0, { cause });
    }
    listener.port = (server.address() as AddressInfo).port;
    listener.address = formatAddress(host, listener.port);
    return listener;
  }

  private constructor(options: ListenOptions) {
    this.#options = options;
    const proxies = options.webSocket?.trustedProxies;
    this.#proxies = proxies?.length ? new TrustedProxies(proxies) : undefined;
    if (options.clientCa !== undefined) checkCertificate(options.clientCa);
    this.renewCertificate(options.cert, options.key);
    this.#server.on("connection", (socket) => this.#onArrival(socket));
  }

  accept(): Promise<IncomingConnection | null> {
    if (this.#isStopped) return Promise.resolve(null);
    const [arrival] = this.#waiting;
    if (arrival === undefined) return new Promise((resolve) => this.#acceptors.push(resolve));
    this.#waiting.delete(arrival);
    return Promise.resolve(this.#incoming(arrival));
  }

  renewCertificate(cert: string, key: string, clientCa?: string): void {
    checkCertificate(cert, key);
    if (clientCa !== undefined && this.#options.clientCa !== undefined) {
      checkCertificate(clientCa);
      this.#options = { ...this.#options, clientCa };
    }
    const { clientCa: ca, webSocket } = this.#options;
    this.#tls = createTlsServer({
      cert,
      key,
      minVersion: MIN_TLS_VERSION,
      ALPNProtocols: [...protocolsOf(this.#options), ...(webSocket ? [HTTP_ALPN] : [])],
      ...(ca === undefined ? {} : { ca, requestCert: true, rejectUnauthorized: true }),
    }, (socket) => this.#onSecure(socket));
    this.#tls.on("tlsClientError", (error, socket) => {
      const arrival = this.#arrivals.get(connectionKey(socket));
      socket.destroy();
      if (arrival !== undefined) this.#fail(arrival, error.message);
    });
  }

  stopAccepting(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#server.close();
    for (const arrival of this.#waiting) this.#fail(arrival, "the listener is closed");
    for (const resolve of this.#acceptors.splice(0)) resolve(null);
  }

  async close(applicationCode = 0, reason = ""): Promise<void> {
    this.stopAccepting();
    for (const arrival of this.#arrivals.values()) this.#fail(arrival, "the listener is closed");
    for (const connection of this.#connections) connection.close(applicationCode, reason);
    await Promise.all([...this.#connections].map((connection) => connection.closed));
  }

  #onArrival(socket: Socket): void {
    const key = connectionKey(socket);
    // The kernel reuses addresses and ports only after a connection has ended, but the runtime
    // sometimes fails to report a reset.
    const stale = this.#arrivals.get(key);
    if (stale !== undefined) this.#fail(stale, "the connection was replaced");
    if (this.#waiting.size >= MAX_WAITING) return void socket.destroy();
    const arrival: Arrival = { key, socket, deadline: this.#deadlineOf(key) };
    this.#arrivals.set(key, arrival);
    socket.on("error", (error) => this.#fail(arrival, error.message));
    socket.on("close", () => this.#fail(arrival, "the connection closed during the handshake"));
    const acceptor = this.#acceptors.shift();
    if (acceptor === undefined) this.#waiting.add(arrival);
    else acceptor(this.#incoming(arrival));
  }

  #deadlineOf(key: string): Arrival["deadline"] {
    return setTimeout(() => {
      const arrival = this.#arrivals.get(key);
      if (arrival) this.#fail(arrival, `no handshake within ${DEFAULT_HANDSHAKE_TIMEOUT_MS} ms`);
    }, DEFAULT_HANDSHAKE_TIMEOUT_MS);
  }

  #incoming(arrival: Arrival): IncomingConnection {
    return {
      refuse: () => this.#fail(arrival, "refused"),
      accept: () =>
        new Promise((resolve, reject) => {
          if (arrival.socket.destroyed) {
            return reject(new TransportError("handshake_failed", "the connection is closed"));
          }
          arrival.outcome = { resolve, reject };
          this.#startHandshake(arrival);
        }),
    };
  }

  #startHandshake(arrival: Arrival): void {
    const { socket } = arrival;
    const { webSocket, clientCa, cipherSuites } = this.#options;
    const needsTls = clientCa !== undefined || cipherSuites !== undefined;
    if (!webSocket?.plaintext || needsTls || !isLoopback(socket.remoteAddress ?? "")) {
      return void this.#tls.emit("connection", socket);
    }
    socket.once("data", (first: Uint8Array) => {
      socket.pause().unshift(first);
      if (first[0] === TLS_HANDSHAKE) this.#tls.emit("connection", socket);
      else this.#readRequest(arrival);
    }).resume();
  }

  #onSecure(socket: TLSSocket): void {
    socket.on("error", () => socket.destroy());
    const arrival = this.#arrivals.get(connectionKey(socket));
    if (arrival === undefined) return void socket.destroy();
    arrival.socket = socket;
    const refusal = refusalOfPeer(socket, this.#options);
    if (refusal !== null) return this.#fail(arrival, refusal);
    // Treat a client without an ALPN id as HTTP, since proxies such as nginx offer none.
    if (socket.alpnProtocol && socket.alpnProtocol !== HTTP_ALPN) this.#establish(arrival);
    else if (this.#options.webSocket !== undefined) this.#readRequest(arrival);
    else this.#fail(arrival, "the client offered no ALPN id");
  }

  #readRequest(arrival: Arrival): void {
    const { socket } = arrival;
    const { http } = this.#options;
    const onEnd = () => this.#fail(arrival, "the connection closed during the handshake");
    socket.on("end", onEnd);
    readHead(socket, (head, rest, raw) => {
      const target = Buffer.from(raw.subarray(0, 64)).toString("latin1").split(" ")[1];
      const isHttp = http && target?.startsWith(http.prefix) && !(head && isUpgrade(head));
      if (!isHttp) return this.#upgrade(arrival, head, rest);
      socket.off("end", onEnd);
      http.serve(this.#handOver(arrival, Buffer.concat([raw, rest])));
    });
  }

  #handOver(arrival: Arrival, received: Uint8Array): HttpConnection {
    const { origins, onRefusedOrigin } = this.#options.webSocket!;
    const peer = arrival.socket.remoteAddress ?? "";
    clearTimeout(arrival.deadline);
    arrival.isHttp = true;
    return {
      socket: arrival.socket.pause(),
      received,
      isProxy: this.#proxies?.has(peer) ?? false,
      clientOf: (forwardedFor) => this.#proxies?.clientOf(peer, forwardedFor) ?? peer,
      admitsOrigin(origin): boolean {
        const isListed = origins.some((listed) => matchesOrigin(listed, origin));
        if (!isListed) onRefusedOrigin?.(origin);
        return isListed;
      },
      upgrade: (startLine, fields, rest) => {
        arrival.isHttp = false;
        arrival.deadline = this.#deadlineOf(arrival.key);
        this.#upgrade(arrival, { startLine, fields }, rest);
      },
    };
  }

  #upgrade(arrival: Arrival, head: HttpHead | null, rest: Uint8Array): void {
    const { socket } = arrival;
    const { origins, onRefusedOrigin } = this.#options.webSocket!;
    const { response, refusal, refusedOrigin } = answerUpgrade(
      head,
      subprotocolsOf(this.#options),
      origins,
    );
    if (refusedOrigin !== undefined) onRefusedOrigin?.(refusedOrigin);
    if (refusal !== undefined) return void socket.end(response, () => this.#fail(arrival, refusal));
    socket.write(response);
    const forwardedFor = head?.fields.get("x-forwarded-for");
    const client = this.#proxies?.clientOf(socket.remoteAddress ?? "", forwardedFor);
    this.#establish(arrival, new WebSocketFraming("server"), client).receive(rest);
  }

  #establish(arrival: Arrival, framing?: WebSocketFraming, client?: string): TcpConnection {
    const handshake: Handshake = {
      onFailed: (reason) => this.#fail(arrival, reason),
      onEstablished: (connection) => {
        this.#forget(arrival);
        this.#connections.add(connection);
        void connection.closed.then(() => this.#connections.delete(connection));
        arrival.outcome?.resolve(connection);
      },
    };
    // Ping less often: with thousands of WebSocket clients, frequent pings would be most of the
    // load.
    const keepAliveMs = Math.ceil((this.#options.idleTimeoutMs ?? DEFAULT_IDLE_TIMEOUT_MS) / 3);
    const options = framing === undefined ? this.#options : { ...this.#options, keepAliveMs };
    return new TcpConnection(arrival.socket, "server", options, handshake, framing, client);
  }

  #fail(arrival: Arrival, reason: string): void {
    if (this.#arrivals.get(arrival.key) !== arrival) return;
    this.#forget(arrival);
    arrival.socket.destroy();
    const code = arrival.isHttp ? "connection_closed" : "handshake_failed";
    arrival.outcome?.reject(new TransportError(code, reason));
  }

  #forget(arrival: Arrival): void {
    clearTimeout(arrival.deadline);
    this.#arrivals.delete(arrival.key);
    this.#waiting.delete(arrival);
  }
}
