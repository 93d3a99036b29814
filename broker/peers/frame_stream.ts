// Sends and receives frames on one stream. Frames sent during a write are batched into the next
// one, the send buffer is bounded, and any transport error counts as the end of the stream.

import { TransportError } from "@felix/transport";
import type { ByteStream } from "@felix/transport";
import { ByteWriter } from "@felix/wire";
import { encodeFrame, PeerFrameReader } from "./protocol/mod.ts";
import type { PeerMessage } from "./protocol/mod.ts";

/** Buffered bytes at which frames are refused; the last accepted frame may exceed it. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** Target size of one write. */
const WRITE_BYTES = 64 * 1024;

export class FrameStream {
  readonly reader: PeerFrameReader;
  readonly #stream: Promise<ByteStream>;
  #opened: ByteStream | null = null;
  /** The buffer that new frames are encoded into. */
  #out: ByteWriter | null = null;
  /** Filled buffers that precede `#out`, waiting to be written. */
  #ready: ByteWriter[] = [];
  /** A written buffer that a busy stream reuses; on an idle stream it is garbage-collected. */
  #spare: WeakRef<ByteWriter> | null = null;
  #waitingBytes = 0;
  #isWriting = false;
  #hasEnded = false;
  #drained: (() => void) | null = null;

  /** `stream` may still be opening; if that fails, the frame stream counts as ended. */
  constructor(stream: Promise<ByteStream>, isTcp = false, maxBodyBytes?: number) {
    this.#stream = stream;
    this.reader = new PeerFrameReader(maxBodyBytes, isTcp);
    stream.then((opened) => this.#opened = opened, () => this.#hasEnded = true);
  }

  /**
   * Sends a frame; returns `false` if the send buffer is full.
   * @throws {ProtocolError} `not_sendable`
   */
  send(correlation: number, message: PeerMessage, incarnation: number | null = null): boolean {
    const out = this.#out ??= this.#takeSpare();
    if (this.#waitingBytes + out.length >= MAX_WAITING_BYTES) return false;
    encodeFrame(out, correlation, message, incarnation);
    if (out.length >= WRITE_BYTES) this.#cut();
    if (!this.#isWriting) void this.#write();
    return true;
  }

  /** Whether the send buffer is more than half full, on a stream that has not ended. */
  get isBacklogged(): boolean {
    return !this.#hasEnded && this.#waitingBytes > MAX_WAITING_BYTES / 2;
  }

  /** Resolves when `isBacklogged` is false. */
  async capacity(): Promise<void> {
    while (this.isBacklogged) await new Promise<void>((resolve) => this.#drained = resolve);
  }

  /** Reads more bytes into `reader`; `false` once the stream has ended. One call at a time. */
  fill(): Promise<boolean> {
    const read = this.#opened?.read(this.reader.space()) ??
      this.#stream.then((stream) => stream.read(this.reader.space()));
    return read.then(this.#filled, isOpenAfter);
  }

  readonly #filled = (view: Uint8Array<ArrayBuffer> | null): boolean => {
    if (view !== null) this.reader.filled(view);
    return view !== null;
  };

  /** Flushes buffered frames and closes both directions. */
  async end(): Promise<void> {
    try {
      const stream = await this.#stream;
      stream.cancel();
      while (this.#isWriting) await new Promise<void>((resolve) => this.#drained = resolve);
      await stream.finish();
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
    }
  }

  #takeSpare(): ByteWriter {
    const spare = this.#spare?.deref();
    this.#spare = null;
    return spare ?? new ByteWriter(1024);
  }

  #cut(): void {
    if (this.#out === null || this.#out.length === 0) return;
    this.#ready.push(this.#out);
    this.#waitingBytes += this.#out.length;
    this.#out = null;
  }

  async #write(): Promise<void> {
    this.#isWriting = true;
    try {
      // The await lets frames sent in the same turn share a write.
      const stream = await this.#stream;
      for (;;) {
        this.#cut();
        const ready = this.#ready;
        if (ready.length === 0) break;
        this.#ready = [];
        for (const out of ready) {
          await stream.write(out.written());
          this.#waitingBytes -= out.length;
          out.clear();
          this.#spare = new WeakRef(out);
          this.#wake();
        }
      }
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      this.#hasEnded = true;
      this.#ready = [];
      this.#waitingBytes = 0;
    }
    this.#isWriting = false;
    this.#wake();
  }

  #wake(): void {
    this.#drained?.();
    this.#drained = null;
  }
}

function isOpenAfter(error: unknown): false {
  if (error instanceof TransportError) return false;
  throw error;
}
