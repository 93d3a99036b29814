// What a broker with little memory accepts and refuses (spec/operations.md §3.15).

import { FelixError } from "@felix/client/errors";
import { assertLess, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../../support/dev_client.ts";
import { poll } from "../../support/poll.ts";
import { DevBroker } from "../../support/servers.ts";

const delayMs = 7 * 86_400_000;
const reminders = () => Array.from({ length: 2000 }, (_, data) => ({ data, delayMs }));

/** Repeats `write` until it fails, and resolves to the error's message. */
async function refusalOf(write: (key: string) => Promise<unknown>): Promise<string> {
  const fill = async () => {
    for (let at = 0; at < 500; at++) await write(`${at}`.padStart(20_000, "0"));
  };
  return (await assertRejects(fill, FelixError)).message;
}

Deno.test("a heap of 128 MiB holds 160,000 delayed jobs, and accepts more", async () => {
  const env = { DENO_V8_FLAGS: "--max-old-space-size=128" };
  await using broker = await DevBroker.start({ durable: true, env });
  {
    await using client = await connectTo(broker, { transport: "tcp" });
    for (let count = 0; count < 80; count++) await client.queue("events").addMany(reminders());
  }
  await broker.restart();
  await using client = await connectTo(broker, { transport: "tcp" });
  for (const options of [{ delayMs }, { id: "a" }, {}]) {
    await client.queue("events").add(0, options);
  }
});

Deno.test("keys take memory from jobs, and a refusal names its owner and the setting", async () => {
  const env = { FELIX_MEMORY_BYTES: `${2 ** 24}` };
  await using broker = await DevBroker.start({ durable: true, env });
  await using client = await connectTo(broker, { transport: "tcp" });
  const jobBudget = () => broker.metric("felix_jobs_memory_limit_bytes");
  const emptyBytes = await jobBudget();
  assertLess(await broker.metric("process_heap_limit_bytes"), 2 ** 27);
  const ofKeys = await refusalOf((key) => client.cache("sessions").put(key, "v"));
  assertMatch(ofKeys, /\/sessions\/.*too many cache keys.*FELIX_MEMORY_BYTES/);
  const ofCounters = await refusalOf((key) => client.counters("sessions").add(key, 1));
  assertMatch(ofCounters, /\/sessions\/.*too many cache keys.*FELIX_MEMORY_BYTES/);
  await poll(async () => await jobBudget() < emptyBytes / 2, { what: "a smaller job budget" });
  const ofJobs = await refusalOf(() => client.queue("events").addMany(reminders()));
  assertMatch(ofJobs, /\/events\/.*too many delayed jobs.*FELIX_MEMORY_BYTES/);
});
