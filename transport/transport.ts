// The interface that all engines implement. It deals in bytes, streams and connections, never in
// messages. All buffering is bounded: a reader that does not read blocks its peer, and a writer
// that cannot write waits.

/** The receiving half of a stream. */
export interface ReceiveStream {
  /**
   * Reads into `into` and resolves with a view of at least 1 byte, or with `null` at the peer's
   * clean end.
   *
   * Ownership of `into` is transferred: its buffer may be detached, so build further views from the
   * returned view's `buffer`. At a clean end the memory is not returned. Only one read at a time.
   *
   * @throws {TransportError} `stream_reset` (with `applicationCode`), `connection_lost`,
   * `connection_closed`, `stream_closed` (after `cancel`)
   */
  read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer> | null>;
  /** Asks the peer to stop sending (STOP_SENDING, code 0) and drops what has not been read. */
  cancel(): void;
}

/** The sending half of a stream. */
export interface SendStream {
  /**
   * Writes `bytes`; resolves when the engine has accepted them, subject to flow control and the
   * send buffer, which does not imply delivery. Do not modify `bytes` until then. Writes are
   * accepted in call order.
   *
   * @throws {TransportError} `stream_stopped` (peer cancelled reading), `connection_lost`,
   * `connection_closed`, `stream_closed` (after `finish`)
   */
  write(bytes: Uint8Array): Promise<void>;
  /** Sends a FIN after all earlier writes; resolves when the engine has accepted it. */
  finish(): Promise<void>;
  /**
   * Ends the stream at once. quiche and TCP send RESET_STREAM with `applicationCode`; the native
   * engine can only send a clean end (see `Transport.canReset`).
   */
  reset(applicationCode: number): void;
}

/** A bidirectional stream. */
export interface ByteStream extends ReceiveStream, SendStream {}

/** Why and how a connection ended. */
export interface CloseInfo {
  /** `local`: this side closed the connection; `peer`: the peer did; `lost`: timeout or failure. */
  readonly by: "local" | "peer" | "lost";
  /** Application close code; 0 where there is none. */
  readonly applicationCode: number;
  /** Reason text; empty where there is none. */
  readonly reason: string;
}

/** One connection. */
export interface Connection {
  /**
   * `true` over TCP, including WebSocket, where `read` never detaches the caller's buffer; absent
   * over QUIC.
   */
  readonly isTcp?: boolean;
  /** `true` if the engine ignores the window sizes in the options, as the native one does. */
  readonly hasFixedWindows?: boolean;
  /** Peer address as `host:port`. */
  readonly remoteAddress: string;
  /** The verified certificate that the peer presented, in DER; `null` where there is none. */
  readonly peerCertificate: Uint8Array | null;
  /** Resolves once when the connection has ended, and never rejects. */
  readonly closed: Promise<CloseInfo>;
  /**
   * Opens a bidirectional stream. Waits while the peer's stream limit is reached.
   * @throws {TransportError} `connection_lost`, `connection_closed`
   */
  openBidirectional(): Promise<ByteStream>;
  /** Opens a stream that only this side writes; as `openBidirectional`. */
  openUnidirectional(): Promise<SendStream>;
  /** The next bidirectional stream that the peer opened; `null` once the connection ended. */
  acceptBidirectional(): Promise<ByteStream | null>;
  /** The next one-way stream that the peer opened; `null` once the connection ended. */
  acceptUnidirectional(): Promise<ReceiveStream | null>;
  /** Closes the connection and all its streams (CONNECTION_CLOSE, application). Idempotent. */
  close(applicationCode?: number, reason?: string): void;
}

/** An incoming connection attempt; call exactly one of `accept` and `refuse`. */
export interface IncomingConnection {
  /** Completes the handshake. @throws {TransportError} `handshake_failed` */
  accept(): Promise<Connection>;
  /** Refuses the connection before the handshake (CONNECTION_REFUSED). */
  refuse(): void;
}

