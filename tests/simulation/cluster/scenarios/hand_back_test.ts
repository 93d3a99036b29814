// A restarted broker gets its leaders back without a long pause, because writes stop only once
// the present leader has reached it.

import { assertEquals } from "@std/assert";
import { poll, sleep } from "../../../support/poll.ts";
import type { Scenarios } from "../scenario.ts";
import { create, generations } from "./scene.ts";
import { asSteps } from "./steps.ts";

export const SCENARIOS: Scenarios = {
  "a hand-back waits until the leader has reached the restarted broker": {
    // No suspicion may come first, as none does in the two seconds after a quick restart.
    settings: { brokers: { FELIX_LEADER_SUSPECT_AFTER_MS: "20000" } },
    async run(cluster) {
      const [broker, ...others] = await create(cluster, "stream", "orders", { shards: 6 });
      await sleep(5000);
      await broker.stop();
      await sleep(500);
      const before = await generations(cluster);
      const reconnect = cluster.cut(broker, ...others);
      broker.start();
      await sleep(8000);
      assertEquals(await generations(cluster), before);
      reconnect();
      await poll(async () => {
        return (await cluster.assignments()).some(({ leader }) => leader === broker.id);
      }, { what: "the hand-back", everyMs: 100 });
    },
  },
};

Deno.test("leaders return to a restarted broker", asSteps(import.meta.url, SCENARIOS));
