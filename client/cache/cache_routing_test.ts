// How the calls on a busy key find their shard's leader (spec/client.md §9, §12.3).

import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo, until } from "../testing/fixture.ts";
import { on, reportingOwner } from "../testing/scripts.ts";

const sleep = (delayMs: number) => new Promise((resolve) => setTimeout(resolve, delayMs));

/** A broker that answers each put after 10 ms, as one that it has forwarded to `addr`. */
function startForwarder(addr: string): Promise<ScriptedBroker> {
  return ScriptedBroker.start(on("cache_put", (stream, { namespace, cache, request_id }) => {
    setTimeout(() => {
      const leader = { node_id: "n2", addr, generation: 2n };
      stream.send({ type: "deno.cache_forwarded", namespace, cache, shard: 0, ...leader });
      stream.send({ type: "cache_ok", request_id: request_id! });
    }, 10);
  }));
}

test("a key that is never idle moves to the leader that its calls are forwarded to", async () => {
  await using leader = await ScriptedBroker.start();
  await using former = await startForwarder(leader.address);
  await using client = await connectTo(former);
  const puts: Promise<void>[] = [];
  while (puts.length < 100) {
    puts.push(client.cache("sessions").put("k", `${puts.length}`));
    await sleep(3);
  }
  await Promise.all(puts);
  const values = [...former.of("cache_put"), ...leader.of("cache_put")]
    .map(({ value }) => Number(new TextDecoder().decode(value)));
  assertEquals(values, [...puts.keys()]);
  assertEquals(leader.of("cache_put").length > 80, true);
  const sent = () => former.messages.length + leader.messages.length;
  const before = sent();
  await sleep(20_000);
  assertEquals(sent(), before, "an idle client sends nothing");
});

test("no forwarded call waits for a leader that does not answer", async () => {
  await using mute = await ScriptedBroker.start({ auth: () => true });
  await using former = await startForwarder(mute.address);
  await using client = await connectTo(former, { dialTimeoutMs: 1000 });
  for (let call = 0; call < 25; call++) {
    await client.cache("sessions").put("k", "v", { timeoutMs: 500 });
    await sleep(90);
  }
  assertEquals(mute.connections.length, 1);
});

test("a key that is never idle returns to its leader after a lost connection", async () => {
  const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;
  const owners = reportingOwner(() => leader.address);
  await using leader: ScriptedBroker = await ScriptedBroker.start(owners, { features });
  await using entry = await startForwarder(leader.address);
  const { message: forward } = entry.script;
  entry.advertised.features = features;
  entry.script.message = async (...args) => await owners.message!(...args) || forward!(...args);
  await using client = await connectTo(entry);
  const cache = client.cache("sessions");
  await cache.put("k", "v");
  leader.drop();
  await sleep(100);
  const puts: Promise<void>[] = [];
  while (puts.length < 100) {
    puts.push(cache.put("k", "v"));
    await sleep(3);
  }
  await Promise.all(puts);
  assertEquals(leader.of("cache_put").length > 80, true);
});

test("a touch follows a redirect, and travels alone to a broker without call order", async () => {
  const answers: (() => void)[] = [];
  await using leader = await ScriptedBroker.start(
    on("deno.cache_touch", (stream, { request_id }) => {
      answers.push(() =>
        stream.send({ type: "cache_condition_result", applied: true, request_id })
      );
    }),
  );
  await using entry = await ScriptedBroker.start(on("deno.cache_touch", (stream) => {
    stream.send({ type: "not_leader", node_id: "n2", addr: leader.address, generation: 2n });
  }));
  await using client = await connectTo(entry);
  const cache = client.cache("sessions");
  const calls = Promise.all([cache.touch("k", { ttlMs: 1000 }), cache.get("k")]);
  await until(() => answers.length === 1);
  await sleep(100);
  assertEquals([entry.of("cache_get"), leader.of("cache_get")], [[], []]);
  answers[0]!();
  assertEquals(await calls, [true, null]);
  assertEquals(client.metrics().redirects, 1n);
});
