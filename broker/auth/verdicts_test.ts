// Tests the limits and invalidation of the cache of verified tokens.

import { assertEquals } from "@std/assert";
import type { Grants } from "./grants.ts";
import type { KeySet } from "./key_set.ts";
import { Verdicts } from "./verdicts.ts";

const KEYS: KeySet = { keys: [], malformed: 0, fingerprint: "" };
const GRANTS: Grants = {
  tenant: "t",
  subject: "s",
  expiresAtSeconds: 100,
  allows: () => false,
  allowsGroup: () => false,
  sees: () => false,
};

Deno.test("the token cache evicts the least recently used token first", () => {
  const verdicts = new Verdicts(2, 1000);
  verdicts.add("t", "a", KEYS, GRANTS);
  verdicts.add("t", "b", KEYS, GRANTS);
  verdicts.find("t", "a", KEYS, 0);
  verdicts.add("t", "c", KEYS, GRANTS);
  assertEquals(verdicts.find("t", "a", KEYS, 0), GRANTS);
  assertEquals(verdicts.find("t", "b", KEYS, 0), null);
  assertEquals(verdicts.find("t", "c", KEYS, 0), GRANTS);
});

Deno.test("the token cache is bounded in bytes, not only in entries", () => {
  const verdicts = new Verdicts(100, 1000);
  for (let index = 0; index < 50; index++) {
    verdicts.add("t", `${index}`.padEnd(300, "x"), KEYS, GRANTS);
  }
  assertEquals(verdicts.count, 3);
  verdicts.add("t", "y".repeat(2000), KEYS, GRANTS);
  assertEquals(verdicts.count, 0, "one that never fits is not kept");
});

Deno.test("the token cache drops expired tokens and those verified with replaced keys", () => {
  const verdicts = new Verdicts(100, 1000);
  verdicts.add("t", "a", KEYS, GRANTS);
  assertEquals(verdicts.find("t", "a", KEYS, 160), GRANTS);
  assertEquals(verdicts.find("t", "a", KEYS, 160.5), null);
  assertEquals(verdicts.count, 0);
  verdicts.add("t", "a", KEYS, GRANTS);
  assertEquals(verdicts.find("t", "a", { ...KEYS }, 0), null);
  assertEquals(verdicts.count, 0);
  verdicts.add("t", "a", KEYS, GRANTS);
  assertEquals(verdicts.find("ta", "", KEYS, 0), null);
});

Deno.test("the token cache frees expired tokens that are not sent again", () => {
  const verdicts = new Verdicts(100, 1000);
  verdicts.add("t", "a".repeat(400), KEYS, { ...GRANTS, expiresAtSeconds: 200 });
  verdicts.add("t", "b".repeat(400), KEYS, GRANTS);
  verdicts.dropExpired(160);
  assertEquals(verdicts.count, 2);
  verdicts.dropExpired(161);
  assertEquals(verdicts.count, 1);
  verdicts.add("t", "c".repeat(400), KEYS, GRANTS);
  assertEquals(verdicts.count, 2, "the size of a dropped token is free again");
});
