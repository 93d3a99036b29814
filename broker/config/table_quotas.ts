// The quota settings, and the resulting limits for one client (spec/semantics.md §10). The most
// specific value wins: principal override, tenant override, then the default.

import { bytes, COUNT_OR_ZERO, integer, setting } from "@felix/service";
import type { Kind, Setting, Values } from "@felix/service";

/** Whether a limit applies to a tenant as a whole or to each of its principals. */
export type QuotaScope = "tenant" | "principal";

const SIZE = bytes(0, Number.MAX_SAFE_INTEGER);

function limit(name: string, kind: Kind<number>, what: string): Setting<number> {
  const summary = `${what} on one broker; 0: unlimited.`;
  return setting(`FELIX_${name.toUpperCase()}`, kind, "0", { key: name, summary });
}

function limitsOf(scope: QuotaScope) {
  const burst = `${scope}_publish_burst_ms`;
  return {
    publishMsgsPerSec: limit(
      `${scope}_publish_msgs_per_sec`,
      COUNT_OR_ZERO,
      `Records, jobs and cache writes per second of a ${scope}`,
    ),
    publishBytesPerSec: limit(
      `${scope}_publish_bytes_per_sec`,
      SIZE,
      `Bytes per second that a ${scope} may write`,
    ),
    publishBurstMs: setting(`FELIX_${burst.toUpperCase()}`, integer(1, undefined, true), "1000", {
      key: burst,
      summary: `How far a ${scope} may run ahead of its rates, in milliseconds at those rates.`,
    }),
    maxConnections: limit(`${scope}_max_connections`, COUNT_OR_ZERO, `Connections of a ${scope}`),
    maxSubscriptions: limit(
      `${scope}_max_subscriptions`,
      COUNT_OR_ZERO,
      `Subscriptions and cache watches of a ${scope}`,
    ),
    maxGroups: limit(`${scope}_max_groups`, COUNT_OR_ZERO, `Consumer groups of a ${scope}`),
  };
}

/** The setting that defines each limit. */
export const LIMITS = {
  tenant: {
    ...limitsOf("tenant"),
    maxStoredBytes: limit("tenant_max_stored_bytes", SIZE, "Bytes that a tenant may store"),
  },
  principal: limitsOf("principal"),
};

/** The limits that apply to one client; 0 is unlimited. */
export type QuotaLimits = Values<typeof LIMITS>;

/** A quota limit that is set for one tenant or principal, in place of the default. */
interface Override {
  /** Whom the limit applies to: `TENANT`, or `TENANT/SUBJECT` for one principal. */
  readonly target: string;
  readonly scope: QuotaScope;
  readonly member: string;
  readonly value: number;
}

/** Parses one list item into overrides, or returns the problem. */
type ItemParser = (item: string) => Override[] | string;

function overrideOf(target: string, key: string, text: string): Override[] | string {
  for (const scope of ["tenant", "principal"] as const) {
    for (const [member, row] of Object.entries(LIMITS[scope])) {
      if (row.key !== key) continue;
      if (scope === "tenant" && target.includes("/")) return `sets ${key} for a principal`;
      const parsed = row.kind.parse(text, false);
      if ("problem" in parsed) return `has a ${key} that ${parsed.problem}`;
      return [{ target, scope, member, value: parsed.value ?? Number(row.default) }];
    }
  }
  return `names no quota: ${key}`;
}

const publishItem: ItemParser = (item) => {
  const [, tenant, size, count] = /^(.+):([^:]*):([^:]*)$/.exec(item) ?? [];
  if (tenant === undefined) return "is not tenant:bytes_per_sec:msgs_per_sec";
  const sizes = overrideOf(tenant, LIMITS.tenant.publishBytesPerSec.key!, size!);
  const counts = overrideOf(tenant, LIMITS.tenant.publishMsgsPerSec.key!, count!);
  if (typeof sizes === "string") return sizes;
  return typeof counts === "string" ? counts : [...sizes, ...counts];
};

