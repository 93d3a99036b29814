// Checkpoints of a subscription to several shards, across a failover (spec/client.md §8).

import type { Subscription } from "@felix/client";
import { assertEquals, assertRejects } from "@std/assert";
import { TimeoutError } from "@felix/client/errors";
import type { Scenarios } from "../scenario.ts";
import { create, nextLeader } from "./scene.ts";
import { asSteps } from "./steps.ts";

const SHARDS = [0, 1, 2, 3];

function textsOf(round: string): string[] {
  return SHARDS.flatMap((shard) => [0, 1, 2].map((at) => `${round} ${shard} ${at}`));
}

async function take(reader: Subscription, count: number): Promise<string[]> {
  const texts: string[] = [];
  while (texts.length < count) texts.push((await reader.next({ timeoutMs: 60_000 }))!.text());
  return texts;
}

export const SCENARIOS: Scenarios = {
  "checkpoints from before, during and after a failover resume without a gap or a duplicate": {
    async run(cluster) {
      const fields = { shards: SHARDS.length, consistency: "Quorum" };
      const [leader] = await create(cluster, "stream", "orders", fields);
      await using client = await cluster.connect();
      const stream = client.stream("orders");
      const publish = async (round: string): Promise<void> => {
        await using producer = await stream.producer();
        for (const text of textsOf(round)) {
          await producer.publish(text, { shard: Number(text.split(" ")[1]), timeoutMs: 60_000 });
        }
      };
      await using reader = await stream.subscribe({ resumeDeadlineMs: Infinity });
      const seen: string[] = [];
      const saved: { json: string; count: number }[] = [];
      const readAndSave = async (count: number): Promise<void> => {
        seen.push(...await take(reader, count));
        saved.push({ json: JSON.stringify(reader.checkpoint()), count: seen.length });
      };
      await readAndSave(0);
      await publish("before");
      await readAndSave(2);
      leader.kill();
      await readAndSave(2);
      await nextLeader(cluster, "orders", leader);
      await publish("after");
      for (let step = 0; step < 5; step++) await readAndSave(4);
      assertEquals(seen.toSorted(), [...textsOf("after"), ...textsOf("before")]);

      for (const { json, count } of saved) {
        await using resumed = await stream.subscribe({ resume: JSON.parse(json) });
        const rest = await take(resumed, seen.length - count);
        assertEquals(rest.sort(), seen.slice(count).sort(), json);
        await assertRejects(() => resumed.next({ timeoutMs: 500 }), TimeoutError);
      }
    },
  },
};

Deno.test("checkpoints outlast a failover", asSteps(import.meta.url, SCENARIOS));
