// Commands for keys, permissions and refresh tokens (spec/auth.md §3, §6, §8.6).

import { assertEquals } from "@std/assert";
import type { Policy, RefreshToken } from "../../model/records.ts";
import { keyOf, TestMachine } from "../testing/machine_fixture.ts";

const BOOTSTRAP = {
  op: "bootstrap_tenant_auth",
  tenant: { tenant_id: "t9", display_name: "Nine" },
  signing_key: keyOf("k9"),
  issuers: [],
  policies: [{ subject: "role:app", object: "stream:t9/*/*", action: "stream.publish" }],
  groupings: [{ user: "p:admin", role: "role:tenant-admin" }],
} as const;

const issuerOf = (issuer: string, audience: string) => ({
  issuer,
  audiences: [audience],
  discovery_url: null,
  jwks_url: null,
  claim_mappings: { subject_claim: "sub", groups_claim: null },
});

Deno.test("a tenant can be bootstrapped again only until an administrator logs in", () => {
  const machine = TestMachine.withBasics();
  const mistyped = {
    ...BOOTSTRAP,
    issuers: [issuerOf("https://mistyped.example", "felix")],
    policies: [{ subject: "role:ap", object: "tenant:t9", action: "tenant.manage" }],
    groupings: [
      { user: "p:amdin", role: "role:tenant-admin" },
      { user: "p:app", role: "role:app" },
    ],
  };
  const loggedIn = (principal_id: string, ...groups: string[]) => {
    const token = login("1", { tenant_id: "t9", principal_id, groups });
    return machine.run({ op: "insert_refresh_token", token });
  };
  assertEquals(machine.run(mistyped), { kid: "k9" });
  loggedIn("p:app");
  assertEquals(machine.run({ ...BOOTSTRAP, signing_key: keyOf("k10") }), { kid: "k9" });
  const { policies, groupings, issuers } = machine.state;
  assertEquals([...groupings.under(["t9"])], [...BOOTSTRAP.groupings], "nothing is left");
  assertEquals([...issuers.under(["t9"])], []);
  loggedIn("p:admin");
  assertEquals(machine.run(BOOTSTRAP), "already_initialized");
  assertEquals([...policies.under(["t9"])].length, 6);
  const known = { ...BOOTSTRAP, tenant: { tenant_id: "t1", display_name: "" } };
  assertEquals(machine.run(known), { kid: "k1" }, "it had a key");
});

Deno.test("a tenant bootstrapped below metadata level 3 cannot be bootstrapped again", () => {
  const machine = new TestMachine();
  machine.level = 2;
  assertEquals(machine.run(BOOTSTRAP), { kid: "k9" });
  machine.level = 3;
  assertEquals(machine.run(BOOTSTRAP), "already_initialized");
});

Deno.test("signing keys are staged, activated and retired", () => {
  const machine = TestMachine.withBasics();
  const tenant_id = "t1";
  const keys = (current: string, ...verifying: string[]) => ({ current, verifying });
  assertEquals(
    machine.run({ op: "stage_signing_key", tenant_id, key: keyOf("k2") }),
    keys("k1", "k2"),
  );
  const activate = (kid: string) => machine.run({ op: "activate_signing_key", tenant_id, kid });
  const retire = (kid: string) => machine.run({ op: "retire_signing_key", tenant_id, kid });
  assertEquals([activate("k2"), activate("k2"), activate("k3")], [
    keys("k2", "k1"),
    keys("k2", "k1"),
    "not_found",
  ]);
  assertEquals([retire("k2"), retire("k1"), retire("k1")], ["conflict", keys("k2"), "not_found"]);
  const stage = (at: number) =>
    machine.run({ op: "stage_signing_key", tenant_id, key: keyOf(`more${at}`) });
  assertEquals(Array.from({ length: 17 }, (_, at) => stage(at)).indexOf("conflict"), 16);
});

Deno.test("only an operator can take over an already trusted issuer", () => {
  const machine = TestMachine.withBasics();
  machine.run(BOOTSTRAP);
  const put = (tenant_id: string, audience: string, may_take_over = false) => {
    const issuer = issuerOf("https://idp.example", audience);
    return machine.run({ op: "upsert_idp_issuer", tenant_id, issuer, may_take_over });
  };
  assertEquals([put("t1", "a"), put("t1", "a")], [null, null]);
  assertEquals([put("t1", "b"), put("t9", "a")], ["forbidden", "forbidden"]);
  assertEquals([put("t1", "b", true), put("t9", "a", true)], [null, null]);
});

Deno.test("a caller cannot grant permissions beyond its own scopes", () => {
  const machine = TestMachine.withBasics();
  const add = (object: string, scopes: string[]) => {
    const policy: Policy = { subject: "role:r", object, action: "stream.publish" };
    return machine.run({ op: "add_rbac_policy", tenant_id: "t1", policy, scopes });
  };
  const own = ["namespace:t1/ns"];
  assertEquals(add("stream:t1/ns/a", own), null);
  for (const object of ["stream:t1/*/*", "tenant:t1", "cluster:*", "node:n1"]) {
    assertEquals(add(object, own), "forbidden", object);
  }
  for (const object of ["stream:t2/ns/a", "stream:t1", "nonsense"]) {
    assertEquals(add(object, own), "invalid", object);
  }
  const assign = (role: string, scopes: string[]) =>
    machine.run({
      op: "add_rbac_grouping",
      tenant_id: "t1",
      grouping: { user: "p", role },
      scopes,
    });
  assertEquals(assign("role:r", own), null);
  assertEquals(assign("role:empty", ["tenant:t1"]), "forbidden", "it could get any right later");
  add("stream:t1/other/a", ["tenant:t1"]);
  assertEquals(assign("role:r", own), "forbidden", "the role has grown");
});

