// What a read of a shard's last records costs its stream and its connection while it is pending.

import { assert, assertEquals } from "@std/assert";
import { ByteWriter, type StreamReadMessage } from "@felix/wire";
import { durableWorld } from "../../core/testing/durable_fixture.ts";
import { AnswerBudget } from "../output/answer_budget.ts";
import { OrderedAnswers } from "../output/ordered_answers.ts";
import { rowOf } from "../request_table.ts";
import { ShardRequests } from "./shard_requests.ts";

const LAST: StreamReadMessage = {
  type: "stream_read",
  tenant_id: "acme",
  namespace: "main",
  stream: "orders",
  shard: 0,
  from: 0n,
  max_records: 2,
  max_bytes: 0n,
  newest: true,
  request_id: 1n,
};

/** A client's stream to a shard whose last two records have `bytes` each. */
async function reading(bytes: number) {
  const { shard, publish } = await durableWorld();
  await publish("x".repeat(bytes), "y".repeat(bytes));
  const streams = { find: () => shard.stream };
  const scans = { run: (read: () => unknown) => read() };
  const context = { catalog: { streams }, scans, nowMs: () => 0 } as never;
  const connection = { budgetOf: () => null, refusesNewWork: () => false } as never;
  const client = { tenant: "acme", grants: { allows: () => true }, privateFeatures: 0 } as never;
  const writer = new ByteWriter();
  const budget = new AnswerBudget();
  const answers = new OrderedAnswers(budget, { writer } as never, () => {}, false);
  const requests = new ShardRequests(context, connection, client, { writer } as never, answers);
  const read = () => requests.serve(LAST, rowOf(LAST) as never);
  return { shard, writer, budget, answers, read };
}

Deno.test("a short tail in memory is answered in the turn of its request", async () => {
  const { writer, answers, read } = await reading(100);
  read();
  assertEquals(answers.owed, 0);
  assert(writer.length > 200);
});

Deno.test("short tails wait for a quorum, and count with their own size", async () => {
  const { shard, writer, budget, answers, read } = await reading(16_000);
  const quorum = Promise.withResolvers<void>();
  shard.log!.setCommitter({ isStalled: false, durable: 2, confirm: () => quorum.promise } as never);
  while (!answers.full && !budget.full) read();
  await new Promise((resolve) => setTimeout(resolve));
  assertEquals([answers.owed, budget.full, writer.length], [33, false, 0], "1 MiB of pages");
  quorum.resolve();
  await answers.allAnswered();
  assertEquals(budget.owedBytes, 0);
});

Deno.test("a large tail reserves a whole page of its connection's budget", async () => {
  const { budget, answers, read } = await reading(40_000);
  read();
  assert(budget.owedBytes >= 4 * 1024 * 1024);
  await answers.allAnswered();
});
