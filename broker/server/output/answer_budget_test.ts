// Pending responses stay bounded for a client that reads none, on one stream or many.

import { assert, assertEquals } from "@std/assert";
import type { SendStream } from "@felix/transport";
import { AnswerBudget } from "./answer_budget.ts";
import { Outbox, WriterPool } from "./outbox.ts";

/** A stream whose writes complete only when the test allows it. */
class SlowStream implements SendStream {
  taken: (() => void)[] = [];
  broken: ((error: Error) => void)[] = [];

  write(): Promise<void> {
    return new Promise((resolve, reject) => {
      this.taken.push(resolve);
      this.broken.push(reject);
    });
  }

  finish(): Promise<void> {
    return Promise.resolve();
  }

  reset(): void {}
}

async function settle(): Promise<void> {
  for (let turn = 0; turn < 10; turn++) await Promise.resolve();
}

Deno.test("pending response bytes are counted across a connection's streams", async () => {
  const budget = new AnswerBudget(1000);
  const pool = new WriterPool();
  const streams = [new SlowStream(), new SlowStream()];
  const outboxes = streams.map((stream) => new Outbox(stream, pool, budget));
  for (const outbox of outboxes) {
    outbox.writer.bytes(new Uint8Array(600));
    outbox.flush();
  }
  assertEquals(budget.owedBytes, 1200);
  assert(budget.full);
  let hasCapacity = false;
  const ready = budget.room().then(() => hasCapacity = true);
  // Bytes added during a write are counted at the next flush.
  outboxes[0]!.writer.bytes(new Uint8Array(100));
  outboxes[0]!.flush();
  assertEquals(budget.owedBytes, 1300);
  await settle();
  assertEquals(hasCapacity, false);
  streams[0]!.taken[0]!();
  await ready;
  assertEquals(budget.owedBytes, 700);
  streams[1]!.broken[0]!(new Error("gone"));
  await settle();
  assertEquals(budget.owedBytes, 100);
  streams[0]!.taken[1]!();
  await settle();
  assertEquals(budget.owedBytes, 0);
});

Deno.test("a wait for the response byte budget ends at once if it is not exhausted", async () => {
  const budget = new AnswerBudget(10);
  budget.change(9);
  await budget.room();
  assertEquals(budget.full, false);
});
