// A credential's permissions and valid secrets (spec/auth.md §15). It has only the permissions
// stored with it; policies and roles add none.

import { type Rotation, secretClaim } from "@felix/service/internal";
import type { Credential } from "../model/records.ts";
import { effectivePermissions } from "./effective_permissions.ts";
import { parsePermission } from "./permissions.ts";
import type { Permission } from "./permissions.ts";
import { mayWritePolicy } from "./rbac_administration.ts";
import { formatObject } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { hashSecret } from "./refresh_secret.ts";

type Grant = Pick<Credential, "tenant_id" | "permissions">;

/** The `sub` of a credential's tokens. */
export function credentialSubject(name: string): string {
  return `credential:${name}`;
}

/** Identifies a credential in its tokens. It survives a rotation, but not a deletion. */
export function credentialId({ tenant_id, name, created_at_millis }: Credential): string {
  return hashSecret(JSON.stringify([tenant_id, name, created_at_millis])).slice(0, 32);
}

/** The `cids` of the tokens that are issued for the secret with this hash. */
export function credentialClaims(credential: Credential, secretHash: string): string[] {
  const { tenant_id, name, rotated_at_millis = 0 } = credential;
  const secret = secretClaim(`${tenant_id}/${name}`, rotated_at_millis, secretId(secretHash));
  return [credentialId(credential), secret];
}

/** The secrets that are valid at `nowMs`; `undefined` if the credential was never rotated. */
export function rotationOf(credential: Credential, nowMs: number): Rotation | undefined {
  const { tenant_id, name, rotated_at_millis } = credential;
  if (rotated_at_millis === undefined) return undefined;
  const secrets = validHashes(credential, nowMs).map(secretId);
  return { credential: `${tenant_id}/${name}`, rotated_at_millis, secrets };
}

function secretId(secretHash: string): string {
  return hashSecret(secretHash).slice(0, 16);
}

/** Whether every permission of a credential is valid and lies within `scopes`. */
export function coversCredential(
  scopes: readonly RbacObject[],
  { tenant_id, permissions }: Grant,
): boolean {
  return permissions.every((text) => {
    const permission = parsePermission(tenant_id, text);
    return permission !== null && mayWritePolicy(scopes, permission.object);
  });
}

/** The permissions of a credential, expanded like those of policies (spec/auth.md §8.5). */
export function credentialPermissions({ tenant_id, permissions }: Grant): Permission[] {
  const subject = "credential";
  const policies = permissions.flatMap((text) => parsePermission(tenant_id, text) ?? [])
    .map(({ action, object }) => ({ subject, action, object: formatObject(object) }));
  return effectivePermissions(tenant_id, { id: subject, groups: [] }, { policies, groupings: [] });
}

/** The hashes of the secrets that are valid at `nowMs`. */
export function validHashes({ secret_hash, previous }: Credential, nowMs: number): string[] {
  const isInGrace = previous !== undefined && nowMs < previous.expires_at_millis;
  return isInGrace ? [secret_hash, previous.secret_hash] : [secret_hash];
}
