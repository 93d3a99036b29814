// Replication safeguards, each as the source change that removes it. A mutant that survives shows a
// gap in the simulation.

import type { Mutant } from "../mutant.ts";

export const MUTANTS: readonly Mutant[] = [
  {
    name: "a leader accepts writes before a majority has accepted its generation",
    file: "reconcile_logs.ts",
    from: "neededOf(voters.length + 1)",
    to: "neededOf(1)",
    profile: "partition",
  },
  {
    name: "a new leader keeps its own log, however short",
    file: "reconcile_logs.ts",
    from: "furthest(logs)",
    to: "own",
    profile: "power",
  },
  {
    name: "the longest log wins an election, regardless of its generation",
    file: "rules/best_log.ts",
    from: "newest > others || (newest === others && one.end > other.end)",
    to: "newest >= 0 && others >= 0 && one.end > other.end",
    profile: "rivals",
  },
  {
    name: "records of older generations are committed by counting replicas",
    file: "rules/high_watermark.ts",
    from: "held <= start ? 0 : held",
    to: "held",
    profile: null,
  },
  {
    name: "a quorum is one replica short of a majority",
    file: "rules/high_watermark.ts",
    from: "return Math.floor(voters / 2) + 1;",
    to: "return Math.max(1, Math.floor(voters / 2));",
    profile: "power",
  },
  {
    name: "a follower does not compare records of older generations with the leader's",
    file: "rules/check_batch.ts",
    from: "newest < generation && compared < tail && first > compared",
    to: "compared < 0 && first > compared",
    profile: "rivals",
  },
  {
    name: "a follower labels all records of a batch with the newest generation",
    file: "replica_log.ts",
    from: "epochs.filter(({ start }) => start < end)",
    to: "epochs.slice(-1).map((epoch) => ({ ...epoch, start: log.tail }))",
    profile: null,
  },
  {
    name: "a leader counts its own records before they are fsynced",
    file: "leading/log_shipper.ts",
    from: "log.isSynced ? log.durable : log.tail",
    to: "log.tail",
    profile: "flicker",
  },
  {
    name: "a leader reuses its generation after a power loss",
    file: "replica.ts",
    from: "const led = accepted > 0 || leader !== null ? accepted : -1;",
    to: "const led = -1;",
    profile: "flicker",
  },
  {
    name: "a leader does not step down when it sees a newer generation",
    file: "replica.ts",
    from: "if (sender.generation > (this.leader?.set ?? this.set).generation) this.#stepDown();",
    to: "",
    profile: null,
  },
  {
    name: "a follower acknowledges records that it has not matched with the leader",
    file: "replica_log.ts",
    from: `done({ kind: "stored", durable: end });`,
    to: `done({ kind: "stored", durable: log.tail });`,
    profile: null,
  },
  {
    name: "a follower accepts two leaders in one generation",
    file: "replica_log.ts",
    from: "await generations.accept(from.generation, from.node);",
    to: "await generations.accept(from.generation);",
    profile: null,
  },
  {
    name: "retention removes uncommitted records",
    file: "replica.ts",
    from: "hold(isQuorum && followers.length > 0)",
    to: "hold(isQuorum && followers.length > 99)",
    profile: "retention",
  },
  {
    name: "a leader confirms its leadership without a majority",
    file: "leading/leader.ts",
    from: "promises: majorityOf(voters.length + 1), logs: 0",
    to: "promises: majorityOf(voters.length - 2), logs: 0",
    profile: "partition",
  },
  {
    name: "a follower keeps unverified records below the leader's start offset",
    file: "replica_log.ts",
    from: "base <= log.tail && isKnown",
    to: "base <= log.tail",
    profile: "retention",
  },
];
