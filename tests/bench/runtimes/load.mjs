// The load of `main.ts`, as each runtime runs it: `load.mjs CLIENT DEV_FILE TRANSPORT`. Prints one
// line of JSON.
// deno-lint-ignore-file no-console -- what it prints is its answer

import { readFileSync } from "node:fs";
import process from "node:process";

const BATCH = 64;
const SUBSCRIBERS = 10;
const WARM_UP_MS = 500;
const MEASURED_MS = 1000;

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

/** Repeats `step`, which returns a count, in `loops` loops; the count per second when warm. */
async function rateOf(loops, step) {
  let rate = 0;
  for (const forMs of [WARM_UP_MS, MEASURED_MS]) {
    const startMs = performance.now();
    let count = 0;
    await Promise.all(Array.from({ length: loops }, async () => {
      while (performance.now() - startMs < forMs) {
        const done = await step();
        count += done;
      }
    }));
    rate = count / (performance.now() - startMs) * 1000;
  }
  return rate;
}

function batchOf(bytes) {
  return Array(BATCH).fill(new Uint8Array(bytes));
}

function ingest(bytes) {
  const batch = batchOf(bytes);
  return rateOf(16, () => stream.publishBatch(batch).then(() => BATCH));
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
console.log(JSON.stringify({
  "ingest 256 B": await ingest(256),
  "ingest 4 KiB": await ingest(4096),
  "fan-out 256 B": await fanOut(256),
  "fan-out 4 KiB": await fanOut(4096),
  "one in flight": await rateOf(1, () => stream.publish(record).then(() => 1)),
}));
await Promise.all([publisher.close(), reader.close()]);