/** The id of the token `name` of the login `family`. */
const idOf = (family: string, name: string) => family.padEnd(32, "0") + name.padEnd(32, "0");

/** Builds the first refresh token, named `a`, of the login `family`. */
function login(family: string, more: Partial<RefreshToken> = {}): RefreshToken {
  return {
    token_id: idOf(family, "a"),
    tenant_id: "t1",
    principal_id: "p",
    groups: [],
    secret_hash: "secret of a",
    family_id: family.padEnd(32, "0"),
    issued_at_secs: 1000,
    expires_at_secs: 5000,
    narrowing: null,
    ...more,
  };
}

function begin(machine: TestMachine, family: string): void {
  machine.run({ op: "insert_refresh_token", token: login(family) });
}

function rotate(
  machine: TestMachine,
  family: string,
  name: string,
  next: string,
  secret = `secret of ${name}`,
): string {
  const answer = machine.run({
    op: "rotate_refresh_token",
    tenant_id: "t1",
    token_id: idOf(family, name),
    secret_hash: secret,
    reuse_grace_secs: 30,
    replacement: {
      token_id: idOf(family, next),
      secret_hash: `secret of ${next}`,
      issued_at_secs: 1000,
      expires_at_secs: 5000,
    },
  });
  return (answer as { outcome: string }).outcome;
}

Deno.test("a refresh token is single-use, and reuse revokes its login", () => {
  const machine = TestMachine.withBasics();
  begin(machine, "1");
  assertEquals(rotate(machine, "1", "a", "b"), "rotated");
  assertEquals(rotate(machine, "1", "b", "c"), "rotated");
  assertEquals(machine.state.refreshTokens.size, 1, "however often it is renewed");
  assertEquals(rotate(machine, "1", "a", "x"), "replayed");
  assertEquals(rotate(machine, "1", "c", "d"), "refused");
  begin(machine, "2");
  assertEquals(rotate(machine, "2", "a", "b", "guess"), "bad_secret");
  assertEquals(rotate(machine, "2", "a", "b"), "refused");
  begin(machine, "3");
  machine.nowMs = 5_000_000;
  assertEquals(rotate(machine, "3", "a", "b"), "refused", "expired");
  machine.run({ op: "purge_expired_refresh_tokens" });
  assertEquals(machine.state.refreshTokens.size, 0);
});

Deno.test("reusing a refresh token at once works, and revokes the first replacement", () => {
  const machine = TestMachine.withBasics();
  machine.nowMs = 1_000_000;
  begin(machine, "1");
  assertEquals(rotate(machine, "1", "a", "b"), "rotated");
  assertEquals(rotate(machine, "1", "a", "c"), "rotated");
  assertEquals(rotate(machine, "1", "b", "x"), "replayed", "somebody did get the answer");
  assertEquals(rotate(machine, "1", "c", "x"), "refused");

  begin(machine, "2");
  assertEquals(rotate(machine, "2", "a", "b"), "rotated");
  assertEquals(rotate(machine, "2", "b", "c"), "rotated");
  assertEquals(rotate(machine, "2", "a", "x"), "replayed", "the answer has been used");

  begin(machine, "3");
  rotate(machine, "3", "a", "b");
  machine.nowMs += 29_999;
  assertEquals(rotate(machine, "3", "a", "c"), "rotated");
  machine.nowMs += 1;
  assertEquals(rotate(machine, "3", "a", "d"), "replayed", "too late");

  begin(machine, "4");
  rotate(machine, "4", "a", "b");
  assertEquals(rotate(machine, "4", "a", "c", "guess"), "replayed");
});

Deno.test("a principal keeps only its newest 100 logins, which can be revoked together", () => {
  const machine = TestMachine.withBasics();
  const familyOf = (at: number) => `${"0".repeat(16)}${String(at).padStart(3, "0")}`;
  for (let at = 0; at < 102; at++) {
    const token = login(familyOf(at), { issued_at_secs: 1000 + at });
    machine.run({ op: "insert_refresh_token", token });
  }
  const another = login("f", { principal_id: "other" });
  machine.run({ op: "insert_refresh_token", token: another });
  assertEquals(rotate(machine, familyOf(1), "a", "b"), "refused");
  assertEquals(rotate(machine, familyOf(2), "a", "b"), "rotated");
  const revoke = { op: "revoke_refresh_tokens_for_principal", tenant_id: "t1" } as const;
  assertEquals(machine.run({ ...revoke, principal_id: "nobody" }), { revoked: 0 });
  assertEquals(machine.run({ ...revoke, principal_id: "p" }), { revoked: 100 });
  assertEquals([...machine.state.refreshTokens.values()], [another]);
});
