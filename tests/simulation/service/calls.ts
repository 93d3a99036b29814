// The kinds of call that a simulated service makes, and what each of them reveals about order.

import type { FelixClient, IdempotentProducer, PublishResult } from "@felix/client";

/** The stream or cache that is called. A stream also serves as the queue. */
export const RESOURCE = "service";
const VALUE = "x".repeat(100);
const LONG_MS = 600_000;

export interface Target {
  readonly client: FelixClient;
  readonly producer: () => IdempotentProducer;
}

export interface Request {
  readonly key: string;
  /** Counts the calls of the client, from 1. */
  readonly number: number;
  readonly timeoutMs: number;
}

/** What the result of a call says about its place among the others. */
export interface Evidence {
  /** A position that must rise with every later call that has the same `sequence`. */
  readonly position?: { readonly sequence: string; readonly value: bigint };
  /** The number of the put whose value was read; 0 for the value that a key had at the start. */
  readonly readFrom?: number;
}

interface Kind {
  readonly family: "stream" | "cache";
  /** Whether the client may send the call again when its answer was lost. */
  readonly isRepeatable?: true;
  run(target: Target, request: Request): Promise<Evidence>;
}

/** The value of a cache key, which names the put that wrote it. */
export function valueOf(number: number): string {
  return `${number} ${VALUE}`;
}

function readFrom(value: Uint8Array | null): Evidence {
  return { readFrom: parseInt(new TextDecoder().decode(value ?? undefined)) };
}

function stored(sequence: string, { offset, mayBeDuplicated }: PublishResult): Evidence {
  // The offset of a repeated publish says nothing about its first attempt.
  return offset === null || mayBeDuplicated ? {} : { position: { sequence, value: offset } };
}

const TABLE = {
  publish: {
    family: "stream",
    async run({ client }, { key, timeoutMs }) {
      return stored("publishes", await client.stream(RESOURCE).publish(VALUE, { key, timeoutMs }));
    },
  },
  atLeastOnce: {
    family: "stream",
    isRepeatable: true,
    async run({ client }, { key, timeoutMs }) {
      const options = { key, timeoutMs, delivery: "atLeastOnce" } as const;
      return stored("publishes", await client.stream(RESOURCE).publish(VALUE, options));
    },
  },
  withId: {
    family: "stream",
    isRepeatable: true,
    async run({ client }, { key, number, timeoutMs }) {
      const options = { key, timeoutMs, id: number, dedupeMs: LONG_MS };
      return stored("publishes", await client.stream(RESOURCE).publish(VALUE, options));
    },
  },
  producer: {
    family: "stream",
    isRepeatable: true,
    async run({ producer }, { timeoutMs }) {
      return stored("producer", await producer().publish(VALUE, { timeoutMs }));
    },
  },
  read: {
    family: "stream",
    isRepeatable: true,
    async run({ client }, { timeoutMs }) {
      await client.stream(RESOURCE).read({ from: 1n, maxRecords: 1, timeoutMs });
      return {};
    },
  },
  add: {
    family: "stream",
    async run({ client }, { timeoutMs }) {
      const { id } = await client.queue(RESOURCE).add(VALUE, { timeoutMs });
      // A job without an id of its own is named `SHARD@OFFSET~ORIGIN`.
      return { position: { sequence: "adds", value: BigInt(id.split(/[@~]/)[1]!) } };
    },
  },
  get: {
    family: "cache",
    isRepeatable: true,
    async run({ client }, { key, timeoutMs }) {
      return readFrom(await client.cache(RESOURCE).get(key, { timeoutMs }));
    },
  },
  put: {
    family: "cache",
    async run({ client }, { key, number, timeoutMs }) {
      await client.cache(RESOURCE).put(key, valueOf(number), { timeoutMs });
      return {};
    },
  },
  touch: {
    family: "cache",
    async run({ client }, { key, timeoutMs }) {
      await client.cache(RESOURCE).touch(key, { ttlMs: LONG_MS, timeoutMs });
      return {};
    },
  },
  getOrSet: {
    family: "cache",
    isRepeatable: true,
    async run({ client }, { key, timeoutMs }) {
      await client.cache(RESOURCE).getOrSet(key, () => valueOf(0), { timeoutMs });
      return {};
    },
  },
  count: {
    family: "cache",
    async run({ client }, { key, timeoutMs }) {
      const sequence = `count of ${key}`;
      const value = await client.counters(RESOURCE).add(sequence, 1, { timeoutMs });
      return { position: { sequence, value } };
    },
  },
  lock: {
    family: "cache",
    async run({ client }, { number, timeoutMs }) {
      await client.cache(RESOURCE).withLock(`lock ${number}`, () => {}, { timeoutMs });
      return {};
    },
  },
} satisfies Record<string, Kind>;

export type KindName = keyof typeof TABLE;

export const KINDS: Readonly<Record<KindName, Kind>> = TABLE;
