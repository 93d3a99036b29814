// `felix shard` and `felix placement`: shard assignments and moves. A shard is written as
// `TENANT/NAMESPACE/NAME/NUMBER`; the tenant and namespace are optional.

import { FelixError } from "@felix/client";
import type {
  AdminClient,
  ShardCopies,
  ShardKey,
  ShardRef,
  ShardReplicaInfo,
} from "@felix/client/admin";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";
import { size, withPlace } from "../output/text.ts";
import { doing, listing, showing } from "./command_forms.ts";

const CACHE: FlagTable = { cache: { summary: "SHARD belongs to a cache" } };
const DRY_RUN: FlagTable = { "dry-run": { summary: "only show what would be done" } };

/** The shard that the first argument names. @throws {InvalidArgumentError} */
export function readShard({ args, flags }: Pick<Call, "args" | "flags">): ShardRef {
  const parts = args[0]!.split("/");
  const shard = parts.pop()!;
  const [name, namespace, tenant, ...more] = parts.reverse();
  if (!/^\d{1,4}$/.test(shard) || !name || more.length > 0) {
    return usageError(`a shard is NAME/NUMBER, as orders/0, not ${JSON.stringify(args[0])}`);
  }
  return {
    kind: flags.has("cache") ? "cache" : "stream",
    name,
    shard: Number(shard),
    ...(namespace === undefined ? {} : { namespace }),
    ...(tenant === undefined ? {} : { tenant }),
  };
}

const SHARD_COLUMNS = {
  SHARD: ({ tenant, namespace, name, shard }: ShardKey) =>
    `${tenant}/${namespace}/${name}/${shard}`,
  KIND: ({ kind }: ShardKey) => kind,
};

/** Formats replica progress: the leader's offset, then each follower's lag. */
export function replicasText(replicas: readonly ShardReplicaInfo[] = []): string {
  const end = replicas[0]?.durableOffset;
  return replicas.map(({ nodeId, durableOffset, halted }, at) => {
    if (halted !== undefined) return `${nodeId} stopped (${halted})`;
    if (durableOffset === undefined) return `${nodeId} not reached`;
    if (at === 0 || end === undefined) return `${nodeId} at ${durableOffset}`;
    return durableOffset < end ? `${nodeId} ${end - durableOffset} behind` : `${nodeId} in sync`;
  }).join(", ");
}

/** Every shard's size and write rate; none without `node.view` or a control plane leader. */
export async function shardUsage(admin: AdminClient): Promise<readonly ShardCopies[]> {
  try {
    return (await admin.placement.replication()).items;
  } catch (error) {
    if (error instanceof FelixError) return [];
    throw error;
  }
}

const SHARD_COMMANDS: readonly Command[] = [
  listing({
    name: "shard list",
    takes: "[NAME]",
    summary: "list the leader, size, write rate and replicas of all shards, or those of NAME",
    flags: { leader: { takes: "NODE", summary: "only those that this broker serves" } },
    examples: ["shard list", "shard list orders", "shard list --leader broker-1"],
    items: "shards",
    async list(admin, { args: [name], flags }) {
      const leader = flags.text("leader");
      const shards = await Array.fromAsync(admin.shards.list({
        ...(name === undefined ? {} : { name }),
        ...(leader === undefined ? {} : { leader }),
      }));
      const idOf = (key: ShardKey) => `${key.kind} ${SHARD_COLUMNS.SHARD(key)}`;
      const usage = new Map((await shardUsage(admin)).map((each) => [idOf(each), each]));
      return shards.map((shard) => {
        const { bytes, recordsPerSecond } = usage.get(idOf(shard)) ?? {};
        return { ...shard, bytes, recordsPerSecond };
      });
    },
    columns: {
      ...SHARD_COLUMNS,
      LEADER: ({ leader }) => leader,
      REPLICAS: ({ replicas }) => replicas,
      GENERATION: ({ generation }) => generation,
      STATE: ({ state, copyMissing, pinned }) => {
        if (copyMissing) return "refused: its records are in another data directory";
        if (state === "draining") return "stopped for its move";
        return pinned === undefined ? "placed" : "pinned";
      },
      PROGRESS: ({ copies }) => replicasText(copies),
      SIZE: ({ bytes }) => bytes === undefined ? undefined : size(bytes),
      "RECORDS/S": ({ recordsPerSecond }) => recordsPerSecond,
    },
  }),
  showing({
    name: "shard move",
    takes: "SHARD NODE",
    summary: "move a shard to another broker",
    flags: {
      ...CACHE,
      ...DRY_RUN,
      follower: {
        takes: "NODE",
        summary: "move this follower instead of the leader, and pin the shard",
      },
    },
    examples: [
      "shard move orders/0 broker-2",
      "shard move orders/0 broker-4 --follower broker-3",
      "shard move sessions/0 broker-2 --cache --dry-run",
    ],
    show: (admin, call) =>
      admin.shards.move(readShard(call), call.args[1]!, {
        dryRun: call.flags.has("dry-run"),
        replacing: call.flags.text("follower"),
      }),
  }),
  showing({
    name: "shard cancel",
    takes: "SHARD",
    summary: "cancel a shard's move, or else remove its pin",
    flags: CACHE,
    examples: ["shard cancel orders/0"],
    show: (admin, call) => admin.shards.cancelMove(readShard(call)),
  }),
  doing({
    name: "shard abandon",
    takes: "SHARD",
    summary: "reset an unavailable shard to empty, or recover it from one replica",
    flags: {
      ...CACHE,
      keep: {
        takes: "NODE",
        summary: "recover from the replica on NODE; the others are permanently lost",
      },
    },
    examples: ["shard abandon orders/0 --yes", "shard abandon orders/0 --keep broker-2 --yes"],
    within: readShard,
    question(call) {
      const { name, shard } = readShard(call);
      const keep = call.flags.text("keep");
      if (keep !== undefined) {
        return `Recover shard ${shard} of ${name} from the replica on ${keep}? ` +
          "Acknowledged records that it lacks are permanently lost.";
      }
      return `Reset shard ${shard} of ${name} to empty? Its records are permanently lost.`;
    },
    done: "abandoned",
    async run(admin, call) {
      const keep = call.flags.text("keep");
      if (keep === undefined) return await admin.shards.abandon(readShard(call));
      const { keptBelow } = await admin.shards.keep(readShard(call), keep);
      const end = keptBelow === undefined ? "" : `, last reported to end at offset ${keptBelow}`;
      return `the replica on ${keep} is now the only one${end}; newer records may be missing`;
    },
  }),
];

