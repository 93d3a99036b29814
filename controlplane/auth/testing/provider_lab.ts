// A fake identity provider that signs any claims, with a test-controlled network and clock.

import { exportJWK, generateKeyPair, SignJWT } from "jose";
import type { CryptoKey, JWK } from "jose";
import type { IdpIssuer } from "../../model/records.ts";
import { IdentityProviders } from "../providers/identity_provider.ts";
import type { ProviderPolicy } from "../providers/identity_provider.ts";
import type { ProviderNetwork } from "../providers/provider_documents.ts";
import { NOW } from "./token_lab.ts";

export const ISSUER = "https://idp.example";
const DISCOVERY = `${ISSUER}/.well-known/openid-configuration`;
export const KEYS = `${ISSUER}/keys`;

/** The provider as a tenant configures it. */
export function labIssuer(changes: Partial<IdpIssuer> = {}): IdpIssuer {
  return {
    issuer: ISSUER,
    audiences: ["felix"],
    discovery_url: null,
    jwks_url: null,
    claim_mappings: { subject_claim: "sub", groups_claim: "groups" },
    ...changes,
  };
}

export interface ProviderKey {
  readonly privateKey: CryptoKey;
  readonly jwk: JWK;
}

export async function providerKey(kid: string, alg = "ES256"): Promise<ProviderKey> {
  const { privateKey, publicKey } = await generateKeyPair(alg, { extractable: true });
  return { privateKey, jwk: { ...await exportJWK(publicKey), kid, alg, use: "sig" } };
}

/** Signs a provider token; a claim that is `undefined` in `changes` is removed. */
export function providerToken(
  key: ProviderKey,
  changes: Record<string, unknown> = {},
  header: Record<string, unknown> = {},
): Promise<string> {
  const claims = { iss: ISSUER, aud: "felix", sub: "alice", iat: NOW, exp: NOW + 300, ...changes };
  return new SignJWT(JSON.parse(JSON.stringify(claims)))
    .setProtectedHeader({ alg: key.jwk.alg!, kid: key.jwk.kid!, ...header })
    .sign(key.privateKey);
}

export class ProviderLab implements ProviderNetwork {
  /** Requested URLs, in order. */
  readonly asked: string[] = [];
  /** Documents or responses by URL; any other URL returns 404. */
  readonly served = new Map<string, unknown>();
  /** The addresses to which every host resolves. */
  addresses: string[] = ["93.184.216.34"];
  seconds = NOW;
  isDown = false;
  readonly providers: IdentityProviders;

  constructor(keys: readonly ProviderKey[], policy: Partial<ProviderPolicy> = {}) {
    this.served.set(DISCOVERY, { issuer: ISSUER, jwks_uri: KEYS });
    this.serve(keys);
    this.providers = new IdentityProviders(this, {
      algorithms: ["ES256", "RS256"],
      allowInsecureHttp: false,
      allowPrivate: false,
      ...policy,
    });
  }

  /** Publishes `keys` and no others. */
  serve(keys: readonly ProviderKey[]): void {
    this.served.set(KEYS, { keys: keys.map(({ jwk }) => jwk) });
  }

  get keyRequests(): number {
    return this.asked.filter((url) => url === KEYS).length;
  }

  fetch(url: URL, _addresses: readonly string[], _signal: AbortSignal): Promise<Response> {
    this.asked.push(url.href);
    if (this.isDown) return Promise.reject(new TypeError("connection refused"));
    const answer = this.served.get(url.href);
    if (answer instanceof Response) return Promise.resolve(answer.clone());
    const status = answer === undefined ? 404 : 200;
    return Promise.resolve(new Response(JSON.stringify(answer ?? {}), { status }));
  }

  resolve(_host: string): Promise<readonly string[]> {
    return Promise.resolve(this.addresses);
  }

  nowMs(): number {
    return this.seconds * 1000;
  }

  timeout(_ms: number): AbortSignal {
    return new AbortController().signal;
  }
}
