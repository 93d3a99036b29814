// Format, hashing and comparison of secrets.

import { assertEquals, assertNotEquals } from "@std/assert";
import { familyOf } from "./refresh_family.ts";
import {
  createRefreshCredential,
  isOneOfSecrets,
  newFamilyId,
  readRefreshToken,
  sameSecret,
} from "./refresh_secret.ts";

Deno.test("a refresh token parses to its stored id and hash", () => {
  const { token, tokenId, secretHash } = createRefreshCredential(newFamilyId("p"));
  assertEquals(readRefreshToken(token), { tokenId, secretHash });
  assertEquals([token.length, token.includes(secretHash)], [129, false]);
  assertNotEquals(createRefreshCredential(newFamilyId("p")).token, token);
  const known = `${"0".repeat(64)}.${"a".repeat(64)}`;
  const hash = "ffe054fe7ae0cb6dc65c3af9b61d5209f439851db43d0ba5997337df154668eb";
  assertEquals(readRefreshToken(known)?.secretHash, hash);
});

Deno.test("a refresh token's id identifies the login session (token family) it belongs to", () => {
  const family = newFamilyId("ann");
  const { tokenId } = createRefreshCredential(family);
  assertEquals([tokenId.length, familyOf(tokenId)], [64, family]);
  assertNotEquals(newFamilyId("ann"), family);
  assertEquals(newFamilyId("ann").slice(0, 16), family.slice(0, 16), "side by side");
});

Deno.test("malformed refresh tokens do not parse", () => {
  const { token } = createRefreshCredential(newFamilyId("p"));
  const wrong = ["", ".", token.slice(1), `${token}0`, `${token}\n`, `${token}.${token}`];
  for (const text of [...wrong, token.toUpperCase(), token.replace(".", "")]) {
    assertEquals(readRefreshToken(text), null);
  }
});

Deno.test("secrets match only if they are equal, also when their lengths differ", () => {
  assertEquals([sameSecret("a", "a"), sameSecret("a", "b"), sameSecret("a", "aa")], [
    true,
    false,
    false,
  ]);
  assertEquals(isOneOfSecrets("new", ["new", "old"]), true);
  assertEquals(isOneOfSecrets("old", ["new", "old"]), true);
  assertEquals(isOneOfSecrets("", ["new", "old"]), false);
  assertEquals(isOneOfSecrets("new", []), false);
});
