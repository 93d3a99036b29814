// The credentials that Kafka clients use as passwords, exchanged once for all their connections
// (spec/kafka.md §3). Rule: a secret is held in memory only, and goes nowhere but to the broker's
// own control plane.

import type { GatewayOptions } from "@felix/gateway";
import { type CredentialTokens, credentialTokens } from "@felix/gateway/credentials";

/** How long an exchange, and with it the secret, is held. */
const REMEMBER_MS = 600_000;
const MAX_REMEMBERED = 1024;

export class Credentials {
  readonly #controlPlane: GatewayOptions["controlPlane"];
  /** Token exchanges, finished or in flight, by credential; oldest first. */
  readonly #known = new Map<string, { tokens: Promise<CredentialTokens>; sinceMs: number }>();

  constructor(controlPlane: GatewayOptions["controlPlane"]) {
    this.#controlPlane = controlPlane;
  }

  /** The tokens of a credential; `null` if the broker has no control plane. */
  exchange(
    tenant: string,
    name: string,
    secret: string,
    nowMs: number,
  ): Promise<CredentialTokens> | null {
    if (this.#controlPlane === null) return null;
    for (const [key, { sinceMs }] of this.#known) {
      if (nowMs - sinceMs < REMEMBER_MS && this.#known.size < MAX_REMEMBERED) break;
      this.#known.delete(key);
    }
    const key = JSON.stringify([tenant, name, secret]);
    let tokens = this.#known.get(key)?.tokens;
    if (tokens !== undefined) return tokens;
    tokens = credentialTokens(this.#controlPlane, tenant, name, secret);
    this.#known.set(key, { tokens, sinceMs: nowMs });
    tokens.catch(() => this.#known.delete(key));
    return tokens;
  }
}
