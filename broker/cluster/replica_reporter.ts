// Reports the replication progress of this broker's shards to the control plane
// (spec/replication.md §17). Nothing ever waits for a report. A failed report is rebuilt from the
// current state instead of being resent.

import type { Logger } from "@felix/service";
import type { ReportedShard } from "../replication/mod.ts";
import { shardText } from "./metadata/assignment.ts";
import type { AssignmentKey } from "./metadata/assignment.ts";
import type { ControlPlane } from "./control_plane/control_plane_client.ts";
import { ControlPlaneError } from "./control_plane/control_plane_client.ts";

/** Maximum number of shards in one request. */
const MAX_SHARDS = 256;
/** Pause between two requests, so that a burst of changes is sent together. */
const PAUSE_MS = 100;
const TIMEOUT_MS = 5000;
/** Sizes are reported in steps, so that not every write to a journal changes the report. */
const SIZE_STEP_BYTES = 1024 * 1024;

export interface Reported {
  /** The reports of every shard that this broker leads. */
  reports(): ReportedShard[];
  /** The reports that may have changed since the last call, possibly with duplicates. */
  takeReports(): ReportedShard[];
}

export interface ReplicaReporterOptions {
  readonly node: string;
  readonly controlPlane: ControlPlane;
  readonly reported: Reported;
  /** Milliseconds between two full reports, unless the expiry timeout needs them sooner. */
  readonly tickMs: number;
  /** The control plane's expiry timeout. It considers a report stale after about twice that. */
  readonly expiryTimeoutMs: () => number;
  readonly log: Logger;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  /** Resolves after `ms`, or at once when `signal` is aborted. */
  readonly sleep: (ms: number, signal: AbortSignal) => Promise<void>;
}

/** The status of one shard, in the request's format. */
interface ShardStatus extends AssignmentKey {
  readonly generation: number;
  readonly caught_up: readonly string[];
  readonly replica_offsets: readonly {
    readonly node_id: string;
    readonly durable_offset: number;
  }[];
  readonly drained: boolean;
  readonly leader_offset?: number;
  readonly leader_bytes?: number;
  readonly copy_position?: number;
  readonly halted?: readonly { readonly node_id: string; readonly reason: string }[];
}

interface Pending {
  readonly status: ShardStatus;
  /** The part of the status whose changes are sent at once. */
  readonly urgent: string;
}

interface Sent {
  readonly text: string;
  readonly urgent: string;
  readonly atMs: number;
}

export class ReplicaReporter {
  readonly #options: ReplicaReporterOptions;
  /** The last report that was sent, by shard. */
  #sent = new Map<string, Sent>();
  #waking = new AbortController();
  #isUnreachable = false;

  constructor(options: ReplicaReporterOptions) {
    this.#options = options;
  }

  /**
   * Interval for resending an unchanged report, short enough that one failed request does not make
   * the report stale.
   */
  get #repeatMs(): number {
    return this.#options.expiryTimeoutMs() * 2 / 3;
  }

  /** Checks for urgent changes now. */
  wake(): void {
    this.#waking.abort();
  }

  async run(signal: AbortSignal): Promise<void> {
    const { nowMs, sleep } = this.#options;
    const nextTick = () => nowMs() + Math.min(this.#options.tickMs, this.#repeatMs);
    for (let tick = nextTick(); !signal.aborted;) {
      await sleep(Math.max(0, tick - nowMs()), AbortSignal.any([signal, this.#waking.signal]));
      this.#waking = new AbortController();
      if (nowMs() < tick) await this.reportUrgent(signal);
      else {
        await this.reportAll(signal);
        tick = nextTick();
      }
      await sleep(PAUSE_MS, signal);
    }
  }

  /**
   * Reports only the changes that the control plane acts on at once: a new leadership, a halted
   * follower, a drained shard, a joining replica that has caught up.
   */
  async reportUrgent(signal: AbortSignal): Promise<void> {
    const changed = byName(this.#options.reported.takeReports());
    const due = [...changed].filter(([name, { urgent }]) =>
      this.#sent.get(name)?.urgent !== urgent
    );
    await this.#send(due.map(([, pending]) => pending), signal);
  }

  /** Sends every changed report, and unchanged ones that are due for repetition. */
  async reportAll(signal: AbortSignal): Promise<void> {
    const { reported, nowMs } = this.#options;
    reported.takeReports();
    const all = byName(reported.reports());
    // Forget shards that are no longer led here, so that a new leadership is reported in full.
    this.#sent = new Map([...this.#sent].filter(([name]) => all.has(name)));
    const due = [...all].filter(([name, { status }]) => {
      const sent = this.#sent.get(name);
      // Always resend a status without `leader_offset`, which means "this broker cannot lead the
      // shard". The broker's registration clears that status at the control plane, and may arrive
      // after it.
      if (status.leader_offset === undefined) return true;
      return sent?.text !== JSON.stringify(status) || nowMs() - sent.atMs >= this.#repeatMs;
    });
    await this.#send(due.map(([, pending]) => pending), signal);
  }

  async #send(all: readonly Pending[], signal: AbortSignal): Promise<void> {
    const { node, controlPlane, log, nowMs } = this.#options;
    const path = `/v1/nodes/${encodeURIComponent(node)}/replica-status`;
    for (let at = 0; at < all.length && !signal.aborted; at += MAX_SHARDS) {
      const batch = all.slice(at, at + MAX_SHARDS);
      const shards = batch.map(({ status }) => status);
      try {
        await controlPlane.ask("POST", path, { body: { shards }, timeoutMs: TIMEOUT_MS, signal });
      } catch (error) {
        if (!(error instanceof ControlPlaneError)) throw error;
        // 409: some reports were superseded by a newer assignment, which this broker will receive.
        if (error.status !== 409) {
          if (!this.#isUnreachable && !signal.aborted) {
            log.warn("replica status cannot be reported", { error });
          }
          this.#isUnreachable = true;
          return;
        }
      }
      this.#isUnreachable = false;
      for (const { status, urgent } of batch) {
        const text = JSON.stringify(status);
        this.#sent.set(shardText(status), { text, urgent, atMs: nowMs() });
      }
    }
  }
}

function byName(reports: readonly ReportedShard[]): Map<string, Pending> {
  return new Map(reports.map((reported) => {
    const { generation, isDrained, halted, isAwaited, caughtUp } = reported.report;
    const urgent = JSON.stringify([generation, isDrained, halted, isAwaited && caughtUp]);
    const status = statusOf(reported);
    return [shardText(status), { status, urgent }];
  }));
}

function roundUp(bytes: number): number {
  return Math.ceil(bytes / SIZE_STEP_BYTES) * SIZE_STEP_BYTES;
}

function statusOf({ kind, report }: ReportedShard): ShardStatus {
  const { shard: { tenant, namespace, name, shard }, leaderOffset, leaderBytes, halted } = report;
  return {
    tenant_id: tenant,
    namespace,
    stream: name,
    shard,
    kind,
    generation: report.generation,
    caught_up: report.caughtUp,
    replica_offsets: Object.entries(report.offsets).map(([node_id, durable_offset]) => ({
      node_id,
      durable_offset,
    })),
    drained: report.isDrained,
    ...(leaderOffset === null ? {} : { leader_offset: leaderOffset }),
    ...(leaderBytes === undefined ? {} : { leader_bytes: roundUp(leaderBytes) }),
    ...(report.copyPosition === undefined ? {} : { copy_position: report.copyPosition }),
    ...(halted.length === 0
      ? {}
      : { halted: halted.map(({ node: node_id, reason }) => ({ node_id, reason })) }),
  };
}
