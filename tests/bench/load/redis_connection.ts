// How the cache and stream loads reach Redis: with TLS, like the other systems in their rows.

import { Redis } from "ioredis";
import type { Target } from "../cell.ts";

/** A connection with automatic pipelining, the fastest way to keep many commands in flight. */
export async function connectRedis({ hostname: host, port, caFile }: Target): Promise<Redis> {
  const tls = { ca: await Deno.readTextFile(caFile!) };
  const redis = new Redis({ host, port, tls, enableAutoPipelining: true, lazyConnect: true });
  await redis.connect();
  return redis;
}
