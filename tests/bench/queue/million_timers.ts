// Measures what a million pending timers cost a broker: memory, and the time from process start to
// the first job result. Run with `deno task bench million-timers`.
// deno-lint-ignore-file no-console -- a command that prints its figures

import { connectTo } from "../../support/dev_client.ts";
import { sleep } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";

const TIMERS = 1_000_000;
const BULK = 500;
/** The data of a job, which takes 256 bytes as JSON. */
const DATA = { text: "x".repeat(245) };
const DAY_MS = 86_400_000;
/** Wait before each memory reading, long enough for the runtime to release unused memory. */
const REST_MS = 30_000;

await using broker = await DevBroker.start({ durable: true });
const mebibytes = async (): Promise<number> => Math.round(await broker.residentBytes() / 2 ** 20);
const empty = await mebibytes();
const report = async (when: string): Promise<void> => {
  await sleep(REST_MS);
  const used = await mebibytes();
  console.log(`${when}: ${used} MiB resident, ${used - empty} MiB more than an empty broker`);
};

{
  await using client = await connectTo(broker, { transport: "tcp" });
  for (let added = 0; added < TIMERS; added += BULK) {
    const later = () => ({ data: DATA, delayMs: DAY_MS * (1 + Math.random()) });
    const jobs = Array.from({ length: BULK }, later);
    await client.queue("events").addMany(jobs);
  }
}
await report("after adding them");

await broker.kill();
const startMs = performance.now();
await broker.restart();
await using client = await connectTo(broker, { transport: "tcp" });
const queue = client.queue("events");
await using _worker = queue.work(() => "done");
await (await queue.add("now", { delayMs: 1 })).result();
const seconds = ((performance.now() - startMs) / 1000).toFixed(1);
const { delayed } = await queue.counts();
console.log(`${seconds} s from the start of the process to a result, with ${delayed} timers`);
await report("after a restart");
