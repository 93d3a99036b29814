// The readers of `bench memory-limit`: each kind runs against a fresh broker, with a connection for
// each reader. A row has the broker's peak resident memory, and the slowest small call of another
// client. That client shares a thread with the readers, so its time is an upper bound.
// deno-lint-ignore-file no-console -- a command that prints its figures

import type { FelixClient } from "@felix/client";
import { encodeRequest } from "@felix/kafka";
import { concat, json } from "../conformance/frames.ts";
import { RawConnection, type RawStream } from "../conformance/raw_client.ts";
import { apiOf, headOf, RawHttp } from "../http/api.ts";
import { connectTo } from "../support/dev_client.ts";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { TEST_TRANSPORT } from "../support/test_transport.ts";

const MIB = 2 ** 20;
const RECORD = new TextEncoder().encode("x".repeat(MIB / 16));
/** All clients share one thread, which can keep each of them waiting. */
const TIMEOUT_MS = 120_000;
/** How long readers leave their responses unread. */
const STALL_MS = 12_000;
const KAFKA_FETCHES = 4;
const STREAMS = [{ name: "small", shards: 1, durable: true }];
const CATALOG = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams: STREAMS }] }] };

async function publish(writer: FelixClient, mib: number): Promise<void> {
  const stream = writer.stream("events");
  for (let done = 0; done < mib; done++) {
    await Promise.all(Array.from({ length: MIB / RECORD.length }, () => stream.publish(RECORD)));
  }
}

type Workload = (writer: FelixClient, readers: readonly FelixClient[]) => Promise<void>;

const READERS: Record<string, Workload> = {
  async mirrors(writer, readers) {
    const cache = writer.cache("sessions");
    const value = RECORD.subarray(0, 2000);
    await Promise.all(Array.from({ length: 2000 }, (_, at) => cache.put(`key${at}`, value)));
    await Promise.all(readers.map(async (reader) => {
      await using mirror = await reader.cache("sessions").mirror({ prefix: "" });
      await mirror.ready;
    }));
  },
  async gets(writer, readers) {
    await writer.cache("sessions").put("large", new Uint8Array(3_000_000).fill(7));
    await Promise.all(readers.map(async (reader) => {
      await reader.cache("sessions").get("large");
    }));
  },
  async replays(writer, readers) {
    await publish(writer, 32);
    const count = 4 * MIB / RECORD.length;
    await Promise.all(readers.map(async (reader) => {
      await using events = await reader.stream("events").subscribe({
        start: "earliest",
        end: BigInt(count),
      });
      for (let seen = 0; seen < count;) seen += (await events.readBatch(count)).length;
    }));
  },
  // Each subscriber stalls at another offset, so that their queues hold different records.
  async stalled(writer, readers) {
    for (const reader of readers) {
      await reader.stream("events").subscribe({ buffer: { maxEvents: 1 } });
      await publish(writer, 400 / readers.length);
    }
  },
};

/** Workloads whose readers open sockets of their own, and register them with `sockets`. */
type SocketWorkload = (
  writer: FelixClient,
  scene: { broker: DevBroker; count: number; sockets: AsyncDisposableStack },
) => Promise<void>;

/** Sends each reader's request with a token of its own, and leaves the response unread. */
async function stallHttp(
  { broker, count, sockets }: Parameters<SocketWorkload>[1],
  path: string,
): Promise<void> {
  const readers: [RawHttp, string][] = [];
  while (readers.length < count) {
    const token = await broker.mintFullToken(`p:reader${readers.length}`);
    const head = headOf(broker, `GET ${path}`).replace(broker.token, token);
    readers.push([sockets.use(await RawHttp.open(broker)), head]);
  }
  await Promise.all(readers.map(([socket, head]) => socket.send(head)));
  await sleep(STALL_MS);
}

/** Every reader sends several fetches of `maxBytes`, and leaves the responses unread. */
async function stallKafka(
  { broker, count, sockets }: Parameters<SocketWorkload>[1],
  maxBytes: number,
): Promise<void> {
  const [hostname, port] = broker.kafka.split(":") as [string, string];
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: maxBytes }];
  const fetch = { maxWaitMs: 500, minBytes: 1, topics: [{ topic: "events", partitions }] };
  const request = encodeRequest("Fetch", 12, 1, "reader", fetch);
  await Promise.all(Array.from({ length: count }, async () => {
    const socket = sockets.use(await Deno.connect({ hostname, port: Number(port) }));
    for (let sent = 0; sent < KAFKA_FETCHES; sent++) await socket.write(request);
  }));
  await sleep(STALL_MS);
}

