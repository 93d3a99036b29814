// How a relay learns that its source is replicated without a quorum (spec/mirror.md §2).

import { assertEquals } from "@std/assert";
import type { FelixClient } from "../../client/client_types.ts";
import { AuthError } from "../../client/errors/classes.ts";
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
