// The Redis stream load generator: sends each record as an XADD through ioredis, on one connection
// with automatic pipelining. A batch is one command per record. Bytes in flight have the same limit
// as in the Felix client.

import type { AckedCell, Cell, IngestCell, LoadResult, Target } from "../cell.ts";
import { runPeer } from "./in_flight.ts";
import { type PreparedLoad, serveLoad } from "../worker.ts";
import { connectRedis } from "./redis_connection.ts";

const KEY = "bench";

async function prepareStream(
  cell: IngestCell | AckedCell,
  target: Target,
): Promise<PreparedLoad> {
  const redis = await connectRedis(target);
  const payload = Buffer.alloc(cell.payloadBytes, "a");
  const add = (): Promise<unknown> => redis.xadd(KEY, "*", "p", payload);
  const run = (): Promise<LoadResult> => runPeer(cell, add);
  await Promise.all(Array.from({ length: 500 }, add));
  return { run, finish: async () => void await redis.quit() };
}

async function prepare(cell: Cell, target: Target): Promise<PreparedLoad> {
  if (cell.kind === "ingest" || cell.kind === "acked") return await prepareStream(cell, target);
  throw new TypeError(`no Redis stream load for ${cell.kind}`);
}

if (import.meta.main) await serveLoad(prepare);
