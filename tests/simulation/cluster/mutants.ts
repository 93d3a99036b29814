// Mutants for the cluster simulation: each removes one safeguard from the sources, and names the
// scenario that must then fail.

import type { Mutant } from "../mutant.ts";

/** The source changes that each remove one safeguard. Paths are relative to `broker/`. */
export const MUTANTS: readonly Mutant[] = [
  // Safeguards of leadership and its handover.
  {
    name: "a broker that shuts down hands over while it still accepts writes",
    file: "process/cluster/cluster_node.ts",
    from: "await this.#peers?.replicas?.quiesce();",
    to: "",
    profile: "lagging followers",
  },
  {
    name: "a cache write that appends nothing does not confirm leadership",
    file: "core/cache/replicated_cache.ts",
    from: "return hasAppended(result) ?",
    to: "return true ?",
    profile: "a deposed leader",
  },
  {
    name: "a repeated job add does not confirm leadership",
    file: "replication/leading/leader.ts",
    from: "main.waiters.watermark > mainTail",
    to: "main.waiters.watermark >= mainTail",
    profile: "a deposed leader",
  },
  {
    name: "a sequence refusal does not confirm leadership",
    file: "core/publish/sequence_check.ts",
    from: "!log.isQuorum",
    to: "true",
    profile: "a deposed leader",
  },
  {
    name: "a former leader forwards the publishes after one that it has redirected",
    file: "server/streams/publisher.ts",
    from: "&& head.acked) return OUT_OF_TURN;",
    to: "&& false) return OUT_OF_TURN;",
    profile: "does not overtake one with an id",
  },
  // Safeguards of cache read leases.
  {
    name: "a follower votes for another leader before its lease grant expires",
    file: "replication/replica.ts",
    from: "if (!this.#grants?.blocks(this.shard, sender.node)) return done(fenced);",
    to: "if (true) return done(fenced);",
    profile: "no stale read",
  },
  {
    name: "a candidate ignores the lease that it granted",
    file: "replication/replica.ts",
    from: "this.#hasPeers && this.#grants?.blocks(this.shard, self)",
    to: "false",
    profile: "no stale read",
  },
  {
    name: "a restarted follower forgets the leases that it granted",
    file: "replication/lease_grants.ts",
    from: "this.#unknownUntilMs = nowMs() + GRANT_MS;",
    to: "this.#unknownUntilMs = 0;",
    profile: "no stale read",
  },
  {
    name: "a lease has no margin for clock drift",
    file: "replication/leading/read_lease.ts",
    from: "LEASE_MS = 400;",
    to: "LEASE_MS = 500;",
    profile: "no stale read",
  },
  {
    name: "a lease is measured from the arrival of the grant",
    file: "replication/leading/read_lease.ts",
    from: "this.#sentMs = sentMs;\n        this.#sentWallMs = sentWallMs;",
    to: "this.#sentMs = this.#clocks.nowMs(); this.#sentWallMs = this.#clocks.wallMs();",
    profile: "no stale read",
  },
  // Safeguards of the replication protocol.
  {
    name: "a restarted leader keeps its generation",
    file: "replication/replica.ts",
    from: "Math.max(led, ",
    to: "Math.max(-1, ",
    profile: "a restarted leader",
  },
  // Safeguards for replicating a shard's consumer group logs.
  {
    name: "a new leader does not fetch the most up-to-date group journal",
    file: "replication/election.ts",
    from: "takeLead(replica, leadership, voters,",
    to: "takeLead(replica, leadership, isGroupLog(name) ? [] : voters,",
    profile: "a group keeps progress",
  },
  {
    name: "a consumer group update is acknowledged before a majority has it",
    file: "replication/leading/leader.ts",
    from: "if (this.isQuorum) led.waiters.add(next, done);",
    to: 'if (this.isQuorum && name !== "group_cursors") led.waiters.add(next, done);',
    profile: "an answered seek",
  },
  // Mutants that make an election or a leader trust a damaged or restored replica.
  {
    name: "an unverified replica decides an election",
    file: "replication/fence_majority.ts",
    from: "(isComplete || !isUnverified)",
    to: "true",
    profile: "a restored replica",
  },
  {
    name: "a log's start offset is not checked for lost segments",
    file: "replication/shard_logs.ts",
    from: "store.replicas.checkBase(directory, log.base)",
    to: "",
    profile: "a segment that one cache replica lost",
  },
  // Safeguards of shard placement.
  {
    name: "placement treats the workers of one machine as separate machines",
    file: "../controlplane/placement/fleet.ts",
    from: "const machine = machineOf(node_id);",
    to: "const machine = node_id;",
    profile: "all workers of a machine",
  },
  // Safeguards for Kafka clients.
  {
    name: "a Kafka consumer sees records that only the leader has",
    file: "kafka/partition.ts",
    from: "Math.min(this.shard.eventsEnd, this.log.replicated)",
    to: "this.shard.eventsEnd",
    profile: "only what a majority has",
  },
  {
    name: "a Kafka coordinator returns offsets without confirming its leadership",
    file: "kafka/groups/offset_requests.ts",
    from: "? shard : await shard.confirm()",
    to: "? shard : 0",
    profile: "a deposed coordinator",
  },
  // Safeguards of job queues.
  {
    name: "a new leader does not replay job records that its journal is missing",
    file: "core/queue/jobs/job_ledger.ts",
    from: "if (stamp === null) continue;",
    to: "if (true) continue;",
    profile: "timers and ids",
  },
  {
    name: "a new leader forgets durable claims",
    file: "core/queue/group/group_progress.ts",
    from: "if (claimMs) {",
    to: "if (false) {",
    profile: "limits and key order",
  },
  {
    name: "a new leader forgets the claims of a worker's poll",
    file: "core/queue/group/group_progress.ts",
    from: "this.#restoreBatches(stored);",
    to: "",
    profile: "stays with its worker",
  },
  {
    name: "a claim counts as an attempt before its handler has started",
    file: "core/queue/group/group_tracker.ts",
    from: 'token === undefined ? "started" : phase,',
    to: '"started",',
    profile: "kills its workers",
  },
  {
    name: "a job step's result overwrites that of the previous step",
    file: "core/queue/jobs/job_steps.ts",
    from: "Math.max(sizes.length, PROGRESS_SLOT + 1)",
    to: "PROGRESS_SLOT + 1",
    profile: "steps and children",
  },
  // Safeguards of a handler's replay.
  {
    name: "a stopping worker starts further steps",
    file: "../client/jobs/steps/run_step.ts",
    from: "run.job.isStopping && call.outer === undefined",
    to: "false",
    profile: "generated handlers",
  },
  {
    name: "a failure that the handler went past is not replayed",
    file: "../client/jobs/steps/run_step.ts",
    from: 'store.current(name, "failed")[met] ??',
    to: "",
    profile: "generated handlers",
  },
  {
    name: "a replay ignores the order in which calls finished",
    file: "../client/jobs/steps/call_order.ts",
    from: "other === undefined || state.rank < other.rank",
    to: "other === undefined",
    profile: "generated handlers",
  },
  {
    name: "full job memory counts as a failure of the job",
    file: "../client/jobs/steps/handler_run.ts",
    from: "else if (isBrokerFull(error)) this.#ending ??=",
    to: "else if (false) this.#ending ??=",
    profile: "full job memory",
  },
  {
    name: "a group forgets the jobs that were moved into the journal",
    file: "core/queue/group/group.ts",
    from: "this.policy.settings.keep ? journal.jobs.moved",
    to: "false ? journal.jobs.moved",
    profile: "outlive retention",
  },
];
