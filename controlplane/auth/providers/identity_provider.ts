// Verifies identity provider tokens (spec/auth.md §5). Only issuers that the tenant has configured
// are trusted. Checks that need no request to the provider run first.

import { isRecord } from "@felix/service";
import { compactVerify } from "jose";
import type { JWK } from "jose";
import type { IdpIssuer } from "../../model/records.ts";
import type { AddressPolicy } from "./address_policy.ts";
import { readUnverified } from "../jws.ts";
import type { UnverifiedToken } from "../jws.ts";
import { checkProviderClaims } from "./provider_claims.ts";
import type { ProviderIdentity } from "./provider_claims.ts";
import { ProviderDocumentError, ProviderDocuments } from "./provider_documents.ts";
import type { ProviderDocument, ProviderNetwork } from "./provider_documents.ts";
import { Refused } from "../refusal.ts";

/** Algorithms that an identity provider may sign with, and the key type that each requires. */
const KEY_TYPES = {
  ES256: { kty: "EC", crv: "P-256" },
  RS256: { kty: "RSA", crv: undefined },
  RS384: { kty: "RSA", crv: undefined },
  RS512: { kty: "RSA", crv: undefined },
  PS256: { kty: "RSA", crv: undefined },
  PS384: { kty: "RSA", crv: undefined },
  PS512: { kty: "RSA", crv: undefined },
} as const;

export type ProviderAlgorithm = keyof typeof KEY_TYPES;

/** Restrictions on identity providers. */
export interface ProviderPolicy extends AddressPolicy {
  readonly algorithms: readonly ProviderAlgorithm[];
}

/** Whether `text` names an algorithm that can be allowed. */
export function isProviderAlgorithm(text: unknown): text is ProviderAlgorithm {
  return typeof text === "string" && Object.hasOwn(KEY_TYPES, text);
}

/** Verifies identity provider tokens. Needs no cleanup. */
export class IdentityProviders {
  readonly #network: ProviderNetwork;
  readonly #policy: ProviderPolicy;
  readonly #documents: ProviderDocuments;

  constructor(network: ProviderNetwork, policy: ProviderPolicy) {
    this.#network = network;
    this.#policy = policy;
    this.#documents = new ProviderDocuments(network, policy);
  }

  /**
   * Verifies `token` against `issuers` and returns the user's identity.
   *
   * @throws {Refused} `malformed_token`, `invalid_token`; `forbidden` for an issuer that is not
   * configured
   */
  async identify(token: string, issuers: readonly IdpIssuer[]): Promise<ProviderIdentity> {
    const unverified = readUnverified(token);
    const { algorithm, kid, payload } = unverified;
    if (!isProviderAlgorithm(algorithm) || !this.#policy.algorithms.includes(algorithm)) {
      throw new Refused("invalid_token", "the token's algorithm is not allowed");
    }
    if (kid === null) throw new Refused("invalid_token", "the token names no key");
    const issuer = issuers.find((each) => each.issuer === payload["iss"]);
    if (issuer === undefined) {
      throw new Refused("forbidden", "the token's issuer is not configured for the tenant");
    }
    await this.#checkSignature(token, unverified, algorithm, issuer);
    return checkProviderClaims(payload, issuer, this.#network.nowMs() / 1000);
  }

  /**
   * Checks an issuer before it is stored.
   *
   * @throws {Refused} `bad_request`
   */
  async checkIssuer(issuer: IdpIssuer): Promise<void> {
    const { issuer: name, claim_mappings: { subject_claim } } = issuer;
    // `#` and `|` delimit the issuer in group names and principal ids.
    if (name.trim() === "" || /[#|]/.test(name)) {
      throw new Refused("bad_request", "`issuer` is blank or holds `#` or `|`");
    }
    if (subject_claim === "") throw new Refused("bad_request", "`subject_claim` is blank");
    const named = [issuer.jwks_url, issuer.discovery_url].filter((url) => url !== null);
    for (const url of named.length > 0 ? named : [discoveryUrl(issuer)]) {
      const fault = await this.#documents.faultOf(url);
      if (fault !== null) throw new Refused("bad_request", `the provider's address: ${fault}`);
    }
  }

  async #checkSignature(
    token: string,
    { kid }: UnverifiedToken,
    algorithm: ProviderAlgorithm,
    issuer: IdpIssuer,
  ): Promise<void> {
    const keys = await this.#keysNamed(kid!, algorithm, issuer).catch((error) => {
      if (!(error instanceof ProviderDocumentError)) throw error;
      throw new Refused("invalid_token", `the token cannot be verified: ${error.message}`, {
        cause: error,
      });
    });
    for (const key of keys) {
      if (await signed(token, key, algorithm)) return;
    }
    throw new Refused("invalid_token", "no key of the identity provider has signed the token");
  }

  async #keysNamed(kid: string, algorithm: ProviderAlgorithm, issuer: IdpIssuer): Promise<JWK[]> {
    const url = issuer.jwks_url ?? await this.#discover(issuer);
    const known = fitting(await this.#documents.get(url), kid, algorithm);
    return known.length > 0 ? known : fitting(await this.#documents.renew(url), kid, algorithm);
  }

  async #discover(issuer: IdpIssuer): Promise<string> {
    const document = await this.#documents.get(discoveryUrl(issuer));
    const { issuer: name, jwks_uri: url } = document;
    if (name !== issuer.issuer || typeof url !== "string") {
      throw new ProviderDocumentError("the discovery document has another issuer or no jwks_uri");
    }
    return url;
  }
}

function discoveryUrl({ discovery_url, issuer }: IdpIssuer): string {
  return discovery_url ?? `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
}

/** The keys in a provider's JWKS that have the id `kid` and suit the token's algorithm. */
function fitting(document: ProviderDocument, kid: string, algorithm: ProviderAlgorithm): JWK[] {
  const { kty, crv } = KEY_TYPES[algorithm];
  const keys = Array.isArray(document["keys"]) ? document["keys"] : [];
  return keys.filter((key) =>
    isRecord(key) && key["kid"] === kid && key["kty"] === kty &&
    (crv === undefined || key["crv"] === crv) && (key["alg"] ?? algorithm) === algorithm &&
    (key["use"] ?? "sig") === "sig"
  );
}

async function signed(token: string, key: JWK, algorithm: ProviderAlgorithm): Promise<boolean> {
  try {
    await compactVerify(token, key, { algorithms: [algorithm] });
    return true;
  } catch {
    return false;
  }
}
