// Finds a shard's offset range. A read outside the range is refused with the nearest valid offset,
// which costs the broker no disk access and needs only `stream.subscribe`.

import type { StreamHandle } from "@felix/client";
import { CursorError } from "@felix/client/errors";

const BEYOND_ANY_TAIL = BigInt(Number.MAX_SAFE_INTEGER);

/** The offset that the next record of a shard gets. */
function tailOf(stream: StreamHandle, shard: number): Promise<bigint> {
  return nearest(stream, shard, BEYOND_ANY_TAIL);
}

/** The oldest retained offset, and the tail. */
export async function boundsOf(
  stream: StreamHandle,
  shard: number,
): Promise<{ readonly oldest: bigint; readonly tail: bigint }> {
  const [oldest, tail] = await Promise.all([nearest(stream, shard, 0n), tailOf(stream, shard)]);
  return { oldest, tail };
}

async function nearest(stream: StreamHandle, shard: number, from: bigint): Promise<bigint> {
  try {
    await stream.read({ shard, from, maxRecords: 1, maxBytes: 1 });
    return from;
  } catch (error) {
    if (error instanceof CursorError) return error.available;
    throw error;
  }
}
