// Findings: the problems that a cluster can have (spec/controlplane.md §7.9). Rule: a code never
// changes its meaning or its severity, because scripts and alerts filter on them.

/**
 * `critical`: something is not served. `warning`: stopping a machine is not safe, or soon will not
 * be. `notice`: nothing has failed.
 */
export type Severity = "critical" | "warning" | "notice";

/** The severity of every code, the most urgent first. */
export const SEVERITIES = {
  shard_needs_operator: "critical",
  shard_unavailable: "critical",
  disk_full: "critical",
  certificate_expired: "critical",
  ca_expired: "critical",
  broker_outdated: "critical",
  member_unreachable: "warning",
  member_joining: "warning",
  broker_down: "warning",
  broker_draining: "warning",
  clock_wrong: "warning",
  clocks_disagree: "warning",
  replica_halted: "warning",
  replica_unreachable: "warning",
  replica_lagging: "warning",
  replicas_unreported: "warning",
  replicas_missing: "warning",
  single_replica: "warning",
  disk_filling: "warning",
  disk_slow: "warning",
  link_slow: "warning",
  certificate_expiring: "warning",
  ca_expiring: "warning",
  restore_unfinished: "warning",
  space_missing: "notice",
  few_machines: "notice",
  few_replicas: "notice",
  leader_consistency: "notice",
  broker_last_resort: "notice",
  broker_unsteady: "notice",
  disk_overloaded: "notice",
  move_dropped: "notice",
  disk_mostly_used: "notice",
  job_memory_low: "notice",
  key_memory_low: "notice",
  compact_stream_large: "notice",
  versions_differ: "notice",
  feature_not_finalized: "notice",
  last_backup: "notice",
} as const satisfies Record<string, Severity>;

export type FindingCode = keyof typeof SEVERITIES;

/** A finding before its severity is added. */
export interface Observation {
  readonly code: FindingCode;
  /** What is wrong, as a sentence without a full stop. */
  readonly problem: string;
  /** What to do about it, as a sentence without a full stop. */
  readonly advice: string;
  readonly command?: string;
  readonly node_id?: string;
  readonly host?: string;
}

/** A problem or notice for the operator. */
export interface Finding extends Observation {
  readonly severity: Severity;
}

/** The smallest group that still has a majority after losing one member. */
export const MIN_REDUNDANT = 3;

/** The host of `host:port`. */
export function hostOf(address: string): string {
  return URL.parse(`https://${address}`)?.hostname ?? address;
}

/** Formats the first three distinct names, and counts the rest. */
export function listed(all: readonly string[]): string {
  const names = [...new Set(all)];
  return names.slice(0, 3).join(", ") + (names.length > 3 ? ` and ${names.length - 3} more` : "");
}
