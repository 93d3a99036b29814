// Reads a Produce request that is larger than a frame may be, so that it can be answered: a client
// whose connection is closed sends the same request again until it times out. Rule: no more than
// the frame limit is kept; a batch that does not fit is dropped, and becomes null.

import { DATA_APIS } from "./data_apis.ts";

const { apiKey, flexibleFrom, versions: [, MAX_VERSION] } = DATA_APIS.Produce;
/** The first version with a transactional id. */
const TRANSACTIONAL_VERSION = 3;
/** The share of the limit that batches may fill. The rest is for the names that follow them. */
const BATCH_SHARE = 63 / 64;

/** Yields how many bytes to keep next or, if negative, to drop. */
type Parser<Result = void> = Generator<number, Result, void>;

/** Shrinks one request while it arrives. */
export class OversizedProduce {
  readonly #kept: Uint8Array;
  readonly #view: DataView;
  readonly #parser = this.#request();
  #at = 0;
  /** What remains of the parser's last demand. */
  #wanted = 0;
  #isFlexible = false;

  constructor(maxBytes: number) {
    this.#kept = new Uint8Array(maxBytes);
    this.#view = new DataView(this.#kept.buffer);
  }

  /** The request without the dropped batches. */
  get frame(): Uint8Array {
    return this.#kept.slice(0, this.#at);
  }

  /** Adds the request's next bytes. Returns false if it is no Produce, or cannot be made to fit. */
  push(bytes: Uint8Array): boolean {
    for (let from = 0;;) {
      const count = Math.min(Math.abs(this.#wanted), bytes.length - from);
      if (this.#wanted > 0) {
        this.#kept.set(bytes.subarray(from, from + count), this.#at);
        this.#at += count;
      }
      from += count;
      this.#wanted -= Math.sign(this.#wanted) * count;
      if (this.#wanted !== 0) return true;
      const { done, value } = this.#parser.next();
      if (done) return value && from === bytes.length;
      if (!(this.#at + value <= this.#kept.length)) return false;
      this.#wanted = value;
    }
  }

  *#request(): Parser<boolean> {
    if ((yield* this.#integer(2)) !== apiKey) return false;
    const version = yield* this.#integer(2);
    if (version > MAX_VERSION) return false;
    yield 4; // The correlation id.
    yield yield* this.#length(2); // The client id, whose length is never compact.
    this.#isFlexible = version >= flexibleFrom;
    yield* this.#taggedFields();
    if (version >= TRANSACTIONAL_VERSION) yield yield* this.#length(2);
    yield 6; // The acks and the timeout.
    for (let topics = yield* this.#length(4); topics > 0; topics--) {
      yield yield* this.#length(2);
      for (let partitions = yield* this.#length(4); partitions > 0; partitions--) {
        yield 4;
        yield* this.#batch();
        yield* this.#taggedFields();
      }
      yield* this.#taggedFields();
    }
    yield* this.#taggedFields();
    return true;
  }

  *#batch(): Parser {
    const start = this.#at;
    const length = yield* this.#length(4);
    if (this.#at + length <= this.#kept.length * BATCH_SHARE) return yield length;
    this.#at = start + (this.#isFlexible ? 1 : 4);
    this.#kept.fill(this.#isFlexible ? 0 : 0xFF, start, this.#at);
    yield -length;
  }

  *#taggedFields(): Parser {
    for (let count = this.#isFlexible ? yield* this.#varint() : 0; count > 0; count--) {
      yield* this.#varint();
      yield yield* this.#varint();
    }
  }

  /** The length of a string, bytes or array; 0 for null. */
  *#length(bytes: 2 | 4): Parser<number> {
    return Math.max(
      0,
      this.#isFlexible ? (yield* this.#varint()) - 1 : yield* this.#integer(bytes),
    );
  }

  *#integer(bytes: 2 | 4): Parser<number> {
    yield bytes;
    return bytes === 2 ? this.#view.getInt16(this.#at - 2) : this.#view.getInt32(this.#at - 4);
  }

  *#varint(): Parser<number> {
    let value = 0;
    for (let scale = 1; scale < 2 ** 35; scale *= 128) {
      yield 1;
      const byte = this.#kept[this.#at - 1]!;
      value += (byte & 0x7F) * scale;
      if (byte < 0x80) break;
    }
    return value;
  }
}
