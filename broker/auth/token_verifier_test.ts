// The verifier against every kind of invalid token, and the cost of valid ones, with a fake clock
// and key server.

import { assertEquals, assertInstanceOf, assertStrictEquals } from "@std/assert";
import { SignJWT } from "jose";
import { AuthRefused } from "./grants.ts";
import type { AuthRefusal } from "./grants.ts";
import {
  createLab,
  labClaims,
  labKey,
  labKeySet,
  labSigned,
  labToken,
  NOW,
} from "./testing/token_lab.ts";
import type { LabKey } from "./testing/token_lab.ts";

/** Returns the reason why `verify` refused the token; fails the test if it was accepted. */
async function refusal(verifying: Promise<unknown>): Promise<AuthRefusal> {
  try {
    await verifying;
  } catch (error) {
    assertInstanceOf(error, AuthRefused);
    return error.reason;
  }
  throw new Error("the token was let in");
}

const encode = (value: unknown): string =>
  new TextEncoder().encode(JSON.stringify(value))
    .toBase64({ alphabet: "base64url", omitPadding: true });

const key = await labKey("k1");
const other = await labKey("k2");

Deno.test("a valid token is accepted with its permissions", async () => {
  const { verifier, server } = createLab();
  server.serve(labKeySet(key));
  const grants = await verifier.verify("t1", await labToken(key));
  assertEquals(grants.tenant, "t1");
  assertEquals(grants.subject, "p:dev");
  assertEquals(grants.expiresAtSeconds, NOW + 900);
  assertEquals(grants.allows("stream.publish", "stream:t1/ns/s"), true);
  assertEquals(grants.allows("cache.read", "cache:t1/ns/c"), false);
  assertEquals(server.asked, ["http://cp/v1/tenants/t1/.well-known/jwks.json"]);
});

Deno.test("the algorithm name Ed25519 is accepted", async () => {
  const { verifier, server } = createLab();
  server.serve(labKeySet({ ...key.jwk, alg: "Ed25519" }));
  const grants = await verifier.verify("t1", await labToken(key, {}, { alg: "Ed25519" }));
  assertEquals(grants.tenant, "t1");
});

const CLAIMS: [string, Record<string, unknown>, AuthRefusal | null][] = [
  ["extra claims", { jti: "x", act: { sub: "y" } }, null],
  ["exp at the edge of the leeway", { exp: NOW - 60 }, null],
  ["expired", { exp: NOW - 61 }, "expired"],
  ["exp missing", { exp: undefined }, "bad_claims"],
  ["exp as text", { exp: `${NOW + 9}` }, "bad_claims"],
  ["exp with a fraction", { exp: NOW + 9.5 }, "bad_claims"],
  ["exp too large", { exp: 2 ** 60 }, "bad_claims"],
  ["iat missing", { iat: undefined }, "bad_claims"],
  ["iat as text", { iat: "now" }, "bad_claims"],
  ["nbf at the edge of the leeway", { nbf: NOW + 60 }, null],
  ["nbf in the future", { nbf: NOW + 61 }, "not_yet_valid"],
  ["nbf as text", { nbf: "now" }, "bad_claims"],
  ["wrong issuer", { iss: "felix" }, "wrong_issuer"],
  ["no issuer", { iss: undefined }, "wrong_issuer"],
  ["control-plane audience", { aud: "felix-controlplane" }, "wrong_audience"],
  ["audience list", { aud: ["felix-broker", "another"] }, null],
  ["audience list without the broker", { aud: ["felix-controlplane"] }, "wrong_audience"],
  ["no audience", { aud: undefined }, "wrong_audience"],
  ["no subject", { sub: undefined }, "bad_claims"],
  ["empty subject", { sub: "" }, "bad_claims"],
  ["subject as number", { sub: 7 }, "bad_claims"],
  ["other tenant", { tid: "t2" }, "tenant_mismatch"],
  ["tenant in another case", { tid: "T1" }, "tenant_mismatch"],
  ["no tenant", { tid: undefined }, "bad_claims"],
  ["tenant list", { tid: ["t1"] }, "bad_claims"],
  ["no permissions claim", { perms: undefined }, "bad_claims"],
  ["permissions as text", { perms: "stream.publish:*" }, "bad_claims"],
  ["permissions with a number", { perms: [1] }, "bad_claims"],
  ["no permissions", { perms: [] }, null],
  ["an unknown action", { perms: ["future.act:x", "cache.read:*"] }, null],
];

for (const [name, changes, reason] of CLAIMS) {
  Deno.test(`a token's claims are validated: ${name}`, async () => {
    const { verifier, server } = createLab();
    server.serve(labKeySet(key));
    const verifying = labToken(key, changes).then((token) => verifier.verify("t1", token));
    if (reason === null) await verifying;
    else assertEquals(await refusal(verifying), reason);
  });
}

