// Requests to a cache that is kept on logs: those of one stream take effect in the order in which
// they came, a read between the writes before and behind it, and are answered in that order. An
// error is never told as a miss, and no ack comes before the record is kept (spec/semantics.md
// §6.1, §7).

import { encodeMessage, FEATURE_CACHE_CONDITIONAL } from "@felix/wire";
import type {
  CacheDeleteIfMessage,
  CacheDeleteMessage,
  CacheGetMessage,
  CachePutIfMessage,
  CachePutMessage,
  CounterAddMessage,
  CounterGetMessage,
  Message,
} from "@felix/wire";
import type { WriteResult } from "@felix/storage";
import { ReplicatedCache } from "../../core/mod.ts";
import type { ServedCache, ServedCounters } from "../../core/mod.ts";
import { cacheOk, cacheValue, conditionResult, counterValue } from "./cache_answers.ts";
import type { BrokerContext } from "../context.ts";
import { offers } from "../negotiation.ts";
import type { ClientInfo } from "../negotiation.ts";
import type { OrderedAnswers } from "../output/ordered_answers.ts";
import type { Outbox } from "../output/outbox.ts";
import { encodeError } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { storageRefusal } from "../storage_refusal.ts";

/** What an owed answer counts beside its value. */
const ANSWER_BYTES = 256;

/** A request that a cache on logs serves. */
export type LogCacheRequest =
  | CacheGetMessage
  | CachePutMessage
  | CacheDeleteMessage
  | CachePutIfMessage
  | CacheDeleteIfMessage
  | CounterAddMessage
  | CounterGetMessage;

/** A value that is at hand. */
export interface QuickValue {
  readonly value: Uint8Array | null;
  /** For a client that is told. */
  readonly version: number | null;
}

/** What opens the counters that a request is about. */
export type OpenCounters = () => Promise<ServedCounters>;

/** Serves one client stream. */
export class LogCacheRequests {
  readonly #context: BrokerContext;
  readonly #client: ClientInfo;
  readonly #outbox: Outbox;
  readonly #answers: OrderedAnswers;
  /** Whether values are told with their versions. */
  readonly #versions: boolean;

  constructor(
    context: BrokerContext,
    client: ClientInfo,
    outbox: Outbox,
    answers: OrderedAnswers,
  ) {
    this.#context = context;
    this.#client = client;
    this.#outbox = outbox;
    this.#answers = answers;
    this.#versions = offers(client, FEATURE_CACHE_CONDITIONAL);
  }

