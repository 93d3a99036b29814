// The listener of the development broker's admin API and console, on loopback. It reuses the port
// of the previous run if it can, so that clients that outlive a restart still reach it.

import { consoleSite, SignInLinks } from "@felix/console";
import { readFileOrNull } from "@felix/service";
import { createLocalJWKSet, jwtVerify, type JWTVerifyResult } from "jose";
import { join } from "@std/path";
import { objectPath } from "../auth/object_path.ts";
import { grantsFrom } from "../auth/permissions.ts";
import { adminApi } from "./admin_api.ts";
import type { AllowsChange } from "./admin_api.ts";
import type { DevCatalog } from "./dev_catalog.ts";
import { mintDevelopmentToken, writeWhole } from "./development_token.ts";
import { nextLinkLine } from "./greeting.ts";
import { developmentPermissions, NAMESPACE, TENANT, TOKEN_TTL_SECONDS } from "./state.ts";
import type { DevelopmentState } from "./state.ts";

const AUDIENCE = "felix-controlplane";

/** The admin API fields of `dev.json`, named as for a cluster. */
export interface AdminAccess {
  readonly controlplanes: readonly string[];
  readonly operatorTokenFile: string;
  readonly console: string;
}

/**
 * Writes the operator's token and serves the admin API until the process ends. The returned `link`
 * is a one-time sign-in link.
 */
export async function serveAdmin(
  { directory, jwksFile, tokenFile, devFile }: DevelopmentState,
  catalog: DevCatalog,
  { out, err }: { readonly out: (text: string) => void; readonly err: (text: string) => void },
): Promise<{ readonly access: AdminAccess; readonly link: string }> {
  const operatorTokenFile = join(directory, "operator.token");
  const token = await mintDevelopmentToken(directory, {
    tenant: TENANT,
    principal: "p:operator",
    permissions: [`tenant.manage:tenant:${TENANT}`],
    ttlSeconds: TOKEN_TTL_SECONDS,
    audience: AUDIENCE,
  });
  await writeWhole(operatorTokenFile, `${token}\n`, 0o600);
  const keys = createLocalJWKSet(JSON.parse(await Deno.readTextFile(jwksFile)));
  const api = adminApi(
    catalog,
    (token) => jwtVerify(token, keys, { audience: AUDIENCE }).then(() => true, () => false),
    (request) => mintDevelopmentToken(directory, request),
    allowsChangeBy(keys),
    (token) => jwtVerify(token, keys, { audience: "felix-broker" }).then(isDeveloper, () => false),
  );
  const links: SignInLinks = new SignInLinks({
    namespace: NAMESPACE,
    token: async (audience) =>
      audience === AUDIENCE ? token : (await Deno.readTextFile(tokenFile)).trim(),
    onUsed: () => out(nextLinkLine(links.link(address))),
  });
  const site = consoleSite({
    brokers: () => [JSON.parse(readFileOrNull(devFile) ?? "{}").broker ?? []].flat(),
    failed: (error) => err(`dev: ${error}\n${(error as Error).cause ?? ""}\n`),
    links,
  });
  const handler = (request: Request) => site(request) ?? api(request);
  const listen = (port: number) =>
    Deno.serve({ hostname: "127.0.0.1", port, onListen() {} }, handler).addr.port;
  const portFile = join(directory, "admin_port");
  let port: number;
  try {
    port = listen(Number(readFileOrNull(portFile)));
  } catch {
    port = listen(0);
  }
  await writeWhole(portFile, `${port}\n`, 0o644);
  const url = `http://127.0.0.1:${port}`;
  const address = `${url}/console/`;
  const access = { controlplanes: [url], operatorTokenFile, console: address };
  return { access, link: links.link(address) };
}

function isDeveloper({ payload: { tid, perms } }: JWTVerifyResult): boolean {
  return tid === TENANT && Array.isArray(perms) &&
    developmentPermissions(TENANT).every((permission) => perms.includes(permission));
}

/** Checks broker tokens against the development keys. */
export function allowsChangeBy(keys: ReturnType<typeof createLocalJWKSet>): AllowsChange {
  return async (token, { tenant, namespace, action, kind, name }) => {
    const verified = await jwtVerify(token, keys, { audience: "felix-broker" }).catch(() => null);
    const { tid, perms, sub: subject = "", exp: expiresAtSeconds = 0 } = verified?.payload ?? {};
    if (tid !== tenant || !Array.isArray(perms)) return false;
    const permissions = perms.map(String);
    const { grants } = grantsFrom({ tenant, subject, expiresAtSeconds, permissions });
    return grants.allows(action, `${kind}:${objectPath(tenant, namespace, name)}`);
  };
}
