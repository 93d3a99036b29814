// `group.read` shows queues, jobs and groups, and changes nothing (spec/auth.md §9.2).

import { AuthError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { captureWarnings, DEAD } from "../support/warnings.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

const EVENTS = "t1/default/events";

Deno.test("a viewer sees queues, jobs and dead letters, and cannot change them", async () => {
  using _warnings = captureWarnings(DEAD);
  await using broker = await DevBroker.start({ durable: true });
  await using owner = await connectTo(broker);
  const own = owner.queue("events");
  await own.add("fails", { id: "a", attempts: 1 });
  const worker = own.work(() => Promise.reject(new Error("no")));
  await poll(async () => (await own.counts()).dead === 1);
  await worker.stop();
  await own.add("waits", { id: "b" });
  await own.schedule("daily", { everyMs: 86_400_000, startAt: new Date("2090-01-01") }, "tick");
  const [summary] = await owner.queues();

  const token = await broker.mintToken([`group.read:stream:${EVENTS}`]);
  await using viewer = await connectTo(broker, { token });
  const [queue, group] = [viewer.queue("events"), viewer.group("events", summary!.group)];
  assertEquals(await viewer.queues(), [summary]);
  assertEquals(await queue.settings(), await own.settings());
  assertEquals((await queue.job("b").info())?.data, "waits");
  assertEquals((await Array.fromAsync(queue.jobs("dead"))).map(({ data }) => data), ["fails"]);
  assertEquals((await queue.schedules()).map(({ name }) => name), ["daily"]);
  assertEquals(await group.describe(), await owner.group("events", summary!.group).describe());
  assertEquals((await viewer.stream("events").groups()).length, 1);
  const [dead] = await group.deadLetters();

  const changes = [
    () => group.poll(),
    () => group.claimed(dead!).ack(),
    () => group.discard(dead!),
    () => group.redrive(dead!),
    () => group.seek("earliest"),
    () => group.delete(),
    () => queue.add("more"),
    () => queue.job("b").cancel(),
    () => queue.job("b").promote(),
    () => queue.drain(),
    () => queue.pause(),
    () => queue.unschedule("daily"),
  ];
  for (const change of changes) await assertRejects(change, AuthError, "forbidden");
  assertEquals(await owner.queues(), [summary]);
});

Deno.test("group.read can be limited to one group, and stream.read shows no group", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const limited = [`group.read:stream:${EVENTS}`, `group.read:group:${EVENTS}/mine`];
  await using viewer = await connectTo(broker, { token: await broker.mintToken(limited) });
  await viewer.group("events", "mine").describe();
  const lacks = `the token lacks group.read:group:${EVENTS}/other`;
  await assertRejects(() => viewer.group("events", "other").describe(), AuthError, lacks);
  const token = await broker.mintToken([`stream.read:stream:${EVENTS}`]);
  await using reader = await connectTo(broker, { token });
  await assertRejects(() => reader.group("events", "other").describe(), AuthError, lacks);
});

Deno.test("a token for one group learns the served shards before the group exists", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using connection = await RawConnection.connect(broker);
  const shardsFor = async (permission: string) => {
    const stream = await connection.stream(FULL_OFFER, await broker.mintToken([permission]));
    const body = { tenant_id: "t1", namespace: "default", stream: "events", with_shards: true };
    const answer = await stream.ask({ type: "extension", name: "groups", request_id: 1, body });
    return (answer["body"] as { shards?: unknown[] }).shards?.length;
  };
  assertEquals(await shardsFor(`group.read:group:${EVENTS}/mine`), 1);
  assertEquals(await shardsFor(`stream.publish:stream:${EVENTS}`), undefined);
});

Deno.test("without cache.read, an add that wants its sum is refused before it counts", async () => {
  await using broker = await DevBroker.start({ durable: true });
  await using owner = await connectTo(broker);
  const token = await broker.mintToken(["cache.write:cache:t1/default/sessions"]);
  await using writer = await connectTo(broker, { token });
  const counters = writer.counters("sessions");
  for (const options of [{}, { ttlMs: 60_000 }]) {
    await assertRejects(() => counters.add("n", 5, options), AuthError, "sum: false");
    await assertRejects(() => counters.addWithExpiry("n", 5, options), AuthError, "cache.read");
    assertEquals(await counters.add("n", 1, { ...options, sum: false }), null);
  }
  assertEquals(await owner.counters("sessions").get("n"), 2n);
});