const namedItem: ItemParser = (item) => {
  const [, target, key, value] = /^(.+):([^:=]+)=([^:=]*)$/.exec(item) ?? [];
  if (target === undefined) return "is not tenant:key=value or tenant/subject:key=value";
  return overrideOf(target, key!, value!);
};

function parseList(text: string | null, parseItem: ItemParser): Override[] | string {
  const all = new Map<string, Override>();
  for (const item of text?.split(",").map((each) => each.trim()).filter(Boolean) ?? []) {
    const overrides = parseItem(item);
    if (typeof overrides === "string") return `has ${JSON.stringify(item)}, which ${overrides}`;
    for (const override of overrides) {
      const id = `${override.scope} ${override.member} ${override.target}`;
      if (all.has(id)) return `sets the same quota of ${override.target} twice`;
      all.set(id, override);
    }
  }
  return [...all.values()];
}

function listOf(takes: string, parseItem: ItemParser): Kind<string> {
  return {
    takes,
    parse(text) {
      const parsed = parseList(text, parseItem);
      return typeof parsed === "string" ? { problem: parsed } : { value: text };
    },
  };
}

/** Quotas (spec/operations.md §3.13). */
export const QUOTA_SETTINGS = {
  quotas: {
    ...LIMITS,
    publishOverrides: setting(
      "FELIX_TENANT_PUBLISH_QUOTAS",
      listOf("tenant:bytes:msgs, ...", publishItem),
      null,
      {
        key: "tenant_publish_quotas",
        summary: "Both publish rates of single tenants, as `acme:10485760:5000,beta:0:100`.",
      },
    ),
    overrides: setting("FELIX_QUOTA_OVERRIDES", listOf("tenant:key=value, ...", namedItem), null, {
      key: "quota_overrides",
      summary: "Any quota of single tenants or principals, by its file key, as " +
        "`acme:tenant_max_groups=50,acme/user:ada:principal_max_connections=20`.",
    }),
  },
};

/** Resolves the quota limits for any client. */
export class QuotaPolicy {
  readonly #defaults: QuotaLimits;
  readonly #overrides: ReadonlyMap<string, readonly Override[]>;

  /** @throws {RangeError} if an override list is malformed, which validated settings never are */
  constructor(settings: Values<typeof QUOTA_SETTINGS>["quotas"]) {
    const lists = [
      parseList(settings.publishOverrides, publishItem),
      parseList(settings.overrides, namedItem),
    ];
    const overrides = lists.flatMap((list) => {
      if (typeof list === "string") throw new RangeError(`a list of quota overrides ${list}`);
      return list;
    });
    this.#defaults = settings;
    this.#overrides = Map.groupBy(overrides, ({ target }) => target);
  }

  /** Whether the limit `member` is set for any client. Without `member`, whether any limit is. */
  limitsAnyone(member?: keyof QuotaLimits["tenant"]): boolean {
    return hasLimit(this.#defaults, member) ||
      [...this.#overrides.values()].flat().some((each) => isLimit(each.member, each.value, member));
  }

  /** The limits of a principal; `null` if it is unlimited. */
  of(tenant: string, subject: string): QuotaLimits | null {
    const defaults = this.#defaults;
    const limits = { tenant: { ...defaults.tenant }, principal: { ...defaults.principal } };
    for (const target of [tenant, `${tenant}/${subject}`]) {
      for (const { scope, member, value } of this.#overrides.get(target) ?? []) {
        Object.assign(limits[scope], { [member]: value });
      }
    }
    return hasLimit(limits) ? limits : null;
  }
}

function hasLimit({ tenant, principal }: QuotaLimits, only?: string): boolean {
  return [...Object.entries(tenant), ...Object.entries(principal)]
    .some(([member, value]) => isLimit(member, value, only));
}

function isLimit(member: string, value: number, only = member): boolean {
  return value > 0 && member === only && member !== "publishBurstMs";
}
