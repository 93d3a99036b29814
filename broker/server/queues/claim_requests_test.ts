// What a poll reports about its jobs (spec/jobs.md §6).

import { assertEquals } from "@std/assert";
import type { GroupPollMessage, GroupRecordsMessage } from "@felix/wire";
import { DENO_FEATURE_NEWEST } from "@felix/wire/internal";
import { GroupWorld } from "../../core/queue/testing/group_fixture.ts";
import { addNumbered } from "../../core/queue/testing/job_fixture.ts";
import type { JournalCall } from "../request_types.ts";
import { poll } from "./claim_requests.ts";

Deno.test("a poll names an origin once if all its jobs have it, or else for each", async () => {
  const world = await GroupWorld.open();
  for (const origin of [undefined, "a", "a", "a", "a", "b"]) {
    world.groups.jobs.ledger.origins.own = origin;
    await addNumbered(world, 1);
  }
  const call = {
    context: { nowMs: () => 0, wallMs: () => 0, metrics: { groups: { polls: {} } } },
    client: { privateFeatures: DENO_FEATURE_NEWEST },
    groups: world.groups,
    connection: {},
    stopWaiting: new AbortController().signal,
    gone: new AbortController().signal,
  } as unknown as JournalCall;
  const request = { group: "workers", max_records: 2, wait_ms: 0n, visibility_ms: 0n };
  const origins = async () => {
    const answer = await poll({ ...request, tell_jobs: true } as GroupPollMessage, call);
    const { origin, records } = answer as GroupRecordsMessage;
    return [origin, records.map((record) => record.origin)];
  };
  assertEquals(await origins(), [undefined, [undefined, "a"]]);
  assertEquals(await origins(), ["a", [undefined, undefined]]);
  assertEquals(await origins(), [undefined, ["a", "b"]]);
});
