// Wires up the components of one instance.

import type { CertificateWatch, Logger, ProbeRoutes } from "@felix/service";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { ApiVariables } from "../api/api_context.ts";
import { createApp } from "../api/app.ts";
import { limitRefusals } from "../api/audit.ts";
import type { AuditEvent } from "../api/audit_event.ts";
import type { BaseOptions } from "../api/base_app.ts";
import { createBootstrapApp } from "../api/bootstrap_app.ts";
import { whyNotReady } from "../api/readiness.ts";
import { type ReadinessProbe, readinessProbe } from "../api/readiness_probe.ts";
import { Callers } from "../auth/caller.ts";
import { IdentityProviders } from "../auth/providers/identity_provider.ts";
import { providerNetwork } from "../auth/providers/provider_network.ts";
import { TokenDelegation } from "../auth/token_delegation.ts";
import { TokenExchange } from "../auth/token_exchange.ts";
import type { TokenEvents } from "../auth/token_state.ts";
import { Heartbeats } from "../leader/heartbeats.ts";
import { LeaderRequests } from "../leader/leader_requests.ts";
import type { LeaderLoopOptions } from "../leader/leader_loops.ts";
import { answerAdministrators, answerRemovals } from "../leader/member_requests.ts";
import { OperatorRequests } from "../leader/operator_requests.ts";
import { ShardPlacement } from "../leader/shard_placement.ts";
import { answerStreamPatches } from "../leader/stream_patches.ts";
import type { PlacementPolicy } from "../placement/input.ts";
import { ClusterStatus } from "../status/cluster_status.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { StoreTokenState } from "../store/store_token_state.ts";
import { countChanges } from "./change_counts.ts";
import { InstanceMetrics } from "./instance_metrics.ts";
import type { ControlPlaneSettings } from "./settings.ts";
import { whyRevoked } from "../state/revocations.ts";
import manifest from "../deno.json" with { type: "json" };

export interface InstanceOptions {
  readonly settings: ControlPlaneSettings;
  /** The metadata store; the instance closes it. */
  readonly store: MetadataStore;
  /** The instance's name, sent in every response: its Raft member id, or `memory` without Raft. */
  readonly name: string;
  readonly log: Logger;
  readonly audit: (event: AuditEvent) => void;
  /** Reloads the listeners' certificates; the instance closes it. */
  readonly certificates: CertificateWatch;
}

/** Shutdown phases: `draining` fails readiness, then `closing` ends waiting requests. */
export interface GoingSignals {
  readonly draining: AbortSignal;
  readonly closing: AbortSignal;
}

export interface Assembly {
  readonly api: OpenAPIHono<ApiVariables>;
  /** The bootstrap API; `null` if it is disabled. */
  readonly bootstrap: OpenAPIHono<ApiVariables> | null;
  readonly probes: ProbeRoutes<Promise<Response>>;
  readonly counts: InstanceMetrics;
  readonly loops: LeaderLoopOptions;
}

/** Maximum changes in one feed response. */
const CHANGES_PER_PAGE = 1000;
const wallMs = () => Date.now();

/** Builds the components without starting them. */
export function assemble(options: InstanceOptions, going: GoingSignals): Assembly {
  const { settings, store, name, log } = options;
  const loops = loopsOf(options, (task) => counts.failed(task));
  const { heartbeats, placement, desk } = loops;
  const readiness = { store, draining: going.draining };
  const isReady = () => whyNotReady(readiness) === null;
  const probe = readinessProbe(readiness, settings, () => performance.now());
  const status = new ClusterStatus(store, desk, heartbeats, placement);
  const counts = new InstanceMetrics({
    store,
    placement: placement.counters,
    certificates: options.certificates,
    figures: () => status.figures(),
    isReady,
    clockOffsetMs: () => heartbeats.fleet.clockOffsetMs,
  });
  const write = limitRefusals(options.audit);
  const base: BaseOptions = {
    nowMs: () => heartbeats.fleet.wallMs(),
    instance: name,
    audit: (event) => {
      counts.audited(event);
      write(event);
    },
    unexpected: (error) => log.error("a request failed", { error }),
  };
  const auth = authOf(options, counts, base);
  answerAdministrators(desk, store, ({ tenant_id: tenant, name: object }) => {
    const ts = new Date(wallMs()).toISOString();
    const origin = { principal: "peer_token", request: "POST /internal/raft/ask", status: 200 };
    base.audit({ ts, event: "credential.create", outcome: "ok", tenant, object, ...origin });
    log.warn("an administrator was created with a server's directory", { tenant, name: object });
  });
  const api = createApp({
    ...base,
    ...going,
    ...auth,
    store,
    probe,
    heartbeats,
    operators: new OperatorRequests(desk, placement),
    status,
    removeMember: answerRemovals(desk, store),
    patchStream: answerStreamPatches(desk, store),
    regionId: settings.regionId,
    policy: placementPolicy(settings),
    defaultReplicationFactor: settings.defaultReplicationFactor,
    initialBrokers: settings.initialBrokers,
    changesPerPage: CHANGES_PER_PAGE,
    version: manifest.version,
  });
  const { bootstrapToken, bootstrapTokenPrevious } = settings;
  const bootstrap = settings.bootstrapEnabled
    ? createBootstrapApp({
      ...base,
      ...auth,
      store,
      secrets: [bootstrapToken, bootstrapTokenPrevious].filter((secret) => secret !== null),
      givesDevTokens: settings.bootstrapDevTokens,
      attempted: (...attempt) => counts.attempted(...attempt),
    })
    : null;
  const probes = probesOf(probe, counts);
  countChanges(store, counts.changes);
  return { api, bootstrap, probes, counts, loops };
}

