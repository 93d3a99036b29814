// One stream of Deno's built-in QUIC engine. A one-way stream lacks one half, and the connection
// types it accordingly. Reads go through a BYOB reader into the caller's memory, and nothing is
// allocated until a half is used. The connection holds a reference to the stream until both halves
// have ended, because the peer sees a garbage-collected stream as cleanly finished (T3).

import { type ByteStream, TransportError } from "../transport.ts";
import { finishedError } from "../ended.ts";
import { streamError } from "./native_errors.ts";

type Readable = ReadableStream<Uint8Array<ArrayBuffer>>;
type Writable = WritableStream<Uint8Array>;

/** Flag in `#ended`: the stream's reading half has ended. */
const READ_ENDED = 1;
const WRITE_ENDED = 2;
const CANCELLED = 4;
const BOTH_ENDED = READ_ENDED | WRITE_ENDED;

const ignore = (): void => {};

/** A stream's interface to its connection. */
export interface StreamOwner {
  /** The error to report for a stream that failed with `error`. */
  failureAfter(error: unknown): Promise<TransportError>;
  /** Called when both halves of `stream` have ended, so that the connection can release it. */
  forget(stream: NativeStream): void;
}

export class NativeStream implements ByteStream {
  readonly #connection: StreamOwner;
  readonly #readable: Readable | null;
  readonly #writable: Writable | null;
  #reader: ReadableStreamBYOBReader | null = null;
  #writer: WritableStreamDefaultWriter<Uint8Array> | null = null;
  #ended: number;
  /** The error that ended the writing half; later writes reject with it too. */
  #writeFailure: TransportError | null = null;

  constructor(connection: StreamOwner, readable: Readable | null, writable: Writable | null) {
    this.#connection = connection;
    this.#readable = readable;
    this.#writable = writable;
    this.#ended = (readable === null ? READ_ENDED : 0) | (writable === null ? WRITE_ENDED : 0);
  }

  read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer> | null> {
    if ((this.#ended & CANCELLED) !== 0) return Promise.reject(finishedError());
    this.#reader ??= this.#readable!.getReader({ mode: "byob" });
    return this.#reader.read(into).then(this.#onRead, this.#onReadError);
  }

  cancel(): void {
    if ((this.#ended & READ_ENDED) !== 0) return;
    this.#end(READ_ENDED | CANCELLED);
    this.#reader ??= this.#readable!.getReader({ mode: "byob" });
    this.#reader.cancel().catch(ignore);
  }

  write(bytes: Uint8Array): Promise<void> {
    if ((this.#ended & WRITE_ENDED) !== 0) {
      return Promise.reject(this.#writeFailure ?? finishedError());
    }
    this.#writer ??= this.#writable!.getWriter();
    return this.#writer.write(bytes).then(undefined, this.#onWriteError);
  }

  finish(): Promise<void> {
    if (this.#writeFailure !== null) return Promise.reject(this.#writeFailure);
    if ((this.#ended & WRITE_ENDED) !== 0) return Promise.resolve();
    this.#writer ??= this.#writable!.getWriter();
    const closing = this.#writer.close().then(undefined, this.#onWriteError);
    this.#end(WRITE_ENDED);
    return closing;
  }

  reset(applicationCode: number): void {
    if ((this.#ended & WRITE_ENDED) !== 0) return;
    this.#end(WRITE_ENDED);
    this.#writer ??= this.#writable!.getWriter();
    const reason = new TransportError("stream_closed", "stream reset here", applicationCode);
    this.#writer.abort(reason).catch(ignore);
  }

  // These handlers are fields, so that they are allocated once per stream, not per call.
  readonly #onRead = (
    result: ReadableStreamReadResult<Uint8Array<ArrayBuffer>>,
  ): Uint8Array<ArrayBuffer> | null => {
    if (!result.done) return result.value;
    if ((this.#ended & CANCELLED) !== 0) throw finishedError();
    this.#end(READ_ENDED);
    return null;
  };

  readonly #onReadError = async (error: unknown): Promise<never> => {
    if (error instanceof TypeError) throw error; // caller error: empty or detached buffer
    this.#end(READ_ENDED);
    throw streamError(error) ?? await this.#connection.failureAfter(error);
  };

  readonly #onWriteError = async (error: unknown): Promise<never> => {
    const failure = streamError(error) ?? await this.#connection.failureAfter(error);
    this.#writeFailure ??= failure;
    this.#end(WRITE_ENDED);
    throw failure;
  };

  #end(bits: number): void {
    this.#ended |= bits;
    if ((this.#ended & BOTH_ENDED) === BOTH_ENDED) this.#connection.forget(this);
  }
}
