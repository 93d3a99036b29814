// How the loads reach Redis: with TLS, like every other system that is measured.

import { Redis } from "ioredis";
import type { Target } from "../cell.ts";

/** The options of ioredis for `target`. */
export function redisOptions(
  { hostname: host, port, caFile }: Target,
): { host: string; port: number; tls: { ca: string } } {
  return { host, port, tls: { ca: Deno.readTextFileSync(caFile!) } };
}

/** A connection with automatic pipelining, the fastest way to keep many commands in flight. */
export async function connectRedis(target: Target): Promise<Redis> {
  const options = { enableAutoPipelining: true, lazyConnect: true };
  const redis = new Redis({ ...redisOptions(target), ...options });
  await redis.connect();
  return redis;
}
