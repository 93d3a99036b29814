// The event stream of one cache watch: the requested history, then changes as they commit, batched
// into few writes. It always ends with a message that gives the reason, because a client takes a
// plain end of stream to mean that the cache is gone (spec/semantics.md §6.4).

import { ByteWriter, encodeMessage, writeFrameHeader } from "@felix/wire";
import type { Message } from "@felix/wire";
import { StorageError } from "@felix/storage";
import type { CacheChange, CacheWatch } from "@felix/storage";
import type { SendStream } from "@felix/transport";
import { HistoryTurns } from "../../memory/history_turns.ts";
import { emptyHold, type Hold, type SendAccount } from "../../memory/send_memory.ts";
import type { Feed } from "../connection.ts";
import type { BrokerContext } from "../context.ts";
import type { LogIdentity } from "../log_identity.ts";
import type { ClientInfo } from "../negotiation.ts";
import { QuietReader } from "../output/quiet_reader.ts";
import { errorMessage } from "../refusal.ts";
import type { Deliverer } from "../output/turn.ts";

/**
 * The frame header up to its length field, which is the same for all frames of a watch. The
 * protocol has no empty watch message, so an idle reader is probed by sending these bytes early,
 * one at a time.
 */
const BEGINNING = ((): Uint8Array => {
  const out = new ByteWriter(16);
  writeFrameHeader(out, 0, 0);
  return out.written().subarray(0, -4);
})();
/**
 * Header bytes that periodic probes of an idle reader leave unsent, so that the reader can still be
 * probed when its connection reaches the subscription limit.
 */
const RETAINED_BYTES = 2;
/** The minimum interval and log growth between two progress messages to an idle watch. */
const PROGRESS = { everyMs: 5000, offsets: 256 };

export interface WatchStreamOptions {
  readonly id: bigint;
  readonly client: ClientInfo;
  readonly sendAccount: SendAccount;
  /** Whether the client asked to distinguish expiries from deletions. */
  readonly sendsExpiry: boolean;
  /** Whether the client asked for `deno.watch_progress`. */
  readonly sendsProgress: boolean;
  /** The last message when the cache leaves this broker; `restart` is the resume offset, if any. */
  readonly lastMessage: (restart: number | null) => Message;
  /** The identity of the shard's log; present only if the client asked for `log_id`. */
  readonly identity?: LogIdentity | undefined;
}

/** Writes the changes of one watch until either side ends it. */
export class WatchStream implements Deliverer, Feed {
  readonly client: ClientInfo;
  readonly #context: BrokerContext;
  readonly #stream: SendStream;
  readonly #watch: CacheWatch;
  readonly #options: WatchStreamOptions;
  readonly #onEnd: () => void;
  /** The write in flight, and the page of history that it is from. */
  readonly #hold: Hold;
  readonly #turns: HistoryTurns;
  /** A write or read is in flight, or delivery has not begun yet. */
  #busy = true;
  #ended = false;
  readonly #quiet = new QuietReader(16, Infinity);
  /** Whether anything was written since the last idle check. */
  #active = false;
  /** A final message that overrides anything still queued. */
  #last: Message | null = null;
  /** Bytes of the next frame's header that were already sent, to probe an idle reader. */
  #ahead = 0;
  /** The offset at which the client would resume, as far as it was told. */
  #toldOffset: number;
  #toldMs = -Infinity;
  #isProgressDue = false;

