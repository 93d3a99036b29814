// One process's writer and reader of the Socket.IO adapter's stream (spec/client.md §20). Rule: a
// process acts on its own messages when it reads them, so that all servers keep the log's order.

import { CallGuard, guarded } from "../../call/call_guard.ts";
import { NotFoundError, OverloadedError, ProtocolError } from "../../errors/classes.ts";
import type { FelixError } from "../../errors/felix_error.ts";
import { Deque } from "../../internal/deque.ts";
import type { IdempotentProducer } from "../../publish/producer_types.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { StreamHandle } from "../../stream/stream_handle.ts";
import type { Subscription } from "../../subscribe/subscription.ts";
import { decodeRecord, encodeRecord, type Envelope, newRecordId } from "./record.ts";

export const OPERATION = "socketIoAdapter";
/** Limits the messages that wait for a stalled broker, and those replayed to one socket. */
export const BUDGET_BYTES: number = 64 * 1024 * 1024;
/** Limits the messages that wait for a working broker. */
const BURST_BYTES = 8 * BUDGET_BYTES;
/** A broker that has returned no message for this long has stalled. */
const STALL_MS = 3000;
/** The time that other servers get to answer a server's first message. */
const MEET_MS = 1000;
/** Socket.IO's interval of heartbeats. */
const HEARTBEAT_MS = 5000;
/** What a waiting message costs besides its record. */
const OVERHEAD_BYTES = 512;
const BATCH_BYTES = 256 * 1024;
const PUBLISH_TIMEOUT_MS = 30_000;
const REOPEN_MS = 1000;
const FOREIGN = "skipped a record that no adapter wrote: give Socket.IO a stream of its own";

