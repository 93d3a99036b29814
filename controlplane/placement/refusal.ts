// Errors for operator requests about shards (spec/controlplane.md §2.1, §9.8). The codes are
// returned by the API.

/** Code of a refusal; the first two are answered with 404, the others with 409. */
export type RefusalCode =
  | "unknown_shard"
  | "unknown_node"
  | "destination_not_live"
  | "already_leader"
  | "already_replica"
  | "not_follower"
  | "fewer_zones"
  | "at_capacity"
  | "already_moving"
  | "leader_unavailable"
  | "move_limit"
  | "region_not_allowed"
  | "destination_halted"
  | "no_storage"
  | "not_moving"
  | "not_stranded"
  | "other_store"
  | "source_not_gone"
  | "unplaceable";

/** A placement request that the current state does not allow. */
export class PlacementRefusal extends Error {
  override readonly name = "PlacementRefusal";

  constructor(readonly code: RefusalCode, message: string) {
    super(message);
  }
}
