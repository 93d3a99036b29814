// Entry point for simulations: the metadata state machine and the shard planner, without a server.

export type * from "./model/records.ts";
export { trackJoins } from "./placement/join_progress.ts";
export { DEFAULT_PLACEMENT_POLICY } from "./placement/input.ts";
export type { JoinPosition, PlacementInput, PlacementPolicy } from "./placement/input.ts";
export { plan } from "./placement/plan.ts";
export type { Command } from "./state/command.ts";
export { decodeAnswer, encodeCommand, MetadataMachine } from "./state/metadata_machine.ts";