const PLACEMENT_COMMANDS: readonly Command[] = [
  listing({
    name: "placement plan",
    summary: "show what placement would do next",
    examples: ["placement plan"],
    items: "steps",
    list: (admin) => admin.placement.plan(),
    columns: {
      ...SHARD_COLUMNS,
      ACTION: ({ action }) => action,
      LEADER: ({ assignment }) => assignment?.leader,
      REASON: ({ reason }) => reason,
    },
  }),
  listing({
    name: "placement moves",
    summary: "list shards that are moving or gaining a replica",
    examples: ["placement moves"],
    items: "moves",
    list: (admin) => admin.placement.moves(),
    columns: {
      ...SHARD_COLUMNS,
      STEP: ({ step }) => step,
      FROM: ({ leader, replacing }) => replacing ?? leader,
      TO: ({ destination }) => destination,
      LAG: ({ lagRecords }) => lagRecords,
      REASON: ({ reason }) => reason,
    },
  }),
  listing({
    name: "placement replication",
    summary: "show the actual and desired number of replicas of each shard",
    flags: {
      lacking: {
        summary: "only shards with a replica that is missing, not in sync or waiting for space",
      },
    },
    examples: ["placement replication --lacking"],
    items: "shards",
    list: async (admin, { flags }) =>
      (await admin.placement.replication({ onlyLacking: flags.has("lacking") })).items,
    columns: {
      ...SHARD_COLUMNS,
      LEADER: ({ leader }) => leader,
      REPLICAS: ({ currentReplicas }) => currentReplicas,
      WANTED: ({ desiredReplicas }) => desiredReplicas,
      HALTED: ({ halted }) => halted?.map(({ nodeId, reason }) => `${nodeId}: ${reason}`),
      "NOT IN SYNC": ({ outOfSync }) =>
        outOfSync?.map(({ nodeId, reason }) => `${nodeId}: ${reason}`),
      "WAITS FOR": ({ remedy, awaitsFeature, awaitsSpace }, call) => {
        if (remedy !== undefined) return `an operator: ${withPlace(remedy, call.offer([]))}`;
        return awaitsSpace ? "disk space" : awaitsFeature;
      },
    },
  }),
  doing({
    name: "placement pause",
    summary: "pause automatic shard moves",
    examples: ["placement pause"],
    done: "paused",
    run: (admin) => admin.placement.pause(),
  }),
  doing({
    name: "placement resume",
    summary: "resume automatic shard moves",
    examples: ["placement resume"],
    done: "resumed",
    run: (admin) => admin.placement.resume(),
  }),
];

export const PLACEMENT_ADMIN_COMMANDS: readonly Command[] = [
  ...SHARD_COMMANDS,
  ...PLACEMENT_COMMANDS,
];
