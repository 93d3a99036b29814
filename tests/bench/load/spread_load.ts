// Cache requests spread over many streams, one at a time on each: the published Python client's
// pattern (spec/interop.md §2.3) without its cost. Requests are encoded once; every answer's type
// is checked.

import type { CacheCell, LoadResult, Target } from "../cell.ts";
import { authFrame, frameText, HEADER_BYTES, jsonFrame, wholeFrame } from "../frames.ts";
import { cacheKey, KEY_COUNT } from "../frame_sizes.ts";
import { connect, readAll } from "../raw/quic.ts";
import { Samples } from "../statistics.ts";
import type { PreparedLoad } from "../worker.ts";

const READ_BYTES = 8 * 1024;
/** Byte position in a response of the letter that tells `cache_value` (v) from `cache_ok` (o). */
const TYPE_LETTER_AT = HEADER_BYTES + '{"type":"cache_'.length;

/** One QUIC stream that sends cache requests, one at a time. */
class Requester {
  readonly #requests: readonly Uint8Array<ArrayBuffer>[];
  readonly #marker: number;
  readonly #writer: WritableStreamDefaultWriter<Uint8Array<ArrayBuffer>>;
  #samples = new Samples(2);
  #authenticated = Promise.withResolvers<void>();
  #finished: PromiseWithResolvers<number> | null = null;
  #completed = 0;
  #sentAt = 0;
  #until = 0;

  constructor(
    stream: Deno.QuicBidirectionalStream,
    requests: readonly Uint8Array<ArrayBuffer>[],
    marker: string,
  ) {
    this.#requests = requests;
    this.#marker = marker.charCodeAt(0);
    this.#writer = stream.writable.getWriter();
    readAll(stream.readable, READ_BYTES, (bytes) => this.#take(bytes))
      .then(() => this.#fail(new TypeError("the broker ended a cache stream")))
      .catch((error) => this.#fail(error));
  }

  async authenticate(target: Target): Promise<void> {
    await this.#writer.write(authFrame(target));
    await this.#authenticated.promise;
  }

  run(until: number, samples: Samples): Promise<number> {
    this.#until = until;
    this.#samples = samples;
    this.#completed = 0;
    this.#finished = Promise.withResolvers();
    this.#send(performance.now());
    return this.#finished.promise;
  }

  #take(bytes: Uint8Array): number {
    const length = wholeFrame(bytes);
    if (length === 0) return 0;
    if (this.#finished === null) {
      const text = frameText(bytes.subarray(0, length));
      if (text.startsWith('{"type":"auth_ok"')) this.#authenticated.resolve();
      else this.#fail(new TypeError(`auth answered ${text}`));
      return length;
    }
    if (bytes[TYPE_LETTER_AT] !== this.#marker) {
      this.#fail(new TypeError(`cache answered ${frameText(bytes.subarray(0, length))}`));
      return length;
    }
    const now = performance.now();
    this.#samples.add(now - this.#sentAt);
    this.#completed++;
    if (now < this.#until) this.#send(now);
    else this.#finished.resolve(this.#completed);
    return length;
  }

  #send(now: number): void {
    const request = this.#requests[this.#completed % this.#requests.length];
    if (request === undefined) return;
    this.#sentAt = now;
    this.#writer.write(request).catch((error) => this.#fail(error));
  }

  #fail(error: unknown): void {
    this.#authenticated.reject(error);
    this.#finished?.reject(error);
  }
}

/** Encodes one request for each key that is assigned to stream number `streamIndex`. */
function requestsOf(
  cell: CacheCell,
  target: Target,
  streamIndex: number,
): Uint8Array<ArrayBuffer>[] {
  const { tenant: tenant_id, namespace, cache } = target;
  const value = new Uint8Array(cell.payloadBytes).fill(0x61).toBase64();
  const requests: Uint8Array<ArrayBuffer>[] = [];
  for (let index = streamIndex; index < KEY_COUNT; index += cell.streams) {
    const key = cell.operation === "miss" ? `no-${cacheKey(index)}` : cacheKey(index);
    const scope = { tenant_id, namespace, cache, key };
    const request_id = 10_000 + index;
    requests.push(jsonFrame(
      cell.operation === "put"
        ? { type: "cache_put", ...scope, value, request_id, ttl_ms: null }
        : { type: "cache_get", ...scope, request_id },
    ));
  }
  return requests;
}

/** Opens the workload's streams, writes every key once and warms up. */
export async function prepareSpread(cell: CacheCell, target: Target): Promise<PreparedLoad> {
  const connection = await connect(target, Deno.readTextFileSync(target.caFile ?? ""));
  const open = async (operation: CacheCell["operation"]): Promise<Requester[]> => {
    const requesters: Requester[] = [];
    for (let index = 0; index < cell.streams; index++) {
      const requests = requestsOf({ ...cell, operation }, target, index);
      const stream = await connection.createBidirectionalStream();
      const requester = new Requester(stream, requests, operation === "put" ? "o" : "v");
      await requester.authenticate(target);
      requesters.push(requester);
    }
    return requesters;
  };
  const run = async (requesters: Requester[], durationMs: number): Promise<LoadResult> => {
    const samples = new Samples();
    const started = performance.now();
    const until = started + durationMs;
    const counts = await Promise.all(requesters.map((requester) => requester.run(until, samples)));
    const elapsedMs = performance.now() - started;
    const completed = counts.reduce((sum, count) => sum + count, 0);
    return { completed, expected: completed, elapsedMs, ...samples.summary() };
  };
  await run(await open("put"), 300);
  const requesters = await open(cell.operation);
  await run(requesters, 200);
  return {
    run: () => run(requesters, cell.durationMs),
    finish: () => Promise.resolve(connection.close({ closeCode: 0, reason: "" })),
  };
}
