// The file that FELIX_CONTROLPLANE_SEED_FILE names (spec/controlplane.md §13.1). It holds hashes of
// secrets, never a secret.

import { ConfigError } from "@felix/service";
import { z } from "zod";
import { parsePermission } from "../auth/permissions.ts";
import { Name, TenantId } from "../model/schemas.ts";
import type { Seed } from "../state/command.ts";

const SeedFile = z.object({
  tenant_id: TenantId,
  namespace: Name,
  credentials: z.array(z.object({
    name: Name,
    permissions: z.array(z.string()).min(1),
    secret_hash: z.string().regex(/^[0-9a-f]{64}$/),
  })).min(1),
}).refine(
  ({ tenant_id, credentials }) =>
    credentials.flatMap(({ permissions }) => permissions)
      .every((text) => parsePermission(tenant_id, text) !== null),
  "a permission is not valid",
);

/** Parses a seed file; `text` is `null` if there is none. @throws {ConfigError} `bad_file` */
export function parseSeed(path: string, text: string | null): Seed {
  try {
    if (text !== null) return SeedFile.parse(JSON.parse(text));
  } catch (error) {
    const [issue] = error instanceof z.ZodError ? error.issues : [];
    const why = issue === undefined ? "it is not JSON" : `${issue.path.join(".")} ${issue.message}`;
    throw new ConfigError("bad_file", `FELIX_CONTROLPLANE_SEED_FILE: ${path}: ${why.trim()}`);
  }
  throw new ConfigError("bad_file", `FELIX_CONTROLPLANE_SEED_FILE: there is no file ${path}`);
}
