// A QMux session on the standard `WebSocket`. Output is sent from microtasks, because browsers
// throttle the timers of hidden tabs; this way a hidden tab still answers pings immediately. The
// API has no backpressure, so QMux credit bounds the input and `bufferedAmount` the output (T4).

import { MAX_RECORD_BYTES } from "../qmux/frames.ts";
import { RecordReader } from "../qmux/record_reader.ts";
import { QmuxSession } from "../qmux/session.ts";
import type {
  ByteStream,
  CloseInfo,
  CommonOptions,
  Connection,
  ReceiveStream,
  SendStream,
} from "../transport.ts";

/** Sending pauses while the browser has at least this many bytes buffered. */
const MAX_BUFFERED_BYTES = 1024 * 1024;
/** Interval for polling `bufferedAmount`, since there is no event for a drained buffer. */
const DRAIN_POLL_MS = 4;

export class BrowserConnection implements Connection {
  readonly isTcp = true;
  readonly peerCertificate = null;
  readonly closed: Promise<CloseInfo>;
  readonly #socket: WebSocket;
  readonly #session: QmuxSession;
  readonly #sender = new RecordReader((record) =>
    this.#socket.send(record as Uint8Array<ArrayBuffer>)
  );
  #ticker: ReturnType<typeof setInterval> | undefined;
  #drainPoll: ReturnType<typeof setTimeout> | undefined;
  #isScheduled = false;
  #hasEnded = false;

  /** `socket` must be open. `onEstablished` is called when the server's parameters have arrived. */
  constructor(
    socket: WebSocket,
    readonly remoteAddress: string,
    options: CommonOptions,
    onEstablished: (connection: Connection) => void,
  ) {
    const { promise: closed, resolve: resolveClosed } = Promise.withResolvers<CloseInfo>();
    this.closed = closed;
    this.#socket = socket;
    const session: QmuxSession = this.#session = new QmuxSession("client", options, {
      nowMs: () => performance.now(),
      onEstablished: () => {
        this.#ticker = setInterval(() => session.tick(), session.tickMs);
        onEstablished(this);
      },
      onOutput: () => this.#schedule(),
      onEnd: (info, hasCloseFrame) => {
        this.#hasEnded = true;
        clearInterval(this.#ticker);
        clearTimeout(this.#drainPoll);
        if (hasCloseFrame) this.#send();
        socket.close(1000);
        resolveClosed(info);
      },
    });
    socket.binaryType = "arraybuffer";
    socket.onmessage = ({ data }) => this.#onMessage(data);
    socket.onclose = ({ code }) => session.lose(`the WebSocket closed with status ${code}`);
    this.#schedule();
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

  #onMessage(data: ArrayBuffer | string): void {
    if (typeof data === "string" || data.byteLength > MAX_RECORD_BYTES) {
      return this.#session.lose("WebSocket protocol violation: text or oversized message");
    }
    if (data.byteLength === 0) return;
    this.#session.receive(Uint8Array.of(0x40 | data.byteLength >> 8, data.byteLength));
    this.#session.receive(new Uint8Array(data));
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    // Avoid `queueMicrotask`, which the fake timers of test runners replace.
    void Promise.resolve().then(() => {
      this.#isScheduled = false;
      clearTimeout(this.#drainPoll);
      if (this.#hasEnded) return;
      if (this.#socket.bufferedAmount < MAX_BUFFERED_BYTES) this.#send();
      else this.#drainPoll = setTimeout(() => this.#schedule(), DRAIN_POLL_MS);
    });
  }

  #send(): void {
    if (this.#socket.readyState === WebSocket.OPEN) this.#sender.push(this.#session.takeOutput());
  }
}
