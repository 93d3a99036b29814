// Tracks each tenant's and principal's quota usage on one broker (spec/semantics.md §10). A broker
// without quotas has no `Quotas` object and a client without limits no `ClientQuota`, so their
// requests cost one null check. Nothing is stored for a principal without current usage.

import { LogGate } from "@felix/service";
import type { Logger } from "@felix/service";
import type { Grants } from "../../auth/grants.ts";
import type { Catalog } from "../../catalog/catalog.ts";
import type { BrokerSettings } from "../../config/settings.ts";
import { QuotaPolicy } from "../../config/table_quotas.ts";
import { GroupCensus, RateTable, Tally } from "../../core/mod.ts";
import type { StreamShard } from "../../core/mod.ts";
import type { BrokerMetrics } from "../../metrics/counters.ts";
import { ClientQuota } from "./client_quota.ts";
import type { QuotaLedger } from "./client_quota.ts";
import { groupId, storedBytes, storedGroups } from "./usage.ts";

/** Maximum number of tenants, and of principals, whose write rates are tracked. */
const MAX_RATE_KEYS = 100_000;
/**
 * Cap on a tenant's rate debt, as in upstream Felix: one large batch must not lock out a whole
 * tenant for long.
 */
const MAX_TENANT_DEBT_MS = 5000;

/** The parts of a broker that quotas depend on. */
export interface QuotaHost {
  readonly settings: BrokerSettings;
  readonly catalog: Catalog;
  readonly metrics: BrokerMetrics;
  readonly log: Logger;
}

export class Quotas {
  /** The id and tenant of every Kafka group that this broker coordinates. */
  kafkaGroups: () => Iterable<readonly [string, string]> = () => [];
  readonly #catalog: Catalog;
  readonly #policy: QuotaPolicy;
  readonly #ledger: QuotaLedger;
  readonly #clients = new WeakMap<Grants, ClientQuota | null>();
  readonly #sleepers = new Set<() => void>();
  #isClosed = false;

  /** Creates the quotas that the settings define; `null` if none. `nowMs` is monotonic. */
  static create(host: QuotaHost, nowMs: () => number): Quotas | null {
    const policy = new QuotaPolicy(host.settings.quotas);
    return policy.limitsAnyone() ? new Quotas(host, policy, nowMs) : null;
  }

  private constructor(host: QuotaHost, policy: QuotaPolicy, nowMs: () => number) {
    this.#catalog = host.catalog;
    this.#policy = policy;
    this.#ledger = {
      nowMs,
      log: host.log,
      logGate: new LogGate(),
      counters: host.metrics.tenants,
      rates: {
        tenant: new RateTable(MAX_RATE_KEYS, MAX_TENANT_DEBT_MS),
        principal: new RateTable(MAX_RATE_KEYS, Infinity),
      },
      maxConnections: { tenant: new Tally(), principal: new Tally() },
      maxSubscriptions: { tenant: new Tally(), principal: new Tally() },
      groups: new GroupCensus(),
      storedBytes: new Tally(),
    };
    this.sweep();
  }

  /** The quota of a token's principal; `null`: it has no limits, and neither has its tenant. */
  of(grants: Grants): ClientQuota | null {
    let quota = this.#clients.get(grants);
    if (quota === undefined) {
      const limits = this.#policy.of(grants.tenant, grants.subject);
      quota = limits && new ClientQuota(this.#ledger, grants, limits);
      this.#clients.set(grants, quota);
    }
    return quota;
  }

  /** Notes that a group was deleted on a shard, so that the next sweep can release its quota. */
  groupDeleted(shard: StreamShard, name: string): void {
    this.#ledger.groups.deleted(groupId(shard, name));
  }

  /** Measures stored bytes and groups, and drops expired rate entries. Call it every second. */
  sweep(): void {
    const ledger = this.#ledger;
    const nowMs = ledger.nowMs();
    ledger.rates.tenant.sweep(nowMs);
    ledger.rates.principal.sweep(nowMs);
    if (this.#policy.limitsAnyone("maxGroups")) {
      const stored = storedGroups(this.#catalog);
      for (const [id, tenant] of this.kafkaGroups()) stored.set(id, tenant);
      ledger.groups.reconcile(stored, nowMs);
    }
    if (this.#policy.limitsAnyone("maxStoredBytes")) {
      ledger.storedBytes = storedBytes(this.#catalog);
      ledger.counters.setStoredBytes(ledger.storedBytes.entries());
    }
  }

  /** Waits for `ms`, or until the broker closes. Resolves to whether the broker is still open. */
  sleep(ms: number): Promise<boolean> {
    if (this.#isClosed) return Promise.resolve(false);
    return new Promise((resolve) => {
      const wake = (): void => {
        clearTimeout(timer);
        this.#sleepers.delete(wake);
        resolve(!this.#isClosed);
      };
      const timer = setTimeout(wake, ms);
      this.#sleepers.add(wake);
    });
  }

  /** Ends every `sleep`. */
  close(): void {
    this.#isClosed = true;
    for (const wake of this.#sleepers) wake();
  }
}
