// Test fixture: the API on any store, without a network, with an operator tenant and token helpers.

import { Callers } from "../../auth/caller.ts";
import { mintToken } from "../../auth/felix_token.ts";
import { parsePermission } from "../../auth/permissions.ts";
import { createSigningKey } from "../../auth/signing_keys.ts";
import { ProviderLab } from "../../auth/testing/provider_lab.ts";
import { NOW } from "../../auth/testing/token_lab.ts";
import { TokenDelegation } from "../../auth/token_delegation.ts";
import { TokenExchange } from "../../auth/token_exchange.ts";
import { Heartbeats } from "../../leader/heartbeats.ts";
import { LeaderRequests } from "../../leader/leader_requests.ts";
import { answerRemovals } from "../../leader/member_requests.ts";
import { OperatorRequests } from "../../leader/operator_requests.ts";
import { ShardPlacement } from "../../leader/shard_placement.ts";
import { answerStreamPatches } from "../../leader/stream_patches.ts";
import { DEFAULT_PLACEMENT_POLICY } from "../../placement/input.ts";
import { ClusterStatus } from "../../status/cluster_status.ts";
import { MemoryStore } from "../../store/memory_store.ts";
import type { MetadataStore } from "../../store/metadata_store.ts";
import { StoreTokenState } from "../../store/store_token_state.ts";
import { createApp } from "../app.ts";
import type { AppOptions } from "../app.ts";
import type { AuditEvent } from "../audit_event.ts";
import { whyRevoked } from "../../state/revocations.ts";

/** The parts of a response that tests check. */
export interface Answer {
  readonly status: number;
  // deno-lint-ignore no-explicit-any -- tests look into bodies of every shape
  readonly body: any;
}

/** Sends requests to an application without a network. */
export interface TestApp {
  request(path: string, init: RequestInit): Response | Promise<Response>;
}

/** Sends `request`, written like `GET /path`, with `body` as JSON. */
export async function ask(
  app: TestApp,
  request: string,
  headers: Readonly<Record<string, string>>,
  body?: unknown,
): Promise<Answer> {
  const [method, path] = request.split(" ") as [string, string];
  const response = await app.request(path, {
    method,
    headers: { ...headers, ...(body === undefined ? {} : { "content-type": "application/json" }) },
    ...(body === undefined ? {} : { body: JSON.stringify(body) }),
  });
  const text = await response.text();
  const isJson = response.headers.get("content-type")?.includes("json");
  return { status: response.status, body: isJson ? JSON.parse(text) : text || null };
}

/** The API with tenants `ops` and `t1`. */
export class TestApi {
  readonly failures: unknown[] = [];
  readonly audited: AuditEvent[] = [];
  readonly draining = new AbortController();
  readonly closing = new AbortController();
  readonly options: AppOptions;
  readonly placement: ShardPlacement;
  nowMs = NOW * 1000;
  readonly #app: TestApp;

  /** `providers` stands in for the identity providers. */
  constructor(readonly store: MetadataStore, providers: ProviderLab = new ProviderLab([])) {
    const nowSeconds = (): number => Math.floor(this.nowMs / 1000);
    const events = { issued() {}, replayed() {}, badSecret() {}, revoked() {} };
    const desk = new LeaderRequests(store);
    const clocks = { nowMs: () => this.nowMs, wallMs: () => this.nowMs };
    const heartbeats = new Heartbeats(store, desk, DEFAULT_PLACEMENT_POLICY, clocks);
    this.placement = new ShardPlacement({
      ...clocks,
      store,
      policy: DEFAULT_PLACEMENT_POLICY,
      holder: "test",
      liveness: () => heartbeats.liveness,
    });
    const keysOf = (tenant: string) => store.state.auth.get(tenant) ?? null;
    this.options = {
      store,
      callers: new Callers({
        keysOf,
        whyRevoked: (claim) => whyRevoked(store.state, claim, 1000 * nowSeconds()),
        isReady: () => store.notReady === null,
        nowSeconds,
        acceptBrokerAudience: false,
      }),
      tokens: new TokenExchange({
        state: new StoreTokenState(store),
        providers: providers.providers,
        events,
        nowSeconds,
        accessTtlSeconds: 900,
        refreshTtlSeconds: 3600,
        refreshReuseGraceSeconds: 60,
        unscopedGroups: false,
      }),
      delegation: new TokenDelegation({
        keysOf,
        nowSeconds,
        accessTtlSeconds: 900,
        takesUnbound: false,
      }),
      tokenEvents: events,
      providers: providers.providers,
      regionId: "local",
      policy: DEFAULT_PLACEMENT_POLICY,
      defaultReplicationFactor: 1,
      initialBrokers: 0,
      draining: this.draining.signal,
      closing: this.closing.signal,
      nowMs: () => this.nowMs,
      changesPerPage: 1000,
      heartbeats,
      operators: new OperatorRequests(desk, this.placement),
      status: new ClusterStatus(store, desk, heartbeats, this.placement),
      removeMember: answerRemovals(desk, store),
      patchStream: answerStreamPatches(desk, store),
      audit: (event) => this.audited.push(event),
      instance: "test",
      version: "0.0.0",
      unexpected: (error) => this.failures.push(error),
    };
    this.#app = createApp(this.options);
  }

  /** Opens the API, by default on an in-memory store. */
  static async open(
    store: MetadataStore = new MemoryStore(() => NOW * 1000),
    providers?: ProviderLab,
  ): Promise<TestApi> {
    const api = new TestApi(store, providers);
    for (const tenant_id of ["ops", "t1"]) {
      const tenant = { tenant_id, display_name: "" };
      await api.store.write({ op: "create_tenant", tenant, signing_key: createSigningKey() });
    }
    return api;
  }

  async token(tenant: string, ...permissions: readonly string[]): Promise<string> {
    return await this.tokenFor("felix-controlplane", tenant, ...permissions);
  }

  /** Like `token`, for any audience. */
  async tokenFor(
    audience: "felix-broker" | "felix-controlplane",
    tenant: string,
    ...permissions: readonly string[]
  ): Promise<string> {
    const { current } = this.store.state.auth.get(tenant)!;
    return await mintToken(current, {
      tenant,
      subject: "p:test",
      audience,
      permissions: permissions.map((text) => parsePermission(tenant, text)!),
      issuedAtSeconds: Math.floor(this.nowMs / 1000),
      ttlSeconds: 900,
    });
  }

  /** Sends a request; `body` as JSON. */
  async ask(request: string, token: string | null, body?: unknown): Promise<Answer> {
    const headers = token === null ? {} : { authorization: `Bearer ${token}` };
    return await ask(this.#app, request, headers, body);
  }
}
