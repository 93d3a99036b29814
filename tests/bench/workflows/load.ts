// The Node process that runs the callers and workers of one system in `bench workflows`. Its
// arguments are the system and its address. It answers each row with the time of one workflow.

import process from "node:process";
import { createInterface } from "node:readline";
import { sleep } from "../../support/poll.ts";
import { median } from "../statistics.ts";
import { CLIENTS, type Start } from "./clients.ts";
import { conversations, type Row, SLEEP_MS, STEPS_PER_SLEEP, type Turn } from "./rows.ts";

/** Runs one workflow. Resolves to its milliseconds, without the sleeps and the sender's delays. */
async function timeOne(start: Start, { kind, length, workers }: Row): Promise<number> {
  const id = kind === "chat" || kind === "signal" ? crypto.randomUUID() : undefined;
  const turns = Array.from({ length: id ? length : 0 }, (): Turn => {
    return { address: Promise.withResolvers() };
  });
  conversations.set(id, turns);
  let idleMs = kind === "agent" ? Math.floor(length / STEPS_PER_SLEEP) * SLEEP_MS : 0;
  let sentMs = 0;
  const startMs = performance.now();
  const started = await start({ kind, length, ...id && { id } }, workers);
  const result = started.result();
  for (const turn of turns) {
    const address = await turn.address.promise;
    const waitingMs = performance.now();
    // The value comes late, so that the workflow really waits for it.
    await sleep(kind === "signal" ? 30 : 10);
    sentMs = performance.now();
    idleMs += sentMs - waitingMs;
    await started.send(address);
  }
  if (await result !== length) throw new Error(`the result is ${await result}, not ${length}`);
  conversations.delete(id);
  if (kind === "signal") return turns[0]!.resumedMs! - sentMs;
  return performance.now() - startMs - idleMs;
}

/** The median time with one caller; with several, the elapsed time for each workflow. */
async function timeRound(start: Start, row: Row, roundMs: number): Promise<number> {
  const times: number[] = [];
  const startMs = performance.now();
  await Promise.all(Array.from({ length: row.callers }, async () => {
    do times.push(await timeOne(start, row)); while (performance.now() - startMs < roundMs);
  }));
  return row.callers > 1 ? (performance.now() - startMs) / times.length : median(times)!;
}

const [system, target] = process.argv.slice(2) as [keyof typeof CLIENTS, string];
const start = await CLIENTS[system](JSON.parse(target));
process.stdout.write("{}\n");
for await (const line of createInterface({ input: process.stdin })) {
  const { row, roundMs } = JSON.parse(line);
  process.stdout.write(`${JSON.stringify({ ms: await timeRound(start, row, roundMs) })}\n`);
}
process.exit(0);
