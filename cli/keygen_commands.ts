// `felix keygen`: certificates and tokens for users without a CA or identity provider. An existing
// signing key is reused, never replaced, which would invalidate what it signed.

import { X509Certificate } from "node:crypto";
import type { Call } from "./call.ts";
import type { Command } from "./command.ts";
import { usageError } from "./flags.ts";
import type { FlagTable } from "./flags.ts";

const DAY_MS = 24 * 60 * 60 * 1000;
const AUTHORITY = { cert: "ca.pem", key: "ca_key.pem" };
const SIGNING_KEY = "signing_key.json";
const KEY_SET = "jwks.json";

/** Default permissions of a token: all client operations within the tenant. */
const CLIENT_PERMISSIONS = [
  ...["publish", "subscribe", "manage"].map((verb) => [`stream.${verb}`, "stream", "*/*"]),
  ...["read", "write"].map((verb) => [`cache.${verb}`, "cache", "*/*"]),
  ...["consume", "manage"].map((verb) => [`group.${verb}`, "group", "*/*/*"]),
] as [action: string, kind: string, path: string][];

const DAYS: FlagTable = { days: { takes: "N", summary: "validity in days; default 365" } };

function endOf(call: Call): Date {
  const days = call.flags.count("days") ?? 365;
  return days > 0 ? new Date(Date.now() + days * DAY_MS) : usageError("--days must be 1 or more");
}

async function makeCertificate(call: Call): Promise<void> {
  const { args: names, host } = call;
  const file = names[0]!;
  if (!/^[\w.-]+$/.test(file)) {
    usageError(`the first name is also used as the file name, so it cannot be ${file}`);
  }
  if (file === "ca") usageError("`ca` is reserved for the CA: choose another name");
  const wantedEnd = endOf(call);
  // Imported lazily: no other command needs this module's dependencies.
  const certificates = await import("@felix/transport/certificates");
  const [cert, key] = await Promise.all([call.textOf(AUTHORITY.cert), call.textOf(AUTHORITY.key)]);
  if ((cert === null) !== (key === null)) {
    usageError(
      `only one of ${AUTHORITY.cert} and ${AUTHORITY.key} exists: restore the other, or use an ` +
        "empty folder to create a new CA",
    );
  }
  let authority = cert === null || key === null ? null : { cert, key };
  if (authority === null) {
    authority = await certificates.createCertificateAuthority("Felix");
    await host.writePrivateFile(AUTHORITY.key, authority.key);
    await host.writePrivateFile(AUTHORITY.cert, authority.cert);
  }
  const made = await certificates.issueCertificate(authority, { names, validUntil: wantedEnd });
  // The expiry is earlier than requested if the CA expires first.
  const validUntil = new Date(new X509Certificate(made.cert).validTo);
  const files = { certificate: `${file}.pem`, key: `${file}_key.pem`, authority: AUTHORITY.cert };
  await host.writePrivateFile(files.key, made.key);
  await host.writePrivateFile(files.certificate, made.cert);
  const until = validUntil.toISOString().slice(0, 10);
  const text =
    `${files.certificate} and ${files.key}, valid until ${until} for clients that trust ca.pem`;
  call.printLine({ ...files, valid_until: validUntil.toISOString() }, text);
}

interface SigningKey {
  readonly kid: string;
  /** Public key, base64url. */
  readonly x: string;
  /** Private key, base64url. */
  readonly d: string;
}

async function signingKey(call: Call): Promise<SigningKey> {
  const known = await call.textOf(SIGNING_KEY);
  if (known !== null) return readSigningKey(known);
  const pair = await crypto.subtle.generateKey("Ed25519", true, ["sign", "verify"]);
  const { x, d } = await crypto.subtle.exportKey("jwk", (pair as CryptoKeyPair).privateKey);
  const key = { kid: crypto.getRandomValues(new Uint8Array(16)).toHex(), x: x!, d: d! };
  await call.host.writePrivateFile(SIGNING_KEY, `${JSON.stringify(key)}\n`);
  return key;
}

function readSigningKey(text: string): SigningKey {
  try {
    const { kid, x, d } = JSON.parse(text);
    if ([kid, x, d].every((part) => typeof part === "string")) return { kid, x, d };
  } catch {
    // A malformed key file is reported below.
  }
  return usageError(`${SIGNING_KEY} is not a key from \`felix keygen token\``);
}

async function makeToken(call: Call): Promise<void> {
  const { args: [tenant], flags, host } = call;
  const expires = endOf(call);
  const perms = flags.text("permissions")?.split(",") ??
    CLIENT_PERMISSIONS.map(([action, kind, path]) => `${action}:${kind}:${tenant}/${path}`);
  const { kid, x, d } = await signingKey(call);
  const jwk = { kty: "OKP", crv: "Ed25519", x };
  const keys = [{ ...jwk, kid, alg: "EdDSA", use: "sig" }];
  await host.writePrivateFile(KEY_SET, `${JSON.stringify({ keys }, null, 2)}\n`);
  const key = await crypto.subtle.importKey("jwk", { ...jwk, d }, "Ed25519", false, ["sign"]);
  const seconds = (ms: number) => Math.floor(ms / 1000);
  const claims = {
    iss: "felix-auth",
    aud: "felix-broker",
    sub: flags.text("subject") ?? "client",
    tid: tenant,
    iat: seconds(Date.now()),
    exp: seconds(expires.getTime()),
    perms,
  };
  const signed = [{ typ: "JWT", alg: "EdDSA", kid }, claims].map((part) =>
    base64url(new TextEncoder().encode(JSON.stringify(part)))
  ).join(".");
  const signature = await crypto.subtle.sign("Ed25519", key, new TextEncoder().encode(signed));
  const token = `${signed}.${base64url(new Uint8Array(signature))}`;
  const file = flags.text("save");
  if (file === undefined) return call.printLine({ token }, token);
  await host.writePrivateFile(file, `${token}\n`);
  const text = `${file}, valid until ${
    expires.toISOString().slice(0, 10)
  } on brokers that trust ${KEY_SET}`;
  call.printLine({ token_file: file, key_set: KEY_SET, valid_until: expires.toISOString() }, text);
}

function base64url(bytes: Uint8Array): string {
  return bytes.toBase64({ alphabet: "base64url", omitPadding: true });
}

/** Commands that generate keys in the current directory. */
export const KEYGEN_COMMANDS: readonly Command[] = [
  {
    name: "keygen certificate",
    takes: "NAME...",
    summary:
      "issue a certificate for DNS names and IP addresses, signed by ca.pem (created if missing)",
    flags: DAYS,
    examples: ["keygen certificate broker-1 broker-1.example.com 10.0.0.1"],
    run: makeCertificate,
  },
  {
    name: "keygen token",
    takes: "TENANT",
    summary: "issue a token for a standalone broker, which verifies it with jwks.json",
    flags: {
      permissions: {
        takes: "LIST",
        summary: "permissions, such as stream.publish:stream:acme/default/orders; default all data",
      },
      subject: { takes: "NAME", summary: "the token's subject; default client" },
      save: { takes: "FILE", summary: "write the token to this file" },
      ...DAYS,
    },
    examples: ["keygen token acme --save client.token"],
    run: makeToken,
  },
];
