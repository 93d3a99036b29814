// Reads a subscription's event stream and decodes frames into batches. Each frame is copied once
// into memory that the application may retain, which is cheaper than replacing the read buffer.

import {
  ByteWriter,
  decodeEventRecords,
  decodeMessage,
  FLAG_BINARY_EVENT_BATCH,
  FLAG_BINARY_EVENT_BATCH_SHARED,
  FLAG_EXTENDED,
  recordViews,
} from "@felix/wire";
import type { EventStream } from "../connection/event_router.ts";
import { OWN_BYTES, type ValueSlab } from "../internal/value_slab.ts";
import type { EventRun } from "./event.ts";
import { endOf, logIdIn, readEventStream, violation } from "./read_event_stream.ts";
import type { StreamContext, StreamEnd } from "./read_event_stream.ts";

const SLAB_BYTES = 256 * 1024;

/** Memory for delivered payloads. A slab is garbage-collected once no payload refers to it. */
class PayloadSlab {
  /** For small frames. All subscriptions share it, so that a quiet one holds no memory. */
  readonly #shared: ValueSlab;
  #slab = new Uint8Array(0);
  #used = 0;
  #slabBytes = 256;

  constructor(shared: ValueSlab) {
    this.#shared = shared;
  }

  /** Memory that is never overwritten. */
  readonly take = (length: number): Uint8Array => {
    if (length < OWN_BYTES || length * 4 > SLAB_BYTES) return this.#shared.take(length);
    if (this.#used + length > this.#slab.length) {
      // The first slabs are small, so that a low-traffic subscription holds little memory.
      this.#slab = new Uint8Array(Math.max(this.#slabBytes, length));
      this.#slabBytes = Math.min(SLAB_BYTES, this.#slabBytes * 2);
      this.#used = 0;
    }
    return this.#slab.subarray(this.#used, this.#used += length);
  };

  copy(bytes: Uint8Array): Uint8Array {
    // Give a large payload its own buffer. Unlike `slice`, the constructor does not zero it first.
    if (bytes.length * 4 > SLAB_BYTES) return new Uint8Array(bytes);
    const view = this.take(bytes.length);
    view.set(bytes);
    return view;
  }
}

/** A batch as received from the broker. */
export interface IncomingBatch {
  readonly run: EventRun;
  readonly base: bigint | null;
  readonly skippedBefore: bigint;
  readonly publisher: string | undefined;
}

export interface EventSink {
  /** Identifies the log being read; empty if unknown. The reader keeps it up to date. */
  logId: string;
  /** Receives a batch of events; returns false to stop the reading of the stream. */
  take(batch: IncomingBatch): boolean;
  /** Receives the offset below which the broker has sent every record that matches. */
  pass(next: bigint): void;
  /** A promise to await before reading more; `null` if there is no backpressure. */
  capacity(): Promise<void> | null;
}

export class EventReader {
  readonly #source: EventStream;
  readonly #id: bigint;
  readonly #context: StreamContext;
  readonly #slab: PayloadSlab;
  /** An end offset was requested, and the broker has not yet reported reaching it. */
  #owesEnd: boolean;

  /** Reads `source`, the stream of subscription `id`, which may have an `end`. */
  constructor(source: EventStream, id: bigint, broker: string, slab: ValueSlab, end?: bigint) {
    this.#slab = new PayloadSlab(slab);
    this.#owesEnd = end !== undefined;
    this.#source = source;
    this.#id = id;
    this.#context = { operation: "subscribe", broker };
  }

  /** Reads to the end. Never rejects. */
  async run(sink: EventSink): Promise<StreamEnd> {
    const end = await readEventStream(this.#source, this.#context, {
      frame: (flags, payload) => this.#frame(flags, payload, sink),
      capacity: () => sink.capacity(),
    });
    if (end.kind !== "finished" || !this.#owesEnd) return end;
    return {
      kind: "lost",
      cause: violation(this.#context, "the stream ended before the requested end offset"),
    };
  }

  cancel(): void {
    this.#source.stream.cancel();
  }

  #frame(flags: number, payload: Uint8Array, sink: EventSink): StreamEnd | null {
    if ((flags & (FLAG_BINARY_EVENT_BATCH | FLAG_BINARY_EVENT_BATCH_SHARED)) === 0) {
      if (flags !== 0) throw violation(this.#context, `frame flags ${flags} on an event stream`);
      return this.#message(payload, sink);
    }
    // Decoding copies the events of an extended frame.
    const frame = (flags & FLAG_EXTENDED) === 0 ? this.#slab.copy(payload) : payload;
    const batch = decodeEventRecords(flags, frame, this.#slab.take);
    if (batch.subscriptionId !== undefined && batch.subscriptionId !== this.#id) {
      throw violation(
        this.#context,
        `a batch of subscription ${batch.subscriptionId}, not ${this.#id}`,
      );
    }
    if (batch.count === 0) return null;
    const { records, prefixBytes, count, blocks } = batch;
    const taken = sink.take({
      run: { records, prefixBytes, count, eventBlocks: blocks && recordViews(blocks, count) },
      base: batch.baseOffset ?? null,
      skippedBefore: batch.skippedBefore,
      publisher: batch.publisher,
    });
    return taken ? null : { kind: "stopped" };
  }

  #message(payload: Uint8Array, sink: EventSink): StreamEnd | null {
    const message = decodeMessage(payload);
    const logId = logIdIn(message);
    if (logId !== null) {
      sink.logId = logId;
      return null;
    }
    if (message.type === "extension" && message.name === "position") {
      sink.pass(BigInt(String(message.body)));
      return null;
    }
    switch (message.type) {
      case "event":
        return this.#json([message.payload], message.offset, sink);
      case "event_batch":
        return this.#json(message.payloads, message.base_offset, sink);
      case "subscription_ended":
        this.#owesEnd = false;
        return { kind: "finished" };
      default:
        return endOf(message, this.#context);
    }
  }

  #json(
    payloads: readonly Uint8Array[],
    base: bigint | undefined,
    sink: EventSink,
  ): StreamEnd | null {
    if (payloads.length === 0) return null;
    const batch = { base: base ?? null, skippedBefore: 0n, publisher: undefined };
    return sink.take({ ...batch, run: runOf(payloads) }) ? null : { kind: "stopped" };
  }
}

/** Packs individual payloads into the layout of a binary batch. */
function runOf(payloads: readonly Uint8Array[]): EventRun {
  const out = new ByteWriter();
  for (const payload of payloads) {
    out.u32(payload.length);
    out.bytes(payload);
  }
  return { records: out.written(), prefixBytes: 4, count: payloads.length };
}
