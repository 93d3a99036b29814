// A missing permission is reported as `forbidden` and named. It does not affect other calls,
// although it ends the stream that they share (spec/wire.md §7.3, spec/client.md §12.5).

import { AuthError, NotFoundError } from "@felix/client/errors";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { DevBroker } from "../support/servers.ts";

const codeOf = (call: Promise<unknown>) => call.then(() => "accepted", (error) => error.code);

Deno.test("a forbidden request does not change the outcome of those after it", async () => {
  await using broker = await DevBroker.start();
  const token = await broker.mintToken(["cache.write:cache:t1/default/sessions/own"]);
  await using client = await connectTo(broker, { token });
  const cache = client.cache("sessions");
  for (let round = 0; round < 3; round++) {
    assertEquals(await codeOf(cache.get("other")), "forbidden");
    assertEquals(await codeOf(cache.put("other", "v")), "forbidden");
  }
  const refused = Array.from({ length: 8 }, () => codeOf(cache.put("other", "v")));
  const allowed = codeOf(cache.put("own", "v"));
  assertEquals(await Promise.all(refused), Array(8).fill("forbidden"));
  assertEquals(await allowed, "accepted");
});

Deno.test("a `forbidden` error names the missing permission", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const token = await broker.mintToken(["stream.trim:stream:t1/default/events"]);
  await using client = await connectTo(broker, { token });
  const [events, sessions] = [client.stream("events"), client.cache("sessions")];
  const calls = {
    "stream.append:stream:t1/default/events": () => events.publish("x"),
    "stream.read:stream:t1/default/events": () => events.subscribe({ shard: 0 }),
    "cache.read:cache:t1/default/sessions": () => sessions.get("k"),
    "cache.write:cache:t1/default/sessions": () => sessions.put("k", "v"),
    "group.consume:group:t1/default/events/g": () => events.group("g").poll(),
    "stream.publish:stream:t1/default/events": () => client.queue("events").add(1),
  };
  for (const [permission, call] of Object.entries(calls)) {
    await assertRejects(call, AuthError, `forbidden: the token lacks ${permission}`);
  }
});

Deno.test("a name that the token may not see is reported with both possible causes", async () => {
  await using broker = await DevBroker.start();
  const token = await broker.mintToken(["stream.read:stream:t1/default/wide"]);
  await using client = await connectTo(broker, { token });
  const sessions = client.cache("sessions");
  const calls = [
    () => sessions.clear(),
    () => Array.fromAsync(sessions.entries()),
    () => client.stream("events").routing(),
  ];
  for (const call of calls) {
    const error = await assertRejects(call, NotFoundError);
    assertMatch(error.message, /not found: default\/\w+, or the token has no permission for it/);
  }
});
