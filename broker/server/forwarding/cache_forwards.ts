// Forwards the cache requests of one client stream to other brokers (spec/replication.md §11). At
// most one request per key is in flight, so they take effect in arrival order. Their responses join
// the stream's ordered, bounded queue.

import { encodeMessage } from "@felix/wire";
import type { CacheTouchMessage, Message } from "@felix/wire";
import { DENO_FEATURE_CALL_ORDER } from "@felix/wire/internal";
import { cacheOk, cacheValue, conditionResult, counterValue } from "../caches/cache_answers.ts";
import { type KeyOrder, OUT_OF_TURN } from "../caches/key_order.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import type { CacheForward, ForwardTarget } from "./types.ts";
import type { Forwarded, Forwards } from "./forwarder.ts";
import type { LogCacheRequest } from "../caches/log_cache_requests.ts";
import { readsVersion } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { OrderedAnswers } from "../output/ordered_answers.ts";
import type { Outbox } from "../output/outbox.ts";
import { errorMessage } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";

/** Bytes charged for a pending response, in addition to the forwarded value. */
const ANSWER_BYTES = 256;
/** What a value is assumed to have before any has arrived. */
const FIRST_VALUE_BYTES = 64 * 1024;
/** Minimum time between two `deno.cache_forwarded` on a stream. */
const NOTICE_PAUSE_MS = 50;
const NO_VALUE = new Uint8Array(0);

export class CacheForwards {
  readonly #context: BrokerContext;
  readonly #forwards: Forwards;
  readonly #client: ClientInfo;
  readonly #outbox: Outbox;
  readonly #answers: OrderedAnswers;
  readonly #order: KeyOrder;
  /** The newest unfinished request for each key. */
  readonly #last = new Map<string, Promise<Forwarded>>();
  /** The size of the recent values. Only the owner knows that of the next one. */
  #valueBytes = FIRST_VALUE_BYTES;
  #noticeMs = -Infinity;

  constructor(
    context: BrokerContext,
    forwards: Forwards,
    client: ClientInfo,
    outbox: Outbox,
    answers: OrderedAnswers,
    order: KeyOrder,
  ) {
    this.#order = order;
    this.#context = context;
    this.#forwards = forwards;
    this.#client = client;
    this.#outbox = outbox;
    this.#answers = answers;
  }

  /** Whether any request is in flight. */
  get isBusy(): boolean {
    return this.#last.size > 0;
  }

  /** Whether a request for the same key is in flight, so this one must queue behind it. */
  holds(request: LogCacheRequest | CacheTouchMessage): boolean {
    return this.#last.has(keyOf(request));
  }

