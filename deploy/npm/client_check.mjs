// Run by `installed_check.ts` under Node and Bun: exercises each part of the client against the
// development broker described in `.felix/`. The process must exit by itself.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import process from "node:process";

// This name resolves only in an installation; a variable hides it from the type checker.
const installed = "@felix/client";
const { connect } = await import(installed);
const { NotFoundError } = await import(`${installed}/errors`);
const { tokenFile } = await import(`${installed}/tokens`);

const dev = JSON.parse(readFileSync(".felix/dev.json", "utf8"));
const client = await connect({
  addresses: dev[process.argv[2] ?? "broker"],
  tenant: dev.tenant,
  namespace: dev.namespace,
  token: tokenFile(dev.tokenFile),
  tls: { caFile: dev.caFile },
  times: true,
});

const RECORDS = 2000;
const events = client.stream("events");
const { next } = await events.read({ maxRecords: 1 });
const { offset: first } = await events.publish("first");
assert.ok(next <= first);
const producer = await events.producer();
assert.equal((await producer.publish("second")).offset, first + 1n);
const batcher = events.batcher();
const adding = Array.from({ length: RECORDS }, (_, at) => batcher.add(`${at}`, `key ${at % 7}`));
await batcher.flush();
assert.equal(new Set((await Promise.all(adding)).map(({ offset }) => offset)).size, RECORDS);

const read = await events.subscribe({ start: first, shard: 0 });
assert.equal((await read.next()).text(), "first");
assert.ok((await read.next()).time <= new Date());
await read.close();

const handled = new Set();
const group = events.group(`check ${process.pid}`);
await group.seek(first);
const worker = group.consume((claim) => void handled.add(claim.offset), { concurrency: 8 });
while (handled.size < RECORDS + 2) await new Promise((resolve) => setTimeout(resolve, 20));
await worker.stop();

const sessions = client.cache("sessions");
const large = new Uint8Array(3_000_000).fill(7);
await sessions.put("large", large, { ttlMs: 60_000 });
assert.deepEqual(await sessions.get("large"), large);
const version = await sessions.putIf(`lock ${process.pid}`, "mine", "absent");
assert.equal(await sessions.putIf(`lock ${process.pid}`, "yours", "absent"), null);
assert.equal(await sessions.deleteIf(`lock ${process.pid}`, version), true);
assert.ok(await client.counters("sessions").add("checks", 1) >= 1n);

await assert.rejects(client.stream("none").publish("x"), NotFoundError);
await client.close();
