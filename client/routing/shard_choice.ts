// Selects a shard by routing key or by number, and validates offsets and times.

import { InvalidArgumentError } from "../errors/classes.ts";
import type { BytesLike, Offset } from "../types.ts";

/** Selects a shard of a stream; shard 0 if neither member is set. */
export interface ShardChoice {
  /** Routing key: picks the shard. */
  readonly key?: BytesLike;
  /** The shard by its number, instead of `key`. */
  readonly shard?: number;
}

/** The shard selected by number; default 0. @throws {InvalidArgumentError} */
export function namedShard({ key, shard }: ShardChoice, operation: string): number {
  if (shard === undefined) return 0;
  if (key !== undefined) {
    throw new InvalidArgumentError({ message: "key cannot be combined with shard", operation });
  }
  if (Number.isSafeInteger(shard) && shard >= 0 && shard < 2 ** 32) return shard;
  throw new InvalidArgumentError({ message: `no such shard: ${shard}`, operation });
}

/** Requires an unsigned 64-bit bigint. @throws {InvalidArgumentError} */
export function requireOffset(value: Offset, what: string, operation: string): Offset {
  if (typeof value === "bigint" && value >= 0n && value < 2n ** 64n) return value;
  const message = `${what} must be an offset (a bigint from 0), not ${value}`;
  throw new InvalidArgumentError({ message, operation });
}

/** The Unix milliseconds of a time from 1970 on. @throws {InvalidArgumentError} */
export function requireTime(time: Date, operation: string): number {
  const ms = time.getTime();
  if (ms >= 0) return ms;
  throw new InvalidArgumentError({ message: `no such time: ${time}`, operation });
}
