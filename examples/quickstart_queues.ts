// Puts jobs on a stream and works through them as a queue: one fails once and is retried.
//
//   deno task dev                                  # in another terminal
//   deno run --allow-net --allow-read --allow-env examples/quickstart_queues.ts

// deno-lint-ignore-file no-console -- a program that prints what it does

import { connect } from "@felix/client";

await using client = await connect();
console.log("connected to", client.endpoints().join(", "));

// A queue is a consumer group on a durable stream. A new group starts at the oldest record; seek to
// the end so that this one sees only new records.
const events = client.stream("events");
const jobs = events.group("quickstart");
await jobs.seek("latest");
await events.publishBatch(["resize 1", "resize 2", "resize 3"]);

// Manually: claim, work, acknowledge. A record not acknowledged in time is redelivered.
const [first] = await jobs.poll({ maxRecords: 1 });
console.log("claimed", first?.text());
await first?.ack();

// Or use a worker: returning acknowledges a record, and throwing schedules a retry.
let left = 2;
const finished = Promise.withResolvers<void>();
await using worker = jobs.consume((claim) => {
  if (claim.text() === "resize 2" && claim.attempts === 1) throw new Error("out of memory");
  console.log("did", claim.text(), "at attempt", claim.attempts);
  if (--left === 0) finished.resolve();
}, { concurrency: 4, retry: { baseMs: 100 } });
await Promise.race([finished.promise, worker.done]);
await worker.stop();

const { shards } = await jobs.describe();
console.log("records left:", shards.reduce((sum, { lag }) => sum + Number(lag), 0));