/** A message between servers, as far as the adapter looks into it. */
export interface Message {
  readonly uid: string;
  /** The id of a server that sends as an emitter. */
  readonly sender?: string;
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

/** Receives a message as it was read back, or with an empty cursor if it was not. */
export type OnSettled = (message: Message, cursor: string) => void;

interface Outgoing {
  readonly id: string;
  readonly record: Uint8Array;
  readonly queuedMs: number;
  onSettled: OnSettled | undefined;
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

function notify(outgoing: Outgoing, message?: Message, cursor = ""): void {
  const { onSettled, record } = outgoing;
  outgoing.onSettled = undefined;
  onSettled?.(message ?? decodeRecord<Message>(record).value, cursor);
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
  #readCount = 0;
  #isWatching = false;
  #isStalled = false;
  /** Whether no message was queued since the last overflow. */
  #isShedding = false;
  /** When the last message that was read back had been queued. */
  #confirmedMs = -Infinity;
  /** When a message last failed, or was read back late. */
  #troubledMs = -Infinity;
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

  /** Queues a message. A failure is reported. @throws {TypeError} it cannot be encoded */
  publish(message: Message, onSettled?: OnSettled): void {
    const id = newRecordId();
    const outgoing = { id, record: encodeRecord(id, message), queuedMs: monotonicMs(), onSettled };
    this.#unreadBytes += outgoing.record.length + OVERHEAD_BYTES;
    this.#unread.set(id, outgoing);
    const { signal } = this.#open;
    if (signal.aborted) return this.#fail([outgoing], signal.reason);
    if (this.#unreadBytes > (this.#isStalled ? BUDGET_BYTES : BURST_BYTES)) {
      return this.#shed([outgoing]);
    }
    this.#isShedding = false;
    this.#unsent.push(outgoing);
    this.#writing ??= Promise.resolve().then(() => this.#write());
    if (this.#unreadBytes > BUDGET_BYTES && !this.#isWatching) void this.#watch();
  }

  /** Resolves when every message so far is written or has failed. */
  async flush(): Promise<void> {
    await this.#writing;
  }

  /** Resolves when the other servers have had time to answer this one's messages, or at `close`. */
  async meet(): Promise<void> {
    const open = this.#open;
    const startMs = monotonicMs();
    try {
      while (this.#confirmedMs < startMs) await open.delay(50);
      // After an outage they may have missed the first message, and be known only by heartbeats.
      await open.delay(this.#troubledMs < startMs ? MEET_MS : MEET_MS + HEARTBEAT_MS);
    } catch { /* closed */ }
  }

  /** Whether a server that has been silent for `silentMs` let a heartbeat pass on a working log. */
  provesDown(silentMs: number): boolean {
    const sinceMs = Math.max(monotonicMs() - silentMs, this.#troubledMs);
    return this.#confirmedMs - sinceMs > HEARTBEAT_MS + STALL_MS;
  }

  /** Stops, and fails the remaining messages with `error`. */
  close(error: FelixError): void {
    this.#open.cancel(error);
    void this.#subscription?.close();
    void this.#producer?.close();
    if (this.#unsent.takeAll().length > 0) this.#listener.error(error);
    for (const outgoing of this.#unread.values()) this.#settle(outgoing);
  }

  #settle(outgoing: Outgoing, message?: Message, cursor?: string): void {
    if (!this.#unread.delete(outgoing.id)) return;
    this.#unreadBytes -= outgoing.record.length + OVERHEAD_BYTES;
    notify(outgoing, message, cursor);
  }

  #fail(failed: readonly Outgoing[], error: unknown): void {
    this.#troubledMs = monotonicMs();
    for (const outgoing of failed) this.#settle(outgoing);
    this.#listener.error(error);
  }

  #shed(failed: readonly Outgoing[]): void {
    const message = "not sent to other servers: too many messages are waiting for a broker";
    // This server's sockets get the earlier messages now, or the failed ones would pile up.
    if (!this.#isShedding) { for (const outgoing of this.#unread.values()) notify(outgoing); }
    this.#isShedding = true;
    this.#fail(failed, new OverloadedError({ message, operation: OPERATION }));
  }

  /** Cuts a burst down to the budget if the broker stalls. */
  async #watch(): Promise<void> {
    this.#isWatching = true;
    // Counts pauses, not time: a process that was busy has not given the broker a chance.
    for (let pauses = 0; this.#unreadBytes > BUDGET_BYTES && !this.#isStalled;) {
      const next = this.#readCount;
      await this.#open.delay(STALL_MS / 10).catch(() => {});
      pauses = next === this.#readCount ? pauses + 1 : 0;
      this.#isStalled = pauses === 10;
    }
    this.#isWatching = false;
    const unsent = this.#unsent.takeAll();
    let kept = unsent.length;
    let bytes = this.#unreadBytes;
    while (kept > 0 && bytes > BUDGET_BYTES) {
      bytes -= unsent[--kept]!.record.length + OVERHEAD_BYTES;
    }
    const failed = unsent.splice(kept);
    for (const outgoing of unsent) this.#unsent.push(outgoing);
    if (failed.length > 0) this.#shed(failed);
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
        this.#fail(batch, error);
        for (const sent of this.#sent.takeAll()) {
          if (this.#unread.has(sent.id)) this.#sent.push(sent);
        }
      }
    }
    this.#writing = undefined;
  }

  /** Replaces the producer, which has failed or has a batch in doubt. */
  async #renew(): Promise<IdempotentProducer> {
    return await guarded(
      OPERATION,
      { signal: this.#open.signal },
      PUBLISH_TIMEOUT_MS,
      async (guard) => {
        // Closing resends the batch in doubt, which must not follow newer ones.
        await guard.wait(this.#producer?.close() ?? Promise.resolve());
        const options = { signal: guard.signal };
        this.#producer = await this.#stream.producer(options);
        return this.#producer;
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
          this.#readCount++;
          this.#isStalled = false;
          if (own) this.#readBack(own, envelope.value, cursor);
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
      this.#troubledMs = monotonicMs();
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
        for (const outgoing of this.#sent.takeAll()) this.#settle(outgoing);
        await this.#open.delay(REOPEN_MS).catch(() => {});
      }
    }
  }

  #readBack(own: Outgoing, message: Message, cursor: string): void {
    const nowMs = monotonicMs();
    if (nowMs - own.queuedMs > STALL_MS) this.#troubledMs = nowMs;
    this.#confirmedMs = own.queuedMs;
    // Earlier messages that are still unread fell into a gap.
    while (this.#sent.size > 0) {
      const outgoing = this.#sent.shift()!;
      if (outgoing === own) break;
      this.#settle(outgoing);
    }
    this.#settle(own, message, cursor);
  }
}
