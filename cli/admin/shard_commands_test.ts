// Human-readable output of a shard's replicas.

import { assertEquals } from "@std/assert";
import { replicasText } from "./shard_commands.ts";

Deno.test("followers are printed as in sync, behind the leader, not reached or stopped", () => {
  const leader = { nodeId: "a", durableOffset: 1200n };
  const replicas = [leader, { nodeId: "b", durableOffset: 1200n }, { nodeId: "c" }];
  assertEquals(replicasText(replicas), "a at 1200, b in sync, c not reached");
  const late = { nodeId: "b", durableOffset: 900n };
  const halted = { nodeId: "c", durableOffset: 7n, halted: "diverged" } as const;
  assertEquals(
    replicasText([leader, late, halted]),
    "a at 1200, b 300 behind, c stopped (diverged)",
  );
  assertEquals(
    replicasText([{ nodeId: "a", halted: "needs_bootstrap" }, late]),
    [
      "a stopped (needs_bootstrap)",
      "b at 900",
    ].join(", "),
  );
  assertEquals(replicasText(undefined), "");
});
