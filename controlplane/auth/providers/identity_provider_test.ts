// Identity provider tokens: valid ones, forged ones, and faulty or unreachable providers.

import { assertEquals } from "@std/assert";
import type { IdpIssuer } from "../../model/records.ts";
import { isProviderAlgorithm } from "./identity_provider.ts";
import { ProviderDocuments } from "./provider_documents.ts";
import type { RefusalReason } from "../refusal.ts";
import {
  ISSUER,
  KEYS,
  labIssuer,
  providerKey,
  ProviderLab,
  providerToken,
} from "../testing/provider_lab.ts";
import { labToken, NOW, reasonOf, refusalOf, RFC_KEY } from "../testing/token_lab.ts";

const key = await providerKey("k1");
const rsa = await providerKey("rsa", "RS256");
const other = await providerKey("k2");

Deno.test("a provider's token yields the user's identity and groups", async () => {
  const lab = new ProviderLab([key, rsa]);
  const token = await providerToken(key, { groups: ["staff", "ops"] });
  const alice = { issuer: ISSUER, subject: "alice" };
  const identified = await lab.providers.identify(token, [labIssuer()]);
  assertEquals(identified, { ...alice, groups: ["staff", "ops"] });
  const single = await providerToken(rsa, { groups: "staff", aud: ["x", "felix"], azp: "felix" });
  const again = await lab.providers.identify(single, [labIssuer()]);
  assertEquals(again, { ...alice, groups: ["staff"] });
  assertEquals(lab.asked, [`${ISSUER}/.well-known/openid-configuration`, KEYS]);
});

Deno.test("subject and groups come from the claims that the tenant names", async () => {
  const lab = new ProviderLab([key]);
  const issuer = labIssuer({ claim_mappings: { subject_claim: "oid", groups_claim: null } });
  const token = await providerToken(key, { oid: "42", groups: ["staff"] });
  const { subject, groups } = await lab.providers.identify(token, [issuer]);
  assertEquals([subject, groups], ["42", []]);
  for (const claim of ["missing", "toString", "__proto__"]) {
    const mapped = labIssuer({ claim_mappings: { subject_claim: claim, groups_claim: claim } });
    assertEquals(await reasonOf(() => lab.providers.identify(token, [mapped])), "invalid_token");
  }
});

const API = "https://felix.example";
/** The audiences of each recipe in docs/permissions.md, and what that provider's tokens claim. */
const RECIPES: [string, string[], Record<string, unknown>][] = [
  ["Kubernetes", ["felix"], { aud: ["felix"] }],
  ["Auth0", [API, "shop"], { aud: [API, `${ISSUER}/userinfo`], azp: "shop" }],
  ["Keycloak", ["felix", "shop"], { aud: ["felix", "account"], azp: "shop" }],
  ["Cognito", ["shop"], { aud: undefined, client_id: "shop", token_use: "access" }],
];

for (const [name, audiences, claims] of RECIPES) {
  Deno.test(`a token of ${name} is accepted only with its recipe's last audience`, async () => {
    const lab = new ProviderLab([key]);
    const token = await providerToken(key, claims);
    const identify = (audiences: string[]) =>
      lab.providers.identify(token, [labIssuer({ audiences })]);
    assertEquals((await identify(audiences)).subject, "alice");
    assertEquals(await reasonOf(() => identify(audiences.with(-1, "other"))), "invalid_token");
  });
}

