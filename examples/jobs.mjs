// A mail queue with steps, retries, a delayed job, a nightly job, de-duplication and a result.
// With `felix dev` running in this folder and @felix/client installed: node jobs.mjs
// deno-lint-ignore-file no-console -- a program that prints what it does
import { connect } from "@felix/client";

const client = await connect();
// Finished jobs are kept for a day, dead ones until they are retried or discarded.
const mail = client.queue("mail", { create: { retentionMs: 86_400_000 } });

// A step is retried by itself, with a back-off; a failure that reaches the handler is final.
mail.work(async (job) => {
  const text = await job.step("render", () => `${job.data.kind} to ${job.data.to}`);
  return await job.step("send", ({ attempt }) => {
    if (attempt === 1) throw new Error("the mail server is busy");
    return `sent ${text} at attempt ${attempt}`;
  });
}, { concurrency: 8 });

const nightly = { cron: "0 3 * * *", timeZone: "Europe/Berlin" };
await mail.schedule("digest", nightly, { kind: "digest", to: "all" });
const reminder = await mail.add({ kind: "reminder", to: "ada" }, { delayMs: 500 });
const welcome = await mail.add({ kind: "welcome", to: "ada" }, { id: "welcome-ada" });
const again = await mail.add({ kind: "welcome", to: "ada" }, { id: "welcome-ada" });

console.log("duplicate:", again.duplicate);
for (const job of [welcome, reminder]) console.log(await job.result({ timeoutMs: 30_000 }));
await client.close();
