// Token exchange and refresh on an in-memory state: the issued tokens and every refusal.

import { assertEquals, assertRejects } from "@std/assert";
import type { Narrowing, RefreshToken } from "../model/records.ts";
import { verifyToken } from "./felix_token.ts";
import type { TokenClaims } from "./felix_token.ts";
import { groupSubject } from "./providers/provider_groups.ts";
import { createSigningKey } from "./signing_keys.ts";
import { MemoryTokenState } from "./testing/memory_token_state.ts";
import {
  ISSUER,
  labIssuer,
  providerKey,
  ProviderLab,
  providerToken,
} from "./testing/provider_lab.ts";
import { NOW, refusalOf, RFC_KEY } from "./testing/token_lab.ts";
import { principalId, TokenExchange } from "./token_exchange.ts";
import type { IssuedTokens } from "./token_exchange.ts";

const key = await providerKey("k1");
const alice = principalId(ISSUER, "alice");

/** A tenant in which Alice reads a stream, and its staff may see the cluster. */
function createLab() {
  const state = new MemoryTokenState();
  const provider = new ProviderLab([key]);
  const logged: unknown[] = [];
  state.keys = { current: RFC_KEY, previous: [createSigningKey()] };
  state.idpIssuers = [labIssuer()];
  state.rules.policies = [
    { subject: alice, action: "stream.subscribe", object: "stream:t1/ns/*" },
    { subject: "reader", action: "cache.read", object: "cache:t1/*/*" },
    { subject: groupSubject(ISSUER, "staff"), action: "node.view", object: "cluster:*" },
  ];
  state.rules.groupings = [{ user: alice, role: "reader" }];
  const exchange = new TokenExchange({
    state,
    providers: provider.providers,
    events: {
      issued: (via) => logged.push(via),
      replayed: (replay) => logged.push(replay),
      badSecret: (tenant) => logged.push(`bad secret in ${tenant}`),
      revoked: (count) => logged.push(count),
    },
    nowSeconds: () => provider.seconds,
    accessTtlSeconds: 900,
    refreshTtlSeconds: 86_400,
    refreshReuseGraceSeconds: 0,
    unscopedGroups: false,
  });
  const login = async (request: Narrowing = {}, claims: Record<string, unknown> = {}) =>
    await exchange.exchange("t1", `Bearer ${await providerToken(key, claims)}`, request);
  return { state, provider, exchange, told: logged, login };
}

function claimsOf(tokens: IssuedTokens, nowSeconds = NOW): Promise<TokenClaims> {
  return verifyToken(tokens.felix_token, {
    tenant: "t1",
    keys: [RFC_KEY],
    audiences: ["felix-broker", "felix-controlplane"],
    nowSeconds,
    leewaySeconds: 0,
  });
}

const BROKER_PERMISSIONS = ["cache.read:cache:t1/*/*", "stream.subscribe:stream:t1/ns/*"];

Deno.test("a user gets the permissions of their policies, roles and groups", async () => {
  const { state, login, told } = createLab();
  const tokens = await login({}, { groups: ["staff"] });
  const { felix_token: _token, refresh_token, ...rest } = tokens;
  assertEquals(rest, { expires_in: 900, token_type: "Bearer", refresh_expires_in: 86_400 });
  const claims = await claimsOf(tokens);
  assertEquals([claims.audience, claims.subject], ["felix-broker", alice]);
  const granted = ["cache.read:cache:t1/*/*", "node.view:cluster:*", BROKER_PERMISSIONS[1]!];
  assertEquals([claims.permissions, claims.expiresAtSeconds], [granted, NOW + 900]);
  const [record] = state.records.values();
  assertEquals(record!.token_id, refresh_token.split(".")[0]!);
  assertEquals(record!.narrowing, { audience: "felix-broker" });
  assertEquals(JSON.stringify(record).includes(refresh_token.split(".")[1]!), false);
  assertEquals(told, ["exchange"]);
  const api = await login({ audience: "felix-controlplane" }, { groups: "staff" });
  assertEquals((await claimsOf(api)).permissions, granted);
});

Deno.test("a refreshed token keeps its subject and scope but uses current policies", async () => {
  const { state, provider, exchange, login, told } = createLab();
  const narrowing = { requested: ["cache.read"], resources: ["namespace:t1/a"] };
  let tokens = await login(narrowing);
  for (let round = 0; round < 3; round++) {
    provider.seconds += 1000;
    tokens = await exchange.refresh("t1", { refresh_token: tokens.refresh_token });
    const claims = await claimsOf(tokens, provider.seconds);
    assertEquals([claims.subject, claims.permissions], [alice, ["cache.read:cache:t1/a/*"]]);
  }
  assertEquals(state.records.size, 1);
  state.rules.groupings = [];
  const refused = await refusalOf(() => exchange.refresh("t1", tokens));
  assertEquals([refused.reason, refused.message], ["forbidden", "no permissions"]);
  assertEquals(state.records.size, 0);
  assertEquals(told, ["exchange", "refresh", "refresh", "refresh", 1]);
});

