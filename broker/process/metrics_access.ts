// Decides which scrapers get the series that name tenants and their resources (spec/operations.md
// §12). Rule: the decision never fails or stalls a scrape, because the other series are needed most
// while the control plane is down.

import type { GatewayOptions } from "@felix/gateway";
import type { Identity } from "@felix/gateway/credentials";
import { AuthRefused } from "../auth/grants.ts";
import type { Grants } from "../auth/grants.ts";
import type { BrokerSettings } from "../config/settings.ts";
import type { Withheld } from "../metrics/named_series.ts";

/** Well below the ten seconds after which Prometheus abandons a scrape by default. */
const CHECK_TIMEOUT_MS = 2000;
/** Maximum checks in flight for scrapers that are not known yet. */
const MAX_CHECKS = 16;
const MAX_KNOWN = 64;

/** How a broker that serves clients checks their logins. */
export interface Logins {
  /** Where credentials are exchanged for tokens; `null` for a standalone broker. */
  readonly controlPlane: GatewayOptions["controlPlane"];
  /** The grants of a token that is valid and not revoked. @throws {AuthRefused} */
  verify(tenant: string, token: string): Promise<Grants>;
}

/** Whether the series with names need a token. The scraper's own address does not matter. */
export function metricsNeedToken(settings: BrokerSettings): boolean {
  const { metricsTokenOnLoopback, metricsBind, quicBind, quicAlpnBind, kafka } = settings;
  return metricsTokenOnLoopback === true ||
    [metricsBind, quicBind, quicAlpnBind, kafka.listen]
      .some((address) => address !== null && !/^(127\.|::1$)/.test(address.hostname));
}

export class MetricsAccess {
  /** `null` until the broker can verify tokens. */
  logins: Logins | null = null;
  /**
   * The scrapers that were admitted last, by `Authorization` header, oldest first. This only saves
   * the exchange of a credential: every scrape verifies its token, so a revocation takes effect.
   */
  readonly #known = new Map<string, Identity>();
  readonly #checks = new Map<string, Promise<Withheld | null>>();

  /** Why the sender of this `Authorization` header does not get the names; `null` if it does. */
  async whyWithheld(authorization: string | null): Promise<Withheld | null> {
    if (!authorization) return "no_token";
    if (this.logins === null) return "unavailable";
    let check = this.#checks.get(authorization);
    if (check === undefined) {
      if (this.#checks.size >= MAX_CHECKS && !this.#known.has(authorization)) return "unavailable";
      check = this.#check(authorization, this.logins)
        .finally(() => this.#checks.delete(authorization));
      this.#checks.set(authorization, check);
    }
    // A slow check continues, so that a later scrape finds its scraper known.
    const late = Promise.withResolvers<Withheld>();
    const timer = setTimeout(() => late.resolve("unavailable"), CHECK_TIMEOUT_MS);
    return await Promise.race([check, late.promise]).finally(() => clearTimeout(timer));
  }

  async #check(authorization: string, logins: Logins): Promise<Withheld | null> {
    try {
      // Imported lazily, as the rest of the HTTP API is: it loads the client.
      const { identify } = await import("@felix/gateway/credentials");
      const identity = this.#known.get(authorization) ??
        await identify(authorization, logins.controlPlane);
      const grants = await logins.verify(identity.tenant, await identity.token.token());
      this.#known.delete(authorization);
      if (grants.viewsCluster !== true) return "forbidden";
      this.#known.set(authorization, identity);
      const [oldest = ""] = this.#known.keys();
      if (this.#known.size > MAX_KNOWN) this.#known.delete(oldest);
      return null;
    } catch (error) {
      const reason = reasonOf(error);
      if (reason !== "unavailable") this.#known.delete(authorization);
      return reason;
    }
  }
}

/** An unknown tenant is `refused` like a bad signature, so the page does not tell which exist. */
function reasonOf(error: unknown): Withheld {
  if (error instanceof AuthRefused) return error.reason === "expired" ? "expired" : "refused";
  const { code } = error as { readonly code?: string };
  if (code === "forbidden") return "forbidden";
  return code === "unauthenticated" ? "refused" : "unavailable";
}
