// Conditional publishes over the wire (spec/wire.md §4.4): the whole batch lands at the expected
// offset, or is refused with the shard's tail.

import { assert, assertEquals } from "@std/assert";
import { testsOnOneBroker } from "../support/one_broker.ts";
import type { SharedTest } from "../support/one_broker.ts";
import { FULL_OFFER, NO_OFFER, RawConnection } from "./raw_client.ts";
import type { RawStream } from "./raw_client.ts";

const PUBLISH_CONDITIONAL = 0x1000_0000;

interface World {
  readonly connection: RawConnection;
  readonly stream: RawStream;
  /** Publishes to `events` if its tail is `expected`; returns the response without its message. */
  publish(
    expected: number,
    payloads: readonly string[],
    request?: Record<string, unknown>,
    stream?: RawStream,
  ): Promise<Record<string, unknown>>;
}

function connected(body: (world: World) => Promise<void>): SharedTest {
  return async (broker, namespace) => {
    await using connection = await RawConnection.connect(broker);
    const own = await connection.stream();
    const names = { tenant_id: "t1", namespace, stream: "events" };
    const publish: World["publish"] = async (expected, payloads, request, stream = own) => {
      const { message: _, ...answer } = await stream.ask({
        type: "publish_if",
        ...names,
        payloads: payloads.map(btoa),
        expected_offset: expected,
        request_id: 7,
        ...request,
      });
      return answer;
    };
    await body({ connection, stream: own, publish });
    await own.finish();
  };
}

const ok = (offset: number) => ({ type: "publish_ok", request_id: 7, offset });
const mismatch = (tail: number) => ({
  type: "publish_refused",
  request_id: 7,
  reason: { offset_mismatch: { tail } },
});

const allOrNothing = connected(async ({ connection, publish }) => {
  assertEquals(await publish(0, ["a", "b"]), ok(0));
  assertEquals(await publish(0, ["late"]), mismatch(2));
  assertEquals(await publish(9, ["early"]), mismatch(2));
  assertEquals(await publish(2, ["c"], { key: btoa("k") }), ok(2));
  assertEquals(await publish(3, ["d"], { shard: 0 }), ok(3));
  const offersNothing = await connection.stream(NO_OFFER);
  assertEquals(await publish(4, ["e"], {}, offersNothing), ok(4), "the offset is the answer");
});

const racing = connected(async ({ connection, publish }) => {
  const writers = await Promise.all([1, 2, 3].map(() => connection.stream()));
  for (let at = 0; at < 20; at++) {
    const answers = await Promise.all(writers.map((each) => publish(at, ["x"], {}, each)));
    answers.sort((a, b) => String(a["type"]).localeCompare(String(b["type"])));
    assertEquals(answers, [ok(at), mismatch(at + 1), mismatch(at + 1)]);
  }
});

const refusals = connected(async ({ stream, publish }) => {
  const invalid = { type: "error", code: "invalid_request", retry: "fatal" };
  assertEquals(await publish(0, []), invalid, "an empty batch");
  assertEquals(await publish(0, ["a"], { stream: "passing" }), invalid, "a stream in memory");
  assertEquals(await publish(0, ["a"], { shard: 4 }), invalid);
  const large = await publish(0, ["x".repeat((8 << 20) + 1)]);
  assertEquals(large, { type: "error", code: "limit_exceeded", retry: "fatal" });
  const nowhere = await publish(0, ["a"], { stream: "nowhere" });
  assertEquals(nowhere, { type: "error", code: "not_found", retry: "retry_after" });
  assertEquals(await publish(0, ["a"]), ok(0), "nothing was written before");
  const other = await publish(0, ["a"], { tenant_id: "t2" });
  assertEquals(other, { type: "error", code: "forbidden", retry: "fatal" });
  assertEquals(await stream.next(), null, "the stream ends");
});

testsOnOneBroker("conditional publishes to a durable stream", { durable: true }, {
  "a batch is written as a whole, or not at all": allOrNothing,
  "of concurrent publishes that expect the same offset, only one succeeds [ID11]": racing,
  "invalid conditional publishes are refused; a wrong tenant closes the stream": refusals,
  "conditional publishes are offered": connected(async ({ connection }) => {
    const { answer, stream } = await connection.authenticated(FULL_OFFER);
    assert((Number(answer["server_features"]) & PUBLISH_CONDITIONAL) !== 0);
    await stream.finish();
  }),
});

testsOnOneBroker("conditional publishes without storage", {}, {
  "`publish_if` is neither offered nor accepted": connected(async ({ connection, publish }) => {
    const { answer, stream } = await connection.authenticated(FULL_OFFER);
    assertEquals(Number(answer["server_features"]) & PUBLISH_CONDITIONAL, 0);
    await stream.finish();
    const refused = { type: "unsupported", request_type: "publish_if", request_id: 7 };
    assertEquals(await publish(0, ["a"]), refused);
  }),
});
