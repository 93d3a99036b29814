// HTTP responses in the broker's send memory (spec/http.md §8).

import { assert, assertEquals, assertMatch } from "@std/assert";
import { poll } from "../support/poll.ts";
import { apiOf, codeOf, headOf, RawHttp, startBroker } from "./api.ts";

const MIB = 2 ** 20;
const USED = "felix_send_memory_bytes";
const LARGE = "GET caches/sessions/entries/large";

Deno.test("near exhaustion, unread downloads hold back only large reads", async () => {
  // A broker always uses more than this, and has less than 2 MiB of it for sending.
  const env = { FELIX_MEMORY_BYTES: `${64 * MIB}` };
  // The scrub's reads would count as those of the refused page.
  await using broker = await startBroker({
    env: { ...env, FELIX_DURABLE_SCRUB_BYTES_PER_SEC: "0" },
  });
  const api = apiOf(broker);
  await api("PUT caches/sessions/entries/large", "x".repeat(8 * MIB));
  await api("PUT caches/sessions/entries/small", "x".repeat(100_000));
  for (const bytes of [1, MIB]) await api("POST streams/mail/records", { text: "x".repeat(bytes) });
  using unread = await RawHttp.open(broker);
  await unread.send(headOf(broker, LARGE));
  assertMatch(await unread.until(/\r\n\r\n/), /^HTTP\/1.1 200/);
  await poll(async () => await broker.metric(USED) === 8 * MIB);

  const readBytes = () => broker.metric("felix_storage_read_bytes_total");
  const readBefore = await readBytes();
  let isAnswered = false;
  const large = [LARGE, "GET streams/mail/records?from=1"]
    .map((line) => api(line).finally(() => isAnswered = true));
  for (const line of ["GET caches/sessions/entries/small", "GET streams/mail/records?limit=1"]) {
    assertEquals((await api(line)).status, 200);
  }
  assert(!isAnswered);
  for (const answer of await Promise.all(large)) {
    assertEquals([codeOf(answer), answer.headers.get("retry-after")], ["503 overloaded", "1"]);
  }
  assert(await readBytes() - readBefore < MIB, "the refused page was read");

  unread[Symbol.dispose]();
  assertEquals((await api(LARGE)).text.length, 8 * MIB);
  await poll(async () => await broker.metric(USED) === 0);
});

Deno.test("requests that wait for a job take no turn in the memory until it ends", async () => {
  await using broker = await startBroker({ env: { FELIX_MEMORY_BYTES: `${64 * MIB}` } });
  const api = apiOf(broker);
  await api("POST queues/mail/jobs", { id: "a", data: 1 });
  const polls = Array.from({ length: 5 }, () => api("GET queues/mail/jobs/a?waitMs=50000"));
  const [{ receipt }] = (await api("POST queues/mail/claims", { max: 1 })).json;
  const used = [];
  for (let round = 0; round < 20; round++) used.push(await broker.metric(USED));
  await api(`POST queues/mail/claims/${receipt}/complete`, { result: 2 });
  for (const { json } of await Promise.all(polls)) assertEquals(json.result, 2);
  assertEquals(Math.max(...used), 0);
});
