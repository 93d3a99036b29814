// The output and the final runs of jobs over HTTP (spec/http.md §6.3).

import { assertEquals, assertMatch } from "@std/assert";
import { apiOf, codeOf, startBroker } from "./api.ts";

/** The events of a stream that has ended, each as its id and the rest. */
function eventsIn(text: string): string[][] {
  const events = text.matchAll(/^id: (.*)\n(?:event: (.*)\n)?data: (.*)$/gm);
  return Array.from(events, ([, id, name = "chunk", data]) => [id!, `${name} ${data}`]);
}

Deno.test("a worker writes output and claims a final run over HTTP", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const claim = async (body = {}) => (await api("POST queues/mail/claims", body)).json;
  const write = async ({ receipt }: { receipt: string }, from: number, chunks: unknown) =>
    codeOf(await api(`PUT queues/mail/claims/${receipt}/output?from=${from}`, chunks));
  const path = "GET queues/mail/jobs/a/output";
  assertEquals(await claim({ ended: true, waitMs: 0 }), []);
  await api("POST queues/mail/jobs", { data: 0, id: "a", key: "ada" });
  const following = api(path);
  const [first] = await claim();
  assertEquals(await write(first, 0, '[{"data":12345678901234567890},{"text":"a\\nb"}]'), "204");
  assertEquals(await write(first, 5, []), "400 invalid_argument");
  await api(`POST queues/mail/claims/${first.receipt}/fail`, { delayMs: 0 });
  const [second] = await claim();
  assertEquals(await write(first, 0, []), "409 stale_claim");
  assertEquals(await write(second, 1, [{ base64: "/w==" }]), "204");
  await api(`POST queues/mail/claims/${second.receipt}/complete`, { result: [7] });
  const events = eventsIn((await following).text);
  assertEquals(events.map(([, event]) => event), [
    'chunk {"data":12345678901234567890}',
    'chunk {"text":"a\\nb"}',
    'discard {"keep":1}',
    'chunk {"base64":"/w=="}',
    'end {"state":"completed"}',
  ]);
  const after = (id: string) => api(path, undefined, { "last-event-id": id });
  assertEquals(eventsIn((await after(events[2]![0]!)).text), events.slice(3));
  assertEquals(codeOf(await after(events[4]![0]!)), "204");
  assertEquals(codeOf(await after("7")), "400 invalid_request");
  assertEquals(codeOf(await api("GET queues/mail/jobs/b/output")), "404 job_unknown");

  const as = async (permission: string) =>
    codeOf(await apiOf(broker, await broker.mintToken([permission]))(path));
  assertEquals(await as("stream.read:stream:t1/default/mail/ada"), "200");
  assertEquals(await as("stream.read:stream:t1/default/mail/bob"), "404 job_unknown");
  assertEquals(await as("stream.publish:stream:t1/default/mail"), "403 forbidden");

  const [{ id, receipt, ending }] = await claim({ ended: true });
  assertEquals([id, ending.state, ending.result, ending.attempts], ["a", "completed", [7], 2]);
  assertMatch(ending.finishedAt, /^\d{4}-/);
  assertEquals(codeOf(await api(`POST queues/mail/claims/${receipt}/complete`, {})), "204");
  assertEquals((await api("GET queues/mail/jobs/a?group=workers.end")).json.state, "completed");
});
