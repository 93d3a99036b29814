// A stream of the quiche engine. Only pending writes are buffered here; received data stays in
// quiche's receive window until it is read. The connection drives the stream through `onReadable`
// and `onWritable`, and is notified when both halves have ended.

import { finishedError, messageOf } from "../ended.ts";
import { type ByteStream, TransportError } from "../transport.ts";
import { type QuicheNative, SHUTDOWN_READ, SHUTDOWN_WRITE } from "./binding.ts";

/** A stream's interface to its connection. */
export interface StreamOwner {
  readonly quic: QuicheNative;
  /** The error of every call once the connection has ended; `null` until then. */
  readonly failure: TransportError | null;
  /** Schedules sending packets after a write, read or shutdown. */
  schedule(): void;
  /** Number of times that the connection has sent its pending packets. */
  readonly flushes: number;
  /** Whether everything sent on the connection has been acknowledged. */
  isQuiet(): boolean;
  /** Milliseconds within which sent data is acknowledged, if no packet is lost. */
  settleMs(): number;
  /** Registers `stream` as blocked: it has bytes that quiche has not accepted yet. */
  blocked(stream: QuicheStream): void;
  /** Ensures that blocked streams get an `onWritable` call by `dueMs` (`performance.now()`). */
  wakeBy(dueMs: number): void;
  /** Called when both halves of `stream` have ended, so that the connection can release it. */
  forget(stream: QuicheStream): void;
}

interface PendingRead {
  readonly into: Uint8Array<ArrayBuffer>;
  resolve(view: Uint8Array<ArrayBuffer> | null): void;
  reject(error: TransportError): void;
}

interface PendingWrite {
  bytes: Uint8Array;
  readonly fin: boolean;
  resolve(): void;
  reject(error: TransportError): void;
}

/** State of a stream half: open, ended cleanly, aborted locally, or failed. */
type Half = "open" | "ended" | "dropped" | TransportError;

const NOTHING = new Uint8Array(0);
/** Shared scratch buffer for discarded bytes. */
const DISCARD = new Uint8Array(64 * 1024);
const STOPPED = /^StreamStopped\((\d+)\)/;
const GONE = /^InvalidStreamState/;
const RESET = /^StreamReset\((\d+)\)/;

/** A stream of the quiche engine, any kind; a one-way stream starts with the other half ended. */
export class QuicheStream implements ByteStream {
  readonly id: number;
  readonly #owner: StreamOwner;
  #readHalf: Half;
  #writeHalf: Half;
  #finSeen = false;
  /** Whether nothing more can arrive: the stream ended, was reset or stopped, or is send-only. */
  #receiveDone: boolean;
  #pendingRead: PendingRead | null = null;
  #pendingWrites: PendingWrite[] | null = null;
  #sentAtFlush = -1;
  #sentAtMs = -Infinity;
  /** Whether the peer reset the stream. quiche retains such a stream until it is read once more. */
  wasReset = false;

  constructor(owner: StreamOwner, id: number, reads: boolean, writes: boolean) {
    this.id = id;
    this.#owner = owner;
    this.#readHalf = reads ? "open" : "ended";
    this.#receiveDone = !reads;
    this.#writeHalf = writes ? "open" : "ended";
  }

