// A QMux session on a TLS socket. The socket is always read, because pausing it does not stop the
// sender in Deno; QMux credit bounds the input instead. One write is in flight at most. It waits
// for the end of the event loop's turn, unless the recent writes have gained nothing from that.

import { clearImmediate, setImmediate } from "node:timers";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import { formatAddress } from "../address.ts";
import { QmuxSession } from "../qmux/session.ts";
import type {
  ByteStream,
  CloseInfo,
  CommonOptions,
  Connection,
  ReceiveStream,
  SendStream,
} from "../transport.ts";
import type { WebSocketFraming } from "../websocket/framing.ts";
import { reuseCiphertextBuffer } from "./ciphertext_buffer.ts";
import { reusePlaintextBuffer } from "./plaintext_buffer.ts";

/** Milliseconds that the peer gets to read a close frame and close its side. */
const LINGER_MS = 1000;
/** After `count` writes in a row of less than `bytes`, the next one starts in a microtask. */
const SMALL_WRITES = { count: 8, bytes: 600 };
const SOON = Promise.resolve();

/**
 * Callbacks for the exchange of QMux transport parameters. `onFailed` may also be called after
 * `onEstablished`.
 */
export interface Handshake {
  onEstablished(connection: TcpConnection): void;
  onFailed(reason: string): void;
}

export class TcpConnection implements Connection {
  readonly isTcp = true;
  readonly remoteAddress: string;
  readonly peerCertificate: Uint8Array | null;
  readonly closed: Promise<CloseInfo>;
  readonly #socket: Socket;
  readonly #framing: WebSocketFraming | undefined;
  readonly #session: QmuxSession;
  #resolveClosed!: (info: CloseInfo) => void;
  #ticker: ReturnType<typeof setInterval> | undefined;
  #flushing: ReturnType<typeof setImmediate> | undefined;
  #state: "idle" | "scheduled" | "writing" | "ended" = "idle";
  #hasOutput = false;
  #smallWrites = 0;

  /**
   * `socket` has completed its TLS handshake and, with `framing`, its WebSocket upgrade.
   * `remoteHost` differs from the socket's peer if that is a proxy.
   */
  constructor(
    socket: Socket,
    role: "client" | "server",
    options: CommonOptions,
    handshake: Handshake,
    framing?: WebSocketFraming,
    remoteHost: string = socket.remoteAddress ?? "",
  ) {
    const certificate = (socket as Partial<TLSSocket>).getPeerCertificate?.()?.raw;
    this.peerCertificate = certificate === undefined ? null : new Uint8Array(certificate);
    this.remoteAddress = formatAddress(remoteHost, socket.remotePort ?? 0);
    this.closed = new Promise((resolve) => this.#resolveClosed = resolve);
    this.#socket = socket;
    this.#framing = framing;
    const session: QmuxSession = this.#session = new QmuxSession(role, options, {
      nowMs: () => performance.now(),
      onEstablished: () => {
        this.#ticker = setInterval(() => session.tick(), session.tickMs);
        handshake.onEstablished(this);
      },
      onOutput: () => this.#schedule(),
      // The first immediate runs before the one that writes what the reads cause.
      afterOutput: (run) => setImmediate(() => setImmediate(run)),
      onEnd: (info, hasCloseFrame) => {
        this.#end(info, hasCloseFrame);
        handshake.onFailed(info.reason);
      },
    });
    socket.setNoDelay(true);
    reuseCiphertextBuffer(socket);
    const receive = (chunk: Uint8Array): void => this.receive(chunk);
    socket.on("data", (chunk: Uint8Array) => {
      receive(chunk);
      // Switch to the shared read buffer only once the socket has emitted all that it buffered, so
      // that bytes stay in order.
      if (socket.readableLength === 0) reusePlaintextBuffer(socket, receive);
    });
    socket.on("error", (error) => session.lose(error.message));
    for (const event of ["end", "close"]) {
      socket.on(event, () => session.lose("the peer closed the TCP connection"));
    }
    this.#flush();
  }

  /**
   * Processes received bytes. Public so that callers can pass bytes that arrived together with a
   * WebSocket upgrade.
   */
  receive({ buffer, byteOffset, length }: Uint8Array): void {
    // Subarrays of a plain `Uint8Array` are much cheaper to create than those of a `Buffer`.
    const bytes = new Uint8Array(buffer, byteOffset, length);
    if (this.#framing === undefined) return this.#session.receive(bytes);
    this.#framing.decode(bytes, this.#session);
    if (this.#framing.owesPong) this.#schedule();
  }

  openBidirectional(): Promise<ByteStream> {
    return this.#session.open("bidirectional");
  }

  openUnidirectional(): Promise<SendStream> {
    return this.#session.open("unidirectional");
  }

  acceptBidirectional(): Promise<ByteStream | null> {
    return this.#session.accept("bidirectional");
  }

  acceptUnidirectional(): Promise<ReceiveStream | null> {
    return this.#session.accept("unidirectional");
  }

  close(applicationCode = 0, reason = ""): void {
    this.#session.close(applicationCode, reason);
  }

  #schedule(): void {
    this.#hasOutput = true;
    if (this.#state !== "idle") return;
    this.#state = "scheduled";
    if (this.#smallWrites >= SMALL_WRITES.count) void SOON.then(this.#flush);
    else this.#flushing = setImmediate(this.#flush);
  }

  readonly #flush = (): void => {
    if (this.#state === "ended") return;
    this.#state = "writing";
    this.#hasOutput = false;
    const records = this.#takeOutput();
    this.#smallWrites = records.length < SMALL_WRITES.bytes ? this.#smallWrites + 1 : 0;
    if (records.length === 0) this.#onWritten();
    else this.#socket.write(records, this.#onWritten);
  };

  #takeOutput(): Uint8Array {
    const records = this.#session.takeOutput();
    return this.#framing?.encode(records, this.#state === "ended") ?? records;
  }

  readonly #onWritten = (): void => {
    if (this.#state === "ended") return;
    this.#state = "idle";
    if (this.#hasOutput) this.#schedule();
    else this.#session.releaseOutput();
  };

  #end(info: CloseInfo, hasCloseFrame: boolean): void {
    if (this.#state === "scheduled") clearImmediate(this.#flushing);
    this.#state = "ended";
    clearInterval(this.#ticker);
    const socket = this.#socket;
    const owesClose = this.#framing !== undefined &&
      (this.#framing.owesClose || info.by === "peer");
    if (!(hasCloseFrame || owesClose) || socket.destroyed) {
      socket.destroy();
      return this.#resolveClosed(info);
    }
    // Closing a socket with unread input resets it, which could discard the close frame.
    const linger = setTimeout(() => socket.destroy(), LINGER_MS);
    socket.once("close", () => {
      clearTimeout(linger);
      this.#resolveClosed(info);
    });
    socket.end(this.#takeOutput());
  }
}
