// How an operator reaches a control plane on this machine: a file with its addresses, and tokens
// that may do everything, one for the control plane and one for brokers. They are short-lived like
// every other, so they are replaced in time.

import { join } from "@std/path";
import { ACTIONS } from "../auth/permissions.ts";
import { writeWhole } from "./local_members.ts";
import type { LocalGroup } from "./local_members.ts";

/** The tenant whose token operators get. */
const TENANT = "t1";
const OPERATOR = "operator";
const POLL_MS = 50;
const RETRY_MS = 2000;

/** Rights over the cluster; all others are over the tenant. */
const OVER_CLUSTER: readonly string[] = ["tenant.manage", "node.view", "node.manage"];

/** Whom a token is for, and its file. */
const TOKENS = { "felix-controlplane": "operator.token", "felix-broker": "client.token" } as const;

/** The file with what opens the bootstrap listeners: from there come tokens for anybody else. */
const BOOTSTRAP_TOKEN = "bootstrap.token";

interface Token {
  readonly felix_token: string;
  /** Seconds. */
  readonly expires_in: number;
}

/** What is said once it can be reached. */
export interface AccessOptions {
  readonly group: LocalGroup;
  /** How the API is spoken to. */
  readonly scheme: "http" | "https";
  readonly directory: string;
  /** The process of each member, by id. */
  readonly pids: ReadonlyMap<number, number>;
  readonly reached: (file: string) => void;
  readonly err: (text: string) => void;
}

/** Keeps `controlplane.json` and the token beside it as they have to be. */
export class OperatorAccess {
  readonly #options: AccessOptions;
  readonly #file: string;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isOpen = false;
  #isClosed = false;

  /** Begins to ask the members. */
  constructor(options: AccessOptions) {
    this.#options = options;
    this.#file = join(options.directory, "controlplane.json");
    removeIfThere(this.#file);
    void this.#renew();
  }

  /** Writes which processes there are now, if the file is there already. */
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

  /** Takes the file away: nobody is to be reached. */
  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
    removeIfThere(this.#file);
  }

  async #renew(): Promise<void> {
    let againMs = this.#isOpen ? RETRY_MS : POLL_MS;
    try {
      const tokens = await this.#askForTokens();
      if (this.#isClosed) return;
      if (tokens !== null) {
        this.#write(tokens);
        againMs = Math.min(tokens[0]![1].expires_in * 500, 2 ** 31 - 1);
      }
    } catch (error) {
      // A full disk is no reason to stop serving.
      this.#options.err(`controlplane: an operator's token cannot be written: ${error}\n`);
    }
    this.#timer = setTimeout(() => void this.#renew(), againMs);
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

  /** Tokens by their files, from whichever member answers; `null`: none does yet. */
  async #askForTokens(): Promise<[string, Token][] | null> {
    const policies = ACTIONS.map((action) => ({
      subject: "role:tenant-admin",
      object: OVER_CLUSTER.includes(action) ? "cluster:*" : `tenant:${TENANT}`,
      action,
    }));
    // For credentials of brokers.
    for (const action of ["rbac.view", "rbac.policy.manage"] as const) {
      policies.push({ subject: "role:tenant-admin", object: "cluster:*", action });
    }
    for (const { bootstrap } of this.#options.group.members) {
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

function removeIfThere(path: string): void {
  try {
    Deno.removeSync(path);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
}
