// Per-tenant counters with bounded cardinality: the first tenants get their own label and the rest
// share one. Hot paths hold on to their row instead of looking it up per record.

/** Counters of one tenant (spec/operations.md §9.3). */
export interface TenantRow {
  publishedMessages: number;
  publishedBytes: number;
  deliveredMessages: number;
  deliveredBytes: number;
  /** Writes over a quota, by action taken. */
  readonly throttled: Record<"refused" | "dropped" | "delayed", number>;
  /** Requests over a quota, by the file key of its setting. */
  readonly quotaRefusals: Map<string, number>;
  /** Bytes counted towards the storage quota; `null` if not measured. */
  storedBytes: number | null;
}

/** Label of the row shared by tenants beyond the limit. */
export const OVERFLOW_TENANT = "_overflow";

/** One row per tenant, up to `maxTenants`, plus the shared overflow row. */
export class TenantCounters {
  /** Lookups that returned the overflow row. */
  overflowed = 0;
  readonly #rows = new Map<string, TenantRow>();
  readonly #overflow: TenantRow = emptyRow();

  /** `maxTenants` (0 or more) get their own counters; further tenants share one set. */
  constructor(readonly maxTenants: number) {}

  /** The row of `tenant`; look it up once per stream or subscription and keep it. */
  row(tenant: string): TenantRow {
    const known = this.#rows.get(tenant);
    if (known !== undefined) return known;
    if (this.#rows.size >= this.maxTenants) {
      this.overflowed++;
      return this.#overflow;
    }
    const row = emptyRow();
    this.#rows.set(tenant, row);
    return row;
  }

  /** Replaces the stored bytes of all tenants. */
  setStoredBytes(byTenant: Iterable<readonly [string, number]>): void {
    for (const [, row] of this.entries()) row.storedBytes &&= 0;
    for (const [tenant, bytes] of byTenant) {
      const row = this.row(tenant);
      row.storedBytes = (row.storedBytes ?? 0) + bytes;
    }
  }

  /** Every row with its label; the overflow row comes last, and only if it was used. */
  *entries(): IterableIterator<[string, TenantRow]> {
    yield* this.#rows;
    if (this.overflowed > 0) yield [OVERFLOW_TENANT, this.#overflow];
  }
}

function emptyRow(): TenantRow {
  return {
    publishedMessages: 0,
    publishedBytes: 0,
    deliveredMessages: 0,
    deliveredBytes: 0,
    throttled: { refused: 0, dropped: 0, delayed: 0 },
    quotaRefusals: new Map(),
    storedBytes: null,
  };
}
