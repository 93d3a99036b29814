// An upsert that a broker's crash interrupts (spec/jobs.md §11).

import { assertEquals } from "@std/assert";
import type { ScheduleUpsertMessage } from "@felix/wire";
import { ScriptedBroker } from "../../../tests/scripted/scripted_broker.ts";
import { test } from "../../../tests/scripted/virtual_time.ts";
import type { FelixQueue } from "../../jobs/queue_handle.ts";
import { connectTo } from "../../testing/fixture.ts";
import { on } from "../../testing/scripts.ts";
import { Schedulers } from "./schedulers.ts";
import { SharedQueue } from "./shared_queue.ts";

const EVERY = 3_600_000;
const RULE = { every_ms: BigInt(EVERY) };
const STORED = { name: "s", rule: RULE, payload: new Uint8Array([49]) };
const CASES = [
  ["a new scheduler", [], ["new", "new", "new"]],
  ["a stored scheduler", [STORED], ["cancelled", "cancelled", "cancelled"]],
] as const;

for (const [name, schedules, runs] of CASES) {
  test(`an upsert in doubt is repeated unchanged: ${name}`, async () => {
    const sent: ScheduleUpsertMessage[] = [];
    const types = ["deno.schedule_list", "deno.schedule_upsert"] as const;
    await using broker = await ScriptedBroker.start(on(types, (stream, message) => {
      const { type, request_id } = message;
      if (type === "deno.schedule_list") {
        stream.send({ type: "deno.schedule_page", request_id, schedules });
      } else if (sent.push(message) < 3) {
        stream.refuse("overloaded", sent.length === 1 ? "retry" : "outcome_unknown");
      } else stream.send({ type: "deno.job_changed", request_id, found: true });
    }));
    await using client = await connectTo(broker, { reconnect: {} });
    const options = { timeoutMs: 30_000, create: false, priorities: undefined };
    const queue = new SharedQueue(null!, "bull", "orders", options);
    queue.link = () => (client.queue("orders") as FelixQueue<unknown, unknown>).link();
    await new Schedulers(queue).put("s", { name: "s", every: EVERY }, "2", {}, {});
    assertEquals(sent.map(({ run }) => run), [...runs]);
    assertEquals(new Set(sent.map(({ producer }) => producer)).size, 1);
  });
}
