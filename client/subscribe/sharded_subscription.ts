// Merges one subscription per shard, round robin. A lost shard is reported and resubscribed after
// its last offset while the others continue (spec/client.md §8).

import { CallGuard } from "../call/call_guard.ts";
import { Deque } from "../internal/deque.ts";
import { InvalidArgumentError } from "../errors/classes.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { asFelixError } from "../connection/retrier.ts";
import { backoffDelayMs } from "../call/retry_policy.ts";
import { warnOfSharedOffset } from "../routing/implied_shard.ts";
import type { Route } from "../routing/route.ts";
import type { CallOptions, Offset, StreamRouting } from "../types.ts";
import type { FelixEvent } from "./event.ts";
import type { MoveListener } from "./event_feed.ts";
import { isOtherLog } from "./feed_failures.ts";
import { dueShard, type HistoryOrder } from "./history_order.ts";
import type {
  ShardedSubscribeOptions,
  ShardedSubscription,
  ShardItem,
  ShardPositions,
  StreamCheckpoint,
} from "./sharded_types.ts";
import { checkOneShard } from "./subjects.ts";
import type { SubscribeOptions } from "./subscribe_options.ts";
import type { EventSubscription } from "./subscription.ts";
import { isMap } from "../internal/realm.ts";
import { closingFirst } from "../internal/iterators.ts";

export interface ShardedContext {
  readonly core: ClientCore;
  readonly route: Route;
  readonly order: HistoryOrder;
  open(options: SubscribeOptions, onMoved: MoveListener, logId: string): Promise<EventSubscription>;
  routing(): Promise<StreamRouting>;
}

/** Maximum backoff between attempts to recover a lost shard. */
const MAX_RECOVERY_DELAY_MS = 30_000;

interface Shard {
  readonly number: number;
  /** The shard's subscription; `null` while the shard is lost or after it has ended. */
  subscription: EventSubscription | null;
  ended: boolean;
  /** Resume offset; `null` on a stream without a log. */
  next: bigint | null;
  /** The log that `next` belongs to, while the shard has no subscription; empty if unknown. */
  logId: string;
  /** Last offset delivered or skipped by the filters. */
  position: bigint | null;
}

/** Brings a shard's offsets up to those of its subscription. */
function advance(shard: Shard): void {
  const position = shard.subscription?.position ?? null;
  if (position === null) return;
  shard.position = position;
  shard.next = position + 1n;
}

function resumeFrom(
  resume: ShardPositions | StreamCheckpoint | undefined,
  shard: number,
): bigint | undefined {
  if (resume === undefined) return undefined;
  if (isCheckpoint(resume)) {
    const next = resume.next[String(shard)];
    return next === undefined ? undefined : BigInt(next);
  }
  const last = isMap(resume)
    ? resume.get(shard)
    : (resume as Readonly<Record<string, Offset>>)[String(shard)];
  return last === undefined ? undefined : last + 1n;
}

function isCheckpoint(resume: ShardPositions | StreamCheckpoint): resume is StreamCheckpoint {
  return "v" in resume && resume.v === 1 && "next" in resume;
}

/** Opens a subscription to several shards. @throws {FelixError} one of them could not be opened */
export async function openSharded(
  context: ShardedContext,
  options: ShardedSubscribeOptions,
): Promise<ShardedSubscription> {
  const { shards } = await context.routing();
  const all = Array.from({ length: shards }, (_, shard) => shard);
  const wanted = options.shards === undefined || options.shards === "all"
    ? all
    : [...new Set(options.shards)];
  const wrong = wanted.find((shard) => !all.includes(shard));
  if (wrong !== undefined || wanted.length === 0) {
    throw new InvalidArgumentError({
      message: wrong === undefined
        ? "shards must not be empty"
        : `${context.route.name} has no shard ${wrong}; its shards are 0 to ${shards - 1}`,
      operation: "subscribeSharded",
    });
  }
  const { start, subjects } = options;
  if (typeof start === "bigint" && start > 0n) {
    checkOneShard(subjects, wanted.length, "subscribeSharded");
  }
  const unresumed = wanted.filter((shard) => resumeFrom(options.resume, shard) === undefined);
  warnOfSharedOffset(context.core, context.route, "subscribeSharded", start, unresumed.length);
  const merged = new MergedSubscription(context, options, wanted);
  await merged.open();
  return merged;
}

