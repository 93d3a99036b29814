// The ids of deleted credentials, whose tokens are refused (spec/auth.md §15.1). Rules: the list is
// bounded by count rather than age, so no clock can make a token valid again; no stored credential
// has a revoked id.

import { CREDENTIAL_DELETED, isReplaced, SECRET_REPLACED } from "@felix/service/internal";
import { credentialId, rotationOf } from "../auth/credential.ts";
import type { Credential } from "../model/records.ts";
import type { Metadata } from "./metadata.ts";
import { keyOf } from "./table.ts";

/** Maximum length of the list. Not configurable: every member must drop the same entries. */
export const MAX_REVOCATIONS = 10_000;

/** Why a token with this entry in its `cids` is refused at `nowMs`; `null` if it is not. */
export function whyRevoked(state: Metadata, claim: string, nowMs: number): string | null {
  if (state.revocations.has(claim)) return CREDENTIAL_DELETED;
  const isOld = isReplaced(claim, (name) => {
    const credential = state.credentials.get(keyOf(...name.split("/")));
    return credential && rotationOf(credential, nowMs);
  });
  return isOld ? SECRET_REPLACED : null;
}

/**
 * Revokes the tokens of deleted credentials, from compatibility level 6 on: older members cannot
 * read the list.
 */
export function revoke(state: Metadata, credentials: readonly Credential[], level: number): void {
  if (level < 6) return;
  const { revocations, revocationFeed: feed } = state;
  for (const credential of credentials) {
    const id = credentialId(credential);
    revocations.set(id, { id, tenant_id: credential.tenant_id, seq: feed.nextSeq });
    feed.add((seq) => ({ seq, op: "created", key: { id }, revocation: { id } }));
  }
  if (revocations.size > MAX_REVOCATIONS) dropExcess(state);
}

/**
 * Drops the oldest entries of the tenants that have the most, so that one tenant cannot evict
 * another's revocations.
 */
function dropExcess({ revocations, revocationFeed: feed }: Metadata): void {
  const counts = new Map<string, number>();
  const ranked = [...revocations.values()].sort((a, b) => b.seq - a.seq).map((entry) => {
    const newer = counts.get(entry.tenant_id) ?? 0;
    counts.set(entry.tenant_id, newer + 1);
    return { id: entry.id, newer };
  }).sort((a, b) => a.newer - b.newer);
  for (const { id } of ranked.slice(MAX_REVOCATIONS)) {
    revocations.delete(id);
    feed.add((seq) => ({ seq, op: "deleted", key: { id }, revocation: null }));
  }
}

/**
 * Stores a new or restored credential. Its id derives from its creation time, which is advanced by
 * a millisecond while that id is revoked.
 */
export function storeCredential(state: Metadata, given: Credential): Credential {
  let credential = given;
  while (state.revocations.has(credentialId(credential))) {
    credential = { ...credential, created_at_millis: credential.created_at_millis + 1 };
  }
  state.credentials.set(keyOf(given.tenant_id, given.name), credential);
  return credential;
}
