// A received record: a view into its batch. Offset, text and JSON are computed on demand.

import { fromJson, fromUtf8, timeOf } from "../internal/bytes.ts";
import { type StoredBlock, storedBlock } from "../internal/stored_block.ts";
import { withTrace } from "../runtime/tracing.ts";
import type { Bytes, Offset } from "../types.ts";

/** A record of a stream. */
export interface FelixEvent {
  /** Tenant of the stream. */
  readonly tenant: string;
  /** Namespace of the stream. */
  readonly namespace: string;
  /** Name of the stream. */
  readonly stream: string;
  /** Shard that the record is in. */
  readonly shard: number;
  /** The payload bytes. The application may retain this view; the client never overwrites it. */
  readonly payload: Bytes;
  /** Position in the shard; `null` on a stream without a log. */
  readonly offset: Offset | null;
  /** Number of offsets just before this one that carry no event, or none that matches. */
  readonly skippedBefore: bigint;
  /** Number of records lost just before this one; normally 0. */
  readonly droppedBefore: bigint;
  /** The publisher's identity; needs the connect option `publishers`. */
  readonly publisher?: string;
  /** The append time, if the broker knows it; needs the connect option `times`. */
  readonly time?: Date | undefined;
  /** The timestamp that a Kafka producer set on the record. */
  readonly producerTime?: Date | undefined;
  /** Whether a Kafka producer sent a null value, in which case `payload` is empty. */
  readonly isNull?: boolean | undefined;
  /** The record key as text, which filters match. */
  readonly subject?: string | undefined;
  /** The record key; routing keys are not stored. */
  readonly recordKey: Bytes | undefined;
  /** The record's headers in order, in a form that `publish` accepts; a name may repeat. */
  readonly headers: readonly (readonly [name: string, value: Bytes])[];
  /** The last header of that name as UTF-8 text. */
  header(name: string): string | undefined;
  /** Calls `run` with the publisher's span as the active span, if OpenTelemetry is registered. */
  traced<T>(run: () => T): T;
  /** The bytes as UTF-8 text. */
  text(): string;
  /** The bytes as JSON. @throws {SyntaxError} they are not valid JSON */
  json<T = unknown>(): T;
}

/** The stream and shard that events belong to. */
export interface EventOrigin {
  readonly tenant: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shard: number;
}

/**
 * The events of a batch in one buffer. Each is preceded by `prefixBytes` bytes, the last four of
 * which hold its length.
 */
export interface EventRun {
  readonly records: Uint8Array;
  readonly prefixBytes: number;
  readonly count: number;
  /** Key and headers of each event; absent if none has any. */
  readonly eventBlocks?: readonly Uint8Array[] | undefined;
}

export interface QueuedBatch {
  readonly run: EventRun;
  /** Offset of the first payload; `null` on a stream without a log. */
  readonly base: bigint | null;
  readonly skippedBefore: bigint;
  readonly droppedBefore: bigint;
  readonly publisher: string | undefined;
  /** Index in the batch of the next event to deliver. */
  next: number;
  /** Byte offset of the next event in the batch's buffer. */
  at: number;
}

/** Length of the event whose prefix begins at `at`. */
export function eventBytes({ records, prefixBytes }: EventRun, at: number): number {
  const end = at + prefixBytes;
  return ((records[end - 4]! << 24) | (records[end - 3]! << 16) | (records[end - 2]! << 8) |
    records[end - 1]!) >>> 0;
}

/** The byte offset at which event `index` begins in the batch's buffer. */
export function placeOf(run: EventRun, index: number): number {
  let at = 0;
  for (let passed = 0; passed < index; passed++) at += run.prefixBytes + eventBytes(run, at);
  return at;
}

/** Implements `FelixEvent` as a view into a batch. */
export class ReceivedEvent implements FelixEvent {
  readonly #origin: EventOrigin;
  readonly #batch: QueuedBatch;
  readonly #index: number;
  /** Byte offset of this event's prefix in the batch's buffer. */
  readonly #at: number;
  #payload: Uint8Array | null = null;

  /** Creates a view of event `index` of `batch`, which begins at byte offset `at` of its buffer. */
  constructor(origin: EventOrigin, batch: QueuedBatch, index: number, at: number) {
    this.#origin = origin;
    this.#batch = batch;
    this.#index = index;
    this.#at = at;
    if (batch.publisher !== undefined) {
      (this as { publisher?: string }).publisher = batch.publisher;
    }
  }

  get payload(): Uint8Array {
    if (this.#payload !== null) return this.#payload;
    const { run } = this.#batch;
    const start = this.#at + run.prefixBytes;
    this.#payload = run.records.subarray(start, start + eventBytes(run, this.#at));
    return this.#payload;
  }

  get tenant(): string {
    return this.#origin.tenant;
  }

  get namespace(): string {
    return this.#origin.namespace;
  }

  get stream(): string {
    return this.#origin.stream;
  }

  get shard(): number {
    return this.#origin.shard;
  }

  get offset(): Offset | null {
    const { base } = this.#batch;
    return base === null ? null : base + BigInt(this.#index);
  }

  get skippedBefore(): bigint {
    return this.#index === 0 ? this.#batch.skippedBefore : 0n;
  }

  get droppedBefore(): bigint {
    return this.#index === 0 ? this.#batch.droppedBefore : 0n;
  }

  get time(): Date | undefined {
    const { records, prefixBytes } = this.#batch.run;
    if (prefixBytes === 4) return undefined;
    return timeOf(new DataView(records.buffer, records.byteOffset).getBigUint64(this.#at));
  }

  get producerTime(): Date | undefined {
    return this.#block().producerTime;
  }

  get isNull(): boolean | undefined {
    return this.#block().isNull;
  }

  get subject(): string | undefined {
    const { key } = this.#block();
    return key && fromUtf8(key);
  }

  get recordKey(): Uint8Array | undefined {
    return this.#block().key;
  }

  get headers(): FelixEvent["headers"] {
    return this.#block().headers.map(({ name, value }) => [name, value]);
  }

  header(name: string): string | undefined {
    const found = this.#block().headers.findLast((header) => header.name === name);
    return found === undefined ? undefined : fromUtf8(found.value);
  }

  traced<T>(run: () => T): T {
    return withTrace((name) => this.header(name), run);
  }

  #block(): StoredBlock {
    return storedBlock(this.#batch.run.eventBlocks?.[this.#index]);
  }

  text(): string {
    return fromUtf8(this.payload);
  }

  json<T = unknown>(): T {
    return fromJson(this.payload) as T;
  }
}
