// Operator requests about shard placement (spec/controlplane.md §9.8). The leader handles them,
// since only it knows which brokers are alive. Writes are conditional, as in a placement pass, and
// are replanned on conflict.

import type { ShardAssignment, ShardKey } from "../model/records.ts";
import { planAdoption } from "../placement/rules/adoption.ts";
import type { AdoptRequest } from "../placement/rules/adoption.ts";
import { planEviction } from "../placement/rules/eviction.ts";
import type { HeldShard } from "../placement/rules/eviction.ts";
import type { PlacementInput, PlannedStep } from "../placement/input.ts";
import { countBehind, describeBalance, listMoves, listReplication } from "../placement/listings.ts";
import type { MoveItem, ReplicationListing } from "../placement/listings.ts";
import {
  abandonShard,
  cancelMove,
  keepReplica,
  requestMove,
  requestReplacement,
} from "../placement/operator_moves.ts";
import type { RequestedStep } from "../placement/operator_moves.ts";
import { planRestore } from "../placement/restore_plan.ts";
import type { RestoreTarget } from "../placement/restore_plan.ts";
import { StoreUnavailable } from "../store/metadata_store.ts";
import type { LeaderRequests } from "./leader_requests.ts";
import { WRITES_AT_ONCE } from "./shard_placement.ts";
import type { ShardPlacement } from "./shard_placement.ts";

/** Maximum attempts when writes conflict. */
const MAX_ATTEMPTS = 5;
/** Maximum shards listed in an eviction response. */
const MAX_LISTED = 100;

export interface MoveRequest {
  readonly key: ShardKey;
  readonly destination: string;
  /** Only report what would be done. */
  readonly isDryRun: boolean;
}

/** A move of the follower `replacing` instead of the leader. */
export interface ReplaceRequest extends MoveRequest {
  readonly replacing: string;
}

/** Request to abandon a shard's replicas: all of them, or all but the one on broker `kept`. */
export interface AbandonRequest {
  readonly key: ShardKey;
  readonly kept: string | null;
}

/** Result of reassigning a broker's shards to the broker that took over its data directory. */
export interface Adoption {
  readonly adopted: number;
  readonly skipped: readonly ShardKey[];
}

/** A broker that is being removed. */
export interface EvictRequest {
  readonly node: string;
  /** Only list the broker's shards. */
  readonly isDryRun: boolean;
}

/** How many shards were assigned to the broker, and the first `MAX_LISTED` of them. */
export interface Eviction {
  readonly remaining: number;
  readonly shards: readonly HeldShard[];
}

/** Operator requests, run on the leader. Each throws `PlacementRefusal` or `StoreUnavailable`. */
export class OperatorRequests {
  /** Returns the steps that the next placement pass would take. */
  readonly plan: (nothing: null) => Promise<readonly PlannedStep[]>;
  readonly moves: (nothing: null) => Promise<readonly MoveItem[]>;
  readonly replication: (onlyUnderReplicated: boolean) => Promise<ReplicationListing>;
  /** Counts the replicas on broker `node` that are not in sync with their leaders. */
  readonly behind: (node: string) => Promise<number>;
  readonly move: (request: MoveRequest) => Promise<RequestedStep>;
  readonly replace: (request: ReplaceRequest) => Promise<RequestedStep>;
  readonly cancel: (key: ShardKey) => Promise<RequestedStep>;
  readonly abandon: (request: AbandonRequest) => Promise<RequestedStep>;
  readonly adopt: (request: AdoptRequest) => Promise<Adoption>;
  readonly planRestore: (key: Omit<ShardKey, "shard">) => Promise<RestoreTarget[][]>;
  readonly evict: (request: EvictRequest) => Promise<Eviction>;
  readonly #placement: ShardPlacement;

  constructor(desk: LeaderRequests, placement: ShardPlacement) {
    this.#placement = placement;
    const look = <Question, Result>(
      name: string,
      answer: (input: PlacementInput, question: Question) => Result,
    ) =>
      desk.add(name, (question: Question) => Promise.resolve(answer(placement.input(), question)));
    this.plan = desk.add("plan", () => placement.plan());
    this.moves = look("moves", listMoves);
    this.replication = look("replication", (input, onlyUnderReplicated: boolean) => ({
      ...listReplication(input, onlyUnderReplicated),
      balance: describeBalance(input),
    }));
    this.behind = look("behind", countBehind);
    this.planRestore = look("plan_restore", planRestore);
    this.move = desk.add("move", ({ key, destination, isDryRun }: MoveRequest) => {
      const choose = (input: PlacementInput) => requestMove(input, key, destination);
      return isDryRun ? Promise.resolve(choose(placement.input())) : this.#carryOut(choose);
    });
    this.replace = desk.add("replace", (request: ReplaceRequest) => {
      const { key, destination, replacing, isDryRun } = request;
      const choose = (input: PlacementInput) =>
        requestReplacement(input, key, destination, replacing);
      return isDryRun ? Promise.resolve(choose(placement.input())) : this.#carryOut(choose);
    });
    this.cancel = desk.add(
      "cancel",
      (key: ShardKey) => this.#carryOut((input) => cancelMove(input, key)),
    );
    this.adopt = desk.add("adopt", (request: AdoptRequest) => this.#adopt(request));
    this.evict = desk.add("evict", (request: EvictRequest) => this.#evict(request));
    this.abandon = desk.add("abandon", ({ key, kept }: AbandonRequest) => {
      return this.#carryOut((input) =>
        kept === null ? abandonShard(input, key) : keepReplica(input, key, kept)
      );
    });
  }

  async #adopt(request: AdoptRequest): Promise<Adoption> {
    for (let adopted = 0, failures = 0; failures < MAX_ATTEMPTS;) {
      const { steps, skipped } = planAdoption(this.#placement.input(), request);
      if (steps.length === 0) return { adopted, skipped };
      const outcomes = await this.#placement.write(steps.slice(0, WRITES_AT_ONCE)) ?? [];
      const written = outcomes.filter((outcome) => !("code" in outcome)).length;
      adopted += written;
      if (written === 0) failures++;
    }
    throw new StoreUnavailable("shard assignments keep changing");
  }

  async #evict({ node, isDryRun }: EvictRequest): Promise<Eviction> {
    const { steps, shards } = planEviction(this.#placement.input(), node);
    // Conflicts are not retried here: the next eviction request plans those shards again.
    if (!isDryRun && steps.length > 0) await this.#placement.write(steps.slice(0, WRITES_AT_ONCE));
    const urgentFirst = shards.toSorted((a, b) => Number("remedy" in b) - Number("remedy" in a));
    return { remaining: shards.length, shards: urgentFirst.slice(0, MAX_LISTED) };
  }

  async #carryOut(choose: (input: PlacementInput) => RequestedStep): Promise<RequestedStep> {
    for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      const step = choose(this.#placement.input());
      const [outcome] = await this.#placement.write([step]) ?? [];
      if (outcome !== undefined && !("code" in outcome)) {
        return { ...step, assignment: outcome satisfies ShardAssignment };
      }
    }
    throw new StoreUnavailable("the shard's assignment keeps changing");
  }
}
