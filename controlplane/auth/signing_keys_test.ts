// Creating, checking and publishing signing keys, and deriving principal ids.

import { assertEquals, assertNotEquals, assertThrows } from "@std/assert";
import { principalId } from "./token_exchange.ts";
import {
  checkSigningKey,
  createSigningKey,
  publishedKeys,
  SigningKeyError,
} from "./signing_keys.ts";
import { RFC_KEY } from "./testing/token_lab.ts";

Deno.test("a generated key is valid and unique", () => {
  const key = createSigningKey();
  checkSigningKey(key);
  checkSigningKey(RFC_KEY);
  assertNotEquals(createSigningKey(), key);
});

Deno.test("a mismatched key pair is refused without leaking the key", () => {
  const { private_key, public_key } = createSigningKey();
  const wrong = [
    { ...RFC_KEY, private_key },
    { ...RFC_KEY, public_key },
    { ...RFC_KEY, private_key: "" },
    { ...RFC_KEY, private_key: `${private_key}AA` },
  ];
  for (const key of wrong) {
    const error = assertThrows(() => checkSigningKey(key), SigningKeyError);
    const text = Deno.inspect(error);
    assertEquals([private_key, RFC_KEY.private_key].some((each) => text.includes(each)), false);
  }
});

Deno.test("only public keys are published, the signing key first", () => {
  const staged = createSigningKey();
  const shared = { kty: "OKP", alg: "EdDSA", use: "sig", crv: "Ed25519" } as const;
  assertEquals(publishedKeys({ current: RFC_KEY, previous: [staged] }), {
    keys: [
      { ...shared, kid: RFC_KEY.kid, x: RFC_KEY.public_key },
      { ...shared, kid: staged.kid, x: staged.public_key },
    ],
  });
});

Deno.test("a principal's id depends on issuer and subject", () => {
  const expected = "4adac68da15e9aaea3b34e2a4cccbf77102b10b6ce41ab4ba3667f67384c1f67";
  assertEquals(principalId("https://issuer.example", "alice"), expected);
});
