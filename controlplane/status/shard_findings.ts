// Findings about shards and their replicas (spec/controlplane.md §7.9). Pure. Rule: findings are
// derived from the replication listing, so the two never disagree, and their number does not grow
// with the number of shards.

import { machineOf } from "@felix/service";
import { offeredCommand } from "@felix/wire/internal";
import type { PlacementInput } from "../placement/input.ts";
import type { ReplicationItem } from "../placement/listings.ts";
import { isMoving } from "../placement/pass.ts";
import { listed, MIN_REDUNDANT, type Observation } from "./finding.ts";

/** Maximum number of shards whose remedy is shown. */
const MAX_REMEDIES = 10;
const LACKING = "felix placement replication --lacking";
const RAISE = "run felix stream update NAME --namespace NAMESPACE --replication-factor 3 " +
  "--consistency quorum, or the same with cache update; to list them";
const DURING_MOVES = {
  advice: "shards are moving, and each move causes this briefly; to suspend moves and repairs",
  command: "felix placement pause",
};

function nameOf({ tenant_id, namespace, stream }: ReplicationItem): string {
  return `${tenant_id}/${namespace}/${stream}`;
}

function named(shards: readonly ReplicationItem[]): string {
  return `${shards.length} shard${shards.length === 1 ? "" : "s"} of ${listed(shards.map(nameOf))}`;
}

function sizeText(bytes: number): string {
  const mebibytes = Math.ceil(bytes / 2 ** 20);
  return mebibytes < 1024 ? `${mebibytes} MiB` : `${Math.ceil(mebibytes / 1024)} GiB`;
}

/** Findings about the shards of the replication listing. */
export function* shardFindings(
  input: PlacementInput,
  shards: readonly ReplicationItem[],
): Generator<Observation> {
  const waiting = shards.filter(({ remedy }) => remedy !== undefined);
  for (const shard of waiting.slice(0, MAX_REMEDIES)) {
    const problem = `shard ${nameOf(shard)}/${shard.shard} waits for an operator`;
    yield { code: "shard_needs_operator", problem, advice: shard.remedy! };
  }
  const rest = shards.filter(({ remedy }) => remedy === undefined);
  const served = rest.filter(({ unavailable }) => !unavailable);
  const machines = new Set(input.nodes.map(({ node_id }) => machineOf(node_id))).size;
  const possible = (shard: ReplicationItem) => Math.min(shard.desired_replicas, machines);
  const inMemory = new Set(
    input.streams.filter(({ durable }) => !durable)
      .map(({ tenant_id, namespace, stream }) => `${tenant_id}/${namespace}/${stream}`),
  );
  yield* about(waiting.slice(MAX_REMEDIES), (names) => ({
    code: "shard_needs_operator",
    problem: `also waiting for an operator: ${names}`,
    advice: "list the remedy of each",
    command: LACKING,
  }));
  yield* about(rest.filter(({ unavailable }) => unavailable), (names) => ({
    code: "shard_unavailable",
    problem: `shards without a leader: ${names}`,
    advice: "start the brokers that hold their replicas; to list those brokers",
    command: "felix shard list",
  }));
  for (const { node_id } of input.nodes) yield* replicaFindings(node_id, served);
  const isUnreported = ({ out_of_sync }: ReplicationItem) =>
    out_of_sync?.some(({ reason }) => reason === "unreported");
  yield* about(served.filter(isUnreported), (names) => ({
    code: "replicas_unreported",
    problem: `leaders have not confirmed all replicas of ${names}`,
    ...input.assignments.some(isMoving) ? DURING_MOVES : {
      advice: "wait a moment; if it lasts, check that their brokers reach each other; to list them",
      command: LACKING,
    },
  }));
  const isShort = (shard: ReplicationItem) =>
    shard.current_replicas + (shard.halted?.length ?? 0) < possible(shard) ||
    shard.restoring !== undefined;
  yield* about(served.filter(isShort), (names) => ({
    code: "replicas_missing",
    problem: `shards with too few replicas: ${names}`,
    advice: served.some((shard) => isShort(shard) && shard.awaits_space)
      ? "no other disk has space, so start the missing brokers or add a machine; to list the shards"
      : "start the missing brokers, or wait for the rebuild on others; to list the shards",
    command: LACKING,
  }));
  const heldBack = served.filter(({ awaits_space }) => awaits_space);
  const awaitedBytes = heldBack.reduce((sum, { awaited_bytes = 0 }) => sum + awaited_bytes, 0);
  yield* about(heldBack, (names) => ({
    code: "space_missing",
    problem: `drains or repairs wait for ${sizeText(awaitedBytes)} of disk space: ${names}`,
    advice: "add a machine, enlarge a volume or lower retention, and keep any drained broker " +
      "until then; to list the shards",
    command: LACKING,
  }));
  const fragile = shards.filter((shard) =>
    possible(shard) < MIN_REDUNDANT && (shard.kind === "cache" || !inMemory.has(nameOf(shard)))
  );
  const isSingle = (shard: ReplicationItem) => machines >= MIN_REDUNDANT && possible(shard) === 1;
  yield* singleReplicaFindings(fragile.filter(isSingle));
  yield* about(fragile.filter((shard) => !isSingle(shard)), (names) => ({
    code: "few_replicas",
    problem: `fewer than three replicas, so a stopped machine can stop them: ${names}`,
    advice: `with three brokers, ${RAISE}`,
    command: "felix placement replication",
  }));
}

/** Findings about durable shards that have one replica, although there are machines for three. */
function* singleReplicaFindings(shards: readonly ReplicationItem[]): Generator<Observation> {
  for (const [feature, same] of Map.groupBy(shards, ({ awaits_feature }) => awaits_feature)) {
    yield {
      code: "single_replica",
      problem: `only one replica, so a lost disk loses their data: ${named(same)}`,
      ...feature === undefined ? { advice: RAISE, command: "felix placement replication" } : {
        advice: "give every broker an internal certificate and a data directory, then enable " +
          "replication",
        command: offeredCommand(["feature", "finalize", feature]),
      },
    };
  }
}

function* replicaFindings(
  node_id: string,
  shards: readonly ReplicationItem[],
): Generator<Observation> {
  const withFault = (fault: string) =>
    shards.filter(({ out_of_sync }) =>
      out_of_sync?.some((replica) => replica.node_id === node_id && replica.reason === fault)
    );
  const halted = shards.filter(({ halted }) => halted?.some((one) => one.node_id === node_id));
  const common = { node_id, command: LACKING };
  yield* about(halted, (names) => ({
    ...common,
    code: "replica_halted",
    problem: `replicas on ${node_id} have stopped: ${names}`,
    advice: "they are rebuilt automatically; if it lasts, check its log and disk; to list them",
  }));
  yield* about(withFault("unreachable"), (names) => ({
    ...common,
    code: "replica_unreachable",
    problem: `leaders cannot reach their replicas on ${node_id}: ${names}`,
    advice: "if it is running, open its internal port (UDP and TCP) to the others; to list them",
  }));
  yield* about(withFault("lagging"), (names) => ({
    ...common,
    code: "replica_lagging",
    problem: `replicas on ${node_id} are not in sync: ${names}`,
    advice: "if they do not catch up, check its disk and network; to list them",
  }));
}

/** A list with one finding that names all of `shards`; empty if `shards` is empty. */
function about(
  shards: readonly ReplicationItem[],
  describe: (names: string) => Observation,
): Observation[] {
  return shards.length === 0 ? [] : [describe(named(shards))];
}
