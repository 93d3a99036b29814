// Development signing keys and tokens: an Ed25519 key in the state directory (mode 0600), and a
// JWKS file with its public half, which is all that the broker reads. Tokens follow spec/auth.md
// §2. The key can impersonate any principal, so it is for local use only.

import { SignJWT } from "jose";
import { join } from "@std/path";

/** Names of the files in a state directory. */
const KEY_FILE = "signing_key.json";
const JWKS_FILE = "jwks.json";

export interface DevelopmentKey {
  readonly kid: string;
  /** The private key, which signs tokens and must stay secret. */
  readonly privateKey: CryptoKey;
  /** Path of the JWKS file with the public half. */
  readonly jwksFile: string;
}

export interface DevelopmentTokenRequest {
  readonly tenant: string;
  /** Principal, such as `p:dev`. */
  readonly principal: string;
  /** `action:object` pairs. */
  readonly permissions: readonly string[];
  /** Seconds until it expires. */
  readonly ttlSeconds: number;
  /** The token's audience; default `felix-broker`. */
  readonly audience?: string;
}

/** Loads the key of a state directory, creating it and its JWKS file if missing. */
export async function ensureDevelopmentKey(directory: string): Promise<DevelopmentKey> {
  const keyFile = join(directory, KEY_FILE);
  const jwksFile = join(directory, JWKS_FILE);
  const jwk = await readKey(keyFile) ?? await makeKey(keyFile);
  const { kid, x } = jwk;
  const published = { kty: "OKP", kid, alg: "EdDSA", use: "sig", crv: "Ed25519", x };
  await writeWhole(jwksFile, `${JSON.stringify({ keys: [published] }, null, 2)}\n`, 0o644);
  const privateKey = await crypto.subtle.importKey("jwk", toPrivate(jwk), "Ed25519", false, [
    "sign",
  ]);
  return { kid, privateKey, jwksFile };
}

export function signDevelopmentToken(
  key: Pick<DevelopmentKey, "kid" | "privateKey">,
  request: DevelopmentTokenRequest,
): Promise<string> {
  const now = Math.floor(Date.now() / 1000);
  return new SignJWT({ tid: request.tenant, perms: [...request.permissions] })
    .setProtectedHeader({ typ: "JWT", alg: "EdDSA", kid: key.kid })
    .setIssuer("felix-auth")
    .setAudience(request.audience ?? "felix-broker")
    .setSubject(request.principal)
    .setIssuedAt(now)
    .setExpirationTime(now + request.ttlSeconds)
    .sign(key.privateKey);
}

/** Signs a token with the key of a state directory, creating the key if missing. */
export async function mintDevelopmentToken(
  directory: string,
  request: DevelopmentTokenRequest,
): Promise<string> {
  return await signDevelopmentToken(await ensureDevelopmentKey(directory), request);
}

/** Writes `text` to `path` atomically, with file mode `mode`. */
export async function writeWhole(path: string, text: string, mode: number): Promise<void> {
  const temporary = `${path}.${crypto.randomUUID()}.tmp`;
  await Deno.writeTextFile(temporary, text, { mode, createNew: true });
  await Deno.rename(temporary, path);
}

interface StoredKey {
  readonly kid: string;
  readonly x: string;
  readonly d: string;
}

async function readKey(path: string): Promise<StoredKey | null> {
  let text: string;
  try {
    text = await Deno.readTextFile(path);
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
  try {
    const { kid, x, d } = JSON.parse(text);
    const stored = { kid: String(kid), x: String(x), d: String(d) };
    await crypto.subtle.importKey("jwk", toPrivate(stored), "Ed25519", false, ["sign"]);
    return stored;
  } catch {
    // A corrupt key is replaced, which invalidates its tokens.
    return null;
  }
}

async function makeKey(path: string): Promise<StoredKey> {
  const pair = await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]);
  const { x, d } = await crypto.subtle.exportKey("jwk", (pair as CryptoKeyPair).privateKey);
  const kid = crypto.getRandomValues(new Uint8Array(16)).toHex();
  const stored = { kid, x: x!, d: d! };
  await writeWhole(path, `${JSON.stringify(stored)}\n`, 0o600);
  return stored;
}

function toPrivate({ x, d }: StoredKey): JsonWebKey {
  return { kty: "OKP", crv: "Ed25519", x, d, ext: false, key_ops: ["sign"] };
}