  read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer> | null> {
    if (this.#pendingRead !== null) return Promise.reject(new TypeError("one read at a time"));
    if (into.byteLength === 0) {
      return Promise.reject(new TypeError("cannot read into an empty buffer"));
    }
    if (this.#readHalf === "open" && this.#owner.failure !== null) {
      this.#readHalf = this.#owner.failure;
    }
    try {
      const view = this.#receive(into);
      if (view !== undefined) return Promise.resolve(view);
    } catch (error) {
      return Promise.reject(error);
    }
    return new Promise((resolve, reject) => {
      this.#pendingRead = { into, resolve, reject };
    });
  }

  cancel(): void {
    if (this.#readHalf !== "open") return;
    this.#readHalf = "dropped";
    this.#pendingRead?.reject(finishedError());
    this.#pendingRead = null;
    if (!this.#receiveDone && this.#owner.failure === null) this.#discard(false);
    this.#settle();
  }

  write(bytes: Uint8Array): Promise<void> {
    const refusal = this.#writeRefusal();
    if (refusal !== null) return Promise.reject(refusal);
    if (this.#pendingWrites !== null) return this.#queue(bytes, false);
    try {
      const taken = this.#send(bytes, false);
      this.#owner.schedule();
      if (taken === bytes.byteLength) return Promise.resolve();
      return this.#queue(bytes.subarray(taken), false);
    } catch (error) {
      return Promise.reject(error);
    }
  }

  finish(): Promise<void> {
    if (this.#writeHalf === "ended" || this.#writeHalf === "dropped") return Promise.resolve();
    const refusal = this.#writeRefusal();
    if (refusal !== null) return Promise.reject(refusal);
    if (this.#pendingWrites !== null || !this.#mayEnd()) {
      const done = this.#queue(NOTHING, true);
      this.#writeHalf = "ended";
      return done;
    }
    try {
      this.#send(NOTHING, true);
    } catch (error) {
      return Promise.reject(error);
    }
    this.#writeHalf = "ended";
    this.#owner.schedule();
    this.#settle();
    return Promise.resolve();
  }

  reset(applicationCode: number): void {
    if (this.#writeHalf instanceof TransportError) return;
    if (this.#writeHalf !== "open" && this.#pendingWrites === null) return;
    this.#writeHalf = "dropped";
    this.#failWrites(finishedError());
    this.#shutdown(SHUTDOWN_WRITE, applicationCode);
    this.#settle();
  }

  /** Called when data, a FIN or a reset has arrived. Returns whether a reader was woken. */
  onReadable(): boolean {
    if (this.#readHalf !== "open") {
      this.#discard(true);
      this.#settle();
      return false;
    }
    const pending = this.#pendingRead;
    if (pending === null) return false;
    try {
      const view = this.#receive(pending.into);
      if (view === undefined) return false;
      this.#pendingRead = null;
      pending.resolve(view);
    } catch (error) {
      this.#pendingRead = null;
      pending.reject(error as TransportError);
    }
    return true;
  }

  /** Whether writes are waiting. */
  get isBlocked(): boolean {
    return this.#pendingWrites !== null;
  }

  /** Called when quiche may accept more data. Returns whether a writer was woken. */
  onWritable(): boolean {
    const writes = this.#pendingWrites;
    if (writes === null) return false;
    let done = 0;
    try {
      for (const write of writes) {
        const hasCapacity = write.fin
          ? this.#mayEnd()
          : this.#owner.quic.streamCapacity(this.id) > 0;
        if (!hasCapacity) break;
        const taken = this.#send(write.bytes, write.fin);
        if (taken < write.bytes.byteLength) {
          write.bytes = write.bytes.subarray(taken);
          break;
        }
        write.resolve();
        done++;
      }
      if (done < writes.length) writes.splice(0, done);
      else this.#pendingWrites = null;
    } catch (error) {
      writes.splice(0, done);
      this.#failWrites(this.#streamError(error));
      done++;
    }
    this.#settle();
    return done > 0;
  }

  /** Fails all pending reads and writes because the connection has ended. */
  onConnectionEnd(failure: TransportError): void {
    if (this.#readHalf === "open") this.#readHalf = failure;
    if (this.#writeHalf === "open") this.#writeHalf = failure;
    this.#pendingRead?.reject(failure);
    this.#pendingRead = null;
    this.#failWrites(failure);
  }

  /** Reads bytes into `into`; `null` at the stream's end, `undefined` if none have arrived. */
  #receive(into: Uint8Array<ArrayBuffer>): Uint8Array<ArrayBuffer> | null | undefined {
    if (this.#readHalf === "ended") return null;
    if (this.#readHalf === "dropped") throw finishedError();
    if (this.#readHalf !== "open") throw this.#readHalf;
    if (this.#finSeen) {
      this.#readHalf = "ended";
      this.#settle();
      return null;
    }
    let result: [number, boolean] | null;
    try {
      result = this.#owner.quic.streamRecv(this.id, into);
    } catch (error) {
      const failure = this.#streamError(error);
      this.#readHalf = failure;
      this.#settle();
      throw failure;
    }
    if (result === null) return undefined;
    this.#owner.schedule(); // may need to send a window update
    if (result[1]) this.#finSeen = this.#receiveDone = true;
    if (result[0] > 0) return into.subarray(0, result[0]);
    return this.#finSeen ? this.#receive(into) : undefined;
  }

  /**
   * Discards data received after `cancel`. Sends STOP_SENDING only if the peer keeps sending:
   * quiche 0.18 never returns a stopped stream's credit (T9), so a stream that is about to end is
   * better read to its end.
   */
  #discard(notifyPeer: boolean): void {
    let discarded = 0;
    try {
      for (;;) {
        const result = this.#owner.quic.streamRecv(this.id, DISCARD);
        if (result === null) break;
        discarded += result[0];
        if (result[1]) this.#receiveDone = true;
      }
    } catch (error) {
      this.#streamError(error);
      this.#receiveDone = true; // the stream was reset or is gone
    }
    if (notifyPeer && discarded > 0 && !this.#receiveDone) {
      this.#receiveDone = true;
      this.#shutdown(SHUTDOWN_READ, 0);
    }
    this.#owner.schedule();
  }

  #writeRefusal(): TransportError | null {
    if (this.#writeHalf === "ended" || this.#writeHalf === "dropped") return finishedError();
    if (this.#writeHalf !== "open") return this.#writeHalf;
    return this.#owner.failure;
  }

  #queue(bytes: Uint8Array, fin: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#pendingWrites ??= [];
      this.#pendingWrites.push({ bytes, fin, resolve, reject });
      this.#owner.blocked(this);
    });
  }

  #send(bytes: Uint8Array, fin: boolean): number {
    if (bytes.byteLength === 0 && !fin) return 0;
    try {
      const taken = this.#owner.quic.streamSend(this.id, bytes, fin) ?? 0;
      if (taken > 0) {
        this.#sentAtFlush = this.#owner.flushes;
        this.#sentAtMs = performance.now();
      }
      return taken;
    } catch (error) {
      const failure = this.#streamError(error);
      this.#writeHalf = failure;
      this.#settle();
      throw failure;
    }
  }

  /**
   * Whether a FIN may be passed to quiche now. quiche 0.18 discards a stream once its bytes are
   * acked and a FIN is queued, even if the FIN was never sent (T10). To avoid that, the FIN must go
   * out with bytes that are still unsent, or wait until all sent bytes are acked.
   */
  #mayEnd(): boolean {
    if (this.#sentAtFlush === this.#owner.flushes || this.#sentAtMs === -Infinity) return true;
    if (this.#owner.isQuiet()) return true;
    const dueMs = this.#sentAtMs + this.#owner.settleMs();
    if (performance.now() >= dueMs) return true;
    this.#owner.wakeBy(dueMs);
    return false;
  }

  #failWrites(failure: TransportError): void {
    const writes = this.#pendingWrites;
    this.#pendingWrites = null;
    if (this.#writeHalf === "open") this.#writeHalf = failure;
    if (writes !== null) { for (const write of writes) write.reject(failure); }
  }

  #shutdown(direction: number, code: number): void {
    try {
      this.#owner.quic.streamShutdown(this.id, direction, code);
    } catch {
      // quiche has already ended the stream.
    }
    this.#owner.schedule();
  }

  #streamError(error: unknown): TransportError {
    if (error instanceof TransportError) return error;
    const message = messageOf(error);
    const stopped = STOPPED.exec(message);
    if (stopped !== null) {
      return new TransportError("stream_stopped", "peer stopped reading", Number(stopped[1]));
    }
    const reset = RESET.exec(message);
    if (reset !== null) {
      this.wasReset = this.#receiveDone = true;
      return new TransportError("stream_reset", "peer reset the stream", Number(reset[1]));
    }
    // If quiche no longer knows a stream that is still open here, the peer stopped it: quiche
    // answers STOP_SENDING itself and drops the stream once that is acked.
    if (GONE.test(message) && this.#writeHalf === "open" && this.#owner.failure === null) {
      return new TransportError("stream_stopped", "peer stopped reading");
    }
    return this.#owner.failure ?? new TransportError("stream_closed", `stream gone: ${message}`);
  }

  #settle(): void {
    if (this.#readHalf === "open" || this.#writeHalf === "open" || !this.#receiveDone) return;
    if (this.#pendingWrites === null) this.#owner.forget(this);
  }
}