class MergedSubscription implements ShardedSubscription {
  readonly shards: number;
  readonly #context: ShardedContext;
  readonly #options: ShardedSubscribeOptions;
  readonly #shards: readonly Shard[];
  readonly #news: Deque<ShardItem> = new Deque();
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();
  #turn = 0;
  #closed = false;
  #wake: (() => void)[] = [];

  constructor(
    context: ShardedContext,
    options: ShardedSubscribeOptions,
    shards: readonly number[],
  ) {
    this.#context = context;
    this.#options = options;
    this.shards = shards.length;
    const { resume } = options;
    const logIds = resume !== undefined && isCheckpoint(resume) ? resume.logIds : undefined;
    this.#shards = shards.map((number) => ({
      number,
      subscription: null,
      ended: false,
      next: null,
      logId: logIds?.[number] ?? "",
      position: null,
    }));
  }

  async open(): Promise<void> {
    const opened = await Promise.allSettled(this.#shards.map((shard) => {
      const start = resumeFrom(this.#options.resume, shard.number) ?? this.#options.start;
      return this.#openShard(shard, start);
    }));
    const failed = opened.flatMap((result, index) =>
      result.status === "rejected" ? [{ shard: this.#shards[index]!, error: result.reason }] : []
    );
    if (failed.length === 0) return;
    await this.close();
    throw failed[0]!.error;
  }

  async next(options?: CallOptions): Promise<ShardItem | null> {
    this.#context.core.hooks.optionNames.isObject("subscription.next", options);
    options?.signal?.throwIfAborted();
    const ready = this.#poll();
    if (ready !== undefined) return ready;
    const guard = new CallGuard("next", options ?? {}, Infinity);
    let wake: (() => void) | undefined;
    try {
      for (;;) {
        await guard.wait(new Promise<void>((resolve) => this.#wake.push(wake = resolve)));
        const item = this.#poll();
        if (item !== undefined) return item;
      }
    } catch (error) {
      // On an idle stream, nothing else would remove the callbacks of calls that timed out.
      this.#wake = this.#wake.filter((each) => each !== wake);
      throw error;
    } finally {
      guard.dispose();
    }
  }

  events(): AsyncGenerator<FelixEvent, undefined> {
    return closingFirst(this.#events(), () => this.close());
  }

  async *#events(): AsyncGenerator<FelixEvent, undefined> {
    for await (const item of this) {
      if (item.type === "event") yield item.event;
      else if (item.type === "shardLost") throw item.error;
    }
    return undefined;
  }

  positions(): Map<number, Offset> {
    const positions = new Map<number, Offset>();
    this.#shards.forEach(advance);
    for (const { number, position } of this.#shards) {
      if (position !== null) positions.set(number, position);
    }
    return positions;
  }

  checkpoint(): StreamCheckpoint {
    const next: Record<string, string> = {};
    let logIds: Record<string, string> | undefined;
    for (const shard of this.#shards) {
      advance(shard);
      if (shard.next === null) continue;
      next[shard.number] = String(shard.next);
      const { logId } = shard.subscription ?? shard;
      if (logId !== "") (logIds ??= {})[shard.number] = logId;
    }
    return { v: 1, stream: this.#context.route.name, next, ...logIds && { logIds } };
  }

  async close(): Promise<void> {
    this.#closed = true;
    for (const timer of this.#timers) clearTimeout(timer);
    this.#timers.clear();
    await Promise.all(this.#shards.map((shard) => shard.subscription?.close()));
    this.#wakeUp();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  [Symbol.asyncIterator](): AsyncGenerator<ShardItem, undefined> {
    return closingFirst(this.#items(), () => this.close());
  }

  async *#items(): AsyncGenerator<ShardItem, undefined> {
    try {
      for (;;) {
        const item = this.#poll() ?? await this.next();
        if (item === null) return undefined;
        yield item;
      }
    } finally {
      await this.close();
    }
  }

  async #openShard(shard: Shard, start: SubscribeOptions["start"]): Promise<void> {
    const { shards: _shards, resume: _resume, start: _start, ...shared } = this.#options;
    const onMoved: MoveListener = (move) => {
      this.#news.push({ type: "shardMoved", shard: shard.number, ...move });
      this.#wakeUp();
    };
    const subscription = await this.#context.open(
      {
        ...shared,
        shard: shard.number,
        ...(start === undefined ? {} : { start }),
      },
      onMoved,
      shard.logId,
    );
    if (this.#closed) return await subscription.close();
    shard.subscription = subscription;
    shard.next ??= subscription.startOffset ?? (typeof start === "bigint" ? start : null);
    subscription.onReady = () => this.#wakeUp();
    this.#wakeUp();
  }

  /** The next buffered item; `null` if all shards have ended, `undefined` if none is ready. */
  #poll(): ShardItem | null | undefined {
    if (this.#closed) return null;
    const news = this.#news.shift();
    if (news !== undefined) return news;
    const { order } = this.#context;
    const due = order.length > 0 ? this.#due(order) : undefined;
    if (due !== undefined) return this.#pollShard(due);
    const { length } = this.#shards;
    for (let step = 0; step < length; step++) {
      const shard = this.#shards[this.#turn++ % length]!;
      const item = this.#pollShard(shard);
      if (item !== undefined) return item;
    }
    return this.#shards.every((shard) => shard.ended) ? null : undefined;
  }

  #due(order: HistoryOrder): Shard | undefined {
    const find = (wanted?: number) => this.#shards.find(({ number }) => number === wanted);
    return find(dueShard(order, (shard) => find(shard)!.subscription?.nextOffset));
  }

  #pollShard(shard: Shard): ShardItem | undefined {
    const { subscription } = shard;
    if (subscription === null) return undefined;
    const event = subscription.poll();
    if (event !== undefined) return { type: "event", shard: shard.number, event };
    const outcome = subscription.outcome();
    if (outcome === null) return undefined;
    advance(shard);
    shard.subscription = null;
    // Without offsets there is no position that another log could invalidate.
    if (shard.next !== null) shard.logId = subscription.logId;
    if (outcome.failure === null) {
      shard.ended = true;
      return { type: "shardEnded", shard: shard.number };
    }
    if (isOtherLog(outcome.failure) && shard.next !== null) shard.ended = true;
    else this.#recover(shard, 0);
    const error = asFelixError(outcome.failure, "subscribe");
    return { type: "shardLost", shard: shard.number, error };
  }

  #recover(shard: Shard, attempt: number): void {
    const { core } = this.#context;
    const policy = { ...core.settings.policy, maxBackoffMs: MAX_RECOVERY_DELAY_MS };
    const timer = setTimeout(async () => {
      this.#timers.delete(timer);
      try {
        await this.#openShard(shard, shard.next ?? this.#options.start);
        if (this.#closed) return;
        this.#news.push({ type: "shardRecovered", shard: shard.number });
        this.#wakeUp();
      } catch (error) {
        if (this.#closed || core.closed) return;
        if (!isOtherLog(error)) return this.#recover(shard, attempt + 1);
        shard.ended = true;
        this.#news.push({ type: "shardLost", shard: shard.number, error });
        this.#wakeUp();
      }
    }, backoffDelayMs(policy, attempt, core.random()));
    this.#timers.add(timer);
  }

  #wakeUp(): void {
    const waiting = this.#wake;
    if (waiting.length === 0) return;
    this.#wake = [];
    for (const wake of waiting) wake();
  }
}
