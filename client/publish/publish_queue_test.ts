// The order of publishes through an outage of their shard (spec/client.md §13.2).

import { type ErrorCode, FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { assert, assertEquals } from "@std/assert";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo, until } from "../testing/fixture.ts";

const sleep = (ms: number) => new Promise((resolve) => setTimeout(resolve, ms));
const codeOf = (call: Promise<unknown>) =>
  call.then(() => "ok", (error) => error.code ?? "aborted");

/** A broker that refuses each publish for which `refusal` returns a code. */
function refusing(refusal: () => ErrorCode | false) {
  return ScriptedBroker.start({
    publish(stream, { requestId }) {
      const code = refusal();
      if (code) stream.refusePublish(requestId, code, "retry_after", { retryAfterMs: 100n });
      return code !== false;
    },
  });
}

test("publishes keep their order through an outage, although the earliest give up", async () => {
  let isDown = true;
  await using broker = await refusing(() => isDown && "shard_unavailable");
  await using client = await connectTo(broker, { reconnect: {} });
  const stream = client.stream("orders");
  const stop = new AbortController();
  const early = [{ timeoutMs: 500 }, { signal: stop.signal }].map((limit) =>
    codeOf(stream.publish("x", limit))
  );
  const calls = [];
  for (let at = 0; at < 200; at++) {
    calls.push(stream.publish(`${at}`));
    await sleep(20);
    if (at === 100) stop.abort(new Error("stopped"));
    isDown = at < 150;
  }
  assertEquals((await Promise.all(calls)).map(({ offset }) => Number(offset)), [...calls.keys()]);
  assert(!(await Promise.all(early)).includes("ok"));
  assertEquals(client.metrics().publish.inflightBytes, 0);
});

test("a call behind a retried one ends by its own limits, or with the client", async () => {
  await using broker = await refusing(() => "shard_unavailable");
  const client = await connectTo(broker, { reconnect: {} });
  const stream = client.stream("orders");
  const calls = [codeOf(stream.publish("first"))];
  await sleep(500);
  calls.push(codeOf(stream.publish("second")));
  assertEquals(await codeOf(stream.publish("x", { retrySafe: false })), "shard_unavailable");
  assert(await codeOf(stream.publish("x", { timeoutMs: 10 })) !== "ok");
  await client.close({ drainMs: 0 });
  assertEquals(await Promise.all(calls), ["closed", "closed"]);
});

test("a call that is refused for a reason of its own holds back no other", async () => {
  const codes: ErrorCode[] = ["shard_unavailable", "overloaded"];
  await using broker = await refusing(() => codes.shift() ?? false);
  await using client = await connectTo(broker, { reconnect: {} });
  const first = client.stream("orders").publish("first");
  while (codes.length === 2) await sleep(5);
  await sleep(5);
  assertEquals((await client.stream("orders").publish("second")).offset, 0n);
  assertEquals((await first).offset, 1n);
});

test("the failures of earlier calls do not shorten a call's back-offs", async () => {
  await using broker = await refusing(() => "shard_unavailable");
  await using client = await connectTo(broker, { reconnect: { attempts: 4, backoffMs: 1 } });
  const lives = [];
  for (let at = 0; at < 20; at++) {
    const startMs = performance.now();
    lives.push(
      codeOf(client.stream("orders").publish("x")).then(() => performance.now() - startMs),
    );
    await sleep(30);
  }
  assertEquals((await Promise.all(lives)).filter((ms) => ms < 300 || ms > 800), []);
});

/** The offsets of five publishes that are called at once. */
async function burstTo(client: Awaited<ReturnType<typeof connectTo>>) {
  const calls = [..."abcde"].map((text) => client.stream("orders").publish(text));
  return (await Promise.all(calls)).map(({ offset }) => Number(offset));
}

test("after a lost answer, a refused publish is not overtaken, and then none waits", async () => {
  let seen = 0;
  await using broker = await ScriptedBroker.start({
    publish(stream, { requestId }) {
      if (++seen === 1) broker.drop();
      if (seen === 2) stream.refusePublish(requestId, "shard_unavailable", "retry");
      return seen <= 2 || seen > 7;
    },
  });
  await using client = await connectTo(broker, { reconnect: {} });
  assertEquals(await codeOf(client.stream("orders").publish("x")), "outcome_unknown");
  assertEquals(await burstTo(client), [0, 1, 2, 3, 4]);
  const unanswered = codeOf(burstTo(client));
  await until(() => seen === 12);
  broker.drop();
  await unanswered;
});

test("a broker that takes over between two publishes stores them in call order", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
  await using former = await ScriptedBroker.start({}, { features });
  let [leader, seen] = [former, 0];
  await using next = await ScriptedBroker.start({
    message(stream, message) {
      if (message.type !== "shard_owners") return false;
      const generation = leader === former ? 1n : 2n;
      const owners = [{ shard: 0, generation, node_id: `n${generation}`, addr: leader.address }];
      stream.send({ type: "shard_owners_view", owners, request_id: message.request_id });
      return true;
    },
    publish(stream, { requestId }) {
      if (leader === former || ++seen > 1) return false;
      stream.refusePublish(requestId, "shard_unavailable", "retry");
      return true;
    },
  }, { features });
  await using client = await connectTo(next, { reconnect: {} });
  while ((await client.stream("orders").publish("x")).broker !== former.address) await sleep(10);
  leader = next;
  await former.stop();
  await sleep(100);
  const offsets = await burstTo(client);
  assertEquals(offsets.map((offset) => offset - offsets[0]!), [0, 1, 2, 3, 4]);
});

test("after a lost answer, a publish without an ack waits for no answer", async () => {
  let seen = 0;
  await using broker = await ScriptedBroker.start({
    publish() {
      if (++seen === 1) broker.drop();
      return true;
    },
  });
  const client = await connectTo(broker, { reconnect: {} });
  const stream = client.stream("orders");
  assertEquals(await codeOf(stream.publish("x")), "outcome_unknown");
  const unanswered = [codeOf(stream.publish("first"))];
  const unacked = () => codeOf(stream.publish("x", { ack: "none", timeoutMs: 2000 }));
  // One is called before there is a new connection, and one after.
  const outcomes = [await unacked(), await unacked()];
  const behindOutcome = await codeOf(stream.publish("second", { timeoutMs: 500 }));
  unanswered.push(codeOf(stream.publish("third")));
  outcomes.push(await unacked());
  await sleep(100);
  await client.close({ drainMs: 0 });
  await Promise.all(unanswered);
  assertEquals(outcomes, ["ok", "ok", "ok"]);
  // Only "second" was never sent, and so its outcome is known.
  assertEquals([behindOutcome, seen], ["timeout", 6]);
});

for (const outage of ["refusals", "a lost connection"]) {
  test(`a busy publisher with a short timeout recovers from ${outage}`, async () => {
    let isDown = true;
    await using broker = await ScriptedBroker.start({
      publish(stream, { requestId }) {
        if (!isDown) void sleep(100).then(() => stream.ack({ requestId, offset: 0n }));
        else if (outage === "a lost connection") broker.drop();
        else stream.refusePublish(requestId, "shard_unavailable", "retry");
        return true;
      },
    });
    await using client = await connectTo(broker, { reconnect: {} });
    const calls = [];
    for (let at = 0; at < 1200; at++) {
      calls.push(codeOf(client.stream("orders").publish("x", { timeoutMs: 1000 })));
      isDown = at < 400;
      await sleep(5);
    }
    assertEquals(new Set((await Promise.all(calls)).slice(-100)), new Set(["ok"]));
  });
}
