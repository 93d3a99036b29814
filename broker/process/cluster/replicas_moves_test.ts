// The state that moves with a stream's shard, besides its records.

import { assertEquals } from "@std/assert";
import { poll } from "../../../tests/support/poll.ts";
import { Brokers, SHARD } from "./testing/replicas_fixture.ts";

Deno.test("replicas: a move completes only once group state is replicated [MO13]", async () => {
  const brokers = new Brokers();
  const [a, b] = [await brokers.start("a"), await brokers.start("b")];
  const move = { replicas: ["b"], successor: "b", successor_is_learner: true };
  brokers.isSilent = true;
  await brokers.assignLeaders(move);
  await poll(() => a.replicas.replicaOf(SHARD)?.leader?.isServing, { what: "a leader" });
  const key = a.map.replicasOf(SHARD)!.shard;
  await (await a.store.openLog("groups", key)).append([{ payload: new Uint8Array(8) }]);
  await brokers.assignLeaders({ ...move, generation: 2, state: "draining" });
  const report = () => a.replicas.reports()[0]!.report;
  await poll(() => report().generation === 2, { what: "a leader that has stopped" });
  // The stream is empty, so only the group journal is unreplicated. That alone must keep the
  // followers from counting as caught up.
  assertEquals([report().isDrained, report().caughtUp], [false, []]);
  brokers.isSilent = false;
  await poll(() => a.replicas.takeReports()[0]?.report.isDrained, { what: "a drained shard" });
  assertEquals((await b.store.openLog("groups", key)).tail, 3, "with two generation starts");
  await brokers.close();
});
