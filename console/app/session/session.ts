// A signed-in user's clients. Rule: both use the user's own tokens, so the servers decide what the
// console shows and changes.

import { connect, type FelixClient, type TokenProvider } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { AuthError, ConnectionError } from "@felix/client/errors";
import { refreshingToken, staticToken } from "@felix/client/tokens";
import type { Audience, ConsoleConfig } from "../../server/contract.ts";
import { ifOffered } from "../ui/diagnosis.ts";
import { claimsOf, type Login } from "./login.ts";
import type { Granted } from "./permissions.ts";
import { request, SignInError } from "./request.ts";

const TIMEOUT_MS = 10_000;
const SERVERS = { "felix-broker": "brokers", "felix-controlplane": "the control plane" };

/** One user's access to a cluster. */
export class Session {
  readonly tenant: string;
  /** The principal of the tokens. */
  readonly subject: string;
  /** The namespace that is opened first. */
  readonly namespace: string;
  readonly #tokens: Readonly<Record<Audience, TokenProvider>>;
  #client: Promise<FelixClient> | null = null;

  private constructor(login: Login, token: string, onEnded: (reason: string) => void) {
    ({ tid: this.tenant, sub: this.subject } = claimsOf(token));
    this.namespace = login.kind === "tokens" ? "default" : login.namespace;
    this.#tokens = {
      "felix-broker": providerOf(login, "felix-broker", onEnded),
      "felix-controlplane": providerOf(login, "felix-controlplane", onEnded),
    };
  }

  /**
   * Opens a session. `onEnded` is called when the login can no longer obtain tokens. @throws
   * {SignInError}
   */
  static async open(login: Login, onEnded: (reason: string) => void): Promise<Session> {
    const token = login.kind === "tokens"
      ? Object.values(login.tokens)[0]!
      : await fetchToken(login, "felix-controlplane");
    return new Session(login, token, onEnded);
  }

  admin(namespace: string, onWarning: (message: string) => void): AdminClient {
    const url = new URL("..", location.href).href;
    const token = this.#tokens["felix-controlplane"];
    return new AdminClient({ url, token, tenant: this.tenant, namespace, onWarning });
  }

  /** Returns the broker client. It connects on the first call, and on the next after a failure. */
  client(): Promise<FelixClient> {
    return this.#client ??= this.#connect().catch((error) => {
      this.#client = null;
      throw error;
    });
  }

  /** The permissions in each server's token; empty for a server that the user has no token for. */
  async granted(): Promise<Granted> {
    const of = async (audience: Audience) => {
      const token = await ifOffered(this.#tokens[audience].token());
      return token === null ? [] : claimsOf(token).perms ?? [];
    };
    const [broker, controlPlane] = await Promise.all([
      of("felix-broker"),
      of("felix-controlplane"),
    ]);
    return { "felix-broker": broker, "felix-controlplane": controlPlane };
  }

  close(): void {
    this.#client?.then((client) => client.close({ drainMs: 0 }), () => {});
  }

  async #connect(): Promise<FelixClient> {
    const token = this.#tokens["felix-broker"];
    await token.token();
    const { brokers, relay } = await request<ConsoleConfig>("GET", "config.json");
    if (brokers.length === 0) {
      const message = "no broker has registered: start one";
      throw new ConnectionError("request", { message, operation: "connect" });
    }
    return await connect({
      addresses: brokers,
      webSocketUrl: (broker) => webSocketUrl(broker, relay),
      tenant: this.tenant,
      token,
      clientName: "console",
      times: true,
      pools: { topology: "shared" },
      reconnect: { attempts: 2 },
      requestTimeoutMs: TIMEOUT_MS,
      timeoutMs: TIMEOUT_MS,
    });
  }
}

function webSocketUrl({ host, port }: { host: string; port: number }, relay: boolean): string {
  const address = `${host.includes(":") ? `[${host}]` : host}:${port}`;
  if (relay) return `ws://${location.host}/console/brokers/${encodeURIComponent(address)}`;
  const isPlaintext = location.protocol === "http:" && /^(localhost|::1|127(\.\d+){3})$/.test(host);
  return `${isPlaintext ? "ws" : "wss"}://${address}`;
}

function providerOf(
  login: Login,
  audience: Audience,
  onEnded: (reason: string) => void,
): TokenProvider {
  if (login.kind !== "tokens") {
    return refreshingToken({
      fetch: () =>
        fetchToken(login, audience).catch((error) => {
          if (error instanceof SignInError) onEnded(error.message);
          throw error;
        }),
    });
  }
  const token = login.tokens[audience];
  if (token !== undefined) return staticToken(token);
  const message = `you signed in without a token for ${SERVERS[audience]}`;
  return {
    token: () => Promise.reject(new AuthError("forbidden", { message, operation: "console" })),
  };
}

async function fetchToken(
  login: Exclude<Login, { kind: "tokens" }>,
  audience: Audience,
): Promise<string> {
  if (login.kind === "link") {
    return (await request<{ token: string }>("POST", `token?audience=${audience}`, login)).token;
  }
  const { tenant, name, secret } = login;
  const path = `../v1/tenants/${encodeURIComponent(tenant)}/token/credential`;
  const body = { name, secret, audience };
  return (await request<{ felix_token: string }>("POST", path, { body })).felix_token;
}
