// spec/wire.md §1.5 and §1.6: how streams begin and end, the limits before authentication, and the
// timeout for unauthenticated connections.

import { assertEquals } from "@std/assert";
import { sleep } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { frame, json, publish, readAck, utf8 } from "./frames.ts";
import { NO_OFFER, RawConnection, type RawStream } from "./raw_client.ts";

const names = { tenant_id: "t1", namespace: "default" };

/** Checks how the broker closes a connection that never completes `auth`. */
async function closesWithoutAuth(broker: DevBroker): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.open();
  await stream.send(utf8("FLX1"));
  const info = await connection.closed();
  assertEquals(info, { by: "peer", applicationCode: 1, reason: "authentication timeout" });
}

Deno.test("a connection that never authenticates times out with close code 1", async () => {
  await using broker = await DevBroker.start({ env: { FELIX_AUTH_TIMEOUT_MS: "1500" } });
  await using authenticated = await RawConnection.connect(broker);
  await (await authenticated.stream()).finish();
  await using announced = await RawConnection.connect(broker);
  const announcement = await announced.oneWay();
  await announcement.write(json(announced.auth(NO_OFFER)));
  await announcement.finish();
  // When this newer connection has hit the `auth` timeout, the two above have outlived it too.
  await closesWithoutAuth(broker);
  await authenticated.assertServes();
  await announced.assertServes();
});

/** An `auth` of exactly `bytes` payload bytes, padded with an unknown member. */
function paddedAuth(connection: RawConnection, bytes: number): Uint8Array {
  const bare = JSON.stringify({ ...connection.auth(), pad: "" });
  const padded = JSON.stringify({ ...connection.auth(), pad: "x".repeat(bytes - bare.length) });
  return frame(0, utf8(padded));
}

async function largestFrameBeforeAuth(connection: RawConnection): Promise<void> {
  const fits = await connection.open();
  await fits.send(paddedAuth(connection, 65_536));
  assertEquals((await fits.message())["type"], "auth_ok");
  await fits.finish();
  const tooLarge = await connection.open();
  await tooLarge.offer(paddedAuth(connection, 65_537));
  assertEquals(await tooLarge.rest(), []);
}

async function frameInPieces(connection: RawConnection): Promise<void> {
  const stream = await connection.open();
  const bytes = json(connection.auth());
  for (const [from, to] of [[0, 1], [1, 11], [11, 12], [12, 40], [40, bytes.length]]) {
    await stream.send(bytes.subarray(from, to));
    await sleep(5);
  }
  assertEquals((await stream.message())["type"], "auth_ok");
  await stream.finish();
}

async function answersBeforeTheEnd(connection: RawConnection): Promise<void> {
  const stream = await connection.stream();
  for (let id = 1; id <= 20; id++) await stream.send(publish({ payloads: ["x"], requestId: id }));
  await stream.finish();
  const acks = (await stream.rest()).map(readAck);
  assertEquals(acks.map((ack) => ack.requestId), Array.from({ length: 20 }, (_, at) => at + 1));
  assertEquals(acks.every((ack) => ack.ok), true);
}

async function cacheRequestWithoutId(connection: RawConnection): Promise<void> {
  const put = await connection.stream();
  await put.send(json({ type: "cache_put", ...names, cache: "sessions", key: "l", value: "dg==" }));
  assertEquals(await put.text(), '{"type":"ok"}');
  assertEquals(await put.rest(), []);
  const get = await connection.stream();
  await get.send(json({ type: "cache_get", ...names, cache: "sessions", key: "l" }));
  assertEquals((await get.message())["value"], "dg==");
  assertEquals(await get.rest(), []);
}

async function nothingAfterSubscribe(connection: RawConnection): Promise<void> {
  const stream = await connection.stream();
  await stream.send(json({ type: "subscribe", ...names, stream: "events" }));
  await stream.offer(json({ type: "topology" }));
  const events = await connection.acceptEvents();
  assertEquals((await events.message())["type"], "event_stream_hello");
  assertEquals((await stream.message())["type"], "subscribed");
  assertEquals(await stream.rest(), []);
  events.cancel();
}

async function fortyStreams(connection: RawConnection): Promise<void> {
  const streams = await Promise.all(Array.from({ length: 40 }, () => connection.stream()));
  const answers = await Promise.all(streams.map((stream) => stream.ask({ type: "topology" })));
  assertEquals(answers.every((answer) => answer["type"] === "topology_view"), true);
  await Promise.all(streams.map((stream) => stream.finish()));
}

Deno.test("the broker enforces its rules for opening, framing and ending streams", async (test) => {
  await using broker = await DevBroker.start();
  await using connection = await RawConnection.connect(broker);
  await test.step("frames before auth are limited to 64 KiB", () =>
    largestFrameBeforeAuth(connection));
  await test.step("a frame sent in pieces is reassembled", () => frameInPieces(connection));
  await test.step("pending responses are sent before the stream ends", () =>
    answersBeforeTheEnd(connection));
  await test.step("a cache request without a request id ends its stream", () =>
    cacheRequestWithoutId(connection));
  await test.step("requests after a subscribe on the same stream are ignored", () =>
    nothingAfterSubscribe(connection));
  await test.step("one connection serves 40 streams at once", () => fortyStreams(connection));
  await test.step("the connection is still usable after its transport streams have ended", () =>
    connection.assertServes());
  await test.step(
    "a connection reads at most 16 unauthenticated streams; further ones wait",
    () => sixteenSilentStreams(broker),
  );
});

async function sixteenSilentStreams(broker: DevBroker): Promise<void> {
  await using connection = await RawConnection.connect(broker);
  const silent: RawStream[] = [];
  for (let count = 0; count < 16; count++) {
    const stream = await connection.open();
    await stream.send(utf8("FLX1"));
    silent.push(stream);
  }
  await sleep(200);
  const late = await connection.open();
  await late.send(json(connection.auth()));
  let answered = false;
  const answer = late.message().then((message) => {
    answered = true;
    return message;
  });
  await sleep(500);
  assertEquals(answered, false, "the 17th stream was read");
  await silent[0]!.finish();
  assertEquals((await answer)["type"], "auth_ok");
  await late.finish();
  for (const stream of silent) await stream.finish();
}

Deno.test("an idle connection outlives the idle timeout", async () => {
  const env = { FELIX_MAX_IDLE_TIMEOUT_MS: "1500", FELIX_KEEPALIVE_MS: "500" };
  await using broker = await DevBroker.start({ env });
  await using connection = await RawConnection.connect(broker);
  const stream = await connection.stream();
  await sleep(2500);
  assertEquals((await stream.ask({ type: "topology" }))["type"], "topology_view");
  await stream.finish();
});
