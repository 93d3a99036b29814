// Gives operators access to a local control plane: writes a file with its addresses, and fully
// privileged tokens for the control plane and for brokers. The tokens are renewed before they
// expire.

import { join } from "@std/path";
import { ACTIONS } from "../auth/permissions.ts";
import { writeWhole } from "./local_members.ts";
import type { LocalGroup } from "./local_members.ts";

/** The tenant for which operator tokens are issued. */
const TENANT = "t1";
const OPERATOR = "operator";
const POLL_MS = 50;
const RETRY_MS = 2000;

/** Actions granted on the cluster; the rest are granted on the tenant. */
const OVER_CLUSTER: readonly string[] = ["tenant.manage", "node.view", "node.manage"];

/** Token file names by audience. */
const TOKENS = { "felix-controlplane": "operator.token", "felix-broker": "client.token" } as const;

/** File with the bootstrap token, with which tokens for other principals can be requested. */
const BOOTSTRAP_TOKEN = "bootstrap.token";

interface Token {
  readonly felix_token: string;
  /** Lifetime of the token, in seconds. */
  readonly expires_in: number;
}

export interface AccessOptions {
  readonly group: LocalGroup;
  /** URL scheme of the API. */
  readonly scheme: "http" | "https";
  /** The host of the members' probes, as in a URL; default `127.0.0.1`. */
  readonly probeHost?: string;
  readonly directory: string;
  /** The process id of each member, by member id. */
  readonly pids: ReadonlyMap<number, number>;
  readonly reached: (file: string) => void;
  readonly err: (text: string) => void;
}

/** Keeps `controlplane.json` and the token files up to date. */
export class OperatorAccess {
  readonly #options: AccessOptions;
  readonly #file: string;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isOpen = false;
  #renewAtMs = 0;
  #isClosed = false;

  /** Starts polling the members for tokens. */
  constructor(options: AccessOptions) {
    this.#options = options;
    this.#file = join(options.directory, "controlplane.json");
    removeIfThere(this.#file);
    void this.#renew();
  }

  /** Rewrites `controlplane.json` with current process ids, if the control plane is up yet. */
  refresh(): void {
    if (!this.#isOpen || this.#isClosed) return;
    const { group, pids, scheme } = this.#options;
    const members = group.members.map(({ id, api, raft, metrics, bootstrap }) => ({
      id,
      api: `${scheme}://127.0.0.1:${api}`,
      raft: `127.0.0.1:${raft}`,
      metrics: `http://127.0.0.1:${metrics}`,
      bootstrap: `http://127.0.0.1:${bootstrap}`,
      pid: pids.get(id) ?? null,
    }));
    const fileOf = (audience: keyof typeof TOKENS) =>
      join(this.#options.directory, TOKENS[audience]);
    const access = {
      members,
      caFile: null,
      tokenFile: fileOf("felix-controlplane"),
      clientTokenFile: fileOf("felix-broker"),
      tenant: TENANT,
      bootstrapTokenFile: join(this.#options.directory, BOOTSTRAP_TOKEN),
    };
    writeWhole(this.#file, `${JSON.stringify(access, null, 2)}\n`);
  }

  /** Stops renewing and removes the file. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    removeIfThere(this.#file);
  }

  async #renew(): Promise<void> {
    try {
      // Go by the wall clock, as the tokens do: timers stand still while a laptop is suspended.
      const tokens = Date.now() < this.#renewAtMs ? null : await this.#askForTokens();
      if (this.#isClosed) return;
      if (tokens !== null) {
        this.#write(tokens);
        this.#renewAtMs = Date.now() + tokens[0]![1].expires_in * 500;
      }
    } catch (error) {
      // Report the failure to write a token file, as on a full disk, and keep serving.
      this.#options.err(`controlplane: an operator's token cannot be written: ${error}\n`);
    }
    this.#timer = setTimeout(() => void this.#renew(), this.#isOpen ? RETRY_MS : POLL_MS);
  }

  #write(tokens: readonly [string, Token][]): void {
    for (const [file, { felix_token }] of tokens) {
      writeWhole(join(this.#options.directory, file), `${felix_token}\n`);
    }
    if (this.#isOpen) return;
    const { directory, group } = this.#options;
    writeWhole(join(directory, BOOTSTRAP_TOKEN), `${group.bootstrapToken}\n`);
    this.#isOpen = true;
    this.refresh();
    this.#options.reached(this.#file);
  }

  /** Pairs of file name and token from the first member that responds; `null` if none does. */
  async #askForTokens(): Promise<[string, Token][] | null> {
    const policies = ACTIONS.map((action) => ({
      subject: "role:tenant-admin",
      object: OVER_CLUSTER.includes(action) ? "cluster:*" : `tenant:${TENANT}`,
      action,
    }));
    // The operator needs these cluster permissions to create broker credentials.
    for (const action of ["rbac.view", "rbac.policy.manage"] as const) {
      policies.push({ subject: "role:tenant-admin", object: "cluster:*", action });
    }
    for (const { bootstrap, metrics } of this.#options.group.members) {
      // Before the first election a request would fail, and be audited as an error.
      if (!this.#isOpen && !await isReady(this.#options.probeHost ?? "127.0.0.1", metrics)) {
        continue;
      }
      const url = `http://127.0.0.1:${bootstrap}/internal/bootstrap/tenants/${TENANT}`;
      const initialized = await this.#ask(`${url}/initialize`, {
        display_name: TENANT,
        idp_issuers: [],
        initial_admin_principals: [OPERATOR],
        policies,
      });
      if (initialized?.status !== 200 && initialized?.status !== 409) continue;
      const tokens: [string, Token][] = [];
      for (const [audience, file] of Object.entries(TOKENS)) {
        const answer = await this.#ask(`${url}/dev-token`, { principal: OPERATOR, audience });
        if (answer?.status === 200) tokens.push([file, answer.body as Token]);
      }
      if (tokens.length === Object.keys(TOKENS).length) return tokens;
    }
    return null;
  }

  async #ask(url: string, body: object): Promise<{ status: number; body: unknown } | null> {
    try {
      const response = await fetch(url, {
        method: "POST",
        headers: {
          "content-type": "application/json",
          "x-felix-bootstrap-token": this.#options.group.bootstrapToken,
        },
        body: JSON.stringify(body),
        signal: AbortSignal.timeout(15_000),
      });
      return { status: response.status, body: await response.json() };
    } catch {
      return null;
    }
  }
}

async function isReady(host: string, metricsPort: number): Promise<boolean> {
  try {
    const signal = AbortSignal.timeout(RETRY_MS);
    const response = await fetch(`http://${host}:${metricsPort}/ready`, { signal });
    await response.body?.cancel();
    return response.ok;
  } catch {
    return false;
  }
}

function removeIfThere(path: string): void {
  try {
    Deno.removeSync(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
