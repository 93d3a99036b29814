// `deno task dev token` for brokers that have joined a local control plane. They trust only that
// control plane's keys, so it issues the token (spec/auth.md §16).

import { ConfigError, readFileOrNull } from "@felix/service";
import { join } from "@std/path";
import { existsSync } from "node:fs";
import { askControlPlane } from "./cluster_catalog.ts";
import type { TokenOptions } from "./dev_arguments.ts";
import { readControlPlanes } from "./local_member.ts";
import { developmentPermissions } from "./state.ts";

const MAX_TTL_SECONDS = 3600;

/** Returns `null` if no such broker runs. @throws {ConfigError | ClusterFailed} */
export async function clusterToken(
  { state, tenant, principal, permissions, ttlSeconds }: TokenOptions,
): Promise<string | null> {
  const devFile = join(state, "dev.json");
  if (!existsSync(devFile)) return null;
  const planes = readControlPlanes(join(state, "controlplane", "controlplane.json"));
  if (planes === null) return null;
  const { tokenFile } = JSON.parse(readFileOrNull(devFile) ?? "{}");
  if (tokenFile !== planes.clientTokenFile) return null;
  const onData = developmentPermissions(tenant).filter((each) => !each.endsWith(":cluster:*"));
  const { ok, text } = await askControlPlane(
    planes.members.map(({ api }) => api),
    (await Deno.readTextFile(planes.tokenFile)).trim(),
    "POST",
    `/v1/tenants/${encodeURIComponent(tenant)}/token/user`,
    {
      subject: principal,
      permissions: permissions.length > 0 ? permissions : onData,
      ttl_seconds: Math.min(ttlSeconds, MAX_TTL_SECONDS),
    },
  );
  if (ok) return JSON.parse(text).felix_token;
  const advice = "`deno task felix dev-token` issues other tokens";
  throw new ConfigError("bad_argument", `the control plane refused the token: ${text}; ${advice}`);
}