const CLAIMS: [string, Record<string, unknown>, RefusalReason | null][] = [
  ["exp at the edge", { exp: NOW - 60 }, null],
  ["a fraction of a second", { iat: NOW + 0.5 }, null],
  ["groups of another type", { groups: { staff: true } }, null],
  ["expired", { exp: NOW - 61 }, "invalid_token"],
  ["no exp", { exp: undefined }, "invalid_token"],
  ["no iat", { iat: undefined }, "invalid_token"],
  ["issued in the future", { iat: NOW + 61 }, "invalid_token"],
  ["not valid yet", { nbf: NOW + 61 }, "invalid_token"],
  ["nbf as text", { nbf: "now" }, "invalid_token"],
  ["another audience", { aud: "other" }, "invalid_token"],
  ["no audience", { aud: undefined }, "invalid_token"],
  ["for others too, who got it", { aud: ["felix", "x"], azp: "x" }, "invalid_token"],
  ["for others too, and nobody says who got it", { aud: ["felix", "x"] }, "invalid_token"],
  ["for a listed client", { aud: undefined, token_use: "access", client_id: "felix" }, null],
  ["for another client", { aud: undefined, token_use: "access", client_id: "x" }, "invalid_token"],
  ["a client, but no use", { aud: undefined, client_id: "felix" }, "invalid_token"],
  ["foreign audience", { aud: "x", token_use: "access", client_id: "felix" }, "invalid_token"],
  ["for others too, with a client id", { aud: ["felix", "x"], client_id: "felix" }, null],
  ["for others too, with a foreign id", { aud: ["felix", "x"], client_id: "x" }, "invalid_token"],
  ["a logout token", { events: {} }, "invalid_token"],
  ["a refresh token", { typ: "Refresh" }, "invalid_token"],
  ["no subject", { sub: "" }, "invalid_token"],
  ["a number as subject", { sub: 7 }, "invalid_token"],
  ["another issuer", { iss: "https://evil.example" }, "forbidden"],
  ["an issuer that is nearly ours", { iss: `${ISSUER}/` }, "forbidden"],
  ["no issuer", { iss: undefined }, "forbidden"],
];

for (const [name, changes, reason] of CLAIMS) {
  Deno.test(`a provider token's claims are validated: ${name}`, async () => {
    const lab = new ProviderLab([key]);
    const token = await providerToken(key, changes);
    const identify = () => lab.providers.identify(token, [labIssuer()]);
    if (reason === null) await identify();
    else assertEquals((await refusalOf(identify, token.split("."))).reason, reason);
  });
}

Deno.test("a clearly invalid token causes no request to the provider", async () => {
  const lab = new ProviderLab([key]);
  const [header = "", payload = ""] = (await providerToken(key)).split(".");
  const none = btoa(JSON.stringify({ alg: "none", kid: "k1" })).replace(/=+$/, "");
  const tokens = [
    `${none}.${payload}.`,
    `${header}.${payload}.${"A".repeat(70_000)}`,
    await labToken(RFC_KEY, { iss: ISSUER, aud: "felix" }),
    await providerToken(await providerKey("k1", "ES384")),
    await providerToken(await providerKey("k1", "PS256")),
    await providerToken(key, {}, { kid: undefined }),
    await providerToken(key, { iss: "https://evil.example" }),
  ];
  for (const token of tokens) {
    await refusalOf(() => lab.providers.identify(token, [labIssuer()]), token.split("."));
  }
  assertEquals(lab.asked, []);
  assertEquals(["EdDSA", "HS256", "none", "toString"].some(isProviderAlgorithm), false);
});

Deno.test("a key verifies only with its declared algorithm and use", async () => {
  const token = await providerToken(key);
  const { jwk } = key;
  const published = [
    [{ ...jwk, use: "enc" }],
    [{ ...jwk, alg: "RS256" }],
    [{ ...other.jwk, kid: "k1" }],
    [{ ...rsa.jwk, kid: "k1", alg: undefined }],
    [{ ...jwk, x: "AA" }],
    ["k1", null, {}],
    "none",
  ];
  for (const keys of published) {
    const lab = new ProviderLab([]);
    lab.served.set(KEYS, { keys });
    assertEquals(
      await reasonOf(() => lab.providers.identify(token, [labIssuer()])),
      "invalid_token",
    );
  }
});

Deno.test("a flood of unknown key ids causes one JWKS fetch every 30 seconds", async () => {
  const lab = new ProviderLab([key]);
  const flood = async () => {
    const tokens = await Promise.all(
      Array.from({ length: 50 }, (_, index) => providerToken(key, {}, { kid: `unknown-${index}` })),
    );
    await Promise.all(
      tokens.map((token) => reasonOf(() => lab.providers.identify(token, [labIssuer()]))),
    );
  };
  await flood();
  await flood();
  assertEquals(lab.keyRequests, 1);
  lab.seconds += 30;
  lab.serve([key, other]);
  await flood();
  assertEquals(lab.keyRequests, 2);
  await lab.providers.identify(await providerToken(other), [labIssuer()]);
  assertEquals(lab.keyRequests, 2);
});

