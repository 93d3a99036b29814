// Checks the claims of a verified identity provider token (spec/auth.md §5). A claim of the wrong
// type counts as missing; nothing is coerced.

import type { IdpIssuer } from "../../model/records.ts";
import { Refused } from "../refusal.ts";

export interface ProviderIdentity {
  readonly issuer: string;
  readonly subject: string;
  /** Groups as the provider names them. */
  readonly groups: readonly string[];
}

const SKEW_SECONDS = 60;

/**
 * Checks the claims in `payload` and returns the user's identity.
 *
 * @throws {Refused} `invalid_token`
 */
export function checkProviderClaims(
  payload: Readonly<Record<string, unknown>>,
  issuer: IdpIssuer,
  nowSeconds: number,
): ProviderIdentity {
  const { exp, nbf, iat, typ } = payload;
  // Providers sign logout and refresh tokens with the same keys, and for the same audience.
  if (payload["events"] !== undefined || typ === "Refresh" || typ === "Offline") {
    throw invalid("it is neither an access token nor an ID token");
  }
  // Cognito's access tokens have no audience, and name their client instead.
  const isForClient = payload["aud"] === undefined && payload["token_use"] === "access";
  const aud = payload[isForClient ? "client_id" : "aud"];
  const audiences = Array.isArray(aud) ? aud : [aud];
  if (!issuer.audiences.some((each) => audiences.includes(each))) {
    throw invalid("it is for another audience");
  }
  // A token that also lists foreign audiences must name a configured one as its client (OIDC Core
  // §3.1.3.7, RFC 9068 §2.2).
  const isShared = audiences.some((each) => !issuer.audiences.includes(each));
  const client = payload["azp"] ?? payload["client_id"];
  if (isShared && !issuer.audiences.some((each) => each === client)) {
    throw invalid(
      client === undefined
        ? "it has other audiences too, and names no client (`azp`); request it for one audience"
        : "it was issued to another party (`azp`); to accept that client, add its id to the " +
          "issuer's audiences",
    );
  }
  if (!isTime(exp)) throw invalid("it has no expiry");
  if (nowSeconds > exp + SKEW_SECONDS) throw invalid("it has expired");
  if (!isTime(iat)) throw invalid("it has no issue time");
  if (iat > nowSeconds + SKEW_SECONDS) throw invalid("it was issued in the future");
  if (nbf !== undefined && !(isTime(nbf) && nbf <= nowSeconds + SKEW_SECONDS)) {
    throw invalid("it is not valid yet");
  }
  const { subject_claim, groups_claim } = issuer.claim_mappings;
  const subject = own(payload, subject_claim);
  if (typeof subject !== "string" || subject === "") throw invalid("it does not name its subject");
  const groups = groups_claim === null ? [] : groupsOf(own(payload, groups_claim));
  return { issuer: issuer.issuer, subject, groups };
}

function groupsOf(claim: unknown): string[] {
  if (typeof claim === "string") return [claim];
  const named = Array.isArray(claim) && claim.every((group) => typeof group === "string");
  return named ? claim : [];
}

function own(payload: Readonly<Record<string, unknown>>, claim: string): unknown {
  return Object.hasOwn(payload, claim) ? payload[claim] : undefined;
}

/** Whether `value` is a JWT time; providers may write fractions of seconds (RFC 7519 §2). */
function isTime(value: unknown): value is number {
  return typeof value === "number" && Number.isFinite(value);
}

function invalid(what: string): Refused {
  return new Refused("invalid_token", `the identity provider's token is invalid: ${what}`);
}
