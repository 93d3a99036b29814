// The rows of `bench everyday`, and how the callers of one row are timed.

import { assertStrictEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";

/** The servers of a row: one broker without storage, one with storage, or three servers. */
export const SETUPS = ["memory", "one", "three"] as const;
export type Setup = typeof SETUPS[number];

/**
 * The operations on caches. `getthree` reads three caches at random, `putttl` sets a TTL, and `app`
 * mixes the two: nine gets to one put.
 */
const CACHE_KINDS = ["get", "put", "getthree", "putttl", "app"] as const;

/**
 * `info` reads a job by its id, `cancel` adds a delayed job and cancels it by its id, `result` adds
 * a job and waits for its result, and `last` reads the last ten records of a stream.
 */
const LOOKUP_KINDS = ["info", "cancel", "result", "last"] as const;

export interface Row {
  readonly name: string;
  readonly setup: Setup;
  /** The operation measured. With `work`, workers also drain the queues, and handled jobs count. */
  readonly kind: "add" | "work" | "lock" | typeof CACHE_KINDS[number] | typeof LOOKUP_KINDS[number];
  readonly callers: number;
  readonly queues: number;
}

/** A system under test, prepared to run one row. */
export interface Load extends AsyncDisposable {
  call(caller: number): Promise<unknown>;
  /** Resolves when workers have handled everything that was added. */
  drained?(): Promise<unknown>;
  /** Set if the callers are in another process; resolves to their calls a second. */
  run?(ms: number): Promise<number>;
}

export type System = readonly [
  name: string,
  /** Resolves to `null` for a row that the system does not take part in. */
  prepare: (row: Row) => Promise<Load | null>,
  /** Resolves to the promises that the brokers have created since the first call. */
  promises?: () => Promise<number>,
];

export const ROWS: readonly Row[] = ([
  ["memory", "getthree", 32, 0],
  ["memory", "putttl", 32, 0],
  ["one", "add", 1, 1],
  ["one", "add", 64, 1],
  ["one", "add", 64, 16],
  ["one", "add", 64, 64],
  ["one", "work", 64, 16],
  ["one", "get", 1, 0],
  ["one", "get", 32, 0],
  ["one", "put", 1, 0],
  ["one", "put", 32, 0],
  ["one", "app", 32, 0],
  ["one", "lock", 32, 0],
  ["one", "info", 32, 1],
  ["one", "cancel", 32, 1],
  ["one", "result", 32, 1],
  ["one", "last", 32, 1],
  ["three", "add", 64, 1],
  ["three", "add", 64, 16],
  ["three", "add", 64, 64],
  ["three", "work", 64, 1],
  ["three", "work", 64, 16],
  ["three", "get", 1, 0],
  ["three", "get", 32, 0],
] as const).map(([setup, kind, callers, queues]) => {
  const name = `${setup}-${kind}-${callers}${queues ? `x${queues}` : ""}`;
  return { name, setup, kind, callers, queues };
});

export const DATA = { text: "x".repeat(230) };
export const VALUE = "x".repeat(256);
const anyKey = () => `key-${Math.floor(Math.random() * 10_000)}`;
/** The caches of the rows that use several. */
export const CACHE_NAMES = ["c0", "c1", "c2"];
/** The keys that those rows read in each cache. */
const READ_KEYS = Array.from({ length: 199 }, (_, at) => `session:${at}`);
const TTL_MS = 600_000;
export const CONCURRENCY = 64;
export const nothing = () => Promise.resolve();
/** Names a workload's queues after its kind, so that workers get no backlog left by `add` runs. */
export const queueNames = ({ kind, queues }: Row) =>
  Array.from({ length: queues }, (_, at) => `${kind}${at}`);

/** One cache of a system. Its puts store `VALUE`. */
export interface CacheCalls {
  get(key: string): Promise<unknown>;
  put(key: string, ttlMs?: number): Promise<unknown>;
}

export function isCacheRow({ kind }: Row): boolean {
  return CACHE_KINDS.some((each) => each === kind);
}

export function isLookupRow({ kind }: Row): boolean {
  return LOOKUP_KINDS.some((each) => each === kind);
}

/** The jobs that `info` finds. The stream of `last` has as many records. */
export const JOB_IDS = Array.from({ length: 1000 }, (_, at) => `job-${at}`);
export const CANCELLED_DELAY_MS = 3_600_000;

/** Builds a workload that fails unless each call resolves to `expected`. */
export function lookupLoad(
  expected: unknown,
  lookUp: () => Promise<unknown>,
  stop: () => Promise<unknown> = nothing,
): Load {
  return {
    call: async () => assertStrictEquals(await lookUp(), expected),
    [Symbol.asyncDispose]: async () => void await stop(),
  };
}

/** Builds the workload of a cache row, and stores the values that it reads. */
export async function cacheLoad({ kind }: Row, open: (name: string) => CacheCalls): Promise<Load> {
  const loadOf = (call: Load["call"]): Load => ({ call, [Symbol.asyncDispose]: nothing });
  if (kind === "getthree" || kind === "app") {
    const caches = CACHE_NAMES.map(open);
    for (const cache of caches) await Promise.all(READ_KEYS.map((key) => cache.put(key)));
    const putShare = kind === "app" ? 0.1 : 0;
    return loadOf(() => {
      const cache = anyOf(caches);
      const key = anyOf(READ_KEYS);
      return Math.random() < putShare ? cache.put(key, TTL_MS) : cache.get(key);
    });
  }
  const cache = open("sessions");
  if (kind === "put") return loadOf(() => cache.put(anyKey()));
  if (kind === "putttl") return loadOf(() => cache.put(anyKey(), TTL_MS));
  await cache.put("key");
  return loadOf(() => cache.get("key"));
}

export function anyOf<Item>(items: readonly Item[]): Item {
  return items[Math.floor(Math.random() * items.length)]!;
}

/**
 * Builds a workload that adds jobs and counts those not handled yet. `work` starts a worker and
 * returns its stop function.
 */
export function jobLoad(
  row: Row,
  add: (queue: number, caller: number) => Promise<unknown>,
  work: (queue: number, handler: () => Promise<void>) => () => Promise<unknown>,
): Load {
  let unhandled = 0;
  const handler = () => Promise.resolve(void unhandled--);
  const stops = row.kind === "work" ? queueNames(row).map((_, at) => work(at, handler)) : [];
  return {
    call: (caller) => (unhandled++, add(caller % row.queues, caller)),
    drained: () => row.kind === "work" ? poll(() => unhandled <= 0, { everyMs: 1 }) : nothing(),
    [Symbol.asyncDispose]: async () => void await Promise.all(stops.map((stop) => stop())),
  };
}

export async function rateOf(load: Load, callers: number, ms: number): Promise<number> {
  const { call, drained, run } = load;
  if (run !== undefined) return await run(ms);
  const startMs = performance.now();
  let calls = 0;
  await Promise.all(Array.from({ length: callers }, async (_, caller) => {
    for (; performance.now() - startMs < ms; calls++) await call(caller);
  }));
  await drained?.();
  return calls * 1000 / (performance.now() - startMs);
}
