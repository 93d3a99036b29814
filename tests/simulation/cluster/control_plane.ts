// The real control plane (REST API, state machine, leader loops) on its memory store, and the
// `fetch` by which simulated processes reach it.

import { ALL_BROKER_ACTIONS, CertificateWatch } from "@felix/service";
import { ACTIONS } from "../../../controlplane/auth/permissions.ts";
import { LeaderLoops } from "../../../controlplane/leader/leader_loops.ts";
import type { ShardAssignment } from "../../../controlplane/model/records.ts";
import { assemble, type Assembly } from "../../../controlplane/process/assemble.ts";
import { readSettings } from "../../../controlplane/process/settings.ts";
import { MemoryStore } from "../../../controlplane/store/memory_store.ts";
import { currentProcess, type Scheduler, SimulatedProcess } from "./scheduler.ts";
import { traceLog } from "./trace_log.ts";

export const TENANT = "t1";
export const CONTROL_PLANE_URL = "http://controlplane.invalid";

const BOOTSTRAP = `/internal/bootstrap/tenants/${TENANT}`;
const BOOTSTRAP_TOKEN = "bootstrap-token-of-a-simulated-cluster";
/** The operator's actions on the whole cluster; a backup needs `rbac.policy.manage` there. */
const CLUSTER_ACTIONS = /^(tenant\.manage|node\.|rbac\.policy\.manage)/;
const RETRANSMIT_MS = 500;
const ENVIRONMENT: Readonly<Record<string, string>> = {
  FELIX_CONTROLPLANE_PLAINTEXT: "true",
  FELIX_BOOTSTRAP_ENABLED: "true",
  FELIX_BOOTSTRAP_DEV_TOKENS: "true",
  FELIX_BOOTSTRAP_TOKEN: BOOTSTRAP_TOKEN,
  FELIX_EXCHANGE_TOKEN_TTL_SECONDS: "86400",
};

/** A simulated control plane that runs as a single process, without a Raft group. */
export class SimulatedControlPlane {
  readonly process: SimulatedProcess;
  /** Token for operators and brokers. */
  operatorToken = "";
  clientToken = "";
  /** Extra delay for responses to heartbeats and registrations. */
  heartbeatDelayMs = 0;
  #assembly: Assembly | null = null;

  constructor(scheduler: Scheduler) {
    this.process = new SimulatedProcess(scheduler, "controlplane", "192.0.2.100");
  }

  /** Starts the control plane with the variables `env`, and creates the tenant and its tokens. */
  async start(env: Readonly<Record<string, string>> = {}): Promise<void> {
    this.process.after(0, () => {
      const log = traceLog(this.process);
      const { signal } = new AbortController();
      const store = new MemoryStore(() => Date.now());
      store.watch(() => this.#checkPlacement(store));
      this.#assembly = assemble({
        settings: readSettings((name) => env[name] ?? ENVIRONMENT[name], () => null),
        store,
        name: "memory",
        log,
        audit: () => {},
        certificates: new CertificateWatch(log),
      }, { draining: signal, closing: signal });
      new LeaderLoops(this.#assembly.loops);
    });
    await this.ask("POST", `${BOOTSTRAP}/initialize`, {
      display_name: TENANT,
      idp_issuers: [],
      initial_admin_principals: ["operator"],
      policies: ACTIONS.map((action) => ({
        subject: "role:tenant-admin",
        object: CLUSTER_ACTIONS.test(action) ? "cluster:*" : `tenant:${TENANT}`,
        action,
      })),
    });
    this.operatorToken = await this.#token("felix-controlplane");
    this.clientToken = await this.#token("felix-broker");
  }

  /** A token that allows everything in `namespace`, as an application's backend requests one. */
  async userToken(namespace: string, ttlSeconds: number): Promise<string> {
    const permissions = ALL_BROKER_ACTIONS.filter((action) =>
      /^(stream|cache|group)\./.test(action)
    )
      .map((action) =>
        `${action}:${action.startsWith("cache") ? "cache" : "stream"}:${TENANT}/${namespace}/*`
      );
    const body = { subject: "app", permissions, ttl_seconds: ttlSeconds };
    const path = `/v1/tenants/${TENANT}/token/user`;
    return (await this.ask<{ felix_token: string }>("POST", path, body)).felix_token;
  }

  /** Sends an operator's request; rejects unless it succeeds. */
  async ask<Answer>(method: string, path: string, body?: object): Promise<Answer> {
    const response = await this.fetch(CONTROL_PLANE_URL + path, {
      method,
      headers: {
        authorization: `Bearer ${this.operatorToken}`,
        "x-felix-bootstrap-token": BOOTSTRAP_TOKEN,
        "content-type": "application/json",
      },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path}: ${response.status} ${text}`);
    return JSON.parse(text || "null");
  }

  /** Delivers a request from the calling process to the control plane, and returns the response. */
  readonly fetch: typeof fetch = async (input, init) => {
    const caller = currentProcess()!;
    const { signal, ...rest } = (init ?? {}) as RequestInit;
    signal?.throwIfAborted();
    const { promise, resolve, reject } = Promise.withResolvers<Response>();
    const send = (from: SimulatedProcess, to: SimulatedProcess, arrive: () => void): void => {
      if (signal?.aborted) return;
      const latencyMs = from.latencyMs(to);
      if (latencyMs === null) from.after(RETRANSMIT_MS, () => send(from, to, arrive));
      else to.after(latencyMs, arrive);
    };
    send(caller, this.process, async () => {
      const request = new Request(input, rest);
      const app = this.#assembly![request.url.includes(BOOTSTRAP) ? "bootstrap" : "api"]!;
      const response = await app.fetch(request, { remoteAddr: { hostname: caller.address } });
      const respond = (): void => send(this.process, caller, () => resolve(response));
      const isMembership = request.method === "POST" && /\/(heartbeat|nodes)$/.test(request.url);
      const delayMs = isMembership ? this.heartbeatDelayMs : 0;
      if (delayMs === 0) respond();
      else this.process.after(delayMs, respond);
    });
    const abort = () => reject(signal!.reason);
    signal?.addEventListener("abort", abort);
    return await promise.finally(() => signal?.removeEventListener("abort", abort));
  };

  /**
   * Fails the run if two replicas of a shard are on one machine. It runs after every store write,
   * so that it also sees assignments that are replaced at once.
   */
  #checkPlacement({ state }: MemoryStore): void {
    const { scheduler } = this.process;
    const shared = [...state.assignments.values()].find(sharesMachine);
    if (shared === undefined || scheduler.violations.length > 0) return;
    scheduler.violated(`two replicas are on one machine: ${JSON.stringify(shared)}`);
  }

  async #token(audience: string): Promise<string> {
    const body = { principal: "operator", audience };
    const answer = await this.ask<{ felix_token: string }>("POST", `${BOOTSTRAP}/dev-token`, body);
    return answer.felix_token;
  }
}

/**
 * Whether two replicas of a shard are on one machine. Only the learner of a move may share a
 * machine with a member (spec/controlplane.md §9.11).
 */
function sharesMachine(assignment: ShardAssignment): boolean {
  const { leader, replicas, successor, successor_is_learner } = assignment;
  const set = [leader, ...replicas.filter((id) => !successor_is_learner || id !== successor)];
  // Do not use `machineOf` here, so that this check shares no code with placement.
  return new Set(set.map((id) => id.split(".")[0])).size < set.length;
}
