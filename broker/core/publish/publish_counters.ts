// What the publish pipeline counts (spec/operations.md §9.1): plain numbers, incremented in place.
// Tenants beyond a limit share one label, which bounds cardinality.

/** Maximum number of publishes in one append. */
export const MAX_APPEND_JOBS = 64;
/** The metric label shared by all tenants beyond the cardinality limit. */
export const OVERFLOW_TENANT = "_overflow";

/** Counts of one tenant's publishes that were refused or dropped for lack of capacity. */
export interface QueueFullRow {
  /** Publishes that expected an ack and were answered with `overloaded`. */
  refused: number;
  /** Fire-and-forget publishes that were dropped. */
  dropped: number;
}

/** The pipeline's counters. */
export class PublishCounters {
  /** Fire-and-forget publishes that were dropped for lack of capacity. */
  ingressDropped = 0;
  /** Publishes that expected an ack and were refused for lack of capacity. */
  ingressRejected = 0;
  /** Publishes that had to wait for capacity. */
  ingressWaited = 0;
  queueFull = 0;
  /** Times that the process's byte budget was exhausted. */
  bytesFull = 0;
  /** Times that a connection's byte budget was exhausted. */
  connBytesFull = 0;
  /** Publishes that were still waiting for capacity when their connection ended. */
  backpressureCancelled = 0;
  /** Exceptions in appends or outcome callbacks that the publish pipeline caught and survived. */
  workerRestarts = 0;
  /** Histogram of appends, indexed by the number of publishes that each combined (1 to 64). */
  readonly claimJobs: Float64Array = new Float64Array(MAX_APPEND_JOBS + 1);
  /** `felix_tenant_publish_queue_full_total` by tenant. */
  readonly tenantQueueFull: Map<string, QueueFullRow> = new Map();
  readonly #maxTenants: number;

  /** `maxTenants`: how many tenants are counted separately; the rest share one label. */
  constructor(maxTenants = 100) {
    this.#maxTenants = maxTenants;
  }

  /** Counts one publish that was refused or shed for lack of capacity. */
  full(tenant: string, acked: boolean): void {
    const row = this.#row(tenant);
    if (acked) {
      this.ingressRejected++;
      row.refused++;
    } else {
      this.ingressDropped++;
      row.dropped++;
    }
  }

  #row(tenant: string): QueueFullRow {
    const known = this.tenantQueueFull.get(tenant);
    if (known !== undefined) return known;
    const shared = this.tenantQueueFull.size >= this.#maxTenants;
    const label = shared ? OVERFLOW_TENANT : tenant;
    let row = this.tenantQueueFull.get(label);
    if (row === undefined) {
      row = { refused: 0, dropped: 0 };
      this.tenantQueueFull.set(label, row);
    }
    return row;
  }
}
