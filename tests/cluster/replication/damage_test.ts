// A flipped byte in a shard's only replica is reported by the cluster until it is repaired.

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";

Deno.test("a damaged sole replica is listed as halted and is not moved", async () => {
  await using cluster = await ReplicatedCluster.start();
  await cluster.createStream("ledger", 1, 1);
  await using client = await cluster.connect();
  for (let count = 0; count < 10; count++) await client.stream("ledger").publish(`${count}`);
  const leader = await cluster.leaderOf("ledger");
  const { name } = [...Deno.readDirSync(leader.directory)].find(({ name }) => /ledger/.test(name))!;
  const flip = async () => {
    await leader.terminate();
    const path = `${leader.directory}/${name}/00000000000000000000.log`;
    const bytes = await Deno.readFile(path);
    bytes[60]! ^= 1;
    await Deno.writeFile(path, bytes);
    leader.start();
  };
  const listed = async () => JSON.stringify((await cluster.assignments("ledger"))[0]!.copies);
  await flip();
  const stopped = JSON.stringify([{ node_id: leader.id, halted: "needs_bootstrap" }]);
  await poll(async () => await listed() === stopped, {
    deadlineMs: 60_000,
    what: "a halted replica",
  });
  const { phase } = await client.inspect.shard("stream", "ledger", 0, { broker: leader.address });
  assertEquals(phase, "failed");
  await flip();
  await poll(async () => await listed() === undefined, { deadlineMs: 60_000, what: "no halt" });
  await using after = await cluster.connect();
  assertEquals((await after.stream("ledger").publish("after")).offset, 10n);
});
