// The output of a job under one claim (spec/jobs.md §14). Rule: the frames of one change are stored
// in one append, so a crash never leaves a discard without the chunks that it writes again.

import { JOB_LIMITS } from "@felix/wire";
import { JSON_CODEC } from "../../values/codec.ts";
import type { JobCodec } from "../../values/value_types.ts";
import type { Delivery } from "../../groups/settle_request.ts";
import type { CallOptions } from "../../types.ts";
import type { QueueLink } from "../queue_link.ts";
import { stepLimit } from "../steps/step_store.ts";
import { encodeValue } from "../steps/stored_value.ts";
import { ChunkList } from "./chunk_list.ts";
import { concatenated, encodeFrame, type Frame, FrameReader } from "./output_format.ts";
import { type Mark, markAfter, START } from "./output_format.ts";
import { readStored } from "./output_reads.ts";
import type { Append } from "./output_sink.ts";

/** An append takes no further changes once it has this size. */
const APPEND_BYTES = 256 * 1024;

/** The chunks of an output, and the changes of them that a broker does not have yet. */
export class OutputWriter {
  readonly chunks: ChunkList;
  /** The end of what the broker has. */
  #stored: Mark = START;
  /** The append that may have arrived. It is repeated unchanged until it is confirmed. */
  #append: Append | null = null;
  /** The encoded changes after that. */
  #unsent: Uint8Array[] = [];
  /** The size of the output with all changes; at least the position of `#stored`. */
  #length = 0;

  constructor(codec: JobCodec) {
    this.chunks = new ChunkList((one, other) => areSame(codec, one, other));
  }

  /** The size of the output with all changes. */
  get length(): number {
    return this.#length;
  }

  /** How much of that the broker has. */
  get storedBytes(): number {
    return this.#stored.position;
  }

  /** Reads what earlier claims have written. Call it before any change. @throws {FelixError} */
  async load(link: QueueLink, { shard, offset }: Delivery, options: CallOptions): Promise<void> {
    let frames = new FrameReader();
    for (;;) {
      const part = await readStored(link, { shard, offset }, frames.received, options);
      if (part?.reset) frames = new FrameReader();
      else if (part?.data.length) frames.add(part.data);
      else break;
    }
    for (let frame = frames.take(); frame !== null; frame = frames.take()) this.chunks.apply(frame);
    this.#stored = frames.received;
    this.#length = frames.received.position;
  }

  /** Whether the output has room for a `change`. */
  fits(frames: readonly Frame[]): boolean {
    const bytes = frames.reduce((sum, frame) => sum + encodeFrame(frame).length, 0);
    return this.#length + bytes <= JOB_LIMITS.outputBytes;
  }

  /** Applies frames of `chunks` as one change. @throws {FelixError} the output gets too large */
  change(frames: readonly Frame[]): void {
    if (frames.length === 0) return;
    const bytes = concatenated(frames.map(encodeFrame));
    if (this.#length + bytes.length > JOB_LIMITS.outputBytes) {
      throw stepLimit("a job has at most 4 MiB of output, including what was discarded");
    }
    for (const frame of frames) this.chunks.apply(frame);
    this.#length += bytes.length;
    this.#unsent.push(bytes);
  }

  /** The append to send; `null` if the broker has everything. */
  nextAppend(): Append | null {
    if (this.#append !== null || this.#unsent.length === 0) return this.#append;
    let count = 0;
    for (let bytes = 0; count < this.#unsent.length && bytes < APPEND_BYTES; count++) {
      bytes += this.#unsent[count]!.length;
    }
    this.#append = { from: this.#stored, data: concatenated(this.#unsent.splice(0, count)) };
    return this.#append;
  }

  /** Notes that the broker has the last `nextAppend`. */
  confirm(): void {
    if (this.#append === null) throw new RangeError("no append of output is in flight");
    this.#stored = markAfter(this.#stored, this.#append.data);
    this.#append = null;
  }
}

/** Whether two chunks have the same value. A codec that encrypts gives other bytes each time. */
function areSame(codec: JobCodec, one: Uint8Array, other: Uint8Array): boolean {
  if (areEqual(one, other)) return true;
  if (codec === JSON_CODEC) return false;
  try {
    const [first, second] = [one, other].map((bytes) => encodeValue(codec.decode(bytes)));
    return first !== undefined && second !== undefined && areEqual(first, second);
  } catch {
    return false;
  }
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  return one.length === other.length && one.every((byte, at) => byte === other[at]);
}
