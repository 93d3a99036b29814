// A connection of the quiche engine: feeds datagrams in, sends packets, runs timers and dispatches
// streams. `#pump` runs in `setImmediate`, so a whole batch of datagrams or writes is handled at
// once. A timer that fires early rechecks instead of being re-armed per packet.

import { clearImmediate, setImmediate } from "node:timers";
import { formatAddress } from "../address.ts";
import { timerMs } from "../defaults.ts";
import type { ConnectionSettings } from "../defaults.ts";
import { endedError, messageOf } from "../ended.ts";
import {
  type ByteStream,
  type CloseInfo,
  type Connection,
  type ReceiveStream,
  type SendStream,
  TransportError,
} from "../transport.ts";
import type { Host, QuicheError, QuicheNative } from "./binding.ts";
import type { QuicheStream, StreamOwner } from "./quiche_stream.ts";
import { StreamTable } from "./stream_table.ts";
import type { UdpSocket } from "./udp_socket.ts";

/** How long a locally closed connection lingers to repeat its CONNECTION_CLOSE. */
const LINGER_MS = 100;
/** Grace added to the idle timeout: datagrams may be queued behind a busy event loop. */
const LATE_MS = 50;
/** Time allowed for an ack on top of four round trips: the 25 ms ack delay plus slack. */
const SETTLE_MS = 100;
/**
 * If quiche's next timer is further away than this, it is the idle timeout and not a retransmission
 * probe, so all sent data is acknowledged.
 */
const QUIET_MS = 1000;
/** Packets sent before yielding to the event loop. */
const PACKETS_PER_PUMP = 32;

type Timer = ReturnType<typeof setTimeout>;

export interface ConnectionParts {
  readonly quic: QuicheNative;
  readonly socket: UdpSocket;
  readonly peer: Host;
  readonly isServer: boolean;
  readonly settings: ConnectionSettings;
  /** Called once, when the connection no longer needs the socket. */
  onReleased(): void;
}

export class QuicheConnection implements Connection, StreamOwner {
  readonly quic: QuicheNative;
  readonly remoteAddress: string;
  readonly closed: Promise<CloseInfo>;
  /** Resolves once the handshake is complete on this side. @throws `handshake_failed` */
  readonly established: Promise<void>;
  failure: TransportError | null = null;
  flushes = 0;

  readonly #parts: ConnectionParts;
  readonly #streams: StreamTable;
  readonly #blocked = new Set<QuicheStream>();
  readonly #receiveInfo: { from: Host; readonly to: Host };
  #info: CloseInfo | null = null;
  #released = false;
  #handshake: { resolve(): void; reject(error: TransportError): void } | null = null;
  #resolveClosed: (info: CloseInfo) => void = () => {};
  #immediate: ReturnType<typeof setImmediate> | null = null;
  #timer: Timer | null = null;
  #timerDue = Infinity;
  #wakeMs = Infinity;
  #linger: Timer | null = null;
  readonly #keepAlive: Timer;
  #lastReceivedMs = performance.now();
  #sentSinceTick = false;
  #established = false;
  #confirmed: boolean;
  #lastError: unknown = null;

