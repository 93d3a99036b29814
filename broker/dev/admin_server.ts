// The listener of the development broker's admin API, on loopback. It reuses the port of the
// previous run if it can, so that clients that outlive a restart still reach it.

import { readFileOrNull } from "@felix/service";
import { createLocalJWKSet, jwtVerify } from "jose";
import { join } from "node:path";
import { adminApi } from "./admin_api.ts";
import type { DevCatalog } from "./dev_catalog.ts";
import { mintDevelopmentToken, writeWhole } from "./development_token.ts";
import { TENANT, TOKEN_TTL_SECONDS } from "./state.ts";
import type { DevelopmentState } from "./state.ts";

const AUDIENCE = "felix-controlplane";

/** What `dev.json` says about the admin API, under the names that a cluster has for it. */
export interface AdminAccess {
  readonly controlplanes: readonly string[];
  readonly operatorTokenFile: string;
}

/** Writes the operator's token and serves until the process ends. */
export async function serveAdmin(
  { directory, jwksFile }: DevelopmentState,
  catalog: DevCatalog,
): Promise<AdminAccess> {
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
  const handler = adminApi(
    catalog,
    (token) => jwtVerify(token, keys, { audience: AUDIENCE }).then(() => true, () => false),
  );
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
  return { controlplanes: [`http://127.0.0.1:${port}`], operatorTokenFile };
}
