// Fills a broker with delayed jobs, keys, counters and cached values at once, and prints its
// resident memory at the first refusal, and once it refuses every kind. Then it measures the
// readers of `memory_readers.ts`. Run with
// `deno task bench memory-limit [MIB...] [--only KIND]`. It reads the peak from Linux's `/proc`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import type { FelixClient } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { parseArgs } from "node:util";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";
import { measureReaders, READER_KINDS } from "./memory_readers.ts";

const MIB = 2 ** 20;
const BATCH = 1000;
const WEEK_MS = 7 * 86_400_000;
const VALUE = new Uint8Array(100);
const GAUGES = ["felix_jobs_memory_bytes", "felix_key_memory_bytes", "felix_cache_bytes"];

/** Each starts the writes of one batch. A key's value is also held in the cache memory. */
const KINDS: Record<string, (client: FelixClient, names: string[]) => Promise<unknown>[]> = {
  jobs: (client, names) => [
    client.queue("events").addMany(names.map((id) => ({ id, data: 0, delayMs: WEEK_MS }))),
  ],
  keys: (client, names) => names.map((name) => client.cache("sessions").put(name, VALUE)),
  counters: (client, names) => names.map((name) => client.counters("sessions").add(name, 1)),
};

/** Resolves to whether the broker refused one of the writes for lack of memory. */
async function isRefused(writes: Promise<unknown>[]): Promise<boolean> {
  const failures = (await Promise.allSettled(writes)).filter((one) => one.status === "rejected");
  for (const { reason } of failures) {
    const isFull = reason instanceof FelixError && `${reason.detail?.reason}`.endsWith("_memory");
    if (!isFull) throw reason;
  }
  return failures.length > 0;
}

async function fill(limitMib: number, kinds: readonly string[]): Promise<void> {
  const env = { FELIX_MEMORY_BYTES: `${limitMib * MIB}` };
  await using broker = await DevBroker.start({ durable: true, env });
  const counts = new Map(kinds.map((kind) => [kind, 0]));
  const report = async (when: string): Promise<void> => {
    const stored = [...counts].map(([kind, count]) => `${count / 1000}k ${kind}`).join(", ");
    const status = Deno.readTextFileSync(`/proc/${broker.pid}/status`);
    const resident = ["VmRSS", "VmHWM"]
      .map((field) => 1024 * Number(new RegExp(`${field}:\\s+(\\d+)`).exec(status)?.[1]));
    const charged = await Promise.all(GAUGES.map((gauge) => broker.metric(gauge)));
    const sizes = [...charged, ...resident].map((bytes) => `${Math.round(bytes / MIB)} MiB`);
    console.log([`${limitMib} MiB`, when, stored, ...sizes].join(" | "));
  };
  let first: Promise<void> | undefined;
  await Promise.all(kinds.map(async (kind) => {
    await using client = await connectTo(broker, { transport: "tcp", requestTimeoutMs: 120_000 });
    const names = () => Array.from({ length: BATCH }, () => crypto.randomUUID());
    while (!await isRefused(KINDS[kind]!(client, names()))) {
      counts.set(kind, counts.get(kind)! + BATCH);
    }
    await (first ??= report(`the first refusal, of ${kind}`));
  }));
  if (kinds.length > 1) await report("all are refused");
}

const { values: { only }, positionals } = parseArgs({
  args: Deno.args,
  options: { only: { type: "string" } },
  allowPositionals: true,
});
const kinds = Object.keys(KINDS).filter((kind) => only === undefined || kind === only);
const readers = READER_KINDS.filter((kind) => [undefined, "readers", kind].includes(only));
const limitsMib = positionals.length === 0 ? [512, 2048] : positionals.map(Number);
if (
  kinds.length + readers.length === 0 || !limitsMib.every((mib) => Number.isInteger(mib) && mib > 0)
) {
  const names = [...Object.keys(KINDS), "readers", ...READER_KINDS];
  console.error(`usage: memory-limit [MIB...] [--only ${names.join("|")}]`);
  Deno.exit(2);
}
if (kinds.length > 0) {
  console.log("Limit | When | Stored | Job memory | Key memory | Values | Resident | Peak");
  for (const limitMib of limitsMib) await fill(limitMib, kinds);
}
if (readers.length > 0) await measureReaders(Math.min(...limitsMib), readers);
