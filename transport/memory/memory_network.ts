// An in-memory engine for simulations, which stands in for the native one. Time, latency and loss
// come from its hosts. There is no TLS: certificates, server names and ALPN are ignored.

import { connectionSettings, DEFAULT_HANDSHAKE_TIMEOUT_MS } from "../defaults.ts";
import { TransportError } from "../transport.ts";
import type {
  Connection,
  ConnectOptions,
  IncomingConnection,
  Listener,
  ListenOptions,
  Transport,
  TransportErrorCode,
} from "../transport.ts";
import { Inbox } from "../inbox.ts";
import { type Endpoint, MemoryConnection, type MemoryHost } from "./memory_connection.ts";

/** The first probe timeout of a handshake (RFC 9002 §6.2.2); it doubles with each attempt. */
const FIRST_RETRY_MS = 1000;

interface Socket extends Endpoint {
  readonly incoming: Inbox<IncomingConnection>;
  readonly connections: Set<MemoryConnection>;
}

/** A simulated network of hosts that reach each other by IP address and port. */
export class MemoryNetwork {
  readonly #sockets = new Map<string, Socket>();
  #nextPort = 10_000;

  /** Creates the transport with which `host` listens and connects. */
  transport(host: MemoryHost): Transport {
    return {
      name: "native",
      canReset: false,
      canVerifyClients: false,
      listen: (options) => Promise.try(() => this.#listen(host, options)),
      connect: (options) => this.#connect(host, options),
    };
  }

  /** Frees the ports of a host that has died. Its peers notice only through their idle timeouts. */
  release(host: MemoryHost): void {
    for (const [address, socket] of this.#sockets) {
      if (socket.host === host) this.#sockets.delete(address);
    }
  }

  /** Breaks the connections that `host` has opened, as a proxy or firewall does that drops them. */
  reset(host: MemoryHost): void {
    for (const { connections } of this.#sockets.values()) {
      for (const connection of connections) if (connection.remoteHost === host) connection.reset();
    }
  }

  /** The bytes that `host` has written to the connections that it accepted, and not yet sent. */
  unsentBytes(host: MemoryHost): number {
    let total = 0;
    for (const socket of this.#sockets.values()) {
      if (socket.host !== host) continue;
      for (const connection of socket.connections) total += connection.unsentBytes;
    }
    return total;
  }

  #listen(host: MemoryHost, options: ListenOptions): Listener {
    const port = options.port || this.#nextPort++;
    const address = `${host.address}:${port}`;
    if (this.#sockets.has(address)) throw new TransportError("bind_failed", `${address} is in use`);
    const incoming = new Inbox<IncomingConnection>();
    const connections = new Set<MemoryConnection>();
    const socket = { host, port, settings: connectionSettings(options), incoming, connections };
    this.#sockets.set(address, socket);
    return {
      address,
      port,
      accept: () => incoming.take(),
      renewCertificate: () => {},
      stopAccepting: () => incoming.close(),
      close: (applicationCode, reason) => {
        incoming.close();
        for (const connection of connections) connection.close(applicationCode, reason);
        if (this.#sockets.get(address) === socket) this.#sockets.delete(address);
        return Promise.resolve();
      },
    };
  }

  #connect(host: MemoryHost, options: ConnectOptions): Promise<Connection> {
    const { signal, handshakeTimeoutMs = DEFAULT_HANDSHAKE_TIMEOUT_MS } = options;
    const address = `${options.hostname}:${options.port}`;
    const client = { host, port: this.#nextPort++, settings: connectionSettings(options) };
    const { promise, resolve, reject } = Promise.withResolvers<Connection>();
    let isSettled = false;
    const fail = (code: TransportErrorCode, why: string): void => {
      if (!isSettled) reject(new TransportError(code, `${address}: the handshake ${why}`));
      isSettled = true;
    };
    const incomingAt = (socket: Socket): IncomingConnection => ({
      accept: () => {
        const [near, far] = MemoryConnection.pair(client, socket);
        socket.connections.add(far);
        return new Promise((accepted, failed) => {
          far.send(() => {
            if (isSettled) return near.close();
            isSettled = true;
            near.send(() => accepted(far));
            resolve(near);
          });
          void far.closed.then(() => {
            socket.connections.delete(far);
            failed(new TransportError("handshake_failed", "the client went away"));
          });
        });
      },
      refuse: () => {
        const latencyMs = socket.host.latencyMs(host);
        if (latencyMs !== null) {
          host.after(latencyMs, () => fail("handshake_failed", "was refused"));
        }
      },
    });
    const attempt = (retryMs: number): void => {
      if (isSettled) return;
      const socket = this.#sockets.get(address);
      const latencyMs = socket === undefined ? null : host.latencyMs(socket.host);
      if (latencyMs === null) host.after(retryMs, () => attempt(2 * retryMs));
      else socket!.host.after(latencyMs, () => socket!.incoming.put(incomingAt(socket!)));
    };
    const abort = () => fail("dial_failed", "was aborted");
    if (signal?.aborted) abort();
    signal?.addEventListener("abort", abort);
    host.after(handshakeTimeoutMs, () => fail("timeout", "timed out"));
    attempt(FIRST_RETRY_MS);
    return promise.finally(() => signal?.removeEventListener("abort", abort));
  }
}