  /**
   * The value of a key when it can be told at once: nothing is owed and it is in memory, or there
   * is none. `undefined`: it takes a place in the order.
   */
  quickValue(log: ServedCache, key: string): QuickValue | undefined {
    // What others have copies of is told only when it is sure that this broker leads.
    if (this.#answers.owed > 0 || log instanceof ReplicatedCache) return undefined;
    const entry = log.find(key, this.#context.wallMs());
    if (entry !== null && entry.value === null) return undefined;
    const value = entry === null ? null : log.valueOf(entry) as Uint8Array;
    this.#countGet(value);
    return { value, version: this.#versions ? entry?.version ?? null : null };
  }

  /** Stores a value without an end, and answers `cache_ok` with `requestId`. */
  put(log: ServedCache, key: string, value: Uint8Array, requestId: bigint | undefined): void {
    this.#put(log, key, value, null, requestId);
  }

  /**
   * Serves one request, which is about the shard on `log`. Without `mayRead` the answer to a write
   * holds no value.
   */
  serve(
    request: LogCacheRequest,
    log: ServedCache,
    mayRead: boolean,
    counters: OpenCounters,
  ): void {
    const now = this.#context.wallMs();
    switch (request.type) {
      case "cache_get":
        return this.#get(log, request);
      case "cache_put": {
        const ttlMs = request.ttl_ms === null ? null : Number(request.ttl_ms);
        return this.#put(log, request.key, request.value, ttlMs, request.request_id);
      }
      case "cache_delete":
        this.#context.metrics.cache.deletes++;
        return this.#add("cache delete", ANSWER_BYTES, log.delete(request.key, now), (value) => {
          this.#value(request, mayRead ? value : null, null);
        });
      case "cache_put_if": {
        const { key, value, ttl_ms, condition, request_id } = request;
        this.#context.metrics.cache.puts++;
        const when = condition === "absent" ? condition : { version: Number(condition.version) };
        const ttlMs = ttl_ms === undefined ? null : Number(ttl_ms);
        const write = log.putIf(key, value, ttlMs, when, now);
        return this.#conditional("cache put", value.length, write, request_id);
      }
      case "cache_delete_if": {
        const { key, version, request_id } = request;
        this.#context.metrics.cache.deletes++;
        const write = log.deleteIf(key, Number(version), now);
        return this.#conditional("cache delete", 0, write, request_id);
      }
      case "counter_add":
        this.#context.metrics.cache.counterAdds++;
        return this.#add("counter add", ANSWER_BYTES, this.#addTo(counters, request), (sum) => {
          // Clients need a number: without the right to read it is the one that they sent.
          const told = mayRead ? sum : request.delta;
          if (sum !== null) return this.#send(counterValue(request.request_id, told));
          const message = "counter add not served: the sum would overflow 64 bits";
          this.#fail({ code: "invalid_request", message });
        });
      case "counter_get":
        this.#context.metrics.cache.counterGets++;
        return this.#add("counter get", ANSWER_BYTES, this.#sumOf(counters, request), (sum) => {
          this.#send(counterValue(request.request_id, sum));
        });
    }
  }

  #put(
    log: ServedCache,
    key: string,
    value: Uint8Array,
    ttlMs: number | null,
    requestId: bigint | undefined,
  ): void {
    this.#context.metrics.cache.puts++;
    const write = log.put(key, value, ttlMs, this.#context.wallMs());
    this.#add("cache put", ANSWER_BYTES + value.length, write, () => {
      this.#send(cacheOk(requestId));
    });
  }

  #conditional(
    operation: string,
    bytes: number,
    write: Promise<WriteResult>,
    requestId: bigint,
  ): void {
    this.#add(operation, ANSWER_BYTES + bytes, write, ({ applied, version }) => {
      this.#send(conditionResult(requestId, applied, version === null ? null : BigInt(version)));
    });
  }

  #get(log: ServedCache, request: CacheGetMessage): void {
    const now = this.#context.wallMs();
    const { key } = request;
    // With nothing owed there is no write of this stream to wait for.
    const read = this.#answers.owed === 0 ? log.get(key, now) : log.getInOrder(key, now);
    this.#add("cache get", ANSWER_BYTES, read, (found) => {
      this.#countGet(found?.value ?? null);
      const version = this.#versions ? found?.version ?? null : null;
      this.#value(request, found?.value ?? null, version);
    });
  }

  async #addTo(counters: OpenCounters, request: CounterAddMessage): Promise<bigint | null> {
    return await (await counters()).add(request.key, request.delta);
  }

  async #sumOf(counters: OpenCounters, request: CounterGetMessage): Promise<bigint | null> {
    return await (await counters()).getInOrder(request.key);
  }

  #add<Result>(
    operation: string,
    bytes: number,
    work: Promise<Result>,
    answer: (result: Result) => void,
  ): void {
    this.#answers.add(bytes, work, answer, (error) => {
      this.#fail(storageRefusal(this.#context, operation, error));
    });
  }

  #countGet(value: Uint8Array | null): void {
    const { cache } = this.#context.metrics;
    cache.gets++;
    if (value === null) cache.misses++;
    else cache.hits++;
  }

  #value(
    request: CacheGetMessage | CacheDeleteMessage,
    value: Uint8Array | null,
    version: number | null,
  ): void {
    this.#send(cacheValue(request, value, version === null ? null : BigInt(version)));
  }

  #send(message: Message): void {
    encodeMessage(message, this.#outbox.writer);
  }

  #fail(refusal: Refusal): void {
    this.#context.metrics.cache.failed++;
    encodeError(refusal, this.#client.readsCodes, this.#outbox.writer);
  }
}
