// Counts the requests with which a client cancels a job's children (spec/jobs.md §8).

import { assertEquals } from "@std/assert";
import { brokerWith, connectTo } from "../testing/fixture.ts";
import { encodeStep } from "./step_format.ts";
import { test } from "../../tests/scripted/virtual_time.ts";

/** Cancels a parent of `count` children on two shards, and returns the requests that cancel. */
async function cancelRequests(count: number, hasBulk: boolean): Promise<string[]> {
  const shards = Array.from({ length: count }, (_, index) => index % 2);
  const place = { namespace: "default", queue: "orders", group: "workers" };
  const children = { ...place, nonce: "n", count, shards };
  const steps = [encodeStep({ kind: "planned", name: "c", at: 0, children })];
  const requests: string[] = [];
  await using broker = await brokerWith([], {}, {
    message(stream, message) {
      if (message.type === "deno.job_cancel_many" && hasBulk) {
        const { request_id, shard, ids: { length } } = message;
        requests.push(`${length} on ${shard}`);
        stream.send({ type: "deno.jobs_cancelled", request_id, handled: length, steps: [] });
      } else if (message.type === "deno.job_cancel" || message.type === "deno.job_hold") {
        const isParent = "offset" in message;
        if ("id" in message) requests.push(`${message.id} on ${message.shard}`);
        const { request_id } = message;
        stream.send({
          type: "deno.job_changed",
          request_id,
          found: true,
          ...isParent && { steps },
        });
      } else return false;
      return true;
    },
  });
  await using client = await connectTo(broker);
  await client.queue("orders").job("0@0").cancel();
  return requests.sort();
}

test("children are cancelled with one request per shard", async () => {
  assertEquals(await cancelRequests(2000, true), ["1000 on 0", "1000 on 1"]);
});
