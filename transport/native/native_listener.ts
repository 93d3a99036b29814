// A listening socket of Deno's built-in QUIC. It reads a peer's address only after accepting: an
// earlier read makes Deno's `accept()` fail. Our `accept` never rejects, and returns `null` once
// accepting stops, although Deno's call stays pending until the socket closes.

import { messageOf } from "../ended.ts";
import { formatAddress } from "../address.ts";
import {
  type Connection,
  type IncomingConnection,
  type RenewableListener,
  TransportError,
} from "../transport.ts";
import { NativeConnection } from "./native_connection.ts";

/** Milliseconds for CONNECTION_CLOSE packets to leave before `close` lets a process exit. */
const CLOSE_GRACE_MS = 20;

/** Starts listening with a certificate, which the endpoint presents to new connections. */
type Listen = (cert: string, key: string) => Deno.QuicListener;

export class NativeListener implements RenewableListener {
  readonly address: string;
  readonly port: number;
  readonly #endpoint: Deno.QuicEndpoint;
  readonly #listen: Listen;
  /**
   * One listener per certificate. Connections arrive at the first, but all must stay referenced so
   * that they are not garbage-collected.
   */
  readonly #listeners: Deno.QuicListener[] = [];
  readonly #connections = new Set<Connection>();
  readonly #waiting = new Set<(incoming: IncomingConnection | null) => void>();
  #stopped = false;
  #closing: Promise<void> | null = null;

  /** @throws {TransportError} `bad_certificate` */
  constructor(endpoint: Deno.QuicEndpoint, listen: Listen, cert: string, key: string) {
    this.#endpoint = endpoint;
    this.#listen = listen;
    this.#present(cert, key);
    const { hostname, port } = endpoint.addr;
    this.address = formatAddress(hostname, port);
    this.port = port;
  }

  accept(): Promise<IncomingConnection | null> {
    if (this.#stopped) return Promise.resolve(null);
    return new Promise((resolve) => {
      this.#waiting.add(resolve);
      this.#listeners[0]!.incoming().then(
        (incoming) => {
          if (!this.#waiting.delete(resolve)) return incoming.refuse(); // the listener has stopped
          resolve({
            accept: () => this.#complete(incoming),
            refuse: () => refuse(incoming),
          });
        },
        () => {
          this.#waiting.delete(resolve);
          resolve(null);
        },
      );
    });
  }

  renewCertificate(cert: string, key: string): void {
    if (!this.#stopped) this.#present(cert, key);
  }

  stopAccepting(): void {
    if (this.#stopped) return;
    this.#stopped = true;
    for (const listener of this.#listeners) listener.stop();
    for (const resolve of this.#waiting) resolve(null);
    this.#waiting.clear();
  }

  close(applicationCode = 0, reason = ""): Promise<void> {
    this.#closing ??= this.#close(applicationCode, reason);
    return this.#closing;
  }

  #present(cert: string, key: string): void {
    try {
      this.#listeners.push(this.#listen(cert, key));
    } catch (error) {
      throw new TransportError("bad_certificate", messageOf(error), 0, { cause: error });
    }
  }

  async #close(applicationCode: number, reason: string): Promise<void> {
    this.stopAccepting();
    const open = [...this.#connections];
    for (const connection of open) connection.close(applicationCode, reason);
    this.#endpoint.close({ closeCode: applicationCode, reason });
    await Promise.all(open.map((connection) => connection.closed));
    await new Promise((resolve) => setTimeout(resolve, CLOSE_GRACE_MS));
  }

  async #complete(incoming: Deno.QuicIncoming): Promise<Connection> {
    let quic: Deno.QuicConn;
    try {
      quic = await incoming.accept();
    } catch (error) {
      throw new TransportError("handshake_failed", messageOf(error), 0, { cause: error });
    }
    const connection = new NativeConnection(quic);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    return connection;
  }
}

function refuse(incoming: Deno.QuicIncoming): void {
  try {
    incoming.refuse();
  } catch {
    // The connection was already accepted or refused, or the socket is closed.
  }
}
