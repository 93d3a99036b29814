// A listener for byte sockets. A connection is admitted before it costs any cryptography, and has
// 5 s to complete its TLS handshake (T8).

import { Buffer } from "node:buffer";
import { type AddressInfo, createServer, type Socket } from "node:net";
import { createServer as createTlsServer, type Server, type TLSSocket } from "node:tls";
import { formatAddress } from "../address.ts";
import { DEFAULT_HANDSHAKE_TIMEOUT_MS } from "../defaults.ts";
import { messageOf } from "../ended.ts";
import { TransportError } from "../transport.ts";
import { reuseCiphertextBuffer, tcpHandleOf } from "./ciphertext_buffer.ts";
import { checkCertificate, connectionKey, MIN_TLS_VERSION, refusalOfPeer } from "./tls_options.ts";
import type { PeerRequirements } from "./tls_options.ts";

/** Chunks smaller than this are joined, since each write costs a TLS record and a system call. */
const JOINED_BYTES = 64 * 1024;
const KEEP_ALIVE_MS = 30_000;

/** Receives the input of a socket. */
export interface SocketReceiver {
  /** Handles received bytes. The receiver may retain `bytes`. */
  receive(bytes: Uint8Array): void;
  /** Called once, when either side has closed. */
  end(): void;
}

/** An established connection. */
export interface ByteSocket {
  /** IP address of the peer. */
  readonly remoteHost: string;
  /** IP address that the peer connected to. */
  readonly localHost: string;
  /** Stops or resumes reading; bytes that were already read still arrive. */
  setPaused(isPaused: boolean): void;
  /** Writes `chunks` and calls `done` once the OS has accepted them. One write at a time. */
  write(chunks: readonly Uint8Array[], done: () => void): void;
  /** Closes the socket and discards unwritten data. */
  close(): void;
}

/** Options of `listenToSockets`. */
export interface SocketListenOptions {
  /** Address to bind. */
  readonly hostname: string;
  /** Port to bind; 0: any. */
  readonly port: number;
  /** Certificate chain and key in PEM, and the requirements on clients; `null`: no TLS. */
  readonly tls: { readonly cert: string; readonly key: string } & PeerRequirements | null;
  /**
   * Decides whether to admit a connection. Returns `null` to refuse it, or else a function that the
   * listener calls when the connection has ended.
   */
  admit(remoteHost: string): (() => void) | null;
  /** Called with each established connection; returns the receiver for its input. */
  serve(socket: ByteSocket): SocketReceiver;
  /** Called when a TLS handshake has failed. */
  onHandshakeFailed(remoteHost: string, reason: string): void;
}

/** A listening socket. */
export interface SocketListener {
  /** The bound port. */
  readonly port: number;
  /** Presents this certificate to new connections. @throws {TransportError} `bad_certificate` */
  renewCertificate(cert: string, key: string): void;
  /** Stops accepting and aborts handshakes in progress. Established connections stay open. */
  close(): void;
}

/** A connection whose handshake is in progress. */
interface Arrival {
  establish(socket: TLSSocket): void;
  fail(reason: string): void;
}

/** Binds and listens. @throws {TransportError} `bad_certificate`, `bind_failed` */
export async function listenToSockets(options: SocketListenOptions): Promise<SocketListener> {
  const { hostname: host, port, tls } = options;
  const arrivals = new Map<string, Arrival>();
  let secure = tls && tlsServer(tls, arrivals);
  const server = createServer({ pauseOnConnect: true, noDelay: true }, (socket) => {
    socket.on("error", () => socket.destroy());
    const release = options.admit(hostOf(socket.remoteAddress));
    if (release === null) return void socket.destroy();
    socket.setKeepAlive(true, KEEP_ALIVE_MS);
    if (secure === null) return serve(socket, options, release);
    awaitHandshake(socket, arrivals, options, release);
    secure.emit("connection", socket);
  });
  try {
    // Leave the error handler installed: a failed `accept` (no descriptors left) must not crash the
    // process.
    await new Promise<void>((resolve, reject) => {
      server.on("error", reject).listen({ host, port }, resolve);
    });
  } catch (cause) {
    const message = `TCP ${formatAddress(host, port)}: ${messageOf(cause)}`;
    throw new TransportError("bind_failed", message, 0, { cause });
  }
  return {
    port: (server.address() as AddressInfo).port,
    renewCertificate(cert, key): void {
      secure = tls && tlsServer({ ...tls, cert, key }, arrivals);
    },
    close(): void {
      if (server.listening) server.close();
      for (const arrival of arrivals.values()) arrival.fail("the listener is closed");
    },
  };
}

