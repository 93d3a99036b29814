// The readers of `bench memory-limit`: each kind runs against a fresh broker, with a connection for
// each reader, and the broker's peak resident memory is printed.
// deno-lint-ignore-file no-console -- a command that prints its figures

import type { FelixClient } from "@felix/client";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";

const MIB = 2 ** 20;
const RECORD = new Uint8Array(MIB / 16).fill(7);
/** All clients share one thread, which can keep each of them waiting. */
const TIMEOUT_MS = 120_000;

async function publish(writer: FelixClient, mib: number): Promise<void> {
  const stream = writer.stream("events");
  for (let done = 0; done < mib; done++) {
    await Promise.all(Array.from({ length: MIB / RECORD.length }, () => stream.publish(RECORD)));
  }
}

type Workload = (writer: FelixClient, readers: readonly FelixClient[]) => Promise<void>;

export const READERS: Record<string, Workload> = {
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

async function peakMib(
  limitMib: number,
  workload: Workload,
  transport: "quic" | "tcp",
  count: number,
): Promise<number> {
  const env = {
    FELIX_MEMORY_BYTES: `${limitMib * MIB}`,
    FELIX_MAX_IDLE_TIMEOUT_MS: `${TIMEOUT_MS}`,
  };
  await using broker = await DevBroker.start({ durable: true, env });
  await using clients = new AsyncDisposableStack();
  const options = {
    transport,
    dialTimeoutMs: TIMEOUT_MS,
    requestTimeoutMs: TIMEOUT_MS,
    idleTimeoutMs: TIMEOUT_MS,
  };
  const connect = async () => clients.use(await connectTo(broker, options));
  const readers: FelixClient[] = [];
  while (readers.length < count) readers.push(await connect());
  await workload(await connect(), readers);
  const status = Deno.readTextFileSync(`/proc/${broker.pid}/status`);
  return Math.round(Number(/VmHWM:\s+(\d+)/.exec(status)?.[1]) / 1024);
}

/** Prints a row for each of `kinds` and each transport. */
export async function measureReaders(limitMib: number, kinds: readonly string[]): Promise<void> {
  console.log("Limit | Readers | Transport | Peak with 10 | Peak with 200");
  for (const [kind, workload] of Object.entries(READERS)) {
    if (!kinds.includes(kind)) continue;
    for (const transport of ["quic", "tcp"] as const) {
      const few = await peakMib(limitMib, workload, transport, 10);
      const many = await peakMib(limitMib, workload, transport, 200);
      console.log(`${limitMib} MiB | ${kind} | ${transport} | ${few} MiB | ${many} MiB`);
    }
  }
}
