// `felix mirror promote` warns of a copy that may lack records.

import { assertEquals, assertMatch } from "@std/assert";
import { promotionWarnings } from "./promote_mirrors.ts";
import { type MirrorState, NEW_SHARD, newState } from "./state.ts";

Deno.test("a promotion warns if the relay's last report had no lag, but is old", () => {
  const shards = { sourceShards: 1, shards: 1 };
  const definition = { source: "orders", ...shards, subjects: [], without: [], keyToken: 0 };
  const place = { next: 5, logId: "1" };
  const position = { source: place, target: place, last: null };
  const state: MirrorState = {
    ...newState(definition, "1"),
    shards: [{ ...NEW_SHARD, position, sourceEnd: 5, completeMs: 1000 }],
    groups: { readMs: 1000, groups: [], kafkaReadMs: 1000, kafkaGroups: [], isPartial: false },
  };
  assertEquals(promotionWarnings(state, 5000), []);
  assertMatch(promotionWarnings(state, 3 * 3_600_000).join(), /^the copy was last complete .* ago/);
  assertMatch(promotionWarnings(state, -3_600_000).join(), /^the relay's clock was ahead/);
});
