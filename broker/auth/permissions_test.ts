// Permission matching, compared with a naive reference matcher.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import type { Grants } from "./grants.ts";
import { objectPath } from "./object_path.ts";
import { grantsFrom, matchesPieces } from "./permissions.ts";

function grants(...permissions: string[]): Grants {
  const claims = { tenant: "t1", subject: "p:a", expiresAtSeconds: 10, permissions };
  return grantsFrom(claims).grants;
}

function reference(pattern: string, text: string): boolean {
  if (pattern === "") return text === "";
  if (pattern[0] !== "*") {
    return pattern[0] === text[0] && reference(pattern.slice(1), text.slice(1));
  }
  for (let skip = 0; skip <= text.length; skip++) {
    if (reference(pattern.slice(1), text.slice(skip))) return true;
  }
  return false;
}

Deno.test("a star matches any sequence of characters, including slashes", () => {
  const stream = grants("stream.publish:stream:t1/*/events");
  assertEquals(stream.allows("stream.publish", "stream:t1/default/events"), true);
  assertEquals(stream.allows("stream.publish", "stream:t1/a/b/events"), true);
  assertEquals(stream.allows("stream.publish", "stream:t1/default/events2"), false);
  assertEquals(stream.allows("stream.publish", "stream:t2/default/events"), false);
  assertEquals(stream.allows("stream.subscribe", "stream:t1/default/events"), false);
  const all = grants("cache.read:*");
  assertEquals(all.allows("cache.read", "cache:t1/ns/c"), true);
  assertEquals(all.allows("cache.write", "cache:t1/ns/c"), false);
});

Deno.test("only the star is a wildcard, and matching is case-sensitive", () => {
  const exact = grants("cache.read:cache:t1/ns/a.c", "cache.read:cache:t1/ns/[x]?");
  assertEquals(exact.allows("cache.read", "cache:t1/ns/abc"), false);
  assertEquals(exact.allows("cache.read", "cache:t1/ns/A.c"), false);
  assertEquals(exact.allows("cache.read", "cache:t1/ns/a.c"), true);
  assertEquals(exact.allows("cache.read", "cache:t1/ns/[x]?"), true);
});

Deno.test("stream.subscribe implies only group.consume, stream.manage only group.manage", () => {
  const both = grants("stream.subscribe:stream:t1/a/s", "stream.manage:stream:t1/b/s");
  assertEquals(both.allows("group.consume", "stream:t1/a/s"), true);
  assertEquals(both.allows("group.manage", "stream:t1/a/s"), false);
  assertEquals(both.allows("group.manage", "stream:t1/b/s"), true);
  assertEquals(both.allows("group.consume", "stream:t1/b/s"), false);
  assertEquals(both.allows("stream.publish", "stream:t1/b/s"), false);
  const group = grants("group.consume:stream:t1/a/s", "group.manage:stream:t1/a/s");
  assertEquals(group.allows("stream.subscribe", "stream:t1/a/s"), false);
  assertEquals(group.allows("stream.manage", "stream:t1/a/s"), false);
});

Deno.test("an unknown permission is counted and does not affect the others", () => {
  const { grants, unknown } = grantsFrom({
    tenant: "t1",
    subject: "p",
    expiresAtSeconds: 1,
    permissions: ["node.view:*", "x", "", "cache.read:", ":o", "cache.read:cache:t1/n/c"],
  });
  assertEquals(unknown, 5);
  assertEquals(grants.allows("cache.read", "cache:t1/n/c"), true);
  assertEquals(grants.allows("node.view", "cluster:*"), false);
  assertEquals(grants.allows("", "o"), false);
});

Deno.test("cached permission checks equal computed ones, also beyond the cache's limit", () => {
  const one = grants("stream.publish:stream:t1/n/s1*");
  for (let round = 0; round < 2; round++) {
    for (let index = 0; index < 600; index++) {
      const object = `stream:t1/n/s${index}`;
      const expected = String(index).startsWith("1");
      assertEquals(one.allows("stream.publish", object), expected, object);
    }
  }
  const long = `stream:t1/n/s1${"x".repeat(100_000)}`;
  assertEquals([one.allows("stream.publish", long), one.allows("stream.publish", long)], [
    true,
    true,
  ]);
});

Deno.test("the matcher agrees with the reference matcher", async () => {
  const text = fc.string({ unit: fc.constantFrom("a", "b", "/"), maxLength: 8 });
  const pattern = fc.string({ unit: fc.constantFrom("a", "b", "/", "*"), maxLength: 7 });
  await fc.assert(
    fc.property(pattern, text, (glob, object) => {
      fc.pre(glob.includes("*"));
      assertEquals(
        matchesPieces(glob.split("*"), object),
        reference(glob, object),
        `${glob} ${object}`,
      );
    }),
    { numRuns: 2000 },
  );
});

Deno.test("a slash in a name does not make another stream's permission match", () => {
  const may = (permission: string, ...path: [string, string, string]) =>
    grants(permission).allows("stream.publish", `stream:${objectPath(...path)}`);
  assertEquals(may("stream.publish:stream:t1/a/b/c", "t1", "a", "b/c"), true);
  assertEquals(may("stream.publish:stream:t1/a/b/c", "t1", "a/b", "c"), false);
  assertEquals(may("stream.publish:stream:t1/a/*", "t1", "a/b", "c"), false);
  assertEquals(may("stream.publish:stream:t1/a%2Fb/*", "t1", "a/b", "c"), true);
  assertEquals(may("stream.publish:stream:t1/*", "t1", "a/b", "c"), true);
  const consumes = (permission: string, stream: string, group: string) =>
    grants(permission).allowsGroup("group.consume", objectPath("t1", "n", stream), group);
  assertEquals(consumes("group.consume:group:t1/n/a/b/c", "a", "b/c"), true);
  assertEquals(consumes("group.consume:group:t1/n/a/b/c", "a/b", "c"), false);
});
