// Runs the jobs that the relay adds.
// deno-lint-ignore-file no-console -- a program that prints what it does

import { connect } from "@felix/client";
import process from "node:process";

const client = await connect();
const receipts = client.queue("receipts", { create: { retentionMs: 7 * 86_400_000 } });
const worker = receipts.work(({ data }) => console.log(`receipt for ${data.customer}`));

process.once("SIGTERM", async () => {
  await worker.stop();
  await client.close();
});
