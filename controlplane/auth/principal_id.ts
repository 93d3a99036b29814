// A user's id in policies, role assignments and tokens (spec/auth.md §2). It includes the issuer,
// so two providers never share a principal.

import { createHash } from "node:crypto";

/** Hashes `issuer` and `subject` to 64 hex digits. `checkIssuer` bans `|` in issuers. */
export function principalId(issuer: string, subject: string): string {
  return createHash("sha256").update(`${issuer}|${subject}`).digest("hex");
}
