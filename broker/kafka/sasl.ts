// Parses the client's message of SASL PLAIN (RFC 4616) and OAUTHBEARER (RFC 7628).

export const MECHANISMS: readonly string[] = ["PLAIN", "OAUTHBEARER"];

/** Who a client claims to be. */
export interface SaslClaim {
  /** `null` to use the tenant that the token names. */
  readonly tenant: string | null;
  /** `null` to use the default namespace. */
  readonly namespace: string | null;
  readonly proof: { readonly token: string } | { readonly name: string; readonly secret: string };
}

const USER = /^([^/]+)(?:\/([^/]+))?$/;
const CREDENTIAL = /^([^/]+):(felix_[0-9a-f]{64})$/;

/** Parses the identity that a client claims; returns an error text if the message is invalid. */
export function parseSasl(mechanism: string, message: Uint8Array): SaslClaim | string {
  const text = new TextDecoder().decode(message);
  return mechanism === "PLAIN" ? parsePlain(text) : parseBearer(text);
}

function parsePlain(text: string): SaslClaim | string {
  const [actingAs, user = "", password = ""] = text.split("\0");
  const [, tenant, namespace = null] = USER.exec(user) ?? [];
  if (tenant === undefined || /^\.+$/.test(tenant) || (actingAs !== "" && actingAs !== user)) {
    return "the user name must be TENANT or TENANT/NAMESPACE";
  }
  const [, name, secret] = CREDENTIAL.exec(password) ?? [];
  if (name !== undefined) return { tenant, namespace, proof: { name, secret: secret! } };
  if (password.split(".").length === 3) return { tenant, namespace, proof: { token: password } };
  return "the password must be a token, or a credential as NAME:SECRET";
}

function parseBearer(text: string): SaslClaim | string {
  const fields = text.split("\x01").slice(1);
  const valueOf = (name: string): string | undefined =>
    fields.find((field) => field.startsWith(`${name}=`))?.slice(name.length + 1);
  const [, token] = /^bearer +(\S+)$/i.exec(valueOf("auth") ?? "") ?? [];
  if (token === undefined) return "the message has no bearer token";
  return { tenant: null, namespace: valueOf("namespace") || null, proof: { token } };
}
