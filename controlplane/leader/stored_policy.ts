// The effective placement policy: this member's configuration, overridden by stored cluster
// settings (spec/controlplane.md §9.10).

import type { PlacementPolicy } from "../placement/input.ts";
import type { Metadata } from "../state/metadata.ts";
import { bridgesOf, storedNumber } from "../state/commands/setting_commands.ts";

/** Maps each setting that can be stored cluster-wide to its `PlacementPolicy` field. */
export const POLICY_SETTINGS = {
  max_concurrent_shard_moves: "maxConcurrentMoves",
  max_shard_moves_per_node: "maxMovesPerNode",
  shard_move_timeout_ms: "moveTimeoutMs",
  shard_restore_after_ms: "restoreAfterMs",
} as const satisfies Record<string, keyof PlacementPolicy>;

/** The `configured` policy, overridden by the stored settings. */
export function policyInForce(state: Metadata, configured: PlacementPolicy): PlacementPolicy {
  const policy = { ...configured, bridges: bridgesOf(state, configured.bridges) };
  for (const [name, member] of Object.entries(POLICY_SETTINGS)) {
    policy[member] = storedNumber(state, name) ?? configured[member];
  }
  return policy;
}
