// When the wait for a started broker's replicas ends.

import { assertEquals } from "@std/assert";
import { awaitCatchUp } from "./catch_up.ts";
import { ControlPlaneError } from "./control_plane/control_plane_client.ts";

/**
 * Runs the catch-up wait with these control plane `answers`, of which the last repeats. Returns the
 * time at which the wait ended and the log level used to report that.
 */
async function outcome(...answers: (number | ControlPlaneError)[]): Promise<[number, string]> {
  let [nowMs, level] = [0, ""];
  const ask = <Answer>(): Promise<Answer> => {
    const shards = answers.length > 1 ? answers.shift()! : answers[0]!;
    return shards instanceof Error ? Promise.reject(shards) : Promise.resolve({ shards } as Answer);
  };
  await awaitCatchUp({
    node: "b1",
    controlPlane: { ask },
    maxWaitMs: 9000,
    log: { info: () => level = "info", warn: () => level = "warn" },
    nowMs: () => nowMs,
    sleep: (ms) => Promise.resolve(void (nowMs += ms)),
  }, new AbortController().signal);
  return [nowMs, level];
}

Deno.test("the startup wait for replicas ends on catch-up or a timeout", async () => {
  assertEquals(await outcome(3, new ControlPlaneError("", null), 0), [6000, "info"]);
  assertEquals(await outcome(3), [9000, "warn"]);
});
