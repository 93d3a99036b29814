// The effective placement policy: this member's configuration, overridden by stored cluster
// settings (spec/controlplane.md §9.10).

import type { PlacementPolicy } from "../placement/input.ts";
import type { Metadata } from "../state/metadata.ts";
import { bridgesOf, storedNumber } from "../state/setting_commands.ts";

/** Members of the policy that can be stored, by their key in the configuration file. */
export const POLICY_SETTINGS = {
  max_concurrent_shard_moves: "maxConcurrentMoves",
  max_shard_moves_per_node: "maxMovesPerNode",
  shard_move_timeout_ms: "moveTimeoutMs",
  shard_restore_after_ms: "restoreAfterMs",
} as const satisfies Record<string, keyof PlacementPolicy>;

/** `configured`, with the stored values in place of its own. */
export function policyInForce(state: Metadata, configured: PlacementPolicy): PlacementPolicy {
  const policy = { ...configured, bridges: bridgesOf(state, configured.bridges) };
  for (const [name, member] of Object.entries(POLICY_SETTINGS)) {
    policy[member] = storedNumber(state, name) ?? configured[member];
  }
  return policy;
}
