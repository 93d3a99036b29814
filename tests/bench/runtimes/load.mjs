// The load generator that `main.ts` runs under each runtime: `load.mjs CLIENT DEV_FILE TRANSPORT`.
// For each JSON line that names a workload, it runs one round and prints the rate as JSON.
// deno-lint-ignore-file no-console -- what it prints is its answer

import { readFileSync } from "node:fs";
import process from "node:process";
import { createInterface } from "node:readline";

const BATCH = 64;
const SUBSCRIBERS = 10;
const ROUND_MS = 600;
/** Maximum payload bytes in flight, as in `deno task bench`. */
const IN_FLIGHT_BYTES = 4 * 2 ** 20;

const [module, file, transport] = process.argv.slice(2);
const { connect } = await import(module);
const dev = JSON.parse(readFileSync(file, "utf8"));
const options = {
  addresses: dev.broker,
  transport,
  tenant: dev.tenant,
  namespace: dev.namespace,
  token: readFileSync(dev.tokenFile, "utf8").trim(),
  tls: { caFile: dev.caFile },
};
const [publisher, reader] = [await connect(options), await connect(options)];
const stream = publisher.stream("events");

/** Runs `step` in `loops` concurrent loops; returns the sum of its results per second. */
async function rateOf(loops, step) {
  const startMs = performance.now();
  let count = 0;
  await Promise.all(Array.from({ length: loops }, async () => {
    while (performance.now() - startMs < ROUND_MS) {
      const done = await step();
      count += done;
    }
  }));
  return count / (performance.now() - startMs) * 1000;
}

function batchOf(bytes) {
  return Array(BATCH).fill(new Uint8Array(bytes));
}

function ingest(bytes) {
  const batch = batchOf(bytes);
  return rateOf(
    IN_FLIGHT_BYTES / (BATCH * bytes),
    () => stream.publishBatch(batch).then(() => BATCH),
  );
}

async function fanOut(bytes) {
  const batch = batchOf(bytes);
  const subscriptions = await Promise.all(
    Array.from({ length: SUBSCRIBERS }, () => reader.stream("events").subscribe()),
  );
  const batches = Math.ceil(2 ** 20 / (BATCH * bytes));
  const records = batches * BATCH;
  const rate = await rateOf(1, async () => {
    await Promise.all([
      ...Array.from({ length: batches }, () => stream.publishBatch(batch)),
      ...subscriptions.map(async (subscription) => {
        for (let read = 0; read < records;) read += (await subscription.readBatch(1024)).length;
      }),
    ]);
    return records * SUBSCRIBERS;
  });
  await Promise.all(subscriptions.map((subscription) => subscription.close()));
  return rate;
}

const record = new Uint8Array(256);
const works = {
  "ingest 256 B": () => ingest(256),
  "ingest 4 KiB": () => ingest(4096),
  "fan-out 256 B": () => fanOut(256),
  "fan-out 4 KiB": () => fanOut(4096),
  "one in flight": () => rateOf(1, () => stream.publish(record).then(() => 1)),
};
for await (const line of createInterface({ input: process.stdin })) {
  console.log(JSON.stringify({ rate: await works[JSON.parse(line).work]() }));
}
await Promise.all([publisher.close(), reader.close()]);
