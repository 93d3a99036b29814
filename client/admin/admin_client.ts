// Client for the control plane's REST API, grouped by resource. It needs only `fetch`.

import { InvalidArgumentError } from "../errors/classes.ts";
import { checkOptions, typeOf } from "../internal/option_names.ts";
import { currentRoots, fetchFollowing } from "../token/current_roots.ts";
import type { TrustingFetch } from "../runtime/fetch.ts";
import { printWarning } from "../hooks.ts";
import type { Known } from "../internal/option_names.ts";
import { credentialTokens, readCredentials } from "../token/credentials.ts";
import type { CredentialsSource } from "../token/credentials.ts";
import { staticToken } from "../token/token_provider.ts";
import type { TokenProvider } from "../token/token_provider.ts";
import { AdminError } from "./http/admin_error.ts";
import type { Finding } from "./findings.ts";
import { ambientAdminOptions } from "./ambient_options.ts";
import { cachesOver } from "./caches.ts";
import type { Caches } from "./caches.ts";
import { bridgesOver, settingsOver } from "./cluster_settings.ts";
import type { Bridges, ClusterSettings } from "./cluster_settings.ts";
import { credentialsOver } from "./credentials.ts";
import type { CredentialAdmin } from "./credentials.ts";
import { featuresOver } from "./features.ts";
import type { Features } from "./features.ts";
import { membersOver } from "./members.ts";
import type { Members } from "./members.ts";
import { nodesOver } from "./nodes.ts";
import type { Nodes } from "./nodes.ts";
import { placementOver } from "./placement.ts";
import type { Placement } from "./placement.ts";
import { Rest } from "./http/rest.ts";
import { rbacOver } from "./rbac.ts";
import type { Rights } from "./rbac.ts";
import { shardsOver } from "./shards.ts";
import type { Shards } from "./shards.ts";
import { streamsOver } from "./streams.ts";
import type { Streams } from "./streams.ts";
import { namespacesOver, tenantsOver } from "./tenants.ts";
import type { Namespaces, Tenants } from "./tenants.ts";
import { tokensOver } from "./tokens.ts";
import type { Tokens } from "./tokens.ts";
import { issuersOver, keysOver } from "./trust.ts";
import type { Issuers, Keys } from "./trust.ts";

/** Options of {@link AdminClient}. */
export interface AdminOptions {
  /** Control plane URL, such as `https://10.0.0.4:8443`, or the URLs of several members. */
  readonly url: string | readonly string[];
  /** A token for the audience `felix-controlplane`; if empty, requests are unauthenticated. */
  readonly token: string | TokenProvider;
  /** The tenant that requests apply to; defaults to the token's tenant. */
  readonly tenant?: string;
  /** The namespace that requests apply to; defaults to `default`. */
  readonly namespace?: string;
  /** Root certificates (PEM) of the control plane's private CA. Not supported in browsers. */
  readonly caCerts?: readonly string[];
  /** Request timeout in milliseconds; default 10 000. */
  readonly timeoutMs?: number;
  /** Retries of a read-only request; default 2. */
  readonly retries?: number;
  /** HTTP implementation; default the global `fetch`. */
  readonly fetch?: typeof fetch;
  /** Receives warnings about settings that have no effect; default `process.emitWarning`. */
  readonly onWarning?: (message: string) => void;
}

/** The control plane's Raft group, as one member sees it. */
export interface ConsensusStatus {
  /** Id of the responding member. */
  readonly id: number;
  /** The responding member's Raft role, such as `leader` or `follower`. */
  readonly role: string;
  /** Id of the leader; 0 if unknown. */
  readonly leader: number;
  /** Members that vote, with the addresses of their peer listeners. */
  readonly voters: readonly { readonly id: number; readonly address: string }[];
  /** Non-voting members, with their peer addresses. */
  readonly learners: readonly { readonly id: number; readonly address: string }[];
}

/** Admin client options in which a credentials file supplies the address, tenant, CA and token. */
export interface CredentialAdminOptions extends Partial<Omit<AdminOptions, "token">> {
  /** Path of a file that `felix credential create` wrote, or its parsed contents. */
  readonly credentials: CredentialsSource;
}

/** Derives options from a credential; explicit options take precedence. */
export function adminOptionsOf({ credentials, ...given }: CredentialAdminOptions): AdminOptions {
  const { controlPlanes: url, tenant, namespace = "default", ca } = readCredentials(credentials);
  const caCerts = [...ca === undefined ? [] : [ca], ...given.caCerts ?? []];
  return {
    url,
    tenant,
    namespace,
    token: credentialTokens(credentials, "felix-controlplane", given.fetch),
    ...given,
    ...(caCerts.length === 0 || given.fetch !== undefined ? {} : { caCerts }),
  };
}

const OPTIONS: Known<AdminOptions> = {
  url: true,
  token: true,
  tenant: true,
  namespace: true,
  caCerts: true,
  timeoutMs: true,
  retries: true,
  fetch: "function",
  onWarning: "function",
};