Deno.test("groups of a provider that is no longer trusted are ignored", async () => {
  const { state, exchange, login } = createLab();
  const tokens = await login({ audience: "felix-controlplane" }, { groups: ["staff"] });
  state.idpIssuers = [labIssuer({ issuer: "https://new.example" })];
  const refreshed = await exchange.refresh("t1", { refresh_token: tokens.refresh_token });
  assertEquals((await claimsOf(refreshed)).permissions, BROKER_PERMISSIONS);
});

Deno.test("reusing a refresh token revokes all refresh tokens of that login", async () => {
  const { state, exchange, login, told } = createLab();
  const first = await login();
  const second = await exchange.refresh("t1", first);
  const [{ family_id: family }] = state.records.values().toArray() as [RefreshToken];
  const secrets = [first.refresh_token, second.refresh_token].flatMap((each) => each.split("."));
  const replay = await refusalOf(() => exchange.refresh("t1", first), secrets);
  assertEquals([replay.reason, replay.status], ["refresh_refused", 403]);
  assertEquals((await refusalOf(() => exchange.refresh("t1", second))).message, replay.message);
  const event = { tenant: "t1", principal: alice, family };
  assertEquals(told, ["exchange", "refresh", event, 1]);
});

Deno.test("all unusable refresh tokens get the same error", async () => {
  const { provider, exchange, login, told } = createLab();
  const { refresh_token: good } = await login();
  const forged = `${good.slice(0, 65)}${"0".repeat(64)}`;
  const messages = new Set<string>();
  const attempt = async (tenant: string, refresh_token: string) => {
    const refused = await refusalOf(() => exchange.refresh(tenant, { refresh_token }));
    messages.add(`${refused.reason} ${refused.message}`);
  };
  for (const token of ["", "a.b", `${"0".repeat(64)}.${"0".repeat(64)}`]) {
    await attempt("t1", token);
  }
  await attempt("t2", good);
  await attempt("t1", forged);
  await attempt("t1", good);
  const { refresh_token: old } = await login();
  provider.seconds += 86_400;
  await attempt("t1", old);
  assertEquals(messages.size, 1);
  assertEquals(told.includes("bad secret in t1"), true);
});

Deno.test("a refresh cannot change the audience", async () => {
  const { state, exchange, login } = createLab();
  const { refresh_token } = await login();
  const unknown = { refresh_token, audience: "everybody" };
  assertEquals((await refusalOf(() => exchange.refresh("t1", unknown))).reason, "bad_request");
  assertEquals(state.records.values().toArray()[0]!.previous, undefined);
  const wider = { refresh_token, audience: "felix-controlplane" };
  assertEquals((await refusalOf(() => exchange.refresh("t1", wider))).status, 400);
});

Deno.test("an invalid token exchange gets the error of the first failing check", async () => {
  const { state, exchange, login } = createLab();
  const token = await providerToken(key);
  const refusal = async (tenant: string, header: string | null, request: Narrowing = {}) => {
    const refused = await refusalOf(() => exchange.exchange(tenant, header, request), [token]);
    return [refused.status, refused.reason];
  };
  const bearer = `Bearer ${token}`;
  assertEquals(await refusal("t9", null, { audience: "x" }), [401, "missing_token"]);
  assertEquals(await refusal("t9", bearer, { audience: "x" }), [400, "bad_request"]);
  assertEquals(await refusal("t9", bearer), [403, "forbidden"]);
  assertEquals(await refusal("t1", "Bearer a.b.c"), [401, "malformed_token"]);
  assertEquals(await refusal("t1", bearer, { requested: ["node.view"] }), [403, "forbidden"]);
  state.keys = null;
  assertEquals(await refusal("t1", bearer), [500, "internal"]);
  state.idpIssuers = [];
  assertEquals(await refusal("t1", bearer), [403, "forbidden"]);
  state.ready = false;
  assertEquals(await refusal("t1", bearer), [503, "cannot_verify"]);
  assertEquals(state.records.size, 0);
  await assertRejects(() => login());
});

Deno.test("no token is issued if its refresh token cannot be stored", async () => {
  const { state, login, told } = createLab();
  state.failure = new Error("no quorum");
  await assertRejects(() => login(), Error, "no quorum");
  assertEquals(told, []);
});

Deno.test("a token can be limited to cache keys by a policy or by the request", async () => {
  const { state, login } = createLab();
  const policy = { subject: alice, action: "cache.write", object: "cache:t1/ns/c/user:1" };
  state.rules.policies = [...state.rules.policies, policy];
  const { permissions } = await claimsOf(await login({ resources: ["cache:t1/ns/c/user:*"] }));
  assertEquals(permissions, ["cache.read:cache:t1/ns/c/user:*", `cache.write:${policy.object}`]);
});

Deno.test("a token narrowed to one stream keeps its consumer-group restriction", async () => {
  const { state, login, exchange } = createLab();
  const limit = { subject: alice, action: "group.consume", object: "group:t1/ns/a/mine" };
  state.rules.policies = [...state.rules.policies, limit];
  const first = await login({ requested: ["stream.subscribe"], resources: ["stream:t1/ns/a"] });
  for (const tokens of [first, await exchange.refresh("t1", first)]) {
    assertEquals((await claimsOf(tokens)).permissions, [
      "stream.subscribe:stream:t1/ns/a",
      "group.consume:group:t1/ns/a/mine",
    ]);
  }
});
