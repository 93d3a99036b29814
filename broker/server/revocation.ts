// Decides when a login ends, for every protocol: its token has expired, or its credential was
// deleted or has a new secret (spec/auth.md §15.1). The result is never cached with the token's
// verification.

import { CREDENTIAL_DELETED, SECRET_REPLACED } from "@felix/service/internal";
import { AuthRefused, hasExpired } from "../auth/grants.ts";
import type { Grants } from "../auth/grants.ts";
import type { BrokerContext } from "./context.ts";

export const TOKEN_EXPIRED = "the token has expired";

/** Why a token that was accepted is no longer valid, as a message; `null` if it still is. */
export function whyEnded(context: BrokerContext, grants: Grants): string | null {
  return whyRevoked(context, grants) ??
    (hasExpired(grants, context.wallMs() / 1000) ? TOKEN_EXPIRED : null);
}

/** The grants of a token that is valid and not revoked. @throws {AuthRefused} */
export async function verifyUnrevoked(
  context: Pick<BrokerContext, "tokens" | "cluster">,
  tenant: string,
  token: string,
): Promise<Grants> {
  const grants = await context.tokens.verify(tenant, token);
  const revocation = whyRevoked(context, grants);
  if (revocation !== null) throw new AuthRefused("revoked", revocation);
  return grants;
}

function whyRevoked(
  { cluster }: Pick<BrokerContext, "cluster">,
  { credentialIds }: Grants,
): string | null {
  if (cluster === null || credentialIds === undefined) return null;
  if (credentialIds.some((id) => cluster.isRevoked?.(id))) return CREDENTIAL_DELETED;
  return credentialIds.some((claim) => cluster.isReplaced?.(claim)) ? SECRET_REPLACED : null;
}
