// Token expiry ends everything opened with the token; a client with a newer token continues without
// a failed call (spec/wire.md §3.3).

import { assert, assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { poll, sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { json, publish, readEvents, readJson, textOf } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

/** With a minute of leeway, these tokens stay valid for a few more seconds. */
const ALMOST_OVER_SECONDS = -56;

const PERMISSIONS = [
  "stream.publish:stream:t1/*/*",
  "stream.subscribe:stream:t1/*/*",
  "cache.read:cache:t1/*/*",
  "cache.write:cache:t1/*/*",
  "group.consume:group:t1/*/*/*",
];

Deno.test("an expired token ends publishes, reads, polls and watches", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const token = await broker.mintToken(PERMISSIONS, "p", ALMOST_OVER_SECONDS);
  await using felix = await connectTo(broker, { token });
  await felix.stream("events").publish("a");
  await felix.cache("sessions").put("a", "1");
  await using events = await felix.stream("events").subscribe({ start: "earliest" });
  const watch = await felix.cache("sessions").watch({ key: "a" });
  const lost = async () => {
    for await (const _ of events);
  };
  await assertRejects(lost, Error, "could not be resumed");
  const ended = await Array.fromAsync(watch).then(() => "no error", (error) => error.code);
  assertEquals(ended, "unauthenticated");
  const refused = [
    felix.stream("events").publish("b"),
    felix.cache("sessions").put("a", "2"),
    felix.stream("events").group("g").poll(),
  ].map((call) => call.then(() => "done", (error) => error.code));
  assertEquals(new Set(await Promise.all(refused)), new Set(["unauthenticated"]));
});

Deno.test("a client with a renewed token is unaffected by the expiry", async () => {
  await using broker = await DevBroker.start({ durable: true });
  const tokens = [
    await broker.mintToken(PERMISSIONS, "p", ALMOST_OVER_SECONDS),
    await broker.mintToken(PERMISSIONS),
  ];
  let asked = 0;
  let isNewer = false;
  const token = () => {
    asked++;
    return Promise.resolve(tokens[isNewer ? 1 : 0]!);
  };
  await using felix = await connectTo(broker, { token });
  await using events = await felix.stream("events").subscribe({ start: "earliest" });
  const jobs: string[] = [];
  await using worker = felix.stream("events").group("g").consume((job) => {
    jobs.push(job.text());
  });
  const first = asked;
  isNewer = true;
  let published = 0;
  for (const until = performance.now() + 7000; performance.now() < until; published++) {
    await felix.stream("events").publish(`${published}`);
    await felix.cache("sessions").put("a", `${published}`);
    await sleep(1);
  }
  assert(asked > first, "it continued with the newer token");
  for (let seen = 0; seen < published;) {
    for (const event of await events.readBatch(published - seen)) {
      assertEquals(event.text(), `${seen++}`);
    }
  }
  await poll(() => jobs.length === published, { what: "every job done" });
  await worker.stop();
});

Deno.test("a token expires on time even for an idle or slowly reading client", async (test) => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  await using slow = await RawConnection.connect(broker);
  const writer = await connection.stream();
  const token = await broker.mintToken(PERMISSIONS, "p", -52);
  const silent = await connection.oneWay();
  await silent.write(json({ type: "auth", tenant_id: "t1", token }));
  const request = await slow.stream(FULL_OFFER, token);
  await request.ask({ type: "subscribe", tenant_id: "t1", namespace: "default", stream: "events" });
  const unread = await slow.acceptEvents();
  const witness = await connection.stream(FULL_OFFER, token);
  const write = async (payload: string | Uint8Array) => {
    await writer.send(publish({ payloads: [payload], requestId: 1 }));
    await writer.frame();
  };
  // Publish more than the transport buffers for a stalled reader, but less than the broker's
  // subscriber queue holds.
  for (let count = 0; count < 24; count++) await write(new Uint8Array(512 * 1024));
  assertEquals((await witness.message())["code"], "revoked");
  await write("late");

  await test.step("a subscriber gets only the events queued before its token expired", async () => {
    const frames = await unread.rest();
    assertEquals(readJson(frames.at(-1)!)["code"], "revoked");
    const payloads = frames.slice(1, -1).flatMap((frame) => readEvents(frame).payloads);
    assertEquals(payloads.filter(({ length }) => length < 10).map(textOf), []);
  });
  await test.step("a unidirectional stream stores nothing after token expiry", async () => {
    const { events } = await connection.subscribe();
    const isStopped = () =>
      silent.write(publish({ payloads: ["late"] })).then(() => false, () => true);
    await poll(isStopped, { what: "the end of the stream" });
    await write("in time");
    assertEquals(textOf((await events.events(1))[0]!), "in time");
  });
});
