// Checks whether a token's credential has since been deleted (spec/auth.md §15.1). The result is
// never cached with the token's verification.

import { AuthRefused } from "../auth/grants.ts";
import type { Grants } from "../auth/grants.ts";
import type { BrokerContext } from "./context.ts";

/** The error text for a revoked token, sent to the client and logged. */
export const CREDENTIAL_DELETED = "the token's credential was deleted";

/** Whether the control plane has revoked the token of `grants`. */
export function isRevoked({ cluster }: BrokerContext, { credentialIds }: Grants): boolean {
  return credentialIds?.some((id) => cluster?.isRevoked?.(id)) ?? false;
}

/** The grants of a token that is valid and not revoked. @throws {AuthRefused} */
export async function verifyUnrevoked(
  context: BrokerContext,
  tenant: string,
  token: string,
): Promise<Grants> {
  const grants = await context.tokens.verify(tenant, token);
  if (isRevoked(context, grants)) throw new AuthRefused("revoked", CREDENTIAL_DELETED);
  return grants;
}
