// Calls that share a stream, or guess a shard count (spec/client.md §13.6).

import { AuthError } from "@felix/client/errors";
import { assert, assertEquals, assertInstanceOf } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";

testsOnOneBroker("shared streams", { durable: true }, {
  "many concurrent calls need a few streams, and each gets its answer": async (
    broker,
    namespace,
  ) => {
    await using client = await connectTo(broker, { namespace });
    const queue = client.queue("events");
    const ids = Array.from({ length: 100 }, (_, at) => `job ${at}`);
    await queue.addMany(ids.map((id) => ({ id, data: id })));
    const before = await broker.metric("felix_auth_total");
    for (let round = 0; round < 5; round++) {
      const jobs = await Promise.all(ids.map((id) => queue.job(id).info()));
      assertEquals(jobs.map((job) => job!.data), ids);
      await Promise.all(ids.map(() => queue.counts()));
      await Promise.all(ids.map(() => client.stream("events").read({ last: 2 })));
    }
    const cancelled = await Promise.all([...ids, "none"].map((id) => queue.job(id).cancel()));
    assertEquals(cancelled, [...ids.map(() => true), false]);
    const streams = await broker.metric("felix_auth_total") - before;
    assert(streams < 30, `${streams} streams were authenticated`);
  },

  "a refusal that ends the stream fails no other call": async (broker, namespace) => {
    await using owner = await connectTo(broker, { namespace });
    await owner.queue("events").add(1, { id: "a" });
    const token = await broker.mintToken([`group.read:group:t1/${namespace}/events/workers`]);
    let retries = 0;
    const hooks = { onRetry: () => void retries++ };
    await using client = await connectTo(broker, { namespace, token, hooks });
    const groups = ["workers", "other", "workers", "other", "workers"];
    const ask = (group: string) => client.queue("events", { group }).job("a").info();
    await ask("workers");
    const answers = await Promise.allSettled(groups.map(ask));
    for (const [at, answer] of answers.entries()) {
      if (groups[at] === "other") assertInstanceOf("reason" in answer && answer.reason, AuthError);
      else assertEquals("value" in answer && answer.value!.data, 1);
    }
    assertEquals(retries, 0);
  },
});
