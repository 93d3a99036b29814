// A listener for byte sockets. A connection is admitted before it costs any cryptography, and has
// 5 s to complete its TLS handshake (T8).

import { Buffer } from "node:buffer";
import type { Socket } from "node:net";
import { reuseCiphertextBuffer, tcpHandleOf } from "./ciphertext_buffer.ts";
import { type PeerRequirements, TlsAcceptor } from "./tls_acceptor.ts";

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

/** Binds and listens. @throws {TransportError} `bad_certificate`, `bind_failed` */
export async function listenToSockets(options: SocketListenOptions): Promise<SocketListener> {
  const { hostname, port, tls } = options;
  const acceptor: TlsAcceptor = new TlsAcceptor((arrival) => {
    const { socket } = arrival;
    const remoteHost = hostOf(socket.remoteAddress);
    const release = options.admit(remoteHost);
    if (release === null) return acceptor.fail(arrival, "refused");
    socket.on("error", () => socket.destroy()).setKeepAlive(true, KEEP_ALIVE_MS);
    const establish = (): void => {
      acceptor.finish(arrival);
      serve(arrival.socket, options, release);
    };
    if (tls === null) return establish();
    arrival.onFailed = (reason) => {
      release();
      options.onHandshakeFailed(remoteHost, reason);
    };
    acceptor.secure(arrival, (secured) => {
      reuseCiphertextBuffer(secured);
      establish();
    });
  });
  const renewCertificate = (cert: string, key: string): void => {
    if (tls !== null) acceptor.configure(cert, key, tls);
  };
  if (tls !== null) renewCertificate(tls.cert, tls.key);
  const close = () => acceptor.close();
  return { port: await acceptor.listen(hostname, port), renewCertificate, close };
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
