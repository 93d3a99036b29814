// Paged reads and offset lookup by time over the wire (spec/wire.md §4.9): responses, errors, and
// that the stream stays open.

import { assert, assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { concat, json, publish, readJson } from "./frames.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";
import type { RawStream } from "./raw_client.ts";

const STREAM_READ = 0x2000_0000;

interface World {
  readonly connection: RawConnection;
  readonly stream: RawStream;
  /** Sends a request about `events` in the test's namespace; returns the response. */
  ask(type: string, request?: Record<string, unknown>): Promise<Record<string, unknown>>;
  publish(...payloads: string[]): Promise<void>;
}

function connected(body: (world: World) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    await using connection = await RawConnection.connect(broker);
    const stream = await connection.stream();
    const names = { tenant_id: "t1", namespace, stream: "events", shard: 0, request_id: 7 };
    await body({
      connection,
      stream,
      ask: (type, request = {}) => stream.ask({ type, ...names, ...request }),
      async publish(...payloads) {
        await stream.send(publish({ namespace, payloads, requestId: 1 }));
        await stream.frame();
      },
    });
    await stream.finish();
  };
}

interface Page {
  readonly records: { offset: number; payload: string; timestamp_micros: number }[];
  readonly next_offset: number;
}

/** Formats a page as the `offset:text` of each record, followed by the next page's offset. */
function textsOf(answer: Record<string, unknown>): string {
  assertEquals([answer["type"], answer["request_id"]], ["stream_records", 7]);
  const { records, next_offset } = answer as unknown as Page;
  const texts = records.map(({ offset, payload }) => `${offset}:${atob(payload)}`);
  return [...texts, next_offset].join(" ");
}

const pages = connected(async ({ ask, publish }) => {
  assertEquals(textsOf(await ask("stream_read", { from: 0 })), "0");
  const before = Date.now() * 1000;
  await publish("a", "b");
  await publish("c");
  const whole = await ask("stream_read", { from: 0 });
  assertEquals(textsOf(whole), "0:a 1:b 2:c 3");
  const times = (whole as unknown as Page).records.map((record) => record.timestamp_micros);
  assertEquals(times[0], times[1], "one batch, one time");
  assert(times[0]! >= before && times[2]! >= times[0]! && times[2]! <= (Date.now() + 1) * 1000);
  assertEquals(textsOf(await ask("stream_read", { from: 1, end: 2 })), "1:b 2");
  assertEquals(textsOf(await ask("stream_read", { from: 0, max_records: 2 })), "0:a 1:b 2");
  assertEquals(textsOf(await ask("stream_read", { from: 0, max_bytes: 1 })), "0:a 1");
  assertEquals(await ask("stream_read", { from: 4 }), {
    type: "subscribe_cursor_error",
    reason: "in_future",
    requested: 4,
    available: 3,
  });
});

const large = connected(async ({ ask, publish }) => {
  const records = ["x".repeat(3 << 20), "y".repeat(2 << 20), "z".repeat(5 << 20)];
  for (const record of records) await publish(record);
  for (const [from, record] of records.entries()) {
    const page = await ask("stream_read", { from, max_bytes: 1 << 30 }) as unknown as Page;
    assertEquals([page.records.length, page.next_offset], [1, from + 1], "4 MiB, or one record");
    assertEquals(atob(page.records[0]!.payload).length, record.length);
  }
});

const times = connected(async ({ ask, publish }) => {
  await publish("a");
  const split = Date.now() * 1000 + 1000;
  while (Date.now() * 1000 <= split) await new Promise((resolve) => setTimeout(resolve, 1));
  await publish("b");
  const at = (at_micros: number) => ask("offset_for_time", { at_micros });
  const value = { type: "offset_value", request_id: 7 };
  assertEquals(await at(0), { type: "offset_value", offset: 0, request_id: 7 });
  assertEquals(await at(split), { type: "offset_value", offset: 1, request_id: 7 });
  assertEquals(await at(Date.now() * 1000 + 60_000_000), value);
});

const refusals = connected(async ({ ask, stream, connection }) => {
  const refused = async (request: Record<string, unknown>) => {
    const { type, code, retry } = await ask("stream_read", { from: 0, ...request });
    return [type, code, retry];
  };
  assertEquals(await refused({ stream: "nowhere" }), ["error", "not_found", "retry_after"]);
  assertEquals(await refused({ shard: 9 }), ["error", "invalid_request", "fatal"]);
  assertEquals(await refused({ stream: "passing" }), ["error", "invalid_request", "fatal"]);
  assertEquals(textsOf(await ask("stream_read", { from: 0 })), "0", "the stream continues");
  assertEquals(await refused({ tenant_id: "t2" }), ["error", "forbidden", "fatal"]);
  assertEquals(await stream.next(), null, "and ends here");
  await connection.assertServes();
});

const order = connected(async ({ stream, publish }) => {
  await publish("x".repeat(100_000));
  const names = { tenant_id: "t1", namespace: "default", stream: "nowhere", shard: 0, from: 0 };
  const requests = Array.from({ length: 50 }, (_, request_id) => {
    const type = request_id % 2 === 0 ? "stream_read" : "stream_shards";
    return json({ type, ...names, request_id });
  });
  await stream.send(concat(...requests));
  for (let at = 0; at < 50; at++) {
    const { type } = readJson(await stream.frame());
    assertEquals(type, at % 2 === 0 ? "error" : "stream_shards_view");
  }
});

testsOnOneBroker("reads of a durable stream", { durable: true }, {
  "a paged read stops at its requested bounds": pages,
  "a page holds 4 MiB, or one record that is larger": large,
  "an offset can be looked up by timestamp": times,
  "invalid reads are refused; a wrong tenant also closes the request stream": refusals,
  "read errors and other responses arrive in request order": order,
  "reads are offered": connected(async ({ connection }) => {
    const { answer, stream } = await connection.authenticated(FULL_OFFER);
    assert((Number(answer["server_features"]) & STREAM_READ) !== 0);
    await stream.finish();
  }),
});

testsOnOneBroker("reads without storage", {}, {
  "reads are not offered, and get `unsupported`": connected(async ({ connection, ask }) => {
    const { answer, stream } = await connection.authenticated(FULL_OFFER);
    assertEquals(Number(answer["server_features"]) & STREAM_READ, 0);
    await stream.finish();
    for (const type of ["stream_read", "offset_for_time"]) {
      const refused = await ask(type, { from: 0, at_micros: 0 });
      assertEquals(refused, { type: "unsupported", request_type: type, request_id: 7 });
    }
  }),
});
