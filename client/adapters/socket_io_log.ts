// One process's writer and reader of the Socket.IO adapter's stream (spec/client.md §20). Rule: a
// process acts on its own messages when it reads them, so that all servers keep the log's order.

import { CallGuard, guarded } from "../call/call_guard.ts";
import { NotFoundError, OverloadedError, ProtocolError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { Deque } from "../internal/deque.ts";
import type { IdempotentProducer } from "../publish/producer_types.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { StreamHandle } from "../stream/stream_handle.ts";
import type { Subscription } from "../subscribe/subscription.ts";
import { decodeRecord, encodeRecord, type Envelope, newRecordId } from "./socket_io_record.ts";

export const OPERATION = "socketIoAdapter";
/** Limits the messages that are not yet read back, and those replayed to one socket. */
export const BUDGET_BYTES: number = 64 * 1024 * 1024;
/** What a waiting message costs besides its record. */
const OVERHEAD_BYTES = 512;
const BATCH_BYTES = 256 * 1024;
const PUBLISH_TIMEOUT_MS = 30_000;
const REOPEN_MS = 1000;
const FOREIGN = "skipped a record that no adapter wrote: give Socket.IO a stream of its own";

/** A message between servers, as far as the adapter looks into it. */
export interface Message {
  readonly nsp: string;
  readonly type: number;
  readonly data?: {
    readonly requestId?: string;
    readonly packet?: { readonly type: number; readonly id?: number; readonly data: unknown[] };
    readonly opts?: {
      readonly rooms: readonly string[];
      readonly except: readonly string[];
      readonly flags?: { readonly volatile?: boolean };
    };
  };
}

export interface LogListener {
  /** `cursor` is what a socket presents to recover from here; empty on an in-memory stream. */
  message(message: Message, cursor: string): void;
  /** Records may have been missed. */
  gap(): void;
  error(error: unknown): void;
}

interface Outgoing {
  readonly id: string;
  readonly record: Uint8Array;
  readonly queuedMs: number;
  promise: Promise<string>;
  resolve(cursor: string): void;
  reject(error: unknown): void;
}

/** Decodes a record of the stream; `null` if no adapter wrote it. */
export function messageIn(record: Uint8Array): Envelope<Message> | null {
  try {
    const envelope = decodeRecord<Message>(record);
    return typeof envelope.id === "string" && typeof envelope.value.nsp === "string"
      ? envelope
      : null;
  } catch {
    return null;
  }
}

export function cursorOf(offset: bigint | null, id: string): string {
  return offset === null ? "" : `${offset}:${id}`;
}

export class MessageLog {
  /** The offset after the last record read; `null` if in memory, or while there is a gap. */
  next: bigint | null = null;
  readonly #stream: StreamHandle;
  readonly #listener: LogListener;
  readonly #open = new CallGuard(OPERATION, {}, Infinity);
  readonly #unsent = new Deque<Outgoing>();
  /** Messages handed to the producer and not yet read back, oldest first. */
  readonly #sent = new Deque<Outgoing>();
  /** All messages that are neither read back nor failed, by id. */
  readonly #unread = new Map<string, Outgoing>();
  #unreadBytes = 0;
  #producer: IdempotentProducer | undefined;
  #subscription: Subscription | undefined;
  #writing: Promise<void> | undefined;

  constructor(stream: StreamHandle, listener: LogListener) {
    this.#stream = stream;
    this.#listener = listener;
  }

  /** Starts reading at the tail. @throws {FelixError} */
  async open(): Promise<void> {
    await this.#subscribe();
    void this.#read();
  }

  /** Resolves to the message's cursor when it is read back. A failure is also reported. */
  publish(message: Message): Promise<string> {
    try {
      this.#open.check();
      const id = newRecordId();
      const record = encodeRecord(id, message);
      if (this.#unreadBytes + record.length > BUDGET_BYTES) {
        const text = "not sent to other servers: 64 MiB of messages would be waiting for a broker";
        throw new OverloadedError({ message: text, operation: OPERATION });
      }
      const outgoing = { id, record, queuedMs: monotonicMs() } as Outgoing;
      outgoing.promise = new Promise((resolve, reject) => {
        outgoing.resolve = resolve;
        outgoing.reject = reject;
      });
      this.#unreadBytes += record.length + OVERHEAD_BYTES;
      this.#unread.set(id, outgoing);
      this.#unsent.push(outgoing);
      this.#writing ??= Promise.resolve().then(() => this.#write());
      return outgoing.promise;
    } catch (error) {
      this.#listener.error(error);
      return Promise.reject(error);
    }
  }

  /** Resolves when every message so far is written or has failed. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  /** Stops, and fails the remaining messages with `error`. */
  close(error: FelixError): void {
    this.#open.cancel(error);
    void this.#subscription?.close();
    void this.#producer?.close();
    if (this.#unsent.takeAll().length > 0) this.#listener.error(error);
    for (const outgoing of this.#unread.values()) this.#take(outgoing).reject(error);
  }

  #take(outgoing: Outgoing): Outgoing {
    if (this.#unread.delete(outgoing.id)) {
      this.#unreadBytes -= outgoing.record.length + OVERHEAD_BYTES;
    }
    return outgoing;
  }

  /** Sends one batch at a time, so that the refusal of one fails no other. */
  async #write(): Promise<void> {
    const unsent = this.#unsent;
    const limit = { signal: this.#open.signal, timeoutMs: PUBLISH_TIMEOUT_MS };
    while (unsent.size > 0) {
      const batch = [unsent.shift()!];
      let bytes = batch[0]!.record.length;
      while (unsent.size > 0 && (bytes += unsent.peek()!.record.length) <= BATCH_BYTES) {
        batch.push(unsent.shift()!);
      }
      for (const outgoing of batch) this.#sent.push(outgoing);
      try {
        const producer = this.#producer?.state === "ready" ? this.#producer : await this.#renew();
        await producer.publishBatch(batch.map(({ record }) => record), limit);
      } catch (error) {
        const oldMs = monotonicMs() - PUBLISH_TIMEOUT_MS;
        while (unsent.size > 0 && unsent.peek()!.queuedMs <= oldMs) batch.push(unsent.shift()!);
        for (const outgoing of batch) this.#take(outgoing).reject(error);
        for (const sent of this.#sent.takeAll()) {
          if (this.#unread.has(sent.id)) this.#sent.push(sent);
        }
        this.#listener.error(error);
      }
    }
    this.#writing = undefined;
  }

  /** Replaces the producer, which would resend a batch above an older broker's limit forever. */
  async #renew(): Promise<IdempotentProducer> {
    return await guarded(
      OPERATION,
      { signal: this.#open.signal },
      PUBLISH_TIMEOUT_MS,
      async (guard) => {
        // Closing resends the batch in doubt, which must not follow newer ones.
        await guard.wait(this.#producer?.close() ?? Promise.resolve());
        const options = { onUnknownProducer: "reinitialise", signal: guard.signal } as const;
        return this.#producer = await this.#stream.producer(options);
      },
    );
  }

  async #subscribe(): Promise<void> {
    this.#subscription = await this.#stream.subscribe({
      shard: 0,
      start: "latest",
      buffer: { maxEvents: 4096, overflow: "block" },
      onGap: "resume",
      onCursorError: "throw",
      resumeDeadlineMs: Infinity,
      signal: this.#open.signal,
    });
    this.next = this.#subscription.liveOffset;
  }

  async #read(): Promise<void> {
    do {
      let failure: unknown;
      try {
        for await (const { offset, payload } of this.#subscription!) {
          const envelope = messageIn(payload);
          const cursor = cursorOf(offset, envelope?.id ?? "");
          const own = envelope && this.#unread.get(envelope.id);
          // Socket.IO awaits the same promise, so it delivers the message just before this resumes.
          if (own) await this.#readBack(own, cursor);
          if (offset !== null) this.next = offset + 1n;
          if (envelope !== null) this.#listener.message(envelope.value, cursor);
          else this.#listener.error(new ProtocolError({ message: FOREIGN, operation: OPERATION }));
        }
        const message = `the stream ${this.#stream.name} was deleted`;
        failure = new NotFoundError({ message, operation: OPERATION });
      } catch (error) {
        failure = error;
      }
      this.next = null;
      this.#listener.gap();
      await this.#reopen(failure);
    } while (!this.#open.signal.aborted);
    await this.#subscription!.close();
  }

  /** Subscribes again, until that succeeds or the adapter or its client is closed. */
  async #reopen(failure: unknown): Promise<void> {
    while (!this.#open.signal.aborted) {
      try {
        await this.#subscribe();
        return this.#listener.error(failure);
      } catch (error) {
        if (this.#open.signal.aborted) return;
        if ((error as FelixError).code === "closed") return this.close(error as FelixError);
        this.#listener.error(error);
        // Let local sockets have what this process cannot read back.
        for (const outgoing of this.#sent.takeAll()) this.#take(outgoing).resolve("");
        await this.#open.delay(REOPEN_MS).catch(() => {});
      }
    }
  }

  #readBack(own: Outgoing, cursor: string): Promise<string> {
    // Earlier messages that are still unread fell into a gap.
    while (this.#sent.size > 0) {
      const outgoing = this.#sent.shift()!;
      if (outgoing === own) break;
      this.#take(outgoing).resolve("");
    }
    this.#take(own).resolve(cursor);
    return own.promise;
  }
}