/** Creates a TLS server that does not listen itself; admitted sockets are handed to it. */
function tlsServer(
  tls: NonNullable<SocketListenOptions["tls"]>,
  arrivals: ReadonlyMap<string, Arrival>,
): Server {
  const { cert, key, clientCa: ca } = tls;
  checkCertificate(cert, key);
  const clients = ca === undefined ? {} : { ca, requestCert: true, rejectUnauthorized: true };
  return createTlsServer({ cert, key, minVersion: MIN_TLS_VERSION, ...clients }, (socket) => {
    socket.on("error", () => socket.destroy());
    const arrival = arrivals.get(connectionKey(socket));
    const refusal = refusalOfPeer(socket, tls);
    if (arrival !== undefined && refusal === null) return arrival.establish(socket);
    arrival?.fail(refusal!);
    socket.destroy();
  }).on("tlsClientError", (error, socket) => {
    arrivals.get(connectionKey(socket))?.fail(error.message);
    socket.destroy();
  });
}

function awaitHandshake(
  socket: Socket,
  arrivals: Map<string, Arrival>,
  options: SocketListenOptions,
  release: () => void,
): void {
  const [key, remoteHost] = [connectionKey(socket), hostOf(socket.remoteAddress)];
  const finish = (): boolean => {
    clearTimeout(deadline);
    return arrivals.get(key) === arrival && arrivals.delete(key);
  };
  const arrival: Arrival = {
    establish(secured): void {
      finish();
      reuseCiphertextBuffer(secured);
      serve(secured, options, release);
    },
    fail(reason): void {
      if (!finish()) return;
      socket.destroy();
      release();
      options.onHandshakeFailed(remoteHost, reason);
    },
  };
  const deadline = setTimeout(() => arrival.fail("timed out"), DEFAULT_HANDSHAKE_TIMEOUT_MS);
  arrivals.get(key)?.fail("the connection was replaced");
  arrivals.set(key, arrival);
  socket.on("close", () => arrival.fail("the connection closed"));
}

function serve(socket: Socket, options: SocketListenOptions, release: () => void): void {
  socket.setNoDelay(true);
  const receiver = options.serve({
    remoteHost: hostOf(socket.remoteAddress),
    localHost: hostOf(socket.localAddress),
    setPaused(isPaused): void {
      if (socket.destroyed) return;
      const tcp = tcpHandleOf(socket);
      if (tcp === null) socket[isPaused ? "pause" : "resume"]();
      else tcp[isPaused ? "readStop" : "readStart"]();
    },
    write(chunks, done): void {
      const pieces = joinSmall(chunks);
      const last = pieces.pop()!;
      for (const piece of pieces) socket.write(piece);
      socket.write(last, () => done());
    },
    close: () => void socket.destroy(),
  });
  // Subarrays of a plain `Uint8Array` are much cheaper to create than those of a `Buffer`.
  socket.on("data", ({ buffer, byteOffset, length }: Uint8Array) => {
    receiver.receive(new Uint8Array(buffer, byteOffset, length));
  });
  socket.on("end", () => socket.destroy()).once("close", () => {
    release();
    receiver.end();
  }).resume();
}

/** Joins each run of small chunks. */
function joinSmall(chunks: readonly Uint8Array[]): Uint8Array[] {
  const pieces: Uint8Array[] = [];
  for (let start = 0, end = 1; start < chunks.length; start = end++) {
    const isSmall = (at: number) => (chunks[at]?.length ?? Infinity) < JOINED_BYTES;
    while (isSmall(start) && isSmall(end)) end++;
    pieces.push(end - start === 1 ? chunks[start]! : Buffer.concat(chunks.slice(start, end)));
  }
  return pieces;
}

function hostOf(address = ""): string {
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}