const SOCKET_READERS: Record<string, { transport: string; workload: SocketWorkload }> = {
  downloads: {
    transport: "http",
    async workload(writer, scene) {
      await writer.cache("sessions").put("large", new Uint8Array(6_000_000).fill(7));
      await stallHttp(scene, "caches/sessions/entries/large");
    },
  },
  events: {
    transport: "http",
    async workload(writer, scene) {
      await publish(writer, 32);
      await stallHttp(scene, "streams/events/events?from=earliest");
    },
  },
  fetches: {
    transport: "kafka",
    async workload(writer, scene) {
      await publish(writer, 32);
      await stallKafka(scene, 8 * MIB);
    },
  },
  backups: {
    transport: TEST_TRANSPORT,
    async workload(writer, { broker, count, sockets }) {
      await publish(writer, 32);
      const token = await broker.mintToken(["rbac.policy.manage:cluster:*"]);
      const names = { tenant_id: broker.tenant, namespace: "default", name: "events" };
      const shard = { kind: "stream", ...names, shard: 0 };
      const read = json({ type: "deno.backup_read" });
      const streams: RawStream[] = [];
      while (streams.length < count) {
        const connection = sockets.use(await RawConnection.connect(broker));
        const { stream } = await connection.authenticated(undefined, token);
        await stream.ask({ type: "deno.backup_open", shard, held: [] });
        streams.push(stream);
      }
      await Promise.all(streams.map((stream) => stream.send(concat(...Array(8).fill(read)))));
      await sleep(STALL_MS);
    },
  },
};

export const READER_KINDS: readonly string[] = Object.keys({ ...READERS, ...SOCKET_READERS });

/** Gets a small value and reads one small record until `signal` aborts; returns the slowest. */
async function slowestCallMs(client: FelixClient, signal: AbortSignal): Promise<number> {
  const calls = [
    () => client.cache("sessions").get("small"),
    () => client.stream("small").read({ from: 0n, maxRecords: 1 }),
  ];
  let slowestMs = 0;
  while (!signal.aborted) {
    for (const call of calls) {
      const startMs = performance.now();
      await call();
      slowestMs = Math.max(slowestMs, performance.now() - startMs);
    }
    await sleep(50);
  }
  return Math.round(slowestMs);
}

function connect(broker: DevBroker, transport: "quic" | "tcp"): Promise<FelixClient> {
  return connectTo(broker, {
    transport,
    dialTimeoutMs: TIMEOUT_MS,
    requestTimeoutMs: TIMEOUT_MS,
    idleTimeoutMs: TIMEOUT_MS,
  });
}

/** Runs `workload` on a fresh broker, and returns the cells for its peak and its slowest call. */
async function measure(
  limitMib: number,
  transport: string,
  count: number,
  workload: SocketWorkload,
): Promise<string> {
  const env = {
    FELIX_MEMORY_BYTES: `${limitMib * MIB}`,
    FELIX_WEB_PLAINTEXT: "true",
    FELIX_MAX_IDLE_TIMEOUT_MS: `${TIMEOUT_MS}`,
  };
  const kafka = transport === "kafka";
  await using broker = await DevBroker.start({
    durable: true,
    launcher: kafka,
    kafka,
    catalog: CATALOG,
    env,
  });
  await using writer = await connect(broker, "tcp");
  await using prompt = await connect(broker, "tcp");
  await using sockets = new AsyncDisposableStack();
  await prompt.cache("sessions").put("small", "x");
  await prompt.stream("small").publish("x");
  // The first request loads the HTTP API, which takes the broker's thread for a while.
  if (transport === "http") await apiOf(broker)("GET caches/sessions/entries/small");
  const ended = new AbortController();
  const [slowestMs] = await Promise.all([
    slowestCallMs(prompt, ended.signal),
    workload(writer, { broker, count, sockets }).finally(() => ended.abort()),
  ]);
  const status = Deno.readTextFileSync(`/proc/${broker.pid}/status`);
  const peakMib = Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1024);
  return `${peakMib} MiB | ${slowestMs} ms`;
}

/** Prints a row for each of `kinds` and each of its transports. */
export async function measureReaders(limitMib: number, kinds: readonly string[]): Promise<void> {
  const row = async (kind: string, transport: string, workload: SocketWorkload): Promise<void> => {
    if (!kinds.includes(kind)) return;
    const few = await measure(limitMib, transport, 10, workload);
    const many = await measure(limitMib, transport, 200, workload);
    console.log(`${limitMib} MiB | ${kind} | ${transport} | ${few} | ${many}`);
  };
  console.log(
    "Limit | Readers | Transport | Peak with 10 | Slowest call | Peak with 200 | Slowest call",
  );
  for (const [kind, workload] of Object.entries(READERS)) {
    for (const transport of ["quic", "tcp"] as const) {
      await row(kind, transport, async (writer, { broker, count, sockets }) => {
        const readers: FelixClient[] = [];
        while (readers.length < count) readers.push(sockets.use(await connect(broker, transport)));
        await workload(writer, readers);
      });
    }
  }
  for (const [kind, { transport, workload }] of Object.entries(SOCKET_READERS)) {
    await row(kind, transport, workload);
  }
}
