// A group's settings on a broker that does not know them (spec/client.md §11.3).

import { assertEquals, assertRejects } from "@std/assert";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import { UnsupportedError } from "../errors/classes.ts";
import { connectTo } from "../testing/fixture.ts";
import { on } from "../testing/scripts.ts";
import { resolveWorker } from "./worker/worker_options.ts";

test("a member that needs order or filters does not poll where they are unsupported", async () => {
  let polls = 0;
  await using broker = await ScriptedBroker.start(
    on(["deno.group_join", "group_poll"], (stream, { type, request_id }) => {
      if (type === "group_poll") polls++;
      if (type === "group_poll") stream.send({ type: "group_records", records: [], request_id });
      else stream.send({ type: "unsupported", request_type: type, request_id });
    }),
  );
  await using client = await connectTo(broker);
  for (const settings of [{ ordered: true }, { subjects: ["a"] }]) {
    const group = client.group("orders", "views", settings);
    await assertRejects(() => group.poll(), UnsupportedError);
    await assertRejects(() => group.consume(() => {}).done, UnsupportedError);
  }
  assertEquals(polls, 0);
  await client.group("orders", "views", { ordered: false }).poll({ waitMs: 0 });
  assertEquals(polls, 1);
});

Deno.test("the back-off of an ordered group has a lower default limit", () => {
  const retries = [{}, { baseMs: 60_000 }, { maxMs: 90_000 }];
  const limits = retries.map((retry) => resolveWorker({ retry }).orderedRetry?.maxMs);
  assertEquals(limits, [30_000, 60_000, 90_000]);
});
