// The event stream of one cache watch: first what the watch asked for of the past, then changes as
// they become visible, in as few writes as the bounds allow, and at the end why it ends: never a
// bare end, which a client takes for the end of the cache (spec/semantics.md §6.4).

import { ByteWriter, encodeMessage, writeFrameHeader } from "@felix/wire";
import type { Message } from "@felix/wire";
import { StorageError } from "@felix/storage";
import type { CacheChange, CacheWatch } from "@felix/storage";
import type { SendStream } from "@felix/transport";
import type { Feed } from "../connection.ts";
import type { BrokerContext } from "../context.ts";
import type { LogIdentity } from "../log_identity.ts";
import type { ClientInfo } from "../negotiation.ts";
import { QuietReader } from "../output/quiet_reader.ts";
import { errorMessage } from "../refusal.ts";
import type { Deliverer } from "../output/turn.ts";

/**
 * Bytes with which every frame of a watch begins: all of the header but the length. No message
 * means nothing to a watch, so a quiet reader is sent the next frame's beginning ahead of the rest.
 */
const BEGINNING = ((): Uint8Array => {
  const out = new ByteWriter(16);
  writeFrameHeader(out, 0, 0);
  return out.written().subarray(0, -4);
})();
/** Of these, what is kept for a look when the connection needs room. */
const RETAINED_BYTES = 2;

/** What the client of a watch is told beside the changes. */
export interface WatchStreamOptions {
  /** Id of the subscription. */
  readonly id: bigint;
  /** Whose token opened it. */
  readonly client: ClientInfo;
  /** It asked which removals are expiries. */
  readonly sendsExpiry: boolean;
  /** Why a watch ends whose cache is gone from here; `restart`: where it can go on, if known. */
  readonly lastMessage: (restart: number | null) => Message;
  /** Present if the client asked for `log_id`. */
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
  /** A write or read is under way, or delivery has not begun yet. */
  #busy = true;
  #ended = false;
  readonly #quiet = new QuietReader(16, Infinity);
  /** Something was written since the last look after the reader. */
  #active = false;
  /** What it ends with, whatever else there is to say. */
  #last: Message | null = null;
  /** Bytes of the next frame that were sent ahead. */
  #ahead = 0;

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
    watch.onReady = (): void => {
      if (watch.ended) options.identity?.freeze();
      if (!this.#busy) context.turn.deliverLater(this);
    };
  }

  /** Whether changes are on their way or queued. */
  get busy(): boolean {
    return !this.#ended && (this.#busy || this.#watch.queued > 0);
  }

  /** Writes the hello, which must come before anything else on the stream. Never rejects. */
  async hello(): Promise<void> {
    const out = this.#context.writers.borrow();
    encodeMessage({ type: "event_stream_hello", subscription_id: this.#options.id }, out);
    await this.#write(out);
  }

  /** Begins delivery; the answer to the request has been written. */
  start(): void {
    this.#busy = false;
    this.deliver();
  }

  /** Stops at once and gives the queue up. */
  abandon(): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#watch.onReady = null;
    this.#watch.close();
    this.#onEnd();
  }

  /** Ends with `last` as the final frame. */
  endWith(last: Message): void {
    this.#last = last;
    this.deliver();
  }

  /** Looks whether a quiet reader is there when it is time; answers whether it did. */
  lookAfter(nowMs: number): boolean {
    const isDue = this.#quiet.due(nowMs, this.#active || this.#busy);
    this.#active = false;
    return isDue && this.#ahead < BEGINNING.length - RETAINED_BYTES && this.probe() !== null;
  }

  /** Looks whether the reader is there; `null`: a write under way will tell, or nothing can. */
  probe(): Promise<void> | null {
    if (this.#busy || this.#ended || this.#ahead === BEGINNING.length) return null;
    const looked = this.#send(BEGINNING.subarray(this.#ahead, ++this.#ahead));
    this.#run(looked);
    return looked;
  }

  /** Starts the next write, or fetches more of the past, or ends; one thing at a time. */
  deliver(): void {
    if (this.#busy || this.#ended) return;
    if (this.#last !== null) return void this.#end(this.#last);
    const watch = this.#watch;
    const out = this.#next();
    if (out !== null) this.#run(this.#write(out));
    else if (watch.ended) this.#end(this.#gone());
    else if (watch.missed !== null) {
      this.#context.metrics.cache.watchLagged++;
      this.#end({ type: "cache_watch_lagged", resume_from: BigInt(watch.missed) });
    } else if (watch.behind) this.#run(watch.fetch());
  }

  /** Goes on delivering when `work` is done; only reading the log makes it reject. */
  #run(work: Promise<void>): void {
    this.#busy = true;
    work.then(() => {
      this.#busy = false;
      this.deliver();
    }, (error) => this.#unreadable(error));
  }

  /** The frames of the next write; `null` when there is no change at hand. */
  #next(): ByteWriter | null {
    let change = this.#watch.take();
    const update = this.#options.identity?.update();
    if (change === undefined && !update) return null;
    const out = this.#context.writers.borrow();
    if (update) encodeMessage(update, out);
    const { subMaxBytesPerWrite } = this.#context.settings;
    for (; change !== undefined; change = this.#watch.take()) {
      encodeMessage(eventOf(change, this.#options.sendsExpiry), out);
      if (out.length >= subMaxBytesPerWrite) break;
    }
    return out;
  }

  /** Writes frames, but for what was sent ahead of them. Never rejects. */
  async #write(out: ByteWriter): Promise<void> {
    const bytes = out.written().subarray(this.#ahead);
    this.#ahead = 0;
    this.#active = true;
    await this.#send(bytes);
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
    if (this.#watch.ended) return void this.#end(this.#gone());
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
    // The client may have stopped reading first; it knows nothing less for it.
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
