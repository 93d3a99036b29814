// Fixtures for authentication tests: keys, valid and invalid tokens, a fake clock and a scripted
// key server. Nothing here waits for real time.

import { silentLog } from "@felix/service";
import { CompactSign, SignJWT } from "jose";
import type { JWTPayload } from "jose";
import { AuthMetrics } from "../../metrics/counters.ts";
import { createTokenVerifier } from "../token_verifier.ts";
import type { PrefetchingVerifier, TokenVerifierOptions } from "../token_verifier.ts";

/** Seconds at which the test clock starts. */
export const NOW = 1_700_000_000;

/** A signing key and its public half. */
export interface LabKey {
  readonly kid: string;
  readonly privateKey: CryptoKey;
  readonly jwk: Record<string, unknown>;
}

/** A new Ed25519 key. */
export async function labKey(kid: string): Promise<LabKey> {
  const pair = await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]);
  const keys = pair as CryptoKeyPair;
  const { x } = await crypto.subtle.exportKey("jwk", keys.publicKey);
  const jwk = { kty: "OKP", crv: "Ed25519", alg: "EdDSA", use: "sig", kid, x };
  return { kid, privateKey: keys.privateKey, jwk };
}

/** Valid claims with `changes` applied. Setting a claim to `undefined` removes it. */
export function labClaims(changes: Record<string, unknown> = {}): JWTPayload {
  const claims: Record<string, unknown> = {
    iss: "felix-auth",
    aud: "felix-broker",
    sub: "p:dev",
    tid: "t1",
    iat: NOW,
    exp: NOW + 900,
    perms: ["stream.publish:stream:t1/*"],
    ...changes,
  };
  for (const [name, value] of Object.entries(claims)) if (value === undefined) delete claims[name];
  return claims;
}

export function labToken(
  key: LabKey,
  changes: Record<string, unknown> = {},
  header: Record<string, unknown> = {},
): Promise<string> {
  return new SignJWT(labClaims(changes))
    .setProtectedHeader({ typ: "JWT", alg: "EdDSA", kid: key.kid, ...header })
    .sign(key.privateKey);
}

/** Signs an arbitrary payload, which need not be JSON. */
export function labSigned(key: LabKey, payload: string): Promise<string> {
  return new CompactSign(new TextEncoder().encode(payload))
    .setProtectedHeader({ alg: "EdDSA", kid: key.kid })
    .sign(key.privateKey);
}

export function labKeySet(...keys: readonly (LabKey | Record<string, unknown>)[]): string {
  return JSON.stringify({ keys: keys.map((key) => "jwk" in key ? key.jwk : key) });
}

/** A clock that only tests move. */
export class LabClock {
  seconds = NOW;
  wallMs(): number {
    return this.seconds * 1000;
  }
  monotonicMs(): number {
    return this.seconds * 1000;
  }
}

export class LabKeyServer {
  /** URLs asked for, in order. */
  readonly asked: string[] = [];
  /** Produces the fake key server's response to each request from now on. */
  answer: (url: string) => Response | Promise<Response> = () => new Response("", { status: 404 });
  /** Requests that have not been answered. */
  open = 0;
  /** Most requests open at once. */
  maxOpen = 0;

  /** A replacement for the runtime's `fetch`. */
  readonly fetch = async (input: RequestInfo | URL): Promise<Response> => {
    const url = String(input);
    this.asked.push(url);
    this.open++;
    this.maxOpen = Math.max(this.maxOpen, this.open);
    try {
      return await this.answer(url);
    } finally {
      this.open--;
    }
  };

  serve(text: string): void {
    this.answer = () => new Response(text);
  }

  /** Fails every request. */
  goDown(): void {
    this.answer = () => Promise.reject(new TypeError("connection refused"));
  }
}

/** A verifier with a fake clock, key file and key server. */
export interface Lab {
  readonly clock: LabClock;
  readonly server: LabKeyServer;
  readonly metrics: AuthMetrics;
  readonly verifier: PrefetchingVerifier;
  /** The fake key file. `text` is `null` if the file does not exist. */
  readonly file: { text: string | null; version: string };
}

/** Creates a verifier with fake dependencies; `options` overrides the defaults. */
export function createLab(options: Partial<TokenVerifierOptions> = {}): Lab {
  const clock = new LabClock();
  const server = new LabKeyServer();
  const metrics = new AuthMetrics();
  const file: { text: string | null; version: string } = { text: null, version: "1" };
  const verifier = createTokenVerifier({
    source: { kind: "controlplane", url: "http://cp/", staleMaxSeconds: 86_400 },
    clock,
    file: {
      version: () => file.text === null ? null : file.version,
      read: () => {
        if (file.text === null) throw new Deno.errors.NotFound("no key file");
        return file.text;
      },
    },
    fetch: server.fetch as typeof fetch,
    log: silentLog,
    metrics,
    timeout: () => new AbortController().signal,
    ...options,
  });
  return { clock, server, metrics, verifier, file };
}
