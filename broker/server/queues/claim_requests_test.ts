// What a poll reports about its jobs (spec/jobs.md §6).

import { assertEquals } from "@std/assert";
import type { GroupPollMessage, GroupRecordsMessage } from "@felix/wire";
import { DENO_FEATURE_NEWEST } from "@felix/wire/internal";
import { GroupWorld } from "../../core/queue/testing/group_fixture.ts";
import { addNumbered } from "../../core/queue/testing/job_fixture.ts";
import type { JournalCall } from "../request_types.ts";
import { poll } from "./claim_requests.ts";

const REQUEST = { group: "workers", max_records: 2, wait_ms: 0n, visibility_ms: 0n };

function callOn(world: GroupWorld, context: object = {}): JournalCall {
  return {
    context: { nowMs: () => 0, wallMs: () => 0, metrics: { groups: { polls: {} } }, ...context },
    client: { privateFeatures: DENO_FEATURE_NEWEST },
    groups: world.groups,
    connection: {},
    stopWaiting: new AbortController().signal,
    gone: new AbortController().signal,
  } as unknown as JournalCall;
}

Deno.test("a poll names an origin once if all its jobs have it, or else for each", async () => {
  const world = await GroupWorld.open();
  for (const origin of [undefined, "a", "a", "a", "a", "b"]) {
    world.groups.jobs.ledger.origins.own = origin;
    await addNumbered(world, 1);
  }
  const call = callOn(world);
  const origins = async () => {
    const answer = await poll({ ...REQUEST, tell_jobs: true } as GroupPollMessage, call);
    const { origin, records } = answer as GroupRecordsMessage;
    return [origin, records.map((record) => record.origin)];
  };
  assertEquals(await origins(), [undefined, [undefined, "a"]]);
  assertEquals(await origins(), ["a", [undefined, undefined]]);
  assertEquals(await origins(), [undefined, ["a", "b"]]);
});

Deno.test("an ordered group journals a poll as one entry only with deno_0_12", async () => {
  for (const [features, expected] of [[[], [0, 1]], [["deno_0_12"], [1, 0]]] as const) {
    const world = await GroupWorld.open(1);
    await world.groups.configs.join(world.group(), { ordered: true }, false);
    const call = callOn(world, { cluster: { features: new Set(features) } });
    await poll({ ...REQUEST, worker: 1 } as GroupPollMessage, call);
    const { claims, retries } = world.journal.groups.get("workers")!;
    assertEquals([claims.size, retries.size], [...expected]);
    await world.close();
  }
});
