// B18: a request about groups or jobs either has a row in the table of actions, whose pairs are
// tested, or is listed here with the reason why it needs none.

import { assertEquals } from "@std/assert";
import { ACTIONS } from "../../core/queue/testing/action_table.ts";
import { REQUESTS } from "../request_table.ts";

const NOT_ACTIONS = {
  "only reads": `group_dead_letters group_describe deno.job_list deno.job_finished deno.job_wait
    deno.queue_events deno.queue_describe deno.schedule_list deno.dependency_read
    deno.dependency_scan deno.job_watch deno.output_find deno.output_read`,
  "is a worker's, under the transitions of B15": `group_poll group_extend group_dead_letter
    deno.job_save deno.job_park deno.job_restart deno.job_time_out deno.job_wake deno.output_write`,
  "does not depend on the job's state, and leaves it unchanged": "deno.job_report deno.job_hold",
  "concerns a whole group or a schedule": `group_seek group_delete deno.queue_configure
    deno.group_join deno.group_update deno.queue_create deno.queue_on_end
    deno.schedule_put deno.schedule_set deno.schedule_set_strict deno.schedule_upsert
    deno.schedule_delete deno.schedule_promote deno.queue_throttle deno.queue_hold`,
};

Deno.test("B18: every request that acts on a job has a row in the table of actions", () => {
  const served = Object.entries(REQUESTS).filter(([, { owner }]) => owner === "journal");
  const known = new Set([
    ...Object.values(ACTIONS).flatMap(({ requests }) => requests),
    ...Object.values(NOT_ACTIONS).flatMap((types) => types.split(/\s+/)),
  ]);
  assertEquals(served.map(([type]) => type).sort(), [...known].sort());
});
