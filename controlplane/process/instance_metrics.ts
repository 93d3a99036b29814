// Prometheus metrics of one instance (spec/controlplane.md §14). None is labelled by node, tenant
// or stream.

import { Counts, gauge, labelled, MetricsPage, samples } from "@felix/service";
import type { CertificateWatch, Family } from "@felix/service";
import type { AuditEvent } from "../api/audit_event.ts";
import type { BootstrapAttempt } from "../api/bootstrap_app.ts";
import type { PlacementCounters } from "../leader/shard_placement.ts";
import type { TokenEvents } from "../auth/token_state.ts";
import type { ClusterFigures } from "../status/cluster_status.ts";
import { SEVERITIES } from "../status/finding.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import type { ChangeCounts } from "./change_counts.ts";

/** Sources that are read at scrape time. */
export interface InstanceReadings {
  readonly store: MetadataStore;
  readonly placement: PlacementCounters;
  readonly certificates: CertificateWatch;
  readonly figures: () => ClusterFigures;
  readonly isReady: () => boolean;
  /** How far the wall clock is ahead of the cluster; absent: 0. */
  readonly clockOffsetMs?: () => number;
}

/** An instance's counters and their Prometheus rendering. */
export class InstanceMetrics {
  readonly #families: Family[] = [];
  readonly #store: MetadataStore;
  readonly #requests = this.#counts<"status">(
    "felix_controlplane_requests_total",
    "API responses",
  );
  readonly #events = this.#counts<"event" | "outcome">(
    "felix_controlplane_events_total",
    "Events of the audit log",
  );
  readonly #refusals = this.#counts<"reason">(
    "felix_controlplane_auth_rejected_total",
    "Requests rejected by authentication or authorization",
  );
  readonly #attempts = this.#counts<"outcome" | "reason">(
    "felix_bootstrap_attempts_total",
    "Attempts to initialize a tenant",
  );
  readonly #failures = this.#counts<"task">(
    "felix_leader_failures_total",
    "Failed runs of the leader's background tasks",
  );
  /** Counts requests cancelled by a shutdown. */
  readonly cut = this.#counter("felix_drain_forced_total", "Requests cancelled by a shutdown");
  readonly tokens: TokenEvents = this.#tokenCounts();
  readonly changes: ChangeCounts = this.#changeCounts();

  constructor(readings: InstanceReadings) {
    this.#store = readings.store;
    this.#families.push(...stateFamilies(readings), ...shardFamilies(readings));
    this.#families.push(gauge(
      "felix_clock_offset_seconds",
      "How far the wall clock is ahead of the cluster; 0 within 5 seconds",
      () => (readings.clockOffsetMs?.() ?? 0) / 1000,
    ));
  }

  answered(status: number): void {
    this.#requests.add({ status });
  }

  audited({ event, outcome, reason = "other" }: AuditEvent): void {
    this.#events.add({ event, outcome });
    if (event === "auth.refused") this.#refusals.add({ reason });
  }

  attempted(...[outcome, reason]: BootstrapAttempt): void {
    this.#attempts.add({ outcome, reason });
  }

  failed(task: string): void {
    this.#failures.add({ task });
  }

  #tokenCounts(): TokenEvents {
    const name = (what: string) => `felix_refresh_tokens_${what}_total`;
    const issued = this.#counts<"via">(name("issued"), "Refresh tokens issued");
    const replayed = this.#counter(
      "felix_refresh_token_replays_total",
      "Refresh tokens that were reused: stolen, or a response was lost",
    );
    const badSecret = this.#counter(
      "felix_refresh_token_bad_secret_total",
      "Refresh tokens with a wrong secret",
    );
    return {
      issued: (via) => issued.add({ via }),
      replayed: () => replayed(1),
      badSecret: () => badSecret(1),
      revoked: this.#counter(name("revoked"), "Refresh tokens that were revoked"),
    };
  }

  #changeCounts(): ChangeCounts {
    const of = (kind: string) =>
      this.#counts<"op">(`felix_${kind}_changes_total`, `Changes: ${kind.replace("_", " ")}`);
    const changes = {
      stream: of("stream"),
      cache: of("cache"),
      node: of("node"),
      shard_assignment: of("shard_assignment"),
    };
    const registrations = this.#counts<"outcome">(
      "felix_node_registrations_total",
      "Brokers that registered",
    );
    const transitions = this.#counts<"from" | "to">(
      "felix_node_transitions_total",
      "Broker lifecycle transitions; down: its heartbeats timed out",
    );
    return {
      changed: (kind, op) => changes[kind].add({ op }),
      registered: (outcome) => registrations.add({ outcome }),
      moved: (from, to) => transitions.add({ from, to }),
    };
  }

  /** Renders all metrics, including Raft's, in Prometheus format. */
  async render(): Promise<string> {
    return await new MetricsPage(this.#families).render() + this.#store.metrics;
  }

  #counts<Label extends string>(name: string, help: string): Counts<Label> {
    const counts = new Counts<Label>();
    this.#families.push(samples(name, help, () => counts.samples));
    return counts;
  }

  /** An unlabelled counter, exported as 0 from the start. */
  #counter(name: string, help: string): (times: number) => void {
    const counts = this.#counts<never>(name, help);
    counts.add({}, 0);
    return (times) => counts.add({}, times);
  }
}

