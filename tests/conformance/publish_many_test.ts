// `publishMany` with more records than fit into a frame (spec/client.md §5.7): what is written of
// a key is a prefix of its records, in order.

import { PublishManyError } from "@felix/client/errors";
import { assertEquals, assertRejects } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";

const NUMBERS = [...Array(40).keys()];
const maxFrameBytes = 4096;
const payloadOf = (number: number) => `${number}`.padEnd(1000);

testsOnOneBroker("publishMany", { durable: true }, {
  "splits what exceeds a frame, in order": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace, maxFrameBytes });
    const events = client.stream("events");
    const results = await events.publishMany(NUMBERS.map((number) => ({
      payload: payloadOf(number),
      key: `k${number % 2}`,
      headers: new Map([["number", `${number}`]]).entries(),
    })));
    const offsets = results.map((result) => {
      if (result.status === "rejected") throw result.reason;
      return Number(result.value.offset);
    });
    await using reader = await connectTo(broker, { namespace });
    const { records } = await reader.stream("events").read();
    assertEquals(records.length, NUMBERS.length);
    assertEquals(offsets.map((offset) => Number(records[offset]!.text())), NUMBERS);
    assertEquals(offsets.map((offset) => Number(records[offset]!.header("number"))), NUMBERS);
    assertEquals(NUMBERS.filter((at) => offsets[at]! > (offsets[at + 2] ?? Infinity)), []);
  },

  "is a refusal only if it has stored nothing": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace, maxFrameBytes });
    const events = client.stream("events");
    const records = ["a", "b"].map((key) => ({ key, payload: "x".repeat(maxFrameBytes) }));
    const error = await assertRejects(() => events.publishMany(records), PublishManyError);
    assertEquals([error.code, error.outcomeUnknown], ["invalid_argument", false]);
    const signal = AbortSignal.abort();
    assertEquals(await assertRejects(() => events.publishMany(["a"], { signal })), signal.reason);
  },

  "sends nothing of a key after a part that fails": async (broker, namespace) => {
    await using client = await connectTo(broker, { namespace, maxFrameBytes });
    const events = client.stream("events");
    const payloads = NUMBERS.map(payloadOf).with(7, "x".repeat(maxFrameBytes));
    const publish = () => events.publishMany([...payloads, { payload: "40", key: "other" }]);
    const { outcomes: results, code, retryable } = await assertRejects(publish, PublishManyError);
    assertEquals([code, retryable], ["outcome_unknown", false]);
    assertEquals(
      results.map((result) => result.status === "rejected" ? result.reason.code : "written"),
      [...NUMBERS.map((at) => at < 7 ? "written" : "invalid_argument"), "written"],
    );
    await using reader = await connectTo(broker, { namespace });
    const { records } = await reader.stream("events").read();
    const written = records.map((record) => Number(record.text()));
    assertEquals(written.filter((number) => number !== 40), NUMBERS.slice(0, 7));
  },
});