const FORMS: [string, () => string | Promise<string>, AuthRefusal][] = [
  ["empty", () => "", "malformed_token"],
  ["two parts", () => "a.b", "malformed_token"],
  ["four parts", () => "a.b.c.d", "malformed_token"],
  ["not base64", () => "!!.e30.AA", "malformed_token"],
  ["padded", () => `${btoa('{"alg":"EdDSA"} ')}.e30.AA`, "malformed_token"],
  ["header is a list", () => `${encode(["EdDSA"])}.e30.AA`, "malformed_token"],
  ["none", () => `${encode({ alg: "none" })}.${encode(labClaims())}.`, "bad_algorithm"],
  ["no algorithm", () => `${encode({ typ: "JWT" })}.${encode(labClaims())}.`, "bad_algorithm"],
  ["algorithm in another case", () => `${encode({ alg: "eddsa" })}.e30.AA`, "bad_algorithm"],
  ["HS256 with the public key as secret", hmacToken, "bad_algorithm"],
  ["ES256", () => `${encode({ alg: "ES256" })}.e30.AA`, "bad_algorithm"],
  ["short signature", () => `${encode({ alg: "EdDSA" })}.e30.AA`, "malformed_token"],
  ["kid is a number", async () => await withHeader({ kid: 1 }), "malformed_token"],
  ["critical extension", async () => await withHeader({ crit: ["x"], x: 1 }), "bad_signature"],
  ["too large", () => "a".repeat(65_537), "token_too_large"],
  ["payload is no JSON", () => labSigned(key, "hello"), "malformed_token"],
  ["payload is a list", () => labSigned(key, "[]"), "malformed_token"],
  ["signed by nobody known", () => labToken(other), "bad_signature"],
  ["kid of a known key, signed by another", () => forged(), "bad_signature"],
  ["one flipped signature bit", () => flipped(), "bad_signature"],
  ["payload swapped", () => swapped(), "bad_signature"],
  ["a second spelling of the signature", () => respelled(), "malformed_token"],
];

for (const [name, make, reason] of FORMS) {
  Deno.test(`an ill-formed token is refused: ${name}`, async () => {
    const { verifier, server } = createLab();
    server.serve(labKeySet(key));
    assertEquals(await refusal(verifier.verify("t1", await make())), reason);
  });
}

function hmacToken(): Promise<string> {
  const secret = new TextEncoder().encode(String(key.jwk["x"]));
  return new SignJWT(labClaims()).setProtectedHeader({ alg: "HS256", kid: "k1" }).sign(secret);
}

async function withHeader(header: Record<string, unknown>): Promise<string> {
  const [, payload, signature] = (await labToken(key)).split(".");
  return `${encode({ alg: "EdDSA", ...header })}.${payload}.${signature}`;
}

function forged(): Promise<string> {
  return labToken({ ...other, kid: "k1" });
}

async function flipped(): Promise<string> {
  const [header, payload, signature] = (await labToken(key)).split(".");
  const bytes = Uint8Array.fromBase64(signature!, { alphabet: "base64url" });
  bytes[10]! ^= 1;
  const changed = bytes.toBase64({ alphabet: "base64url", omitPadding: true });
  return `${header}.${payload}.${changed}`;
}

async function swapped(): Promise<string> {
  const [header, , signature] = (await labToken(key)).split(".");
  return `${header}.${encode(labClaims({ perms: ["stream.manage:*"] }))}.${signature}`;
}

/**
 * A token whose signature has a non-canonical base64url encoding. With 64 bytes, four bits of the
 * last character are unused, so several characters decode to the same bytes.
 */
async function respelled(): Promise<string> {
  const token = await labToken(key);
  const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";
  const last = alphabet.indexOf(token.at(-1)!);
  return token.slice(0, -1) + alphabet[last ^ 1];
}

Deno.test("an unsupported algorithm is refused before any key is fetched", async () => {
  const { verifier, server } = createLab();
  await refusal(verifier.verify("t1", await hmacToken()));
  assertEquals(server.asked, []);
});

Deno.test("with an unknown or missing kid, every key is tried", async () => {
  const { verifier, server } = createLab();
  server.serve(labKeySet(other, key));
  await verifier.verify("t1", await labToken({ ...key, kid: "nobody" }));
  const bare = await new SignJWT(labClaims()).setProtectedHeader({ alg: "EdDSA" })
    .sign(key.privateKey);
  await verifier.verify("t1", bare);
  await verifier.verify("t1", await labToken({ ...key, kid: "k2" }));
});

Deno.test("the key that the header names is tried first", async () => {
  const { verifier, server, metrics } = createLab();
  server.serve(labKeySet(other, await labKey("k3"), key));
  await verifier.verify("t1", await labToken(key));
  assertEquals(metrics.signaturesChecked, 1);
});