/** A listening socket. */
export interface Listener {
  /** Bound address as `host:port`. */
  readonly address: string;
  /** Bound port. */
  readonly port: number;
  /** The next incoming connection; `null` once the listener is closed. */
  accept(): Promise<IncomingConnection | null>;
  /**
   * Uses another certificate for new handshakes; open connections are unaffected. Optional for
   * custom transports; see {@link RenewableListener}. A TCP listener that requires client
   * certificates verifies them with `clientCa` from then on.
   * @throws {TransportError} `bad_certificate`: the previous one stays in use
   */
  renewCertificate?(cert: string, key: string, clientCa?: string): void;
  /** Stops accepting; established connections continue. Idempotent. */
  stopAccepting(): void;
  /** Closes the socket; connections still open end with `applicationCode` and `reason`. */
  close(applicationCode?: number, reason?: string): Promise<void>;
}

/** Settings common to clients and listeners. */
export interface CommonOptions {
  /** ALPN ids. Empty (the default) means none in Deno's QUIC, and `felix/1` in other engines. */
  readonly alpn?: readonly string[];
  /** Milliseconds between keep-alive packets; default 2000. */
  readonly keepAliveMs?: number;
  /** Milliseconds of silence after which the peer counts as dead; default 6000. */
  readonly idleTimeoutMs?: number;
  /** Bidirectional streams that the peer may have open at once; default 1024. */
  readonly maxBidirectionalStreams?: number;
  /** One-way streams that the peer may have open at once; default 1024. */
  readonly maxUnidirectionalStreams?: number;
  /** Receive window of a connection in bytes. The native engine does not support it. */
  readonly connectionWindowBytes?: number;
  /** Receive window of a stream in bytes. The native engine does not support it. */
  readonly streamWindowBytes?: number;
  /**
   * Size to which a stream's receive window grows while the window, and not the reader, limits the
   * stream. TCP and WebSocket only; by default windows do not grow.
   */
  readonly maxStreamWindowBytes?: number;
  /** Congestion control of the data that this side sends. QUIC only; default `cubic`. */
  readonly congestionControl?: "cubic" | "bbr";
  /** Bytes that may be queued for the socket before writes block. TCP only; default 512 KiB. */
  readonly sendWindowBytes?: number;
}

/** Settings of `listen`. */
export interface ListenOptions extends CommonOptions {
  /** Address to bind, an IP literal. */
  readonly hostname: string;
  /** Port; 0 takes any free one. */
  readonly port: number;
  /** Certificate chain in PEM. */
  readonly cert: string;
  /** Private key in PEM (PKCS #8). */
  readonly key: string;
  /** PEM CA that must have issued each client's certificate. Unsupported by the native engine. */
  readonly clientCa?: string;
  /**
   * IANA names of the TLS 1.3 cipher suites that clients may use; a handshake that negotiates
   * another one fails. Needs `canCheckCipherSuites`; other engines refuse it with `unsupported`.
   */
  readonly cipherSuites?: readonly string[];
  /** Makes a TCP listener accept WebSocket too. QUIC engines ignore it. */
  readonly webSocket?: {
    /** Origins of the pages that may connect; `http://localhost:*` stands for any port. */
    readonly origins: readonly string[];
    /** Also accepts `ws://` from loopback addresses. Ignored with `clientCa` or `cipherSuites`. */
    readonly plaintext?: boolean;
    /** IP addresses and CIDR ranges of proxies whose `X-Forwarded-For` sets `remoteAddress`. */
    readonly trustedProxies?: readonly string[];
    /** Called with the origin of each request that is refused because its origin is not allowed. */
    readonly onRefusedOrigin?: (origin: string) => void;
  };
  /**
   * With `webSocket`: an HTTP server for the connections whose first request is for a path below
   * `prefix`.
   */
  readonly http?: { readonly prefix: string; serve(connection: HttpConnection): void };
}

/**
 * A connection that a listener has handed to an HTTP server. Its `accept` stays pending until it
 * becomes a WebSocket, or rejects with `connection_closed`.
 */