/** Exports a gauge twice: under its legacy name, which ends in `_total`, and without it. */
function renamed(name: string, help: string, read: () => number): Family[] {
  return [gauge(name, help, read), gauge(name.replace(/_total$/, ""), help, read)];
}

function stateFamilies({ store, isReady, certificates }: InstanceReadings): Family[] {
  return [
    gauge("felix_ready_state", "1 while ready", () => Number(isReady())),
    certificates.family,
    ...renamed("felix_tenants_total", "Tenants", () => store.state.tenants.size),
    ...renamed("felix_streams_total", "Streams", () => store.state.streams.size),
    ...renamed("felix_caches_total", "Caches", () => store.state.caches.size),
    samples("felix_node_count", "Brokers by lifecycle state", () => {
      const nodes = new Counts<"lifecycle" | "region">();
      for (const { spec: { region }, status: { lifecycle } } of store.state.nodes.values()) {
        nodes.add({ lifecycle, region });
      }
      return nodes.samples;
    }, "gauge"),
  ];
}

function shardFamilies({ store, placement, figures }: InstanceReadings): Family[] {
  const late = "felix_shard_assignment_write_conflicts_total";
  const fenced = "felix_placement_writes_fenced_total";
  const takeovers = "felix_placement_lease_takeovers_total";
  const lease = "felix_placement_lease_held";
  const under = "felix_shards_under_replicated";
  const steps = (name: string) =>
    labelled(
      name,
      "Assignments written by this instance, by kind of change",
      "step",
      () => Object.entries(placement.steps),
      "gauge",
    );
  // Export 0 unless this instance leads: a former leader's last plan is out of date.
  const ofLeader = (name: "unplaceable" | "waiting") => () => store.leads ? placement[name] : 0;
  // The cluster's figures, computed once per scrape by the first metric that needs them.
  let now: ClusterFigures;
  return [
    gauge(
      "felix_shard_assignments",
      "Shards assigned to a broker",
      () => store.state.assignments.size,
    ),
    ...renamed(
      "felix_shards_placed_total",
      "Assignments written by this instance",
      () => placement.written,
    ),
    gauge("felix_shards_unplaceable", "Shards that cannot be placed", ofLeader("unplaceable")),
    gauge("felix_shard_moves_waiting", "Shards that wait to be moved", ofLeader("waiting")),
    ...renamed(late, "Assignment writes rejected as stale", () => placement.conflicts),
    ...renamed(fenced, "Placement writes fenced by another instance", () => placement.fenced),
    ...renamed(
      takeovers,
      "Times that this instance took over shard placement",
      () => placement.takeovers,
    ),
    gauge(lease, "1 while this instance places shards", () => Number(store.leads)),
    gauge(
      under,
      "Under-replicated shards",
      () => (now = figures()).underReplicated,
    ),
    gauge("felix_shard_replicas_missing", "Missing replicas", () => now.missing),
    gauge("felix_shard_replicas_halted", "Replicas whose replication has halted", () => now.halted),
    samples("felix_cluster_findings", "Findings of `felix cluster status`, on the leader", () => {
      const found = new Counts<"code" | "severity">();
      for (const [code, severity] of Object.entries(SEVERITIES)) found.add({ code, severity }, 0);
      for (const { code, severity } of now.findings) found.add({ code, severity });
      return found.samples;
    }, "gauge"),
    gauge(
      "felix_backup_age_seconds",
      "Time since the last complete backup began, on the leader; 0 if there has been none",
      () => (now.backupAgeMs ?? 0) / 1000,
    ),
    steps("felix_shard_move_steps_total"),
    steps("felix_shard_move_steps"),
  ];
}
