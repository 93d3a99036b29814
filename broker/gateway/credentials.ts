// Turns an `Authorization` header into a tenant and its tokens (spec/http.md §2). Rule: a secret is
// held only in memory and sent only to the broker's own control plane.

import type { ControlPlaneAccess } from "@felix/client";
import { AuthError } from "@felix/client/errors";
import { refreshingToken, staticToken, type TokenProvider } from "@felix/client/tokens";
import { textOf } from "./content.ts";
import type { GatewayOptions } from "./options.ts";
import { Problem } from "./problem.ts";

/** The tenant that `felix cluster init` creates. */
const DEFAULT_TENANT = "default";
const MEMBER_TIMEOUT_MS = 3000;
/**
 * Administrative permissions. Credentials that have one are refused, so that no broker holds them.
 */
const ADMINISTRATIVE = /^(rbac\.\w+\.manage|tenant\.manage|node\.manage|token\.delegate):/;
const USER_AND_SECRET = /^(?:([^/:]+)\/)?([^/]+):(felix_[0-9a-f]{64})$/;

type ControlPlane = NonNullable<GatewayOptions["controlPlane"]>;

/** Who a caller claims to be; brokers verify the tokens. */
export interface Identity {
  readonly tenant: string;
  readonly token: TokenProvider;
  /** Where the caller creates queues and tokens, and with which token of its own. */
  readonly controlPlane?: ControlPlaneAccess;
}

/**
 * Parses an `Authorization` header into an identity. `planes` is the gateway's options, or only its
 * `controlPlane`. @throws {Problem | AuthError}
 */
export async function identify(
  authorization: string,
  planes: Pick<GatewayOptions, "controlPlane" | "adminApi"> | GatewayOptions["controlPlane"],
): Promise<Identity> {
  const { controlPlane, adminApi = controlPlane } = planes !== null && "controlPlane" in planes
    ? planes
    : { controlPlane: planes };
  const access = (token: ControlPlaneAccess["token"]) =>
    adminApi && { controlPlane: { url: adminApi.urls, fetch: adminApi.fetch, token } };
  const [, scheme = "", value = ""] = /^(\w+) +(\S+)$/.exec(authorization) ?? [];
  if (scheme.toLowerCase() === "bearer") {
    const { tid } = claimsOf(value);
    if (typeof tid !== "string" || tid === "") throw unauthenticated("this is not a Felix token");
    return { tenant: tid, token: staticToken(value), ...access(value) };
  }
  if (scheme.toLowerCase() !== "basic") {
    throw unauthenticated("send a token as Authorization: Bearer, or a credential as Basic");
  }
  if (controlPlane === null) {
    throw unauthenticated("this broker has no control plane for credentials: send a bearer token");
  }
  const [, tenant = DEFAULT_TENANT, name, secret] =
    USER_AND_SECRET.exec(decode(value, "base64") ?? "") ?? [];
  if (name === undefined || /^\.+$/.test(tenant)) {
    throw unauthenticated(
      "the user is a credential's name or TENANT/NAME, the password its secret",
    );
  }
  const tokens = await credentialTokens(controlPlane, tenant, name, secret!);
  return { tenant, token: tokens.broker, ...access({ token: tokens.controlPlane }) };
}

/** Sources of the tokens that the control plane issues for a credential (name and secret). */
export interface CredentialTokens {
  /** Provides tokens for brokers, refreshing them automatically. */
  readonly broker: TokenProvider;
  /** Fetches a token for the control plane. */
  controlPlane(): Promise<string>;
}

/**
 * Exchanges a credential for tokens. Refuses one that can manage permissions, tenants or brokers.
 * @throws {Problem | AuthError} `forbidden`, `unauthenticated` or `control_plane_unavailable`
 */
export async function credentialTokens(
  controlPlane: ControlPlane,
  tenant: string,
  name: string,
  secret: string,
): Promise<CredentialTokens> {
  const ask = (audience: string) => exchange(controlPlane, tenant, { name, secret, audience });
  // Look for administrative permissions in a control plane token; a broker token omits some.
  const { perms } = claimsOf(await ask("felix-controlplane"));
  const found = (perms as string[]).find((permission) => ADMINISTRATIVE.test(permission));
  if (found !== undefined) {
    const message = `credentials with ${found} are refused here: create one for the application`;
    throw new Problem(403, "forbidden", message);
  }
  const initial = await ask("felix-broker");
  return {
    broker: refreshingToken({ initial, fetch: () => ask("felix-broker") }),
    controlPlane: () => ask("felix-controlplane"),
  };
}

async function exchange(plane: ControlPlane, tenant: string, body: object): Promise<string> {
  const path = `/v1/tenants/${encodeURIComponent(tenant)}/token/credential`;
  for (const url of plane.urls) {
    const timeout = new AbortController();
    const timer = setTimeout(() => timeout.abort(), MEMBER_TIMEOUT_MS);
    const answer = await plane.fetch(url.replace(/\/+$/, "") + path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(body),
      redirect: "manual",
      signal: timeout.signal,
    }).then(async (response) => ({ ...await response.json(), status: response.status }))
      .catch(() => null).finally(() => clearTimeout(timer));
    if (answer === null || answer.status >= 500 || answer.status === 429) continue;
    if (answer.status === 200) return answer.felix_token;
    const code = answer.status === 403 ? "forbidden" : "unauthenticated";
    const message = `the credential was refused in the tenant ${tenant}: ${answer.message}`;
    throw new AuthError(code, { message, operation: "credentials" });
  }
  throw new Problem(503, "control_plane_unavailable", "no control plane can check the credential");
}

/** The claims of a token, unverified; none if it is malformed. */
export function claimsOf(token: string): Record<string, unknown> {
  try {
    return Object(JSON.parse(decode(token.split(".")[1]!, "base64url")!));
  } catch {
    return {};
  }
}

function decode(text: string, alphabet: "base64" | "base64url"): string | null {
  try {
    return textOf(Uint8Array.fromBase64(text, { alphabet }));
  } catch {
    return null;
  }
}

function unauthenticated(message: string): Problem {
  return new Problem(401, "unauthenticated", message);
}