export interface HttpConnection {
  /** A paused `Socket` of `node:net` or `node:tls`, whose errors the listener handles. */
  readonly socket: unknown;
  /** The bytes that the listener has already read from the socket. */
  readonly received: Uint8Array;
  /** Whether the connection comes from one of `trustedProxies`. */
  readonly isProxy: boolean;
  /** The client's IP address for a request with this `X-Forwarded-For` header. */
  clientOf(forwardedFor: string | undefined): string;
  /** Whether a page of this origin may use the listener; calls `onRefusedOrigin` if not. */
  admitsOrigin(origin: string): boolean;
  /**
   * Hands the socket back to the listener for a WebSocket upgrade, which a proxy may send on a
   * reused connection.
   */
  upgrade(startLine: string, fields: ReadonlyMap<string, string>, rest: Uint8Array): void;
}

/** Settings of `connect`. */
export interface ConnectOptions extends CommonOptions {
  /** Host name or IP literal to dial. */
  readonly hostname: string;
  /** Port to dial. */
  readonly port: number;
  /** IP address of this machine to dial from; default any. */
  readonly localHostname?: string;
  /** Name checked against the server's certificate; default `hostname`. */
  readonly serverName?: string;
  /** Root certificates in PEM. */
  readonly caCerts?: readonly string[];
  /** Client certificate to present. */
  readonly clientCertificate?: { readonly cert: string; readonly key: string };
  /** WebSocket only: the URL's path (default `/`), and whether to use `ws://`, without TLS. */
  readonly webSocket?: { readonly path?: string; readonly plaintext?: boolean };
  /** Milliseconds for the handshake; default 5000. */
  readonly handshakeTimeoutMs?: number;
  /** Aborts the handshake. */
  readonly signal?: AbortSignal;
}

/** A transport engine: QUIC itself, or QUIC-style streams over TCP or WebSocket. */
export interface Transport {
  /** Which engine this is. */
  readonly name: "native" | "quiche" | "tcp" | "websocket";
  /** Whether `SendStream.reset` reaches the peer as a reset. */
  readonly canReset: boolean;
  /** Whether `ListenOptions.clientCa` and window sizes are honoured. */
  readonly canVerifyClients: boolean;
  /** Whether `ListenOptions.cipherSuites` is enforced; absent: it is not. */
  readonly canCheckCipherSuites?: boolean;
  /**
   * Binds a socket and listens on it.
   * @throws {TransportError} `bind_failed`, `bad_certificate`, `unsupported`
   */
  listen(options: ListenOptions): Promise<Listener>;
  /**
   * Dials and completes the handshake. The server's certificate is always verified.
   * @throws {TransportError} `dial_failed` (no such host, or aborted by `signal`),
   * `bad_certificate` (the client certificate), `bind_failed` (`localHostname`),
   * `handshake_failed`, `timeout`, `unsupported`
   */
  connect(options: ConnectOptions): Promise<Connection>;
}

/** A listener that can replace its certificate while it runs. */
export interface RenewableListener extends Listener {
  /** Uses this certificate for new handshakes. @throws {TransportError} `bad_certificate` */
  renewCertificate(cert: string, key: string): void;
}

/** A transport whose listeners can replace their certificate. Every built-in engine is one. */
export interface RenewableTransport extends Transport {
  /** Binds and listens; fails like {@link Transport.listen}. */
  listen(options: ListenOptions): Promise<RenewableListener>;
}

/** An engine that runs QUIC itself, over UDP. */
export interface QuicTransport extends Transport {
  /** Which QUIC engine this is. */
  readonly name: "native" | "quiche";
}

/** Stable codes of `TransportError`. */
export type TransportErrorCode =
  | "bad_certificate"
  | "bind_failed"
  | "connection_closed"
  | "connection_lost"
  | "dial_failed"
  | "handshake_failed"
  | "stream_closed"
  | "stream_reset"
  | "stream_stopped"
  | "timeout"
  | "unsupported";

/** Any failure of this package. Test `code`, which is stable, not `message`. */
export class TransportError extends Error {
  /** Always `TransportError`. */
  override readonly name = "TransportError";
  /** Created by the engines; `options.cause` is the underlying error. */
  constructor(
    /** Stable error code. */
    readonly code: TransportErrorCode,
    message: string,
    /** Code that the peer sent with a reset, stop or close; 0 where there is none. */
    readonly applicationCode = 0,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}
