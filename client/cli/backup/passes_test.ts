// A backup during which the clock of a queue's leader steps back (spec/backup.md §3.1).

import { assertEquals } from "@std/assert";
import { Random } from "../../../tests/simulation/random.ts";
import { SCOPE } from "./testing/model_cluster.ts";
import { Scene } from "./testing/scene.ts";

/** The ends of the logs in a backup, if the clock steps at this request. */
async function endsAfterStep(stepAt: number, hasEarlierEntry: boolean): Promise<number[]> {
  const scene = new Scene(new Random(1));
  const { cluster } = scene;
  const [own] = cluster.create({ ...SCOPE, stream: "mail", shards: 1 }).logs;
  const log = Object.assign(own!, { journal: { base: 0, records: [] } });
  if (hasEarlierEntry) cluster.append(log.journal, scene.nowMs * 1000);
  cluster.append(log, scene.nowMs * 1000);
  let requests = 0;
  cluster.onRequest = () => {
    const nowMicros = ++scene.nowMs * 1000;
    if (++requests !== stepAt) return;
    cluster.append(log, nowMicros);
    // A delayed job becomes a record, and then the journal drops its timer.
    if (!hasEarlierEntry) cluster.append(log, nowMicros - 30e6);
    cluster.append(log.journal, nowMicros - 30e6);
  };
  await scene.run("create DIR");
  return Object.values(scene.manifests()[0]!.shards).flat().map(({ next }) => next);
}

Deno.test("a journal's entry after a step is kept only with the records before it", async () => {
  const [withEntry, without] = [new Set<string>(), new Set<string>()];
  for (let stepAt = 1; stepAt < 40; stepAt++) {
    withEntry.add(`${await endsAfterStep(stepAt, true)}`);
    without.add(`${await endsAfterStep(stepAt, false)}`);
  }
  // The backup has all of the writes around the step, or none.
  assertEquals([[...withEntry], [...without]], [["2,2", "1,1"], ["1,3", "1"]]);
});