  constructor(parts: ConnectionParts) {
    this.#parts = parts;
    this.quic = parts.quic;
    this.remoteAddress = formatAddress(parts.peer.host, parts.peer.port);
    this.#receiveInfo = { from: parts.peer, to: parts.socket.local };
    this.#confirmed = parts.isServer;
    this.#streams = new StreamTable(this, parts.isServer);
    this.closed = new Promise((resolve) => this.#resolveClosed = resolve);
    this.established = new Promise((resolve, reject) => this.#handshake = { resolve, reject });
    this.established.catch(() => {}); // awaiting it is optional
    this.#keepAlive = setInterval(() => this.#tick(), timerMs(parts.settings.keepAliveMs));
    this.schedule();
  }

  get peerCertificate(): Uint8Array | null {
    return this.quic.peerCertChain()?.[0] ?? null;
  }

  openBidirectional(): Promise<ByteStream> {
    return this.#open(true);
  }

  openUnidirectional(): Promise<SendStream> {
    return this.#open(false);
  }

  acceptBidirectional(): Promise<ByteStream | null> {
    if (this.failure !== null) return Promise.resolve(null);
    return this.#streams.accept(true);
  }

  acceptUnidirectional(): Promise<ReceiveStream | null> {
    if (this.failure !== null) return Promise.resolve(null);
    return this.#streams.accept(false);
  }

  close(applicationCode = 0, reason = ""): void {
    this.#close(true, applicationCode, reason);
  }

  /** Closes with a QUIC transport error code, such as CONNECTION_REFUSED (RFC 9000 §20.1). */
  closeTransport(code: number, reason: string): void {
    this.#close(false, code, reason);
  }

  /** Processes a received datagram, which is decrypted in place. */
  receive(datagram: Uint8Array, from: Host): void {
    if (this.#released) return;
    const { peer } = this.#parts;
    const same = from.port === peer.port && from.host === peer.host;
    this.#receiveInfo.from = same ? peer : from;
    const wasEstablished = this.#established || this.quic.isEstablished();
    try {
      this.quic.recv(datagram, this.#receiveInfo);
      this.#lastReceivedMs = performance.now();
      // A client treats the handshake as confirmed at the first packet after its own side has
      // completed; until then the server may still reject its certificate.
      if (wasEstablished) this.#confirmed = true;
    } catch (error) {
      this.#lastError = error; // quiche closes the connection itself if the error is fatal
    }
    this.schedule();
  }

  schedule(): void {
    if (this.#immediate === null && !this.#released) this.#immediate = setImmediate(this.#pump);
  }

  blocked(stream: QuicheStream): void {
    this.#blocked.add(stream);
  }

  isQuiet(): boolean {
    // While any packet is unacknowledged, quiche's next deadline is a probe timeout, which is much
    // earlier than the idle timeout.
    const timeoutMs = this.quic.timeout();
    return timeoutMs !== null && timeoutMs > QUIET_MS;
  }

  settleMs(): number {
    const path = this.quic.pathStats().find((path) => path.active);
    return SETTLE_MS + 4 * (path?.rtt ?? 0);
  }

  wakeBy(dueMs: number): void {
    this.#wakeMs = Math.min(this.#wakeMs, dueMs);
    this.#arm();
  }

  forget(stream: QuicheStream): void {
    this.#blocked.delete(stream);
    this.#streams.forget(stream);
  }

  #open(bidirectional: boolean): Promise<QuicheStream> {
    if (this.failure !== null) return Promise.reject(this.failure);
    return this.#streams.open(bidirectional);
  }

  /** Wakes the streams' readers and blocked writers, then has `#emit` send the QUIC packets. */
  readonly #pump = (): void => {
    this.#immediate = null;
    if (this.#released) return;
    if (this.#info === null) {
      this.#established ||= this.quic.isEstablished();
      if (this.#established && this.#serve()) {
        // Let the woken streams write and finish before packets are built, so that a response
        // travels with the ack, and a FIN with the last bytes.
        this.#immediate = setImmediate(this.#emit);
        return;
      }
    }
    this.#emit();
  };

  /** Sends the pending packets, after `#pump` has woken the streams. */
  readonly #emit = (): void => {
    this.#immediate = null;
    if (this.#released) return;
    this.#flush();
    if (this.#info === null) this.#detectEnd();
    else if (this.quic.isClosed()) return this.#release();
    this.#arm();
  };

  /** Wakes the readers and writers of streams that are ready; returns whether it woke any. */
  #serve(): boolean {
    let woken = false;
    if (this.#handshake !== null && this.#confirmed && !this.quic.isDraining()) {
      this.#handshake.resolve();
      this.#handshake = null;
    }
    for (const id of this.quic.readable()) {
      if (this.#streams.get(id)?.onReadable()) woken = true;
    }
    // Streams that are still blocked move to the back of the queue.
    for (const stream of [...this.#blocked]) {
      this.#blocked.delete(stream);
      if (stream.onWritable()) woken = true;
      if (stream.isBlocked) this.#blocked.add(stream);
    }
    this.#streams.serve();
    return woken;
  }

  #flush(): void {
    const { socket } = this.#parts;
    this.flushes++;
    for (let packets = 0; packets < PACKETS_PER_PUMP; packets++) {
      let sent: ReturnType<QuicheNative["send"]>;
      try {
        sent = this.quic.send(socket.space());
      } catch (error) {
        this.#lastError ??= error;
        return;
      }
      if (sent === null) return;
      socket.send(sent[0], sent[1].to);
      this.#sentSinceTick = true;
    }
    this.schedule();
  }

  #detectEnd(): void {
    const { quic } = this;
    if (!quic.isDraining() && !quic.isClosed()) return;
    const peer = quic.peerError();
    if (peer?.isApp) {
      const reason = new TextDecoder().decode(peer.reason);
      return this.#end({ by: "peer", applicationCode: peer.errorCode, reason });
    }
    this.#end({ by: "lost", applicationCode: 0, reason: this.#lossReason(peer) });
  }

  #lossReason(peer: QuicheError | null): string {
    if (peer !== null) return describe("the peer reports", peer);
    if (this.quic.isTimedOut()) return "timed out";
    const local = this.quic.localError();
    if (local !== null) return describe("protocol failure", local);
    return this.#lastError === null ? "timed out" : messageOf(this.#lastError);
  }

  #close(application: boolean, code: number, reason: string): void {
    if (this.#info !== null) return;
    this.#flush(); // send earlier writes before the close
    try {
      this.quic.close(application, code, new TextEncoder().encode(reason));
    } catch {
      // quiche has already closed the connection; report it as a local close anyway.
    }
    this.#flush();
    this.#end({ by: "local", applicationCode: code, reason });
    this.#arm();
  }

  #end(info: CloseInfo): void {
    if (this.#info !== null) return;
    this.#info = info;
    this.failure = endedError(info);
    clearInterval(this.#keepAlive);
    this.#handshake?.reject(new TransportError("handshake_failed", this.failure.message));
    this.#handshake = null;
    this.#streams.end(this.failure);
    this.#blocked.clear();
    if (info.by !== "local") return this.#release();
    this.#linger = setTimeout(() => this.#release(), LINGER_MS);
  }

  #release(): void {
    if (this.#released) return;
    this.#released = true;
    if (this.#timer !== null) clearTimeout(this.#timer);
    if (this.#linger !== null) clearTimeout(this.#linger);
    if (this.#immediate !== null) clearImmediate(this.#immediate);
    this.#parts.onReleased();
    this.#resolveClosed(this.#info!);
  }

  /**
   * Arms the timer for the earliest of quiche's next deadline, the idle timeout and `wakeBy`,
   * unless it is already set to fire sooner.
   */
  #arm(): void {
    if (this.#released) return;
    const now = performance.now();
    const timeoutMs = this.quic.timeout();
    const silenceDue = this.#lastReceivedMs + this.#parts.settings.idleTimeoutMs + LATE_MS;
    const quicDue = timeoutMs === null ? Infinity : now + timeoutMs + 1;
    const due = Math.min(quicDue, silenceDue, this.#wakeMs);
    if (this.#timer !== null) {
      if (this.#timerDue <= due) return;
      clearTimeout(this.#timer);
    }
    this.#timerDue = due;
    this.#timer = setTimeout(this.#onTimer, timerMs(Math.max(1, due - now)));
  }

  readonly #onTimer = (): void => {
    this.#timer = null;
    this.#wakeMs = Infinity;
    if (this.#released) return;
    this.quic.onTimeout(); // quiche checks which timers are due
    const silentMs = performance.now() - this.#lastReceivedMs;
    if (this.#info === null && silentMs > this.#parts.settings.idleTimeoutMs + LATE_MS) {
      this.#end({ by: "lost", applicationCode: 0, reason: "timed out" });
    }
    this.#pump();
  };

  #tick(): void {
    if (this.#info !== null || !this.#established) return;
    if (!this.#sentSinceTick) this.quic.sendAckEliciting();
    this.#sentSinceTick = false;
    // Discard quiche's path and retired connection id events, which would otherwise pile up.
    while (this.quic.pathEventNext() !== null);
    while (this.quic.retiredScidNext() !== null);
    this.schedule();
  }
}

/** Likely causes of TLS alerts (RFC 8446 §6.2). */
const ALERT_CAUSES: Readonly<Record<number, string>> = {
  42: "bad certificate: check that it is valid for the server name",
  45: "the certificate has expired or is not yet valid",
  48: "unknown CA: the certificate's issuer is not among the trusted CAs",
  116: "a client certificate is required",
  120: "no common ALPN protocol: Node and Bun need the broker's FELIX_QUIC_ALPN_BIND port",
};

function describe(prefix: string, error: QuicheError): string {
  const cause = ALERT_CAUSES[error.errorCode - 0x100];
  const code = error.errorCode >= 0x100 && error.errorCode <= 0x1ff
    ? `TLS alert ${error.errorCode - 0x100}${cause === undefined ? "" : ` (${cause})`}`
    : `code ${error.errorCode}`;
  const reason = new TextDecoder().decode(error.reason);
  return `${prefix} ${code}${reason === "" ? "" : `: ${reason}`}`;
}
