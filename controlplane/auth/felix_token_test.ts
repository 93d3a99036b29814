// The exact encoding of tokens, and rejection of each kind of invalid token.

import { assertEquals, assertRejects } from "@std/assert";
import { mintToken, verifyToken } from "./felix_token.ts";
import type { TokenRules } from "./felix_token.ts";
import { parsePermission } from "./permissions.ts";
import { createSigningKey, SigningKeyError } from "./signing_keys.ts";
import { labClaims, labPart, labToken, NOW, refusalOf, RFC_KEY } from "./testing/token_lab.ts";
import type { RefusalReason } from "./refusal.ts";

const other = createSigningKey();

const RULES: TokenRules = {
  tenant: "t1",
  keys: [RFC_KEY],
  audiences: ["felix-controlplane"],
  nowSeconds: NOW,
  leewaySeconds: 5,
};

const CONTENT = {
  audience: "felix-controlplane",
  tenant: "t1",
  subject: "p:alice",
  permissions: [parsePermission("t1", "tenant.manage:tenant:t1")!],
  issuedAtSeconds: NOW,
  ttlSeconds: 900,
} as const;

Deno.test("a mismatched key pair cannot sign", async () => {
  const key = { ...RFC_KEY, public_key: other.public_key };
  await assertRejects(() => mintToken(key, CONTENT), SigningKeyError);
});

Deno.test("minting a token is deterministic", async () => {
  const token = await mintToken(RFC_KEY, CONTENT);
  const [header = "", payload = "", signature = ""] = token.split(".");
  assertEquals(atob(header), `{"typ":"JWT","alg":"EdDSA","kid":"${RFC_KEY.kid}"}`);
  assertEquals(payload, labPart(labClaims()));
  assertEquals(signature, SIGNATURE);
  assertEquals(await verifyToken(token, RULES), {
    audience: "felix-controlplane",
    tenant: "t1",
    subject: "p:alice",
    permissions: ["tenant.manage:tenant:t1"],
    issuedAtSeconds: NOW,
    expiresAtSeconds: NOW + 900,
    actor: null,
    mayAct: null,
  });
});

/** The expected token signature, computed with Python's `cryptography` from `RFC_KEY`'s seed. */
const SIGNATURE =
  "kMOVNayrADkz9FcwOKfxFETiUAv73bd9Z_GuJVOrPC-OUk6j4u035Rd8xfQYMGL7H0GEKSNOaWJiz3AuHbGXAw";

Deno.test("a token verifies with any published key, regardless of its key id", async () => {
  const keys = [other, RFC_KEY];
  await verifyToken(await labToken(RFC_KEY), { ...RULES, keys });
  await verifyToken(await labToken(RFC_KEY, {}, { kid: other.kid }), { ...RULES, keys });
  await verifyToken(await labToken(RFC_KEY, {}, { kid: "unknown" }), { ...RULES, keys });
  await verifyToken(await labToken(RFC_KEY, {}, { kid: undefined }), { ...RULES, keys });
});

const CLAIMS: [string, Record<string, unknown>, RefusalReason | null][] = [
  ["claims of later versions", { jti: "x", may_act: { sub: "gateway" }, act: { sub: "y" } }, null],
  ["exp at the edge of the leeway", { exp: NOW - 5 }, null],
  ["expired", { exp: NOW - 6 }, "invalid_token"],
  ["no exp", { exp: undefined }, "invalid_token"],
  ["exp as text", { exp: String(NOW + 9) }, "invalid_token"],
  ["exp with a fraction", { exp: NOW + 9.5 }, "invalid_token"],
  ["no iat", { iat: undefined }, "invalid_token"],
  ["nbf at the edge of the leeway", { nbf: NOW + 5 }, null],
  ["of the future", { nbf: NOW + 6 }, "invalid_token"],
  ["another issuer", { iss: "https://idp.example" }, "invalid_token"],
  ["for brokers", { aud: "felix-broker" }, "invalid_token"],
  ["for both", { aud: ["felix-broker", "felix-controlplane"] }, "invalid_token"],
  ["no audience", { aud: undefined }, "invalid_token"],
  ["no subject", { sub: "" }, "invalid_token"],
  ["another tenant", { tid: "t2" }, "tenant_mismatch"],
  ["a tenant list", { tid: ["t1"] }, "invalid_token"],
  ["permissions as text", { perms: "tenant.manage:tenant:t1" }, "invalid_token"],
  ["a permission that is a number", { perms: [1] }, "invalid_token"],
  ["an actor that is text", { act: "gateway" }, "invalid_token"],
  ["a gateway that is text", { may_act: "gateway" }, "invalid_token"],
];

