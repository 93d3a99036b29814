// Decides whether a token was issued for a secret that has since been replaced (spec/auth.md
// §15.1). Rule: a server that has not heard of a rotation yet accepts the tokens of both secrets.

/** The secrets of a credential that has been rotated. */
export interface Rotation {
  /** `TENANT/NAME`. */
  readonly credential: string;
  readonly rotated_at_millis: number;
  /** The ids of the secrets that are valid. */
  readonly secrets: readonly string[];
}

/** The messages for a token that is refused because of its credential. */
export const CREDENTIAL_DELETED = "the token's credential was deleted";
export const SECRET_REPLACED = "the token's credential has a new secret";

/** The entry of a token's `cids` that names its secret, and the last rotation before its issue. */
export function secretClaim(credential: string, rotatedAtMs: number, secretId: string): string {
  return `${credential}:${rotatedAtMs}:${secretId}`;
}

/** Whether an entry of `cids` names a secret that is no longer valid. */
export function isReplaced(
  claim: string,
  rotationOf: (credential: string) => Rotation | undefined,
): boolean {
  if (!claim.includes(":")) return false;
  const [credential, rotatedAtMs, secretId] = claim.split(":") as [string, string, string];
  const rotation = rotationOf(credential);
  return rotation !== undefined && Number(rotatedAtMs) <= rotation.rotated_at_millis &&
    !rotation.secrets.includes(secretId);
}
