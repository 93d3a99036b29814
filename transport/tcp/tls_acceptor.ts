// What every TCP listener does before it serves a connection: bind, TLS and the check of the peer.
// A connection costs no cryptography until its listener asks for it, and has 5 s from its arrival
// to complete all handshakes (T8).

import { type AddressInfo, createServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, type TLSSocket } from "node:tls";
import { formatAddress } from "../address.ts";
import { DEFAULT_HANDSHAKE_TIMEOUT_MS } from "../defaults.ts";
import { messageOf } from "../ended.ts";
import { TransportError } from "../transport.ts";
import { checkCertificate, MIN_TLS_VERSION } from "./tls_options.ts";

/**
 * The end of a handshake's time is a timer of its own. If this process has stalled meanwhile, it
 * then still reads what the peer sent in time.
 */
const LAST_CHANCE_MS = 250;

/** What a listener requires of its clients. */
export interface PeerRequirements {
  /** CA in PEM that must have issued the clients' certificates. */
  readonly clientCa?: string | undefined;
  /** The allowed cipher suites, by their standard names. */
  readonly cipherSuites?: readonly string[] | undefined;
}

/** A socket between its arrival and the end of its handshakes. */
export interface Arrival {
  readonly key: string;
  /** The TCP socket, replaced by the TLS socket after the TLS handshake. */
  socket: Socket;
  deadline?: ReturnType<typeof setTimeout>;
  /** Called once if the socket is closed before `finish`. */
  onFailed?: (reason: string) => void;
  onSecure?: (socket: TLSSocket) => void;
}

/** A listening socket and its arrivals. */
export class TlsAcceptor {
  readonly #server: Server = createServer({ pauseOnConnect: true, noDelay: true });
  readonly #arrivals = new Map<string, Arrival>();
  /** A TLS server that does not listen itself; `secure` hands sockets to it. */
  #tls: Server | undefined;

  constructor(onArrival: (arrival: Arrival) => void) {
    this.#server.on("connection", (socket) => onArrival(this.#track(socket)));
  }

  /** Binds and returns the port. @throws {TransportError} `bind_failed` */
  async listen(host: string, port: number): Promise<number> {
    try {
      // Leave the error handler installed: a failed `accept` (no descriptors left) must not crash
      // the process.
      await new Promise<void>((resolve, reject) => {
        this.#server.on("error", reject).listen({ host, port }, resolve);
      });
    } catch (cause) {
      const message = `TCP ${formatAddress(host, port)}: ${messageOf(cause)}`;
      throw new TransportError("bind_failed", message, 0, { cause });
    }
    return (this.#server.address() as AddressInfo).port;
  }

  /** Sets the terms of future TLS handshakes. @throws {TransportError} `bad_certificate` */
  configure(cert: string, key: string, required: PeerRequirements, alpn?: string[]): void {
    const { clientCa: ca } = required;
    if (ca !== undefined) checkCertificate(ca);
    checkCertificate(cert, key);
    this.#tls = createTlsServer({
      cert,
      key,
      minVersion: MIN_TLS_VERSION,
      ...alpn && { ALPNProtocols: alpn },
      ...(ca === undefined ? {} : { ca, requestCert: true, rejectUnauthorized: true }),
    }, (socket) => {
      socket.on("error", () => socket.destroy());
      const arrival = this.#arrivals.get(connectionKey(socket));
      if (arrival === undefined) {
        socket.destroy();
        return;
      }
      arrival.socket = socket;
      const refusal = refusalOfPeer(socket, required);
      if (refusal === null) arrival.onSecure!(socket);
      else this.fail(arrival, refusal);
    }).on("tlsClientError", (error, socket) => {
      const arrival = this.#arrivals.get(connectionKey(socket));
      socket.destroy();
      if (arrival !== undefined) this.fail(arrival, error.message);
    });
  }

  /** Starts the TLS handshake; calls `onSecure` if it succeeds and the peer is acceptable. */
  secure(arrival: Arrival, onSecure: (socket: TLSSocket) => void): void {
    arrival.onSecure = onSecure;
    this.#tls!.emit("connection", arrival.socket);
  }

  /** Gives the arrival the full time for a handshake from now on. */
  startDeadline(arrival: Arrival): void {
    const reason = `no handshake within ${DEFAULT_HANDSHAKE_TIMEOUT_MS} ms`;
    arrival.deadline = setTimeout(() => {
      arrival.deadline = setTimeout(() => this.fail(arrival, reason), LAST_CHANCE_MS);
    }, DEFAULT_HANDSHAKE_TIMEOUT_MS - LAST_CHANCE_MS);
  }

  /** Hands the socket over to the caller; returns whether it was still an arrival. */
  finish(arrival: Arrival): boolean {
    clearTimeout(arrival.deadline);
    return this.#arrivals.get(arrival.key) === arrival && this.#arrivals.delete(arrival.key);
  }

  /** Closes the socket, unless the arrival has finished. */
  fail(arrival: Arrival, reason: string): void {
    if (!this.finish(arrival)) return;
    arrival.socket.destroy();
    arrival.onFailed?.(reason);
  }

  /** Closes the listening socket. Handshakes in progress continue. */
  stopAccepting(): void {
    if (this.#server.listening) this.#server.close();
  }

  /** Stops accepting and aborts the handshakes in progress. */
  close(): void {
    this.stopAccepting();
    for (const arrival of this.#arrivals.values()) this.fail(arrival, "the listener is closed");
  }

  #track(socket: Socket): Arrival {
    const arrival: Arrival = { key: connectionKey(socket), socket };
    // The kernel reuses addresses and ports only after a connection has ended, but the runtime
    // sometimes fails to report a reset.
    const stale = this.#arrivals.get(arrival.key);
    if (stale !== undefined) this.fail(stale, "the connection was replaced");
    this.#arrivals.set(arrival.key, arrival);
    this.startDeadline(arrival);
    socket.on("error", (error) => this.fail(arrival, error.message));
    socket.on("close", () => this.fail(arrival, "the connection closed during the handshake"));
    return arrival;
  }
}

/** The reason to refuse a client after its TLS handshake; `null` if it is acceptable. */
function refusalOfPeer(
  socket: TLSSocket,
  { clientCa, cipherSuites }: PeerRequirements,
): string | null {
  // Deno reports every resumed session as authorized, whichever listener issued its ticket (T7).
  if (clientCa !== undefined && (!socket.authorized || socket.isSessionReused())) {
    return "the client certificate was not verified";
  }
  if (cipherSuites === undefined) return null;
  // Deno ignores the `ciphers` option for TLS 1.3, so check the negotiated suite instead.
  const suite = socket.getCipher()?.standardName;
  return cipherSuites.includes(suite ?? "") ? null : `the cipher suite ${suite} is not allowed`;
}

/** Identifies a connection: `node:tls` has no public link from a TLS socket to its TCP socket. */
function connectionKey(socket: Socket): string {
  return `${socket.localAddress} ${socket.remoteAddress} ${socket.remotePort}`;
}