  /** `onEnd` is called once, when nothing more will be sent. */
  constructor(
    context: BrokerContext,
    stream: SendStream,
    watch: CacheWatch,
    options: WatchStreamOptions,
    onEnd: () => void,
  ) {
    this.#context = context;
    this.#stream = stream;
    this.#watch = watch;
    this.#options = options;
    this.client = options.client;
    this.#onEnd = onEnd;
    this.#hold = emptyHold(options.sendAccount);
    this.#turns = new HistoryTurns(context, this.#hold);
    this.#toldOffset = watch.behind ? 0 : watch.resumeOffset;
    watch.onReady = (): void => {
      if (watch.ended) options.identity?.freeze();
      if (!this.#busy) context.turn.deliverLater(this);
    };
  }

  /** Whether changes are in flight or queued. */
  get busy(): boolean {
    return !this.#ended && (this.#busy || this.#watch.queued > 0);
  }

  /** Writes the hello frame, which must come before anything else on the stream. Never rejects. */
  async hello(): Promise<void> {
    const out = this.#context.writers.borrow();
    encodeMessage({ type: "event_stream_hello", subscription_id: this.#options.id }, out);
    await this.#write(out);
  }

  /** Starts delivery. Call it after the response to the watch request has been written. */
  start(): void {
    this.#busy = false;
    this.deliver();
  }

  /** Stops at once and discards the queue. */
  abandon(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#watch.onReady = null;
    this.#watch.close();
    this.#context.sending.resize(this.#hold, 0);
    this.#onEnd();
  }

  /** Ends with `last` as the final frame. */
  endWith(last: Message): void {
    this.#last = last;
    this.deliver();
  }

  /** Tells a quiet reader its position, or probes it if that is due; returns whether it probed. */
  probeIfIdle(nowMs: number): boolean {
    this.#reportProgress(nowMs);
    const isDue = this.#quiet.due(nowMs, this.#active || this.#busy);
    this.#active = false;
    return isDue && this.#ahead < BEGINNING.length - RETAINED_BYTES && this.probe() !== null;
  }

  /**
   * Sends one byte of the next frame's header early, to detect a closed reader; `null` if a write
   * is in progress or all such bytes are sent.
   */
  probe(): Promise<void> | null {
    if (this.#busy || this.#ended || this.#ahead === BEGINNING.length) return null;
    const looked = this.#send(BEGINNING.subarray(this.#ahead, ++this.#ahead));
    this.#run(looked);
    return looked;
  }

  /** Takes the next step: write, fetch more history, or end. Only one step runs at a time. */
  deliver(): void {
    if (this.#busy || this.#ended) return;
    if (this.#last !== null) {
      this.#end(this.#last);
      return;
    }
    const watch = this.#watch;
    const out = this.#next();
    if (out === null) this.#context.sending.resize(this.#hold, this.#turnBytes);
    if (out !== null) this.#run(this.#write(out));
    else if (watch.ended) this.#end(this.#gone());
    else if (watch.missed !== null) {
      this.#context.metrics.cache.watchLagged++;
      this.#end({ type: "cache_watch_lagged", resume_from: BigInt(watch.missed) });
    } else if (watch.behind) this.#fetch();
  }

  /** Reads the next page of history, in this turn or the next. */
  #fetch(): void {
    const watch = this.#watch;
    const fetch = async (limitBytes: number): Promise<number> => {
      if (this.#ended || watch.ended) return 0;
      await watch.fetch(limitBytes);
      return watch.pageBytes;
    };
    const deliver = (): void => {
      this.#busy = false;
      this.deliver();
    };
    this.#busy = true;
    this.#turns.run(fetch, deliver).catch((error) => this.#unreadable(error));
  }

  get #turnBytes(): number {
    return this.#watch.behind ? this.#turns.bytes : 0;
  }

  #reportProgress(nowMs: number): void {
    if (!this.#options.sendsProgress || nowMs - this.#toldMs < PROGRESS.everyMs) return;
    if ((this.#watch.progress ?? 0) - this.#toldOffset < PROGRESS.offsets) return;
    this.#toldMs = nowMs;
    this.#isProgressDue = true;
    this.deliver();
  }

  /** Resumes delivery when `work` completes. */
  #run(work: Promise<void>): void {
    this.#busy = true;
    work.then(() => {
      this.#busy = false;
      this.deliver();
    });
  }

  /** The frames of the next write; `null` if no change is queued. */
  #next(): ByteWriter | null {
    let change = this.#watch.take();
    const update = this.#options.identity?.update();
    const progress = this.#isProgressDue && change === undefined ? this.#watch.progress : null;
    this.#isProgressDue = false;
    if (change === undefined && !update && progress === null) return null;
    const out = this.#context.writers.borrow();
    if (update) encodeMessage(update, out);
    if (progress !== null) {
      encodeMessage({ type: "deno.watch_progress", offset: BigInt(progress) }, out);
      this.#toldOffset = progress;
    }
    const { subMaxBytesPerWrite } = this.#context.settings;
    for (; change !== undefined; change = this.#watch.take()) {
      encodeMessage(eventOf(change, this.#options.sendsExpiry), out);
      this.#toldOffset = Math.max(this.#toldOffset, change.offset);
      if (out.length >= subMaxBytesPerWrite) break;
    }
    return out;
  }

  /** Writes frames, skipping the bytes already sent as probes. Never rejects. */
  async #write(out: ByteWriter): Promise<void> {
    const bytes = out.written().subarray(this.#ahead);
    this.#ahead = 0;
    this.#active = true;
    const { sending } = this.#context;
    sending.resize(this.#hold, bytes.length + this.#watch.pageBytes + this.#turnBytes);
    await this.#send(bytes);
    sending.moved(this.#hold);
    if (!this.#ended) this.#context.writers.give(out);
  }

  async #send(bytes: Uint8Array): Promise<void> {
    try {
      await this.#stream.write(bytes);
    } catch {
      this.#context.metrics.subscribe.disconnects++;
      this.abandon();
    }
  }

  #gone(): Message {
    return this.#options.lastMessage(this.#watch.restart);
  }

  #unreadable(error: unknown): void {
    if (this.#ended) return;
    if (this.#watch.ended) {
      this.#end(this.#gone());
      return;
    }
    this.#context.onStorageFailure("a cache's log cannot be read for a watch", error);
    const code = error instanceof StorageError ? error.code : "internal";
    const message = `the cache's log cannot be read: ${code}`;
    this.#end(errorMessage({ code: "storage", message, retry: "retry" }, this.client.readsCodes));
  }

  async #end(last: Message): Promise<void> {
    this.#busy = true;
    const out = this.#context.writers.borrow();
    encodeMessage(last, out);
    await this.#write(out);
    if (this.#ended) return;
    // Ignore errors: the client may have stopped reading already, which is harmless.
    await this.#stream.finish().catch(() => {});
    this.abandon();
  }
}

function eventOf({ key, value, offset, expiresAtMs }: CacheChange, sendsExpiry: boolean): Message {
  return {
    type: "cache_event",
    key,
    ...(value === null ? {} : { value }),
    offset: BigInt(offset),
    expires_at_millis: value !== null || sendsExpiry ? BigInt(expiresAtMs) : 0n,
  };
}
