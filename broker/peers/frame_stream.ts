// Frames over one stream, both ways. Rules: what is sent while a write is under way leaves with the
// next one; what waits to be written is bounded; an end of the stream, however it came, is an end.

import { TransportError } from "@felix/transport";
import type { ByteStream } from "@felix/transport";
import { ByteWriter } from "@felix/wire";
import { encodeFrame, PeerFrameReader } from "./protocol/mod.ts";
import type { PeerMessage, RawFrame } from "./protocol/mod.ts";

/** Bytes that may wait before a frame is refused; the last one may go beyond. */
const MAX_WAITING_BYTES = 64 * 1024 * 1024;
/** Bytes that are written together. */
const WRITE_BYTES = 64 * 1024;

/** A stream that frames go over. */
export class FrameStream {
  readonly reader: PeerFrameReader;
  readonly #stream: Promise<ByteStream>;
  /** What is being filled. */
  #out: ByteWriter | null = null;
  /** What comes before `#out`. */
  #ready: ByteWriter[] = [];
  /** One that has been written. A busy stream reuses it; the collector frees an idle stream's. */
  #spare: WeakRef<ByteWriter> | null = null;
  #waitingBytes = 0;
  #isWriting = false;
  #hasEnded = false;
  #drained: (() => void) | null = null;

  /** `stream` may still be opening; when it fails, this has ended. */
  constructor(stream: Promise<ByteStream>, isTcp = false, maxBodyBytes?: number) {
    this.#stream = stream;
    this.reader = new PeerFrameReader(maxBodyBytes, isTcp);
    stream.catch(() => this.#hasEnded = true);
  }

  /**
   * Sends a frame; `false` when too much waits already.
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

  /** Resolves when half of what may wait has been written, or the stream has ended. */
  async room(): Promise<void> {
    while (!this.#hasEnded && this.#waitingBytes > MAX_WAITING_BYTES / 2) {
      await new Promise<void>((resolve) => this.#drained = resolve);
    }
  }

  /**
   * The next frame; `null` once the stream has ended. One call at a time.
   * @throws {ProtocolError} `not_a_frame`, `too_large`
   */
  async next(): Promise<RawFrame | null> {
    for (;;) {
      const frame = this.reader.next();
      if (frame !== null) return frame;
      try {
        const stream = await this.#stream;
        const view = await stream.read(this.reader.space());
        if (view === null) return null;
        this.reader.filled(view);
      } catch (error) {
        if (error instanceof TransportError) return null;
        throw error;
      }
    }
  }

  /** Writes what waits, and ends both halves. */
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
      // What is sent in this turn leaves together.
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
