// Redis and Valkey in `bench everyday`, with BullMQ for jobs and an fsync for every write.

import { Queue, QueueEvents, Worker } from "bullmq";
import { Redis } from "ioredis";
import Redlock from "redlock";
import { provideCertificates } from "../../support/certificates.ts";
import { poll } from "../../support/poll.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { startRedis } from "../load/peer_servers.ts";
import {
  anyOf,
  cacheLoad,
  CANCELLED_DELAY_MS,
  CONCURRENCY,
  DATA,
  isCacheRow,
  isLookupRow,
  JOB_IDS,
  jobLoad,
  lookupLoad,
  nothing,
  queueNames,
  VALUE,
} from "./rows.ts";
import type { CacheCalls, Load, Row, System } from "./rows.ts";

async function start(resources: AsyncDisposableStack, program: string, hasTls: boolean) {
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const tls = hasTls ? await provideCertificates(path) : undefined;
  const server = resources.use(
    await startRedis({ directory: path, fsync: "always" }, tls, program),
  );
  if (server === null) return null;
  const options = {
    ...{ host: "127.0.0.1", port: server.port, maxRetriesPerRequest: null },
    ...tls && { tls: { ca: await Deno.readTextFile(tls.caFile), servername: "localhost" } },
  };
  const connect = (): Redis => {
    const connection = new Redis(options);
    resources.defer(() => connection.disconnect());
    return connection;
  };
  const connection = connect();
  await connection.config("SET", "auto-aof-rewrite-percentage", "0");
  return { port: server.port, connection, connect };
}

/** One Redis, whose callers share a connection. */
export async function oneRedis(
  resources: AsyncDisposableStack,
  hasTls: boolean,
): Promise<System[]> {
  const server = await start(resources, "redis-server", hasTls);
  if (server === null) return [];
  const { connection } = server;
  return [[hasTls ? "Redis, TLS" : "Redis", async (row) => {
    await connection.flushall();
    if (isLookupRow(row)) return await prepareLookup(connection, row);
    if (row.kind === "lock") {
      const locks = new Redlock([connection]);
      const call = async (at: number) => await (await locks.lock(`lock-${at}`, 15_000)).unlock();
      return { call, [Symbol.asyncDispose]: nothing };
    }
    if (isCacheRow(row)) return await cacheLoad(row, (name) => cacheCalls(connection, name));
    const queues = queueNames(row).map((name) => new Queue(name, { connection }));
    return jobLoad(row, (at) => queues[at]!.add("job", DATA), workerOn(connection, row));
  }]];
}

async function prepareLookup(connection: Redis, row: Row): Promise<Load> {
  const name = queueNames(row)[0]!;
  if (row.kind === "last") {
    await Promise.all(JOB_IDS.map(() => connection.xadd(name, "*", "text", DATA.text)));
    const last = () => connection.xrevrange(name, "+", "-", "COUNT", 10);
    return lookupLoad(10, async () => (await last()).length);
  }
  const queue = new Queue(name, { connection }).setMaxListeners(0);
  if (row.kind === "info") {
    await queue.addBulk(JOB_IDS.map((jobId) => ({ name: "job", data: DATA, opts: { jobId } })));
    return lookupLoad("waiting", async () => {
      const id = anyOf(JOB_IDS);
      // Felix's answer has the state and the data, so both are fetched.
      const [state] = await Promise.all([queue.getJobState(id), queue.getJob(id)]);
      return state;
    });
  }
  if (row.kind === "cancel") {
    return lookupLoad(1, async () => {
      const jobId = crypto.randomUUID();
      await queue.add("job", DATA, { jobId, delay: CANCELLED_DELAY_MS });
      return await queue.remove(jobId);
    });
  }
  const worker = new Worker(name, () => Promise.resolve(1), {
    connection,
    concurrency: CONCURRENCY,
  });
  const events = new QueueEvents(name, { connection }).setMaxListeners(0);
  await events.waitUntilReady();
  const result = async () => await (await queue.add("job", DATA)).waitUntilFinished(events);
  return lookupLoad(1, result, () => Promise.all([worker.close(), events.close()]));
}

/** One Redis as it is usually run for a cache: without a file. */
export async function volatileRedis(
  resources: AsyncDisposableStack,
  hasTls: boolean,
): Promise<System[]> {
  const server = await start(resources, "redis-server", hasTls);
  if (server === null) return [];
  const { connection } = server;
  await connection.config("SET", "appendonly", "no");
  return [[hasTls ? "No fsync, TLS" : "No fsync", async (row) => {
    // Gets alone are as fast on the Redis that has a file.
    if (!isCacheRow(row) || row.kind === "get") return null;
    return await cacheLoad(row, (name) => cacheCalls(connection, name));
  }]];
}

/** In Redis, a cache is a prefix of its keys. */
function cacheCalls(connection: Redis, name: string): CacheCalls {
  return {
    get: (key) => connection.get(`${name}:${key}`),
    put(key, ttlMs) {
      if (ttlMs === undefined) return connection.set(`${name}:${key}`, VALUE);
      return connection.set(`${name}:${key}`, VALUE, "PX", ttlMs);
    },
  };
}

/**
 * Valkey with two replicas and without TLS. An add returns once the primary and a replica have
 * fsynced it. That wait blocks a connection, so each caller has its own. Workers do not wait.
 */
export async function replicatedValkey(resources: AsyncDisposableStack): Promise<System[]> {
  const primary = await start(resources, "valkey-server", false);
  if (primary === null) return [];
  const { connection } = primary;
  await connection.config("SET", "repl-diskless-sync-delay", "0");
  for (const _ of [1, 2]) {
    const replica = await start(resources, "valkey-server", false);
    await replica!.connection.replicaof("127.0.0.1", primary.port);
  }
  const waitOn = (own: Redis, replicas = 1) => own.call("WAITAOF", 1, replicas, 0);
  await poll(async () => (await connection.info()).match(/state=online/g)?.length === 2);
  const connections: Redis[] = [];
  return [["Valkey", async (row) => {
    if (row.kind !== "add" && row.kind !== "work") return null;
    await connection.flushall();
    await waitOn(connection, 2);
    const names = queueNames(row);
    const queues = Array.from({ length: row.callers }, (_, at) => {
      return new Queue(names[at % row.queues]!, {
        connection: connections[at] ??= primary.connect(),
      });
    });
    const add = async (_: number, at: number) => {
      await queues[at]!.add("job", DATA);
      await waitOn(connections[at]!);
    };
    return jobLoad(row, add, workerOn(connection, row));
  }]];
}

function workerOn(connection: Redis, row: Row) {
  return (at: number, handler: () => Promise<void>) => {
    const options = { connection, concurrency: CONCURRENCY / row.queues };
    const worker = new Worker(queueNames(row)[at]!, handler, options);
    return () => worker.close();
  };
}