/** Builds the leader's components: request forwarding, heartbeats and placement. */
function loopsOf(
  { settings, store, name, log }: InstanceOptions,
  failed: (task: string) => void,
) {
  const clocks = { nowMs: () => performance.now(), wallMs };
  const policy = placementPolicy(settings);
  const desk = new LeaderRequests(store);
  const heartbeats = new Heartbeats(store, desk, policy, clocks);
  heartbeats.fleet.onClockChange = (offset_ms) => {
    if (offset_ms === 0) return log.info("this machine's clock agrees with the cluster again");
    log.error("this machine's clock is wrong; tokens and metadata use the time of the brokers", {
      code: "clock_wrong",
      offset_ms,
      hint: "set the clock, and check the machine's time synchronization",
    });
  };
  // Timestamp commands by the clock that most brokers agree on: Raft log timestamps never go back,
  // so one from a wrong clock would have a lasting effect. Placement judges the age of reports by
  // the same clock.
  const clusterMs = () => heartbeats.fleet.wallMs();
  store.wallMs = clusterMs;
  const liveness = () => heartbeats.liveness;
  return {
    ...clocks,
    store,
    desk,
    heartbeats,
    placement: new ShardPlacement({
      ...clocks,
      wallMs: clusterMs,
      store,
      policy,
      holder: name,
      liveness,
    }),
    defaultReplicationFactor: settings.defaultReplicationFactor,
    initialBrokers: settings.initialBrokers,
    sweepIntervalMs: settings.sweepIntervalMs,
    reconcileIntervalMs: settings.reconcileIntervalMs,
    failed: (task: string, error: unknown) => {
      failed(task);
      log.warn("a background task of the leader failed; will retry", { task, error });
    },
  };
}

function placementPolicy(settings: ControlPlaneSettings): PlacementPolicy {
  const { expiryTimeoutMs, regrantMarginMs, regionBridges: bridges } = settings;
  return { ...settings, bridges, regrantMarginMs: regrantMarginMs ?? expiryTimeoutMs / 4 };
}

/** Builds the authentication and token services. */
function authOf(
  { settings, store, log }: InstanceOptions,
  { tokens: tokenMetrics }: InstanceMetrics,
  { audit, nowMs }: BaseOptions,
) {
  const nowSeconds = () => Math.floor(nowMs() / 1000);
  const providers = new IdentityProviders(providerNetwork, {
    algorithms: settings.oidcAlgorithms,
    allowInsecureHttp: settings.oidcAllowInsecureHttp,
    allowPrivate: settings.oidcAllowPrivateIdp,
  });
  const tokenEvents: TokenEvents = {
    issued: tokenMetrics.issued,
    replayed(replay) {
      tokenMetrics.replayed(replay);
      const { tenant, principal } = replay;
      audit({
        ts: new Date(nowMs()).toISOString(),
        event: "token.replay",
        outcome: "refused",
        tenant,
        principal,
        request: `POST /v1/tenants/${tenant}/token/refresh`,
        status: 403,
      });
      log.warn("a refresh token was reused", { ...replay });
    },
    badSecret(tenant) {
      tokenMetrics.badSecret(tenant);
      log.warn("a refresh token had a wrong secret", { tenant });
    },
    revoked(count) {
      tokenMetrics.revoked(count);
      log.info("refresh tokens were revoked", { count });
    },
  };
  const tokens = new TokenExchange({
    state: new StoreTokenState(store),
    providers,
    events: tokenEvents,
    nowSeconds,
    accessTtlSeconds: settings.accessTtlSeconds,
    refreshTtlSeconds: settings.refreshTtlSeconds,
    refreshReuseGraceSeconds: settings.refreshReuseGraceSeconds,
    unscopedGroups: settings.unscopedGroups,
  });
  const keysOf = (tenant: string) => store.state.auth.get(tenant) ?? null;
  const delegation = new TokenDelegation({
    keysOf,
    nowSeconds,
    accessTtlSeconds: settings.accessTtlSeconds,
    takesUnbound: settings.delegateUnbound,
  });
  const callers = new Callers({
    keysOf,
    whyRevoked: (claim) => whyRevoked(store.state, claim, 1000 * nowSeconds()),
    isReady: () => store.notReady === null,
    nowSeconds,
    acceptBrokerAudience: settings.acceptBrokerAudience,
  });
  return { providers, tokenEvents, tokens, delegation, callers };
}

function probesOf(probe: ReadinessProbe, counts: InstanceMetrics): ProbeRoutes<Promise<Response>> {
  const alive = () => Response.json({ status: "ok" });
  return {
    "/live": alive,
    "/healthz": alive,
    "/ready": async () => {
      const fault = await probe();
      if (fault === null) return alive();
      const { code, message, status } = fault;
      return Response.json({ code, message, request_id: null }, { status });
    },
    "/metrics": () => counts.render(),
  };
}
