// A call's own deadline ends its wait for the shard count, not that of an earlier call.

import { assertEquals, assertRejects } from "@std/assert";
import { TimeoutError } from "../errors/classes.ts";
import { QueueLink } from "./queue_link.ts";

function shardsWith(lookUp: () => Promise<number>, timeoutMs: number) {
  const core = { settings: { requestTimeoutMs: 30_000 } };
  const link = {
    core,
    jobs: { groups: { checkMayAsk() {} }, currentShardCount: lookUp },
    scope: {},
  };
  return QueueLink.prototype.shards.call(link, { timeoutMs });
}

Deno.test("a call repeats a lookup of the shard count that it joined too late", async () => {
  const late = new TimeoutError(30_000, { message: "too long", operation: "routing" });
  let lookUps = 0;
  const lookUp = () => lookUps++ === 0 ? Promise.reject(late) : Promise.resolve(2);
  assertEquals(await shardsWith(lookUp, 30_000), [0, 1]);
  await assertRejects(() => shardsWith(() => new Promise(() => {}), 5), TimeoutError, "5 ms");
});
