// The quota checks for one principal and its tenant (spec/semantics.md §10). Rules: a request is
// charged to both or to neither; every refusal names its setting, and is counted and logged.

import type { LogGate, Logger } from "@felix/service";
import type { Grants } from "../../auth/grants.ts";
import { LIMITS } from "../../config/table_quotas.ts";
import type { QuotaLimits, QuotaScope } from "../../config/table_quotas.ts";
import type { GroupCensus, RateTable, ShardGroups, StreamShard, Tally } from "../../core/mod.ts";
import type { TenantCounters, TenantRow } from "../../metrics/tenant_counters.ts";
import { overQuota } from "../refusal.ts";
import type { Refusal } from "../refusal.ts";
import { groupId } from "./usage.ts";

type ByScope<Value> = Readonly<Record<QuotaScope, Value>>;
type Held = "maxConnections" | "maxSubscriptions";
type Limit = Exclude<keyof QuotaLimits["tenant"], "publishBurstMs">;

/** The usage of all clients of a broker. */
export interface QuotaLedger extends Readonly<Record<Held, ByScope<Tally>>> {
  readonly nowMs: () => number;
  readonly log: Logger;
  readonly logGate: LogGate;
  readonly counters: TenantCounters;
  readonly rates: ByScope<RateTable>;
  readonly groups: GroupCensus;
  /** Stored bytes by tenant: the last measurement, plus the writes admitted since. */
  storedBytes: Tally;
}

const SCOPES = ["principal", "tenant"] as const;

/**
 * Cap on the minimum retry delay that a throttled client receives. That minimum is a tenth of the
 * burst duration, so that the client is refused less often.
 */
const PAUSE_MS = 100;

const UNITS: Readonly<Record<Limit, string>> = {
  publishMsgsPerSec: "messages per second",
  publishBytesPerSec: "bytes per second",
  maxConnections: "connections",
  maxSubscriptions: "subscriptions",
  maxGroups: "consumer groups",
  maxStoredBytes: "stored bytes",
};

/** The quotas of one principal. A check returns `null` when it admits the request. */
export class ClientQuota {
  /** The keys of this tenant and this principal in the quota usage tables. */
  readonly keys: ByScope<string>;
  readonly #ledger: QuotaLedger;
  readonly #subject: string;
  readonly #limits: QuotaLimits;
  readonly #row: TenantRow;

  constructor(ledger: QuotaLedger, { tenant, subject }: Grants, limits: QuotaLimits) {
    this.keys = { tenant, principal: JSON.stringify([tenant, subject]) };
    this.#ledger = ledger;
    this.#subject = subject;
    this.#limits = limits;
    this.#row = ledger.counters.row(tenant);
  }

