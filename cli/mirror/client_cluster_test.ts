// How a relay learns that its source is replicated without a quorum (spec/mirror.md §2), and
// which groups it has.

import { assertEquals, assertRejects } from "@std/assert";
import { AuthError } from "@felix/client";
import type { FelixClient } from "@felix/client";
import { GROUP_LIST } from "@felix/wire";
import { connectTo } from "../../client/testing/fixture.ts";
import { on } from "../../client/testing/scripts.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { clusterOf } from "./client_cluster.ts";

/** The caveats of a stream. Without `followers`, the credential may not inspect brokers. */
function caveatsOf(copies: string, brokers: number, followers?: number) {
  const stream = {
    ackDurability: () => Promise.resolve({ copies }),
    state: () => Promise.resolve({ asOf: null }),
  };
  const shard = (_kind: string, _name: string, _shard: number, { broker }: { broker: string }) => {
    if (followers === undefined) throw new AuthError("forbidden", { message: "", operation: "" });
    return Promise.resolve({ copies: Array(broker === "leader:1" ? followers : 0) });
  };
  const client = {
    cache: () => ({}),
    stream: () => stream,
    refreshTopology: () => Promise.resolve(Array(brokers)),
    shardOwners: () => Promise.resolve([{ shard: 0, addr: "leader:1" }]),
    inspect: { shard },
  };
  return clusterOf(client as unknown as FelixClient).stream("orders").caveats(1);
}

Deno.test("only a source that may have replicas without a quorum gets a warning", async () => {
  assertEquals(await caveatsOf("quorum", 3, 2), []);
  assertEquals(await caveatsOf("leader", 1), []);
  assertEquals(await caveatsOf("leader", 3, 0), []);
  assertEquals(await caveatsOf("leader", 3, 2), ["leader_consistency"]);
  assertEquals(await caveatsOf("leader", 3), ["maybe_leader_consistency"]);
});

test("a mirror does not take the groups of a shard without a leader for none", async () => {
  await using broker = await ScriptedBroker.start(on("extension", (stream, { request_id }) => {
    const body = { groups: [], shards: [] };
    stream.send({ type: "extension", name: GROUP_LIST, request_id: request_id!, body });
  }));
  await using client = await connectTo(broker);
  await assertRejects(() => clusterOf(client).stream("orders").groups(), Error, "only 0 of the 1");
});
