// Token delegation: who may delegate, with which tokens and permissions.

import { assertEquals } from "@std/assert";
import type { Caller } from "./caller.ts";
import { requireDelegate } from "./caller.ts";
import { verifyToken } from "./felix_token.ts";
import { readUnverified } from "./jws.ts";
import { parsePermission } from "./permissions.ts";
import { labToken, NOW, refusalOf, RFC_KEY } from "./testing/token_lab.ts";
import { createSigningKey } from "./signing_keys.ts";
import { TokenDelegation } from "./token_delegation.ts";

const GRANT = "urn:ietf:params:oauth:grant-type:token-exchange";
const KEYS = { current: RFC_KEY, previous: [] };
const GATEWAY: Caller = {
  tenant: "t1",
  subject: "p:gateway",
  permissions: [parsePermission("t1", "token.delegate:tenant:t1")!],
  actor: null,
};
const CLIENT = {
  aud: "felix-broker",
  may_act: { sub: "p:gateway" },
  exp: NOW + 300,
  perms: ["stream.publish:stream:t1/ns/*", "cache.read:cache:t1/ns/*"],
};

const delegation = (takesUnbound = false) =>
  new TokenDelegation({
    keysOf: () => KEYS,
    nowSeconds: () => NOW,
    accessTtlSeconds: 900,
    takesUnbound,
  });

Deno.test("a delegated token has no more permissions and no later expiry", async () => {
  const { access_token, ...rest } = await delegation().delegate(GATEWAY, {
    grant_type: GRANT,
    subject_token: await labToken(RFC_KEY, CLIENT),
    permissions: ["stream.publish:stream:t1/ns/orders", "stream.subscribe:stream:t1/ns/orders"],
  });
  assertEquals(rest, {
    issued_token_type: "urn:ietf:params:oauth:token-type:jwt",
    token_type: "Bearer",
    expires_in: 300,
  });
  const claims = await verifyToken(access_token, {
    tenant: "t1",
    keys: [RFC_KEY],
    audiences: ["felix-broker"],
    nowSeconds: NOW,
    leewaySeconds: 0,
  });
  assertEquals([claims.subject, claims.actor, claims.mayAct], ["p:alice", "p:gateway", null]);
  assertEquals(claims.permissions, ["stream.publish:stream:t1/ns/orders"]);
});

const ATTACKS: readonly (readonly [string, Record<string, unknown>, number])[] = [
  ["a client who names somebody else", { may_act: { sub: "p:other" } }, 403],
  ["a client who names nobody", { may_act: undefined }, 403],
  ["a token that is delegated already", { act: { sub: "p:gateway" } }, 403],
  ["a token for the control plane", { aud: "felix-controlplane" }, 403],
  ["a token that has just expired", { exp: NOW }, 403],
  ["another tenant's token", { tid: "t2" }, 403],
  ["rights over nothing", { perms: [] }, 403],
];

for (const [name, changes, status] of ATTACKS) {
  Deno.test(`delegation is refused: ${name}`, async () => {
    const subject_token = await labToken(RFC_KEY, { ...CLIENT, ...changes });
    const ask = () => delegation().delegate(GATEWAY, { grant_type: GRANT, subject_token });
    assertEquals((await refusalOf(ask, [subject_token])).status, status);
  });
}

Deno.test("forged, malformed and unauthorized delegations are refused", async () => {
  const forged = await labToken(createSigningKey(), CLIENT);
  const good = await labToken(RFC_KEY, CLIENT);
  const refused = async (request: object) => {
    const all = { grant_type: GRANT, subject_token: good, ...request };
    return (await refusalOf(() => delegation().delegate(GATEWAY, all))).status;
  };
  assertEquals(await refused({ subject_token: forged }), 403);
  assertEquals(await refused({ grant_type: "password" }), 400);
  assertEquals(await refused({ subject_token_type: "urn:x" }), 400);
  assertEquals(await refused({ permissions: ["fly"] }), 400);
  assertEquals(await refused({ permissions: ["stream.publish:stream:t1/other/*"] }), 403);
  const demanded = (changes: Partial<Caller>) =>
    refusalOf(() => Promise.resolve().then(() => requireDelegate({ ...GATEWAY, ...changes })));
  assertEquals((await demanded({ actor: "p:other" })).status, 403);
  assertEquals((await demanded({ permissions: [] })).status, 403);
});

Deno.test("in migration mode, a token without a may_act claim can be delegated", async () => {
  const subject_token = await labToken(RFC_KEY, { ...CLIENT, may_act: undefined });
  const { expires_in } = await delegation(true).delegate(GATEWAY, {
    grant_type: GRANT,
    subject_token,
  });
  assertEquals(expires_in, 300);
});

Deno.test("a delegated token is revoked with either party's credential", async () => {
  const { access_token } = await delegation().delegate({ ...GATEWAY, credentialIds: ["a"] }, {
    grant_type: GRANT,
    subject_token: await labToken(RFC_KEY, { ...CLIENT, cids: ["b"] }),
  });
  assertEquals(readUnverified(access_token).payload["cids"], ["a", "b"]);
});

Deno.test("a delegated token keeps the client's restriction to one consumer group", async () => {
  const perms = ["stream.subscribe:stream:t1/ns/a", "group.consume:group:t1/ns/a/mine"];
  const { access_token } = await delegation().delegate(GATEWAY, {
    grant_type: GRANT,
    subject_token: await labToken(RFC_KEY, { ...CLIENT, perms }),
    permissions: [perms[0]!],
  });
  assertEquals(readUnverified(access_token).payload["perms"], perms);
});