/**
 * Client for the control plane's REST API. Every method rejects with {@link AdminError} if the
 * request is refused, with `ConnectionError` or `TimeoutError` if the control plane is unreachable,
 * and with `OutcomeUnknownError` if a write was sent but got no response.
 *
 * @example
 * ```ts
 * import { AdminClient } from "@felix/client/admin";
 *
 * const admin = new AdminClient({ url: "https://10.0.0.4:8443", token: "…" });
 * await admin.streams.ensure({ name: "orders", shards: 4 });
 * for await (const { name, shards } of admin.streams.list()) console.log(name, shards);
 * ```
 */
export class AdminClient implements Disposable {
  /** Tenants. */
  readonly tenants: Tenants;
  /** Namespaces of the tenant. */
  readonly namespaces: Namespaces;
  /** Streams of the namespace. */
  readonly streams: Streams;
  /** Caches of the namespace. */
  readonly caches: Caches;
  /** Brokers. */
  readonly nodes: Nodes;
  /** Calls that remove machines from the cluster. */
  readonly members: Members;
  /** Shard assignments and moves. */
  readonly shards: Shards;
  /** Shard placement and replication status. */
  readonly placement: Placement;
  /** The tenant's policies and role bindings. */
  readonly rbac: Rights;
  /** Credentials of the tenant. */
  readonly credentials: CredentialAdmin;
  /** Identity providers that the tenant trusts. */
  readonly idp: Issuers;
  /** Keys that sign the tenant's tokens. */
  readonly keys: Keys;
  /** Tokens of the tenant. */
  readonly tokens: Tokens;
  /** Fleet-wide features. */
  readonly features: Features;
  /** Cluster-wide settings. */
  readonly settings: ClusterSettings;
  /** Bridges between regions. */
  readonly bridges: Bridges;
  readonly #rest: Rest;
  readonly #trusting: TrustingFetch | null;

  /**
   * Sends no request yet. Without options it reads the environment (`FELIX_CREDENTIALS_FILE`, or
   * `FELIX_CONTROLPLANE_URL` and a token), else `.felix/dev.json`.
   * @throws {InvalidArgumentError} an address is invalid, or there is none
   */
  constructor(options: AdminOptions | CredentialAdminOptions = ambientAdminOptions()) {
    if (Object(options) !== options) {
      const message = `AdminClient takes { url, token } or { credentials }, not ${typeOf(options)}`;
      throw new InvalidArgumentError({ message, operation: "admin" });
    }
    if ("credentials" in options) options = adminOptionsOf(options);
    const { namespace = "default", caCerts, token } = options;
    this.#trusting = caCerts === undefined ? null : fetchFollowing(currentRoots(caCerts, token));
    const rest = restOf(options, this.#trusting);
    checkOptions("AdminClient", options, OPTIONS);
    this.#rest = rest;
    this.tenants = tenantsOver(rest);
    this.namespaces = namespacesOver(rest);
    this.streams = streamsOver(rest, namespace);
    this.caches = cachesOver(rest, namespace);
    this.nodes = nodesOver(rest);
    this.members = membersOver(rest);
    this.shards = shardsOver(rest, namespace);
    this.placement = placementOver(rest);
    this.rbac = rbacOver(rest);
    this.credentials = credentialsOver(rest);
    this.idp = issuersOver(rest);
    this.keys = keysOver(rest);
    this.tokens = tokensOver(rest);
    this.features = featuresOver(rest);
    this.settings = settingsOver(rest);
    this.bridges = bridgesOver(rest);
  }

  /** Checks the control plane's liveness and readiness; `reason` explains a failure. */
  async health(): Promise<{ live: boolean; ready: boolean; reason?: string }> {
    try {
      await this.#rest.get("/v1/system/ready");
      return { live: true, ready: true };
    } catch (error) {
      if (!(error instanceof Error)) throw error;
      return { live: error instanceof AdminError, ready: false, reason: error.message };
    }
  }

  /** Raft status as the responding member sees it. Needs `node.view` over the cluster. */
  consensus(): Promise<ConsensusStatus> {
    return this.#rest.get("/v1/system/raft");
  }

  /** Lists the cluster's problems, the most urgent first. Needs `node.view` over the cluster. */
  async findings(): Promise<readonly Finding[]> {
    return (await this.#rest.get<{ items: Finding[] }>("/v1/fleet/findings")).items;
  }

  /** Closes connections; only a client with `caCerts` owns any. */
  [Symbol.dispose](): void {
    this.#trusting?.close();
  }
}

/**
 * Creates the REST client for `options`. `trusting` is a `fetch` that trusts `caCerts`; the caller
 * closes it.
 */
export function restOf(options: AdminOptions, trusting: TrustingFetch | null): Rest {
  const { url, token, tenant } = options;
  return new Rest({
    urls: typeof url === "string" ? [url] : url,
    token: typeof token === "string" ? staticToken(token) : token,
    tenant,
    timeoutMs: options.timeoutMs ?? 10_000,
    retries: options.retries ?? 2,
    fetch: options.fetch ?? trusting?.fetch ?? fetch,
    pause: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
    warn: options.onWarning ?? printWarning,
  });
}
