// Listing queues while scripted brokers disagree about the leaders.

import { assertEquals, assertRejects } from "@std/assert";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { connectTo } from "../testing/fixture.ts";
import { on } from "../testing/scripts.ts";

/** Answers with two pages, which differ in their generations for the first `rounds` lists. */
function movingFor(rounds: number): Promise<ScriptedBroker> {
  let asked = 0;
  return ScriptedBroker.start(on("deno.queue_list", (stream, { request_id, after }) => {
    const isMoving = !after && ++asked <= rounds;
    stream.send({
      type: "deno.queue_page",
      request_id: request_id!,
      queues: [],
      leaders: [],
      generation_sum: isMoving ? 1n : 2n,
      ...!after && { next: "a" },
    });
  }));
}

test("a list of queues waits for the brokers to agree, and otherwise fails", async () => {
  await using settling = await movingFor(30);
  await using client = await connectTo(settling);
  assertEquals([await client.queues(), settling.of("deno.queue_list").length], [[], 62]);
  await using moving = await movingFor(Infinity);
  await using other = await connectTo(moving);
  await assertRejects(() => other.queues({ timeoutMs: 5000 }), Error, "disagree about the leaders");
});
