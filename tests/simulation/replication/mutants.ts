// Replication safeguards, each as the source change that removes it. A mutant that survives shows a
// gap in the simulation.

import type { Mutant } from "../mutant.ts";

/** Mutants that the simulation must detect. */
export const MUTANTS: readonly Mutant[] = [
  {
    name: "a leader opens without a majority's promise",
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
    name: "the longest log is taken, whoever wrote it",
    file: "rules/best_log.ts",
    from: "newest > others || newest === others && one.end > other.end",
    to: "newest >= 0 && others >= 0 && one.end > other.end",
    profile: "rivals",
  },
  {
    name: "what an older generation wrote is counted by itself",
    file: "rules/high_watermark.ts",
    from: "held <= start ? 0 : held",
    to: "held",
    profile: null,
  },
  {
    name: "one copy less than a majority will do",
    file: "rules/high_watermark.ts",
    from: "return Math.floor(voters / 2) + 1;",
    to: "return Math.max(1, Math.floor(voters / 2));",
    profile: "power",
  },
  {
    name: "records of older generations are not compared",
    file: "rules/check_batch.ts",
    from: "newest < generation && compared < tail && first > compared",
    to: "compared < 0 && first > compared",
    profile: "rivals",
  },
  {
    name: "records are labelled with the newest generation alone",
    file: "replica_log.ts",
    from: "epochs.filter(({ start }) => start < end)",
    to: "epochs.slice(-1).map((epoch) => ({ ...epoch, start: at }))",
    profile: null,
  },
  {
    name: "a leader counts what its own device may lose",
    file: "leading/log_shipper.ts",
    from: "log.isSynced ? log.durable : log.tail",
    to: "log.tail",
    profile: "flicker",
  },
  {
    name: "a leader goes on at its generation after a power loss",
    file: "replica.ts",
    from: "const led = accepted > 0 || leader !== null ? accepted : -1;",
    to: "const led = -1;",
    profile: "flicker",
  },
  {
    name: "a leader goes on though it has promised to obey another",
    file: "replica.ts",
    from: "if (sender.generation > (this.leader?.set ?? this.set).generation) this.#stepDown();",
    to: "",
    profile: null,
  },
  {
    name: "a follower answers for its whole log",
    file: "replica_log.ts",
    from: `return { kind: "stored", durable: end };`,
    to: `return { kind: "stored", durable: log.tail };`,
    profile: null,
  },
  {
    name: "two leaders of one generation are obeyed",
    file: "replica_log.ts",
    from: "await generations.accept(from.generation, from.node);",
    to: "await generations.accept(from.generation);",
    profile: null,
  },
  {
    name: "retention does not wait for the commit",
    file: "replica.ts",
    from: "hold(isQuorum && followers.length > 0)",
    to: "hold(isQuorum && followers.length > 99)",
    profile: "retention",
  },
  {
    name: "a leader takes its own word that it leads",
    file: "leading/leader.ts",
    from: "promises: majorityOf(voters.length + 1), logs: 0",
    to: "promises: majorityOf(voters.length - 2), logs: 0",
    profile: "partition",
  },
  {
    name: "a copy goes on behind what its leader has no more",
    file: "replica_log.ts",
    from: "base <= log.tail && isKnown",
    to: "base <= log.tail",
    profile: "retention",
  },
];
