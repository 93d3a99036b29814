// The load of `main.ts`, as each runtime runs it: `load.mjs CLIENT DEV_FILE`. Prints one line of JSON.
// deno-lint-ignore-file no-console -- what it prints is its answer

import { readFileSync } from "node:fs";
import process from "node:process";

const [module, file] = process.argv.slice(2);
const { connect } = await import(module);
const dev = JSON.parse(readFileSync(file, "utf8"));
const client = await connect({
  addresses: dev.broker,
  transport: "tcp",
  tenant: dev.tenant,
  namespace: dev.namespace,
  token: readFileSync(dev.tokenFile, "utf8").trim(),
  tls: { caFile: dev.caFile },
});
const stream = client.stream("events");
const record = new Uint8Array(256);
const batch = Array.from({ length: 64 }, () => record);

/** Publishes `batches` of them, 16 at a time; milliseconds. */
async function publish(batches) {
  const start = performance.now();
  let left = batches;
  await Promise.all(Array.from({ length: 16 }, async () => {
    while (left-- > 0) await stream.publishBatch(batch);
  }));
  return performance.now() - start;
}

await publish(500);
const BATCHES = 4000;
const published = BATCHES * batch.length / await publish(BATCHES) * 1000;

const ONES = 2000;
const start = performance.now();
for (let at = 0; at < ONES; at++) await stream.publish(record);
const alone = (performance.now() - start) / ONES * 1000;

await client.close();
console.log(JSON.stringify({ published, alone }));