  /** Milliseconds until the rate limits admit a write; 0 if they do already. */
  get waitMs(): number {
    const { rates, nowMs } = this.#ledger;
    const waitOf = (scope: QuotaScope): number =>
      rates[scope].excess(this.keys[scope], this.#limits[scope], nowMs())?.waitMs ?? 0;
    return Math.max(waitOf("principal"), waitOf("tenant"));
  }

  /** Charges a write to the rates and, if it goes to this broker's disk, to the stored bytes. */
  write(messages: number, bytes: number, isStoredHere: boolean, isAcked = true): Refusal | null {
    const { rates } = this.#ledger;
    const nowMs = this.#ledger.nowMs();
    const refusal = this.#overRate(nowMs) ?? (isStoredHere ? this.#store(bytes) : null);
    if (refusal !== null) return this.#throttled(refusal, isAcked);
    for (const scope of SCOPES) {
      rates[scope].charge(this.keys[scope], this.#limits[scope], messages, bytes, nowMs);
    }
    return null;
  }

  /**
   * Counts a forwarded write against the storage quota. The forwarding broker has already counted
   * it against the rate limits.
   */
  writeForwarded(bytes: number, isAcked = true): Refusal | null {
    const refusal = this.#store(bytes);
    return refusal && this.#throttled(refusal, isAcked);
  }

  /** Counts a publish that was delayed by a rate limit. */
  countDelay(): void {
    this.#row.throttled.delayed++;
  }

  /** Whether the quota of connections or subscriptions (`held`) is used up. */
  isFull(held: Held): boolean {
    return this.#fullScope(this.#ledger[held], held, SCOPES) !== undefined;
  }

  /** Counts a connection or subscription against the quotas of `scopes`, until `release`. */
  take(held: Held, scopes: readonly QuotaScope[] = SCOPES): Refusal | null {
    const tallies = this.#ledger[held];
    const full = this.#fullScope(tallies, held, scopes);
    if (full !== undefined) return this.#refuse(full, held);
    for (const scope of scopes) tallies[scope].add(this.keys[scope], 1);
    return null;
  }

  /** Releases a connection or subscription that `take` counted. */
  release(held: Held, scopes: readonly QuotaScope[] = SCOPES): void {
    for (const scope of scopes) this.#ledger[held][scope].add(this.keys[scope], -1);
  }

  /** Checks the group quota for a request that creates the group `name` if it does not exist. */
  useGroup(shard: StreamShard, ofShard: ShardGroups, name: string): Refusal | null {
    if (this.#limits.tenant.maxGroups === 0 && this.#limits.principal.maxGroups === 0) return null;
    return this.countGroup(groupId(shard, name), () => ofShard.names().has(name));
  }

  /** Like `useGroup`, for any group with an `id` that is unique across tenants. */
  countGroup(id: string, exists: () => boolean): Refusal | null {
    if (this.#limits.tenant.maxGroups === 0 && this.#limits.principal.maxGroups === 0) return null;
    const { groups } = this.#ledger;
    const nowMs = this.#ledger.nowMs();
    if (groups.use(id, nowMs)) return null;
    // Enforce the limit only for a new group. An existing one may be uncounted because its shard
    // has just moved to this broker.
    const isNew = !exists();
    const tallies = { tenant: groups.tenants, principal: groups.creators };
    const full = isNew ? this.#fullScope(tallies, "maxGroups", SCOPES) : undefined;
    if (full !== undefined) return this.#refuse(full, "maxGroups");
    groups.add(id, this.keys.tenant, isNew ? this.keys.principal : null, nowMs);
    return null;
  }

  #fullScope(
    tallies: ByScope<Tally>,
    limit: Held | "maxGroups",
    scopes: readonly QuotaScope[],
  ): QuotaScope | undefined {
    return scopes.find((each) => tallies[each].isAt(this.keys[each], this.#limits[each][limit]));
  }

  #overRate(nowMs: number): Refusal | null {
    const { rates } = this.#ledger;
    const own = rates.principal.excess(this.keys.principal, this.#limits.principal, nowMs);
    const shared = rates.tenant.excess(this.keys.tenant, this.#limits.tenant, nowMs);
    const isShared = shared !== null && shared.waitMs > (own?.waitMs ?? 0);
    const [scope, excess] = isShared ? ["tenant", shared] as const : ["principal", own] as const;
    if (excess === null) return null;
    const pauseMs = Math.min(PAUSE_MS, Math.floor(this.#limits[scope].publishBurstMs / 10));
    return this.#refuse(scope, excess.limit, Math.max(excess.waitMs, pauseMs));
  }

  #store(bytes: number): Refusal | null {
    const { maxStoredBytes } = this.#limits.tenant;
    if (maxStoredBytes === 0) return null;
    const { storedBytes } = this.#ledger;
    if (storedBytes.isAt(this.keys.tenant, maxStoredBytes)) {
      return this.#refuse("tenant", "maxStoredBytes");
    }
    storedBytes.add(this.keys.tenant, bytes);
    return null;
  }

  #throttled(refusal: Refusal, isAcked: boolean): Refusal {
    this.#row.throttled[isAcked ? "refused" : "dropped"]++;
    return refusal;
  }

  #refuse(scope: QuotaScope, limit: Limit, waitMs?: number): Refusal {
    // The casts are safe: only a tenant has `maxStoredBytes`, and only a tenant is refused for it.
    const { name: setting, key } = (LIMITS[scope] as typeof LIMITS.tenant)[limit];
    const value = (this.#limits[scope] as QuotaLimits["tenant"])[limit];
    const { quotaRefusals } = this.#row;
    quotaRefusals.set(key!, (quotaRefusals.get(key!) ?? 0) + 1);
    const { log, logGate, nowMs } = this.#ledger;
    if (logGate.open(nowMs())) {
      const who = { tenant: this.keys.tenant, principal: this.#subject };
      const refused = logGate.takeSuppressed() + 1;
      log.warn("quota exceeded", { ...who, setting, limit: value, refused });
    }
    return overQuota(
      `quota exceeded: the ${scope} is limited to ${value} ${UNITS[limit]} (${setting})`,
      waitMs,
    );
  }
}
