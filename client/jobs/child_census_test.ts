// A census of children does bounded work in each round, and still reaches every child.

import { assertEquals } from "@std/assert";
import { ChildCensus } from "./child_census.ts";
import type { QueueLink } from "./queue_link.ts";

Deno.test("a census finds a dead child among 100,000, and then skips completed ones", async () => {
  const count = 100_000;
  const open: Record<string, string> = { 7: "retrying", 99_999: "dead" };
  const stateOf = (id: string) => open[id.split(".").at(-1)!] ?? "completed";
  let asked = 0;
  const ask = (shard: number, _: string, { id, ids = [id!] }: { id?: string; ids?: string[] }) => {
    asked += ids.length;
    for (const each of ids) assertEquals(Number(each.at(-1)) % 2, shard);
    const ended = [...ids.keys()].filter((at) => id || stateOf(ids[at]!) !== "retrying");
    const jobs = ended.map((at) => ({ state: stateOf(ids[at]!) }));
    return Promise.resolve({ ended, jobs, unknown: [] });
  };
  const shards = Array.from({ length: count }, (_, index) => index % 2);
  const set = { namespace: "n", queue: "q", group: "g", nonce: "x", count, shards };
  const census = new ChildCensus({ ask } as unknown as QueueLink, set);

  assertEquals([(await census.round()).indexOf("unchecked"), asked], [4096, 4096]);
  while ((await census.round()).includes("unchecked"));
  asked = 0;
  const states = await census.round();
  assertEquals(states.filter((state) => state !== "completed"), ["retrying", "dead"]);
  assertEquals(asked, 3);
});
