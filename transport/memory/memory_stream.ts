// One end of an in-memory stream. It affects the other end only through packets of its connection,
// and a writer stays at most one window and one write ahead of its reader.

import { finishedError } from "../ended.ts";
import { type ByteStream, TransportError } from "../transport.ts";

const WINDOW_BYTES = 1024 * 1024;

/** A stream's interface to its connection. */
export interface StreamCarrier {
  /** Delivers a simulated packet: on arrival, `packet` is called with the stream's other end. */
  send(packet: (remote: MemoryStream) => void, bytes: number): void;
  /** Maximum payload of a packet. */
  packetBytes(): number;
  /** Called when both halves have ended, possibly more than once. */
  release(): void;
}

export class MemoryStream implements ByteStream {
  /** The bytes of the writes that wait for credit. */
  blockedBytes = 0;
  readonly #carrier: StreamCarrier;
  readonly #received: Uint8Array[] = [];
  #hasReceivedEnd = false;
  #isReading: boolean;
  #isWriting: boolean;
  #readFailure: TransportError | null = null;
  #writeFailure: TransportError | null = null;
  #creditBytes = WINDOW_BYTES;
  /** Bytes that have been read but not yet returned to the writer as credit. */
  #consumedBytes = 0;
  #lastWrite: Promise<void> = Promise.resolve();
  readonly #waiters: (() => void)[] = [];

  constructor(carrier: StreamCarrier, halves: "read" | "write" | "both") {
    this.#carrier = carrier;
    this.#isReading = halves !== "write";
    this.#isWriting = halves !== "read";
  }

  async read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer> | null> {
    for (;;) {
      if (this.#readFailure !== null) throw this.#readFailure;
      if (this.#received.length > 0) return this.#fill(into);
      if (this.#hasReceivedEnd) break;
      await this.#nextChange();
    }
    this.#isReading = false;
    this.#changed();
    return null;
  }

  cancel(): void {
    if (!this.#isReading) return;
    this.#isReading = false;
    this.#readFailure = finishedError();
    this.#send((remote) => {
      remote.#writeFailure ??= new TransportError("stream_stopped", "the peer stopped reading");
      remote.#isWriting = false;
    });
    this.#changed();
  }

  write(bytes: Uint8Array): Promise<void> {
    if (!this.#isWriting) return Promise.reject(this.#writeFailure ?? finishedError());
    this.blockedBytes += bytes.length;
    this.#lastWrite = this.#lastWrite.then(async () => {
      while (this.#creditBytes <= 0 && this.#writeFailure === null) await this.#nextChange();
      this.blockedBytes -= bytes.length;
      if (this.#writeFailure !== null) throw this.#writeFailure;
      if (bytes.length === 0) return;
      const copy = new Uint8Array(bytes);
      this.#creditBytes -= copy.length;
      const packetBytes = this.#carrier.packetBytes();
      for (let at = 0; at < copy.length; at += packetBytes) {
        const part = copy.length <= packetBytes ? copy : copy.subarray(at, at + packetBytes);
        this.#send((remote) => remote.#received.push(part), part.length);
      }
    });
    return this.#lastWrite;
  }

  finish(): Promise<void> {
    if (this.#writeFailure !== null) return Promise.reject(this.#writeFailure);
    if (!this.#isWriting) return Promise.resolve();
    this.#isWriting = false;
    return this.#lastWrite.then(() => {
      this.#send((remote) => remote.#hasReceivedEnd = true);
      this.#changed();
    });
  }

  reset(): void {
    this.finish().catch(() => {});
  }

  /** Fails both halves because the connection has ended. */
  fail(error: TransportError): void {
    this.#readFailure ??= error;
    this.#writeFailure ??= error;
    this.#changed();
  }

  #fill(into: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> {
    let length = 0;
    while (length < into.length && this.#received.length > 0) {
      const chunk = this.#received.shift()!;
      const part = chunk.subarray(0, into.length - length);
      into.set(part, length);
      length += part.length;
      if (part.length < chunk.length) this.#received.unshift(chunk.subarray(part.length));
    }
    const consumedBytes = this.#consumedBytes += length;
    if (consumedBytes >= WINDOW_BYTES / 2) {
      this.#consumedBytes = 0;
      this.#send((remote) => remote.#creditBytes += consumedBytes);
    }
    return into.subarray(0, length);
  }

  #send(packet: (remote: MemoryStream) => void, bytes = 0): void {
    this.#carrier.send((remote) => {
      packet(remote);
      remote.#changed();
    }, bytes);
  }

  #nextChange(): Promise<void> {
    return new Promise((resolve) => this.#waiters.push(resolve));
  }

  #changed(): void {
    for (const wake of this.#waiters.splice(0)) wake();
    if (!this.#isReading && !this.#isWriting) this.#carrier.release();
  }
}