Deno.test("in an outage, cached keys work for an hour and unknown ones fail", async () => {
  const lab = new ProviderLab([key]);
  const identify = async (by = key) =>
    await lab.providers.identify(await providerToken(by, { exp: NOW + 9999 }), [labIssuer()]);
  await identify();
  lab.isDown = true;
  lab.seconds += 3599;
  await identify();
  assertEquals(await reasonOf(() => identify(other)), "invalid_token");
  lab.seconds += 1;
  const asked = lab.asked.length;
  for (let attempt = 0; attempt < 5; attempt++) {
    assertEquals(await reasonOf(() => identify()), "invalid_token");
  }
  assertEquals(lab.asked.length, asked + 1);
  lab.isDown = false;
  lab.seconds += 5;
  await identify();
});

const ANSWERS: [string, () => unknown][] = [
  ["of another issuer", () => ({ issuer: "https://evil.example", jwks_uri: KEYS })],
  ["without keys", () => ({ issuer: ISSUER })],
  ["with keys at a private address", () => ({ issuer: ISSUER, jwks_uri: "https://10.0.0.1/" })],
  ["with keys in a file", () => ({ issuer: ISSUER, jwks_uri: "file:///etc/passwd" })],
  ["elsewhere", () => new Response(null, { status: 302, headers: { location: KEYS } })],
  ["that is no JSON", () => new Response("<html>")],
  ["that is too large", () => new Response(" ".repeat(1_048_577))],
];

for (const [name, answer] of ANSWERS) {
  Deno.test(`a discovery document ${name} is refused`, async () => {
    const lab = new ProviderLab([key]);
    lab.served.set(`${ISSUER}/.well-known/openid-configuration`, answer());
    const token = await providerToken(key);
    assertEquals(
      await reasonOf(() => lab.providers.identify(token, [labIssuer()])),
      "invalid_token",
    );
    assertEquals(lab.asked.length, 1);
  });
}

Deno.test("a host that resolves to a private address is not contacted", async () => {
  const lab = new ProviderLab([key]);
  lab.addresses = ["93.184.216.34", "169.254.169.254"];
  const token = await providerToken(key);
  assertEquals(await reasonOf(() => lab.providers.identify(token, [labIssuer()])), "invalid_token");
  assertEquals(lab.asked, []);
  const open = new ProviderLab([key], { allowPrivate: true });
  open.addresses = ["10.0.0.1"];
  await open.providers.identify(token, [labIssuer()]);
});

Deno.test("an issuer with an invalid name, URL or claim mapping is refused", async () => {
  const lab = new ProviderLab([]);
  const refused: Partial<IdpIssuer>[] = [
    { issuer: " " },
    { issuer: "https://idp.example#x" },
    { issuer: "https://idp.example|x" },
    { issuer: "accounts" },
    { jwks_url: "http://idp.example/keys" },
    { discovery_url: "https://192.168.0.1/" },
    { claim_mappings: { subject_claim: "", groups_claim: null } },
  ];
  for (const changes of refused) {
    const error = await refusalOf(() => lab.providers.checkIssuer(labIssuer(changes)));
    assertEquals(error.reason, "bad_request", JSON.stringify(changes));
  }
  await lab.providers.checkIssuer(labIssuer());
  await lab.providers.checkIssuer(labIssuer({ issuer: "accounts", jwks_url: KEYS }));
  lab.addresses = ["10.0.0.1"];
  assertEquals(await reasonOf(() => lab.providers.checkIssuer(labIssuer())), "bad_request");
  assertEquals(lab.asked, []);
});

Deno.test("setting the clock back expires cached identity provider documents", async () => {
  const lab = new ProviderLab([key]);
  const policy = { allowInsecureHttp: false, allowPrivate: false };
  const documents = new ProviderDocuments(lab, policy);
  const first = await documents.get(KEYS);
  assertEquals(await documents.get(KEYS) === first, true);
  lab.seconds -= 1;
  assertEquals(await documents.get(KEYS) === first, false);
  assertEquals(lab.keyRequests, 2);
});
