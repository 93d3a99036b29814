// How a caller says which shard is meant, and where in it: by a routing key or by number, not both.

import { InvalidArgumentError } from "../errors/classes.ts";
import type { BytesLike, Offset } from "../types.ts";

/** Which shard of a stream is meant; with neither member, shard 0. */
export interface ShardChoice {
  /** Routing key: picks the shard. */
  readonly key?: BytesLike;
  /** The shard by its number, instead of `key`. */
  readonly shard?: number;
}

/** The shard that is named; 0 where none is. @throws {InvalidArgumentError} */
export function namedShard({ key, shard }: ShardChoice, operation: string): number {
  if (shard === undefined) return 0;
  if (key !== undefined) {
    throw new InvalidArgumentError({ message: "key cannot be combined with shard", operation });
  }
  if (Number.isSafeInteger(shard) && shard >= 0 && shard < 2 ** 32) return shard;
  throw new InvalidArgumentError({ message: `no such shard: ${shard}`, operation });
}

/** Refuses what no log has. @throws {InvalidArgumentError} */
export function requireOffset(value: Offset, what: string, operation: string): Offset {
  if (typeof value === "bigint" && value >= 0n && value < 2n ** 64n) return value;
  const message = `${what} must be an offset (a bigint from 0), not ${value}`;
  throw new InvalidArgumentError({ message, operation });
}