  /** Forwards a request. Without `mayRead`, the response to a write has no value. */
  serve(request: LogCacheRequest, shard: NamedShard, mayRead: boolean): void {
    const sendsVersions = request.type === "cache_get" && readsVersion(this.#client, request);
    const forward = forwardOf(request, sendsVersions);
    const send = () => this.#send(request, shard, forward);
    const key = keyOf(request);
    // If the shard has just moved, this broker may still be serving the requests that this follows.
    const earlier = this.#last.get(key) ??
      (request.follows === undefined ? undefined : this.#answers.earlierAnswered());
    const work = earlier?.then(send) ?? send();
    this.#last.set(key, work);
    void work.then(() => {
      if (this.#last.get(key) === work) this.#last.delete(key);
    });
    const returnsValue = request.type === "cache_get" || request.type === "cache_delete";
    const bytes = ANSWER_BYTES + (returnsValue ? this.#valueBytes : forward.value.length);
    const answer = (result: Forwarded): Message => {
      if (result.kind === "refusal") return this.#refusal(result.refusal);
      if (returnsValue && result.kind === "cached") {
        this.#valueBytes = Math.max(result.value?.length ?? 0, this.#valueBytes >> 1);
      }
      this.#count(request, result);
      this.#nameLeader(shard, result.by);
      return answerTo(request, result, mayRead);
    };
    const refuse = (error: unknown): never => {
      throw error;
    };
    const isWrite = request.type !== "cache_get" && request.type !== "counter_get";
    this.#answers.addOnKey({ request, isWrite, bytes, work, answer, refuse });
  }

  async #send(
    request: LogCacheRequest,
    shard: NamedShard,
    forward: CacheForward,
  ): Promise<Forwarded> {
    const result: Forwarded = this.#order.isOutOfTurn(request)
      ? { kind: "refusal", refusal: OUT_OF_TURN }
      : await this.#forwards.send(shard, this.#client.token, forward);
    if (result.kind === "refusal") this.#order.failed(request, result.refusal);
    return result;
  }

  /** Tells the client which broker would have served its request without a forward. */
  #nameLeader(named: NamedShard, { node, generation }: ForwardTarget): void {
    if ((this.#client.privateFeatures & DENO_FEATURE_CALL_ORDER) === 0) return;
    const nowMs = this.#context.nowMs();
    if (nowMs - this.#noticeMs < NOTICE_PAUSE_MS) return;
    this.#noticeMs = nowMs;
    const known = this.#context.cluster?.ownerOf(named);
    const addr = known?.node_id === node ? known.addr : undefined;
    encodeMessage({
      type: "deno.cache_forwarded",
      namespace: named.namespace,
      cache: named.name,
      shard: named.shard,
      node_id: node,
      ...addr !== undefined && { addr },
      generation: BigInt(generation),
    }, this.#outbox.writer);
  }

  #refusal(refusal: Refusal): Message {
    this.#context.metrics.cache.failed++;
    return errorMessage(refusal, this.#client.readsCodes);
  }

  /**
   * Updates the cache metrics for a forwarded request, which is counted on the broker that the
   * client is connected to.
   */
  #count({ type }: LogCacheRequest, result: Forwarded): void {
    const { cache } = this.#context.metrics;
    if (type === "counter_add" || type === "deno.counter_add_expiring") cache.counterAdds++;
    else if (type === "counter_get") cache.counterGets++;
    else if (type === "cache_delete" || type === "cache_delete_if") cache.deletes++;
    else if (type === "deno.counter_delete") cache.deletes++;
    else if (type !== "cache_get") cache.puts++;
    else {
      cache.gets++;
      if (result.kind === "cached" && result.value !== null) cache.hits++;
      else cache.misses++;
    }
  }
}

function keyOf({ namespace, cache, key }: LogCacheRequest | CacheTouchMessage): string {
  return `${namespace}/${cache}/${key}`;
}

function forwardOf(request: LogCacheRequest, sendsVersions: boolean): CacheForward {
  const { key } = request;
  const plain = { kind: "cache", key, ttlMs: null, value: NO_VALUE, condition: null } as const;
  switch (request.type) {
    case "cache_get": {
      const versioned = request.version_miss ? "absent" : "told";
      const ttlMs = request.tell_expiry && sendsVersions ? 1 : null;
      return { ...plain, operation: "get", ttlMs, condition: sendsVersions ? versioned : null };
    }
    case "cache_put":
    case "cache_put_if": {
      const { value, ttl_ms } = request;
      const ttlMs = ttl_ms === null || ttl_ms === undefined ? null : Number(ttl_ms);
      const condition = request.type === "cache_put" ? null : request.condition;
      return { ...plain, operation: "put", value, ttlMs, condition };
    }
    case "cache_delete":
      return { ...plain, operation: "delete" };
    case "cache_delete_if":
      return { ...plain, operation: "delete", condition: { version: request.version } };
    case "counter_add":
      return { ...plain, operation: "counter_add", value: bytesOfNumber(request.delta) };
    case "deno.counter_add_expiring": {
      const ttlMs = request.ttl_ms === undefined
        ? null
        : Math.min(Number(request.ttl_ms), Number.MAX_SAFE_INTEGER);
      return { ...plain, operation: request.type, value: bytesOfNumber(request.delta), ttlMs };
    }
    case "counter_get":
    case "deno.counter_delete":
      return { ...plain, operation: request.type };
  }
}

function answerTo(request: LogCacheRequest, result: Forwarded, mayRead: boolean): Message {
  const nothing = { value: null, version: null, isApplied: true };
  const { value, version, isApplied } = result.kind === "cached" ? result : nothing;
  switch (request.type) {
    case "cache_get": {
      if (isApplied || value === null) return cacheValue(request, value, version);
      return cacheValue(request, value.subarray(8), version, numberIn(value));
    }
    case "cache_delete":
      return cacheValue(request, mayRead ? value : null);
    case "cache_put":
      return cacheOk(request.request_id);
    case "cache_put_if":
    case "cache_delete_if":
      return conditionResult(request, isApplied, version);
    case "counter_add":
    case "deno.counter_add_expiring": {
      // The response must contain a number, so a client that may not read the counter gets back the
      // delta that it sent.
      const sum = mayRead && value !== null ? numberIn(value) : request.delta;
      const remainingMs = mayRead && value?.length === 16 ? numberIn(value.subarray(8)) : null;
      return counterValue(request.request_id, sum, remainingMs);
    }
    case "deno.counter_delete":
      return counterValue(request.request_id, mayRead && value !== null ? numberIn(value) : null);
    case "counter_get":
      return counterValue(request.request_id, value === null ? null : numberIn(value));
  }
}

/** Encodes a counter value for the peer protocol: 8 bytes, signed, big-endian. */
export function bytesOfNumber(number: bigint): Uint8Array {
  const bytes = new Uint8Array(8);
  new DataView(bytes.buffer).setBigInt64(0, number);
  return bytes;
}

/** The inverse of `bytesOfNumber`. */
export function numberIn(bytes: Uint8Array): bigint {
  return new DataView(bytes.buffer, bytes.byteOffset, bytes.length).getBigInt64(0);
}
