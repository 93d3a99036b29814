// A token is refused only by a server that knows its secret to be replaced.

import { assertEquals } from "@std/assert";
import { isReplaced, secretClaim } from "./rotation.ts";

Deno.test("a token of a rotation that a server has not heard of is accepted", () => {
  const known = { credential: "t/shop", rotated_at_millis: 20, secrets: ["b"] };
  const verdicts = [
    secretClaim("t/shop", 0, "a"),
    secretClaim("t/shop", 20, "a"),
    secretClaim("t/shop", 20, "b"),
    secretClaim("t/shop", 30, "c"),
    secretClaim("t/other", 0, "a"),
    "0123abcd",
  ].map((claim) => isReplaced(claim, (name) => name === known.credential ? known : undefined));
  assertEquals(verdicts, [true, true, false, false, false, false]);
});
