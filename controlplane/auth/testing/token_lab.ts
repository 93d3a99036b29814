// Helpers for authentication tests: fixed keys, a fixed time, and malformed tokens.

import { CompactSign } from "jose";
import type { SigningKey } from "../../model/records.ts";
import { Refused } from "../refusal.ts";
import type { RefusalReason } from "../refusal.ts";
import { publishedJwk } from "../signing_keys.ts";

/** The fixed test time, in Unix seconds. */
export const NOW = 1_700_000_000;

const fromHex = (hex: string): string =>
  Uint8Array.fromHex(hex).toBase64({ alphabet: "base64url", omitPadding: true });

/** The key of RFC 8032 §7.1, test 1. */
export const RFC_KEY: SigningKey = {
  kid: "00112233445566778899aabbccddeeff",
  private_key: fromHex("9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60"),
  public_key: fromHex("d75a980182b10ab7d54bfed3c964073a0ee172f3daa62325af021a68f707511a"),
};

/** Valid claims with `changes` applied; `undefined` removes a claim. */
export function labClaims(changes: Record<string, unknown> = {}): Record<string, unknown> {
  return {
    iss: "felix-auth",
    aud: "felix-controlplane",
    sub: "p:alice",
    tid: "t1",
    exp: NOW + 900,
    iat: NOW,
    perms: ["tenant.manage:tenant:t1"],
    ...changes,
  };
}

/** Signs a token with arbitrary claims and header. */
export function labToken(
  key: SigningKey,
  changes: Record<string, unknown> = {},
  header: Record<string, unknown> = {},
): Promise<string> {
  return new CompactSign(new TextEncoder().encode(JSON.stringify(labClaims(changes))))
    .setProtectedHeader({ typ: "JWT", alg: "EdDSA", kid: key.kid, ...header })
    .sign({ ...publishedJwk(key), d: key.private_key }, { crit: { x: true } });
}

/** Encodes a token segment, for unsigned tokens. */
export function labPart(value: unknown): string {
  return new TextEncoder().encode(JSON.stringify(value))
    .toBase64({ alphabet: "base64url", omitPadding: true });
}

/** The refusal that `attempt` throws. Fails if it succeeds or the message leaks a secret. */
export async function refusalOf(
  attempt: () => Promise<unknown>,
  secrets: readonly string[] = [],
): Promise<Refused> {
  try {
    await attempt();
  } catch (error) {
    if (!(error instanceof Refused)) throw error;
    const text = Deno.inspect(error, { depth: 8, strAbbreviateSize: 1e6 });
    const secret = secrets.findIndex((each) => each.length > 8 && text.includes(each));
    if (secret >= 0) throw new Error(`the refusal tells secret ${secret}`);
    return error;
  }
  throw new Error("it was let in");
}

/** Like `refusalOf`, but returns only the reason. */
export async function reasonOf(attempt: () => Promise<unknown>): Promise<RefusalReason> {
  return (await refusalOf(attempt)).reason;
}
