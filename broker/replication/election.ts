// Elects this broker for every log of a shard (spec/replication.md §9.2). Rule: each log is taken
// from the replica where it is most advanced, and the shard is led only if every log's election
// succeeds.

import { fenceMajority } from "./fence_majority.ts";
import type { Stragglers } from "./fence_majority.ts";
import type { StartedLog } from "./leading/leader.ts";
import { EMPTY_LOG } from "./messages.ts";
import type { Leadership, ShardLogName } from "./messages.ts";
import type { ReplicaSetup, ReplicatedShard } from "./replica_setup.ts";
import { neededOf } from "./rules/best_log.ts";
import type { ReplicaSet } from "./rules/check_sender.ts";
import { isGroupLog, LOGS_OF } from "./shard_logs.ts";
import type { ShardLogs } from "./shard_logs.ts";
import { takeLead } from "./reconcile_logs.ts";

/** Why an election was not won. */
export type LostElection = "superseded" | "no_majority";

/**
 * Runs an election among `voters` and starts the generation of `set` in each log. `voters` is empty
 * if this broker also led the previous generation, and so needs no votes.
 * @throws {StorageError} a log of this broker cannot be written
 */
export async function elect(
  { self, askAbout, later }: ReplicaSetup,
  shard: ReplicatedShard,
  logs: ShardLogs,
  set: ReplicaSet,
  voters: readonly string[],
): Promise<StartedLog[] | LostElection> {
  const leadership = { node: self, generation: set.generation };
  const { isUnverified } = logs;
  const { generations } = logs.main.log;
  // Once a majority has voted, wait briefly for the other votes. Do not wait for the previous
  // leader, which is usually the broker that failed.
  const stragglers: Stragglers = { later, except: generations.leader };
  const electFor = async (name: ShardLogName): Promise<StartedLog | LostElection | null> => {
    const ask = askAbout(shard, leadership, name);
    // If there are learners, create the consumer groups' journal even when no voter has one. A
    // learner may hold a stale journal, which it discards only when the leader sends a newer one.
    const isNeeded = name === "group_cursors" && set.learners.length > 0;
    if (!logs.exists(name) && !isNeeded) {
      const own = { ...EMPTY_LOG, node: self, isUnverified };
      const ends = await fenceMajority(own, voters, neededOf(voters.length + 1), ask, stragglers);
      if (typeof ends === "string") return ends === "failed" ? "no_majority" : ends;
      if (ends.every(({ end }) => end === 0) && !logs.exists(name)) return null;
    }
    const replica = logs.all.get(name) ?? await logs.open(name);
    const options = { isUnverified, stragglers, needsRecord: isGroupLog(name) };
    const taken = await takeLead(replica, leadership, voters, ask, options);
    if (taken.kind === "leads") return { name, copy: replica, start: taken.start };
    return taken.kind === "failed" ? "no_majority" : taken.kind;
  };
  const elections = LOGS_OF[shard.kind].map(electFor);
  // Wait for every election, so that no log is still being written when an error propagates.
  await Promise.allSettled(elections);
  const outcomes = await Promise.all(elections);
  if (outcomes.includes("superseded")) return "superseded";
  if (outcomes.includes("no_majority")) return "no_majority";
  await logs.verify();
  const started = outcomes.filter((outcome) => outcome !== null && typeof outcome === "object");
  const isCurrent = started.every(({ copy }) => copy.log.generations.accepts(set.generation, self));
  return isCurrent ? started : "superseded";
}

/**
 * Creates a consumer group log that no voter had at the election, and starts the leader's
 * generation in it.
 * @throws {StorageError}
 */
export async function startGroupLog(
  logs: ShardLogs,
  name: ShardLogName,
  { node, generation }: Leadership,
): Promise<StartedLog> {
  const replica = await logs.open(name);
  await replica.log.generations.accept(generation, node);
  return { name, copy: replica, start: await replica.log.beginGeneration(generation) };
}
