// The workflow of one question, and its bill. A job's key is its customer.

// deno-lint-ignore-file no-console -- the tool stands for a mail service

import type { FelixClient, GroupWorker, HandlerJob, QueueHandle } from "@felix/client";
import { generate, wantsEmail } from "./model.ts";

const APPROVAL_MS = 86_400_000;
/** A step that fails after its publish runs again. Within this time, its bill is stored once. */
const DEDUPE_MS = 3_600_000;

/** A chunk of a job's output: a word of the model, or a tool call that needs an approval. */
type Chunk = string | { readonly tool: string };

async function answer(job: HandlerJob<string>): Promise<void> {
  await job.step("answer", () => job.output.pipe(generate(job.data)));
  if (!wantsEmail(job.data)) return;

  await job.step("ask", () => job.output.write({ tool: "Send this answer by email?" }));
  const isApproved = await job.waitFor<boolean>("approval", { timeoutMs: APPROVAL_MS });
  if (isApproved) await job.step("email", () => console.log(`sent an email to ${job.key}`));
  const outcome = isApproved ? "sent" : "not sent";
  await job.step("confirm", () => job.output.pipe(generate(`tool:${outcome}`)));
}

/** A stopped job has no result, so its usage is counted from its output. */
async function countWords(questions: QueueHandle<string>, ref: string): Promise<number> {
  const chunks: Chunk[] = [];
  for await (const item of questions.job(ref).output<Chunk>({ follow: false })) {
    if (item.type === "chunk") chunks.push(item.data);
    if (item.type === "discard") chunks.length = item.keep;
  }
  return chunks.filter((chunk) => typeof chunk === "string").length;
}

/** Answers questions, and publishes one bill for each to the stream `usage`. */
export function startAssistant(client: FelixClient, questions: QueueHandle<string>): GroupWorker {
  const usage = client.stream("usage", { create: true });
  return questions.work(answer, {
    concurrency: 100,
    async onEnd(job, { state }) {
      const words = await job.step("count", () => countWords(questions, job.ref));
      const bill = JSON.stringify({ customer: job.key, job: job.id, state, words });
      const id = await job.idempotencyKey("bill");
      await job.step("bill", () => usage.publish(bill, { id, dedupeMs: DEDUPE_MS }));
    },
  });
}
