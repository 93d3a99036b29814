// The user's login and its storage in the browser. A token or credential lasts only as long as its
// tab. A sign-in link's session is shared by all tabs and ends with its server. Rule: a sign-out
// ends the login of every tab, and a failure ends only the login that failed.

import type { Audience, LinkSession } from "../../server/contract.ts";
import { request, SignInError } from "./request.ts";

const KEY = "felix.login";

/** The source of the user's tokens: a sign-in link, pasted tokens or a credential. */
export type Login =
  | ({ readonly kind: "link" } & LinkSession)
  | { readonly kind: "tokens"; readonly tokens: Partial<Record<Audience, string>> }
  | {
    readonly kind: "credential";
    readonly tenant: string;
    readonly name: string;
    readonly secret: string;
    readonly namespace: string;
  };

/** A token's claims, unverified; only servers verify them. */
export interface Claims {
  readonly tid: string;
  readonly sub: string;
  readonly aud: string | readonly string[];
  readonly exp: number;
  readonly perms?: readonly string[];
}

/** Decodes a token. @throws {SignInError} */
export function claimsOf(token: string): Claims {
  try {
    const utf8 = Uint8Array.fromBase64(token.split(".")[1]!, { alphabet: "base64url" });
    const claims = JSON.parse(new TextDecoder().decode(utf8));
    if (typeof claims.tid === "string" && typeof claims.sub === "string") return claims;
  } catch {
    // Ignore the decoding error; a `SignInError` is thrown below.
  }
  throw new SignInError("This is not a Felix token. Paste a whole token or credentials file.");
}

/** Reads a pasted credentials file, or a token for each audience. @throws {SignInError} */
export function parseLogin(text: string, nowMs: number): Login {
  if (text.trim().startsWith("{")) return parseCredential(text);
  const tokens: Partial<Record<Audience, string>> = {};
  for (const token of text.trim().split(/\s+/)) {
    const { aud, exp } = claimsOf(token);
    if (exp * 1000 <= nowMs) throw new SignInError("This token has expired. Get a new one.");
    tokens[[aud].flat().includes("felix-broker") ? "felix-broker" : "felix-controlplane"] = token;
  }
  return { kind: "tokens", tokens };
}

function parseCredential(text: string): Login {
  try {
    const { tenant, name, secret, namespace = "default" } = JSON.parse(text);
    if ([tenant, name, secret, namespace].every((value) => typeof value === "string")) {
      return { kind: "credential", tenant, name, secret, namespace };
    }
  } catch {
    // Discard the JSON parser's error, whose message could quote the secret.
  }
  throw new SignInError("This is not a file that `felix credential create` wrote.");
}

/** Redeems the one-time link in the address bar; `null` if none. @throws {SignInError} */
export async function redeemLink(): Promise<Login | null> {
  const code = /^#code=(\w+)$/.exec(location.hash)?.[1];
  if (code === undefined) return null;
  history.replaceState(null, "", location.pathname);
  try {
    return { kind: "link", ...await request<LinkSession>("POST", "session", { secret: code }) };
  } catch (error) {
    // Sign-in links work once; ignore the failure if this browser is already signed in.
    if (remembered() !== null) return null;
    throw error;
  }
}

export function remember(login: Login): void {
  sessionStorage.removeItem(KEY);
  (login.kind === "link" ? localStorage : sessionStorage).setItem(KEY, JSON.stringify(login));
}

export function remembered(): Login | null {
  return JSON.parse(sessionStorage.getItem(KEY) ?? localStorage.getItem(KEY) ?? "null");
}

/** Removes `login` from storage. If it came from a sign-in link, also ends the server's session. */
export function forget(login: Login): void {
  if (login.kind === "link") request("DELETE", "session", login).catch(() => {});
  for (const storage of [sessionStorage, localStorage]) {
    if (storage.getItem(KEY) === JSON.stringify(login)) storage.removeItem(KEY);
  }
}

/** Forgets every login that this tab could resume. */
export function forgetAll(): void {
  for (const storage of [sessionStorage, localStorage]) {
    const stored = storage.getItem(KEY);
    if (stored !== null) forget(JSON.parse(stored));
  }
}
