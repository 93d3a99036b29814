// The background lookup of shards that the entry broker serves (spec/client.md §12.3).

import { FEATURE_SHARD_OWNERS, FEATURE_TOPOLOGY } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { DEFAULT_FEATURES, ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo } from "../testing/fixture.ts";
import { reportingOwner } from "../testing/scripts.ts";

const features = (DEFAULT_FEATURES | FEATURE_SHARD_OWNERS | FEATURE_TOPOLOGY) >>> 0;

for (const isProxy of [false, true]) {
  const title = isProxy
    ? "calls stay on a proxy that serves their shard"
    : "the leader of a shard that the entry broker serves is looked up once";
  test(title, async () => {
    await using behind = await ScriptedBroker.start({}, { features });
    const advertised = (): string => (isProxy ? behind : entry).address;
    await using entry = await ScriptedBroker.start({
      message(stream, message) {
        if (message.type !== "topology") {
          return reportingOwner(advertised).message!(stream, message);
        }
        stream.send({ type: "topology_view", brokers: [{ node_id: "n2", addr: advertised() }] });
        return true;
      },
    }, { features });
    await using client = await connectTo(entry);
    for (let round = 0; round < 3; round++) {
      await client.group("orders", "billing").poll({ waitMs: 0 });
      await new Promise((resolve) => setTimeout(resolve, 2000));
    }
    assertEquals(entry.of("shard_owners").length, isProxy ? 0 : 1);
    assertEquals(behind.open.length, 0);
  });
}

test("calls stay on a proxy if the leader's own address does not answer", async () => {
  await using mute = await ScriptedBroker.start({ auth: () => true });
  await using entry = await ScriptedBroker.start(reportingOwner(() => mute.address), { features });
  await using client = await connectTo(entry, { discovery: false });
  for (let round = 0; round < 10; round++) {
    await client.group("orders", "billing").poll({ waitMs: 0, timeoutMs: 1000 });
    await new Promise((resolve) => setTimeout(resolve, 2000));
  }
  assertEquals(entry.of("shard_owners").length, 1);
});