Deno.test("malformed keys are skipped and counted", async () => {
  const { verifier, server, metrics } = createLab();
  const bad: Record<string, unknown>[] = [
    { kty: "RSA", n: "AQAB", e: "AQAB", kid: "k1" },
    { ...key.jwk, crv: "X25519" },
    { ...key.jwk, x: "short" },
    { ...key.jwk, alg: "ES256" },
    { ...key.jwk, x: 7 },
  ];
  server.answer = () => new Response(JSON.stringify({ keys: [null, 1, ...bad, key.jwk] }));
  await verifier.verify("t1", await labToken(key));
  assertEquals(metrics.malformedKeys, 7);
  server.answer = () => new Response(JSON.stringify({ keys: bad }));
  assertEquals(
    await refusal(verifier.verify("t2", await labToken(key, { tid: "t2" }))),
    "no_usable_keys",
  );
});

Deno.test("a malformed tenant id is refused before any key is fetched", async () => {
  const { verifier, server } = createLab();
  const token = await labToken(key);
  const long = "é".repeat(128);
  for (const tenant of ["", ".", "..", "a\nb", "a\u007f", `${long}x`, "a\ud800"]) {
    assertEquals(await refusal(verifier.verify(tenant, token)), "bad_tenant_id", tenant);
  }
  assertEquals(server.asked, []);
  server.serve(labKeySet(key));
  for (const tenant of [long, "a/b c", "..."]) {
    await verifier.verify(tenant, await labToken(key, { tid: tenant }));
  }
  assertEquals(server.asked[1], "http://cp/v1/tenants/a%2Fb%20c/.well-known/jwks.json");
});

Deno.test("a tenant that the catalog does not have is refused without a fetch", async () => {
  const { verifier, server } = createLab({ tenantExists: (tenant) => tenant === "t1" });
  server.serve(labKeySet(key));
  assertEquals(
    await refusal(verifier.verify("t2", await labToken(key, { tid: "t2" }))),
    "unknown_tenant",
  );
  assertEquals(server.asked, []);
  await verifier.verify("t1", await labToken(key));
});

Deno.test("forty verifications of one token cost one signature check", async () => {
  const { verifier, server, metrics } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key);
  const first = await Promise.all(Array.from({ length: 20 }, () => verifier.verify("t1", token)));
  const later = await Promise.all(Array.from({ length: 20 }, () => verifier.verify("t1", token)));
  for (const grants of [...first, ...later]) assertStrictEquals(grants, first[0]);
  assertEquals(metrics.signaturesChecked, 1);
  assertEquals(metrics.verdictsRemembered, 20);
});

Deno.test("a cached verification result expires with its token", async () => {
  const { verifier, server, clock } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key);
  await verifier.verify("t1", token);
  clock.seconds = NOW + 960;
  await verifier.verify("t1", token);
  clock.seconds = NOW + 961;
  assertEquals(await refusal(verifier.verify("t1", token)), "expired");
});

Deno.test("a cached verification result is dropped when the keys change", async () => {
  const { verifier, server, clock } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key, { exp: NOW + 100_000 });
  await verifier.verify("t1", token);
  server.serve(labKeySet(other));
  clock.seconds += 3599;
  await verifier.verify("t1", token);
  clock.seconds += 1;
  assertEquals(await refusal(verifier.verify("t1", token)), "bad_signature");
});

Deno.test("refetching unchanged keys keeps cached verification results", async () => {
  const { verifier, server, clock, metrics } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key, { exp: NOW + 100_000 });
  await verifier.verify("t1", token);
  clock.seconds += 3600;
  await verifier.verify("t1", token);
  await verifier.verify("t1", token);
  assertEquals(server.asked.length, 2);
  assertEquals(metrics.verdictsRemembered, 1);
  assertEquals(metrics.signaturesChecked, 2);
});

Deno.test("one tenant's token is never accepted for another tenant", async () => {
  const { verifier, server } = createLab();
  const keys: Record<string, LabKey> = { t1: key, t2: other };
  server.answer = (url) => new Response(labKeySet(keys[url.includes("/t1/") ? "t1" : "t2"]!));
  const token = await labToken(key);
  await verifier.verify("t1", token);
  assertEquals(await refusal(verifier.verify("t2", token)), "bad_signature");
  const claims = await labToken(other, { tid: "t1" });
  assertEquals(await refusal(verifier.verify("t2", claims)), "tenant_mismatch");
});

Deno.test("an authentication error never quotes the token", async () => {
  const { verifier, server } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key, { aud: "secret-audience" });
  try {
    await verifier.verify("t1", token);
  } catch (error) {
    const text = `${error} ${(error as Error).stack}`;
    assertEquals(text.includes("secret-audience") || text.includes(token.slice(-20)), false);
    return;
  }
  throw new Error("the token was let in");
});

Deno.test("the verifier drops the results of tokens that its clock finds expired", async () => {
  const { verifier, server, clock, metrics } = createLab();
  server.serve(labKeySet(key));
  const token = await labToken(key);
  await verifier.verify("t1", token);
  for (const [seconds, checks] of [[NOW + 960, 1], [NOW + 961, 2]] as const) {
    clock.seconds = seconds;
    verifier.dropExpired?.();
    clock.seconds = NOW;
    await verifier.verify("t1", token);
    assertEquals(metrics.signaturesChecked, checks);
  }
});