for (const [name, changes, reason] of CLAIMS) {
  Deno.test(`token claims are validated: ${name}`, async () => {
    const token = await labToken(RFC_KEY, changes);
    const verify = () => verifyToken(token, RULES);
    if (reason === null) await verify();
    else assertEquals((await refusalOf(verify, token.split("."))).reason, reason);
  });
}

/** Returns the token with one character changed, `back` positions from its end. */
function corrupted(token: string, back: number): string {
  const at = token.length - back;
  return token.slice(0, at) + (token[at] === "A" ? "B" : "A") + token.slice(at + 1);
}

const HEADER = (alg: unknown) => `${labPart({ alg, kid: RFC_KEY.kid })}.${labPart(labClaims())}`;

async function hmacWithPublicKey(): Promise<string> {
  const secret = Uint8Array.fromBase64(RFC_KEY.public_key, { alphabet: "base64url" });
  const algorithm = { name: "HMAC", hash: "SHA-256" };
  const key = await crypto.subtle.importKey("raw", secret, algorithm, false, ["sign"]);
  const text = HEADER("HS256");
  const signature = await crypto.subtle.sign("HMAC", key, new TextEncoder().encode(text));
  const options = { alphabet: "base64url", omitPadding: true } as const;
  return `${text}.${new Uint8Array(signature).toBase64(options)}`;
}

const FORMS: [string, () => string | Promise<string>, RefusalReason][] = [
  ["empty", () => "", "malformed_token"],
  ["two parts", () => "a.b", "malformed_token"],
  ["four parts", () => `${HEADER("EdDSA")}.AA.AA`, "malformed_token"],
  ["not base64url", () => "e30.e+0.AA", "malformed_token"],
  ["padded", () => "e30=.e30.AA", "malformed_token"],
  ["a list as header", () => `${labPart([])}.e30.AA`, "malformed_token"],
  ["a number as key id", () => labToken(RFC_KEY, {}, { kid: 1 }), "malformed_token"],
  ["a million characters", () => `${HEADER("EdDSA")}.${"A".repeat(1e6)}`, "malformed_token"],
  ["no algorithm", () => `${HEADER(undefined)}.AA`, "invalid_token"],
  ["algorithm none", () => `${HEADER("none")}.`, "invalid_token"],
  ["the public key as a shared secret", hmacWithPublicKey, "invalid_token"],
  ["ES256", () => `${HEADER("ES256")}.AA`, "invalid_token"],
  ["algorithm in another case", () => `${HEADER("eddsa")}.AA`, "invalid_token"],
  ["no signature", () => `${HEADER("EdDSA")}.`, "invalid_token"],
  ["a signature bit flipped", async () => corrupted(await labToken(RFC_KEY), 20), "invalid_token"],
  [
    "an unknown critical header",
    () => labToken(RFC_KEY, {}, { crit: ["x"], x: 1 }),
    "invalid_token",
  ],
  ["another key", () => labToken(other), "invalid_token"],
  ["another key under a known id", () => labToken({ ...other, kid: RFC_KEY.kid }), "invalid_token"],
];

for (const [name, make, reason] of FORMS) {
  Deno.test(`an invalid token is refused with 401: ${name}`, async () => {
    const token = await make();
    const refused = await refusalOf(() => verifyToken(token, RULES), token.split("."));
    assertEquals([refused.reason, refused.status], [reason, 401]);
  });
}

Deno.test("an empty key set verifies no token", async () => {
  const token = await labToken(RFC_KEY);
  const refused = await refusalOf(() => verifyToken(token, { ...RULES, keys: [] }), [token]);
  assertEquals(refused.reason, "invalid_token");
});

Deno.test("an oversized token drops redundant permissions, or is refused", async () => {
  const streams = Array.from(
    { length: 1000 },
    (_, index) => parsePermission("t1", `stream.publish:stream:t1/ns/stream-${index}`)!,
  );
  const all = parsePermission("t1", "stream.publish:stream:t1/ns/*")!;
  const token = await mintToken(RFC_KEY, { ...CONTENT, permissions: [...streams, all] });
  const { permissions } = await verifyToken(token, RULES);
  assertEquals(permissions, ["stream.publish:stream:t1/ns/*"]);
  const refused = await refusalOf(() => mintToken(RFC_KEY, { ...CONTENT, permissions: streams }));
  assertEquals([refused.reason, refused.status], ["forbidden", 403]);
});
