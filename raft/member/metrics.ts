// A member's metrics in Prometheus text format (spec/raft.md §14). Labels are limited to member ids
// and a few fixed reasons, to keep cardinality low.

import type { Durations, MemberCounters } from "./member_counters.ts";
import type { MemberStatus } from "./status.ts";

/** Values by label set; an unlabelled value uses "". */
type Series = Iterable<readonly [label: string, value: number]>;

export function metricsText(status: MemberStatus, counters: MemberCounters): string {
  const lines: string[] = [];
  const add = (kind: "gauge" | "counter", name: string, help: string, series: Series | number) => {
    const full = `felix_meta_raft_${name}`;
    lines.push(`# HELP ${full} ${help}`, `# TYPE ${full} ${kind}`);
    const values = typeof series === "number" ? [["", series] as const] : series;
    for (const [label, value] of values) lines.push(`${full}${label} ${value}`);
  };
  const addDurations = (name: string, help: string, { count, seconds }: Durations) => {
    const full = `felix_meta_raft_${name}`;
    lines.push(`# HELP ${full} ${help}`, `# TYPE ${full} summary`);
    lines.push(`${full}_sum ${seconds}`, `${full}_count ${count}`);
  };
  add("gauge", "term", "The current term.", status.term);
  add("gauge", "is_leader", "1 while this member leads.", Number(status.role === "leader"));
  add("gauge", "leader_known", "1 while a leader is known.", Number(status.leader !== 0));
  add("gauge", "last_log_index", "Index of the last log entry.", status.lastIndex);
  add("gauge", "commit_index", "Commit index.", status.commit);
  add("gauge", "last_applied_index", "Index of the last applied entry.", status.applied);
  add(
    "gauge",
    "snapshot_index",
    "Index of the last entry in the latest snapshot.",
    status.snapshotIndex,
  );
  add(
    "gauge",
    "vote_withheld",
    "1 until this member has recovered from a lost volume.",
    Number(status.voteWithheld),
  );
  add("gauge", "loop_lag_ms", "Delay of the latest tick.", Math.round(counters.loopLagMs));
  add(
    "gauge",
    "peer_match_lag",
    "Entries that a follower lacks; on the leader only.",
    status.followers.map(({ id, match }) => [`{peer="${id}"}`, status.lastIndex - match]),
  );
  add("counter", "leader_changes_total", "Leader changes.", counters.leaderChanges);
  add("counter", "elections_total", "Elections won.", [[`{outcome="won"}`, counters.electionsWon]]);
  add(
    "counter",
    "forwarded_proposals_total",
    "Writes forwarded to the leader.",
    counters.forwarded,
  );
  add(
    "counter",
    "write_timeouts_total",
    "Requests that failed for lack of a quorum.",
    counters.timeouts,
  );
  add(
    "counter",
    "deduplicated_proposals_total",
    "Duplicate commands that were applied only once.",
    status.repeated,
  );
  add(
    "counter",
    "peer_rejected_total",
    "Rejected requests of peers and operators.",
    Object.entries(counters.peersRefused).map(([reason, count]) => [`{reason="${reason}"}`, count]),
  );
  add(
    "counter",
    "peer_unreachable_total",
    "Failed attempts to reach a member.",
    [...counters.unreachable].map(([id, count]) => [`{peer="${id}"}`, count]),
  );
  add("counter", "entries_written_total", "Entries in the journal.", counters.entriesWritten);
  addDurations("proposal_seconds", "Write latency, from call to response.", counters.writes);
  addDurations("fsync_seconds", "Latency of journal appends, including fsync.", counters.syncs);
  return `${lines.join("\n")}\n`;
}
