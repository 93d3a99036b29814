// The recipes of the guides of 0.8.0 that earlier guides did not have. Only their comments,
// output and placeholders differ from the printed text. If one breaks, fix the code.

import { z } from "zod";
import type { Given } from "./given.ts";

/** docs/streams.md */
export async function batches({ client, print }: Given) {
  const readings = client.stream("meter-readings", { create: true });
  await readings.publishBatch(["17", "18", "21"]);

  const rows: unknown[] = [];
  const sink = readings.group("warehouse", { ordered: "shard" }).consumeBatch((records) => {
    rows.push(...records.map((record) => record.json()));
  }, { size: 500 });

  while (rows.length < 3) await new Promise((done) => setTimeout(done, 10));
  await sink.stop();
  print(rows.join());
}

/** docs/streams.md */
export async function outbox({ client, print }: Given) {
  const signups = client.stream("signups", { create: true });
  const row = { id: 17, subject: "users.ada", payload: "signed up" };
  const once = { id: row.id, subject: row.subject, dedupeMs: 600_000 };
  await signups.publish(row.payload, once);
  const repeated = await signups.publish(row.payload, once);
  print(repeated.offset, repeated.duplicate);

  const [outcome] = await signups.publishMany([row], { dedupeMs: 600_000 });
  print(outcome?.status);
}

/** docs/streams.md */
export async function eventSourcing({ client, print }: Given) {
  const accounts = client.stream("accounts", { create: { shards: 4 } });
  const account = ["accounts.7.>"];
  const loaded = await accounts.read({ subjects: account, last: Infinity });

  const ifUnchanged = { subjects: account, since: loaded.checkpoint };
  const open = () => accounts.publish("0", { key: "7", subject: "accounts.7.opened", ifUnchanged });
  await open();
  print(await open().catch((error) => error.name));
}

/** docs/schemas.md */
export async function typedValues({ client, print }: Given) {
  const Reading = z.object({ device: z.string(), celsius: z.number() });

  const readings = client.stream("readings", { schema: Reading, create: true });
  const latest = client.cache("latest", { schema: Reading, create: true });

  await readings.publish({ device: "d1", celsius: 21 });
  const { records } = await readings.read();
  for (const { data } of records) await latest.put(data.device, data);
  print((await latest.get("d1"))?.celsius);
}
