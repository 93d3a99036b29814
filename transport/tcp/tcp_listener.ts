// A listening TCP socket. A new connection costs no cryptography until the application accepts it,
// at most 256 wait for that, and each has 5 s from its arrival to complete the handshake (T8).

import { Buffer } from "node:buffer";
import type { TLSSocket } from "node:tls";
import { formatAddress, isLoopback } from "../address.ts";
import { DEFAULT_IDLE_TIMEOUT_MS } from "../defaults.ts";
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
import { type Arrival as Accepted, TlsAcceptor } from "./tls_acceptor.ts";
import { protocolsOf } from "./tls_options.ts";

const MAX_WAITING = 256;
/** First byte of every TLS connection (RFC 8446 §5.1). */
const TLS_HANDSHAKE = 22;

interface Arrival extends Accepted {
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
  readonly #acceptor = new TlsAcceptor((arrival) => this.#onArrival(arrival));
  /** New sockets that `accept` has not returned yet. */
  readonly #waiting = new Set<Arrival>();
  readonly #pendingAccepts: ((incoming: IncomingConnection | null) => void)[] = [];
  readonly #connections = new Set<Connection>();
  readonly #proxies: TrustedProxies | undefined;
  #isStopped = false;

  /** Binds and listens. @throws {TransportError} `bad_certificate`, `bind_failed` */
  static async listen(options: ListenOptions): Promise<TcpListener> {
    const listener = new TcpListener(options);
    listener.port = await listener.#acceptor.listen(options.hostname, options.port);
    listener.address = formatAddress(options.hostname, listener.port);
    return listener;
  }

  private constructor(options: ListenOptions) {
    this.#options = options;
    const proxies = options.webSocket?.trustedProxies;
    this.#proxies = proxies?.length ? new TrustedProxies(proxies) : undefined;
    this.renewCertificate(options.cert, options.key);
  }

  accept(): Promise<IncomingConnection | null> {
    if (this.#isStopped) return Promise.resolve(null);
    const [arrival] = this.#waiting;
    if (arrival === undefined) return new Promise((resolve) => this.#pendingAccepts.push(resolve));
    this.#waiting.delete(arrival);
    return Promise.resolve(this.#incoming(arrival));
  }

  renewCertificate(cert: string, key: string, clientCa?: string): void {
    const isRenewed = clientCa !== undefined && this.#options.clientCa !== undefined;
    const options = isRenewed ? { ...this.#options, clientCa } : this.#options;
    const alpn = [...protocolsOf(options), ...(options.webSocket ? [HTTP_ALPN] : [])];
    this.#acceptor.configure(cert, key, options, alpn);
    this.#options = options;
  }

  stopAccepting(): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.#acceptor.stopAccepting();
    for (const arrival of this.#waiting) this.#acceptor.fail(arrival, "the listener is closed");
    for (const resolve of this.#pendingAccepts.splice(0)) resolve(null);
  }

  async close(applicationCode = 0, reason = ""): Promise<void> {
    this.stopAccepting();
    this.#acceptor.close();
    for (const connection of this.#connections) connection.close(applicationCode, reason);
    await Promise.all([...this.#connections].map((connection) => connection.closed));
  }

  #onArrival(arrival: Arrival): void {
    if (this.#waiting.size >= MAX_WAITING) {
      return this.#acceptor.fail(arrival, "too many connections");
    }
    arrival.onFailed = (reason) => {
      this.#waiting.delete(arrival);
      const code = arrival.isHttp ? "connection_closed" : "handshake_failed";
      arrival.outcome?.reject(new TransportError(code, reason));
    };
    const resolve = this.#pendingAccepts.shift();
    if (resolve === undefined) this.#waiting.add(arrival);
    else resolve(this.#incoming(arrival));
  }

  #incoming(arrival: Arrival): IncomingConnection {
    return {
      refuse: () => this.#acceptor.fail(arrival, "refused"),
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
    const secure = () => this.#acceptor.secure(arrival, (tls) => this.#onSecure(arrival, tls));
    if (!webSocket?.plaintext || needsTls || !isLoopback(socket.remoteAddress ?? "")) {
      return secure();
    }
    socket.once("data", (first: Uint8Array) => {
      socket.pause().unshift(first);
      if (first[0] === TLS_HANDSHAKE) secure();
      else this.#readRequest(arrival);
    }).resume();
  }

  #onSecure(arrival: Arrival, socket: TLSSocket): void {
    // Treat a client without an ALPN id as HTTP, since proxies such as nginx offer none.
    if (socket.alpnProtocol && socket.alpnProtocol !== HTTP_ALPN) this.#establish(arrival);
    else if (this.#options.webSocket !== undefined) this.#readRequest(arrival);
    else this.#acceptor.fail(arrival, "the client offered no ALPN id");
  }

  #readRequest(arrival: Arrival): void {
    const { socket } = arrival;
    const { http } = this.#options;
    const onEnd = () => this.#acceptor.fail(arrival, "the connection closed during the handshake");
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
        this.#acceptor.startDeadline(arrival);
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
    if (refusal !== undefined) {
      socket.end(response, () => this.#acceptor.fail(arrival, refusal));
      return;
    }
    socket.write(response);
    const forwardedFor = head?.fields.get("x-forwarded-for");
    const client = this.#proxies?.clientOf(socket.remoteAddress ?? "", forwardedFor);
    this.#establish(arrival, new WebSocketFraming("server"), client).receive(rest);
  }

  #establish(arrival: Arrival, framing?: WebSocketFraming, client?: string): TcpConnection {
    const handshake: Handshake = {
      onFailed: (reason) => this.#acceptor.fail(arrival, reason),
      onEstablished: (connection) => {
        this.#acceptor.finish(arrival);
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
}
