// Parsing and containment of RBAC objects. Containment is checked exhaustively against the sets of
// concrete resources that the objects stand for.

import { assertEquals } from "@std/assert";
import { formatObject, parseObject, parseObjectOf, within } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";

const VALID = [
  "tenant:t1",
  "namespace:t1/ns",
  "namespace:t1/*",
  "stream:t1/ns/s",
  "stream:t1/ns/*",
  "stream:t1/*/*",
  "cache:t1/ns/c",
  "cache:t1/ns/c/user:1/name",
  "cache:t1/ns/c/user:*",
  "cache:t1/ns/c/*",
  "cache:t1/ns/*",
  "cache:t1/*/*",
  "group:t1/ns/s/g",
  "group:t1/ns/s/*",
  "group:t1/ns/*/*",
  "group:t1/*/*/*",
  "cluster:*",
  "node:broker-0",
];

const INVALID = [
  "",
  ":",
  "*",
  "tenant",
  "tenant:",
  "tenant:*",
  "tenant:t1/",
  "tenant:t1/ns",
  "tenant:t1:x",
  "Tenant:t1",
  " tenant:t1",
  "namespace:t1",
  "namespace:t1/",
  "namespace:/ns",
  "namespace:*/ns",
  "namespace:*/*",
  "namespace:t1/ns/s",
  "namespace:t1/n*",
  "namespace:t1/**",
  "stream:t1/ns",
  "stream:t1/*",
  "stream:t1/*/s",
  "stream:t1//s",
  "stream:t1/ns/s/g",
  "stream:t1/ns/s:g",
  "stream:*/*/*",
  "stream:*",
  "cache:t1/*/c",
  "cache:t1/ns/c/",
  "cache:t1/ns/*/k",
  "cache:t1/ns/c/a*b",
  "cache:t1/ns/c/a**",
  "group:t1/ns/s",
  "group:t1/ns/*/g",
  "group:t1/*/s/*",
  "group:t1/*/*/g",
  "cluster:",
  "cluster:a",
  "cluster:*/*",
  "cluster:**",
  "node:",
  "node:*",
  "node:a*",
  "node:a/b",
  "node:a:b",
  "constructor:t1",
  "__proto__:t1",
];

const object = (text: string): RbacObject => parseObject(text)!;

Deno.test("every valid form of object round-trips through parse and format", () => {
  for (const text of VALID) assertEquals(formatObject(object(text)), text);
});

Deno.test("malformed objects do not parse", () => {
  for (const text of INVALID) assertEquals(parseObject(text), null, text);
});

Deno.test("parseObjectOf accepts the tenant's own and cluster objects, and no others", () => {
  assertEquals(parseObjectOf("t1", "stream:t1/a/b"), object("stream:t1/a/b"));
  assertEquals(parseObjectOf("t1", "cluster:*"), object("cluster:*"));
  assertEquals(parseObjectOf("t2", "stream:t1/a/b"), null);
  assertEquals(parseObjectOf("t1", "stream:t1/a"), null);
});

/** Resource names in the test model; `new` stands for any name that no scope mentions. */
const NAMES = ["a", "b", "new"];

/**
 * The concrete resources that `scope` covers, derived from the table in §8.3 independently of the
 * implementation.
 */
function reach(scope: RbacObject): Set<string> {
  const things = new Set<string>();
  const { kind, tenant, path } = scope;
  const [first, second, third] = path;
  const fits = (name: string | undefined, own: string) => name === "*" || name === own;
  if (kind === "cluster") things.add("cluster");
  if (kind === "node") things.add(`node ${first}`);
  if (kind === "cluster") { for (const name of NAMES) things.add(`node ${name}`); }
  if (kind === "tenant") things.add(`tenant ${tenant}`);
  for (const ns of NAMES) {
    const wholeNamespace = kind === "tenant" || (kind === "namespace" && fits(first, ns));
    if (wholeNamespace) things.add(`namespace ${tenant} ${ns}`);
    for (const name of NAMES) {
      const inPath = fits(first, ns) && fits(second, name);
      const stream = wholeNamespace || (kind === "stream" && inPath);
      if (stream) things.add(`stream ${tenant} ${ns} ${name}`);
      if (wholeNamespace || (kind === "cache" && inPath)) {
        things.add(`cache ${tenant} ${ns} ${name}`);
      }
      for (const group of NAMES) {
        if (stream || (kind === "group" && inPath && fits(third, group))) {
          things.add(`group ${tenant} ${ns} ${name} ${group}`);
        }
      }
    }
  }
  return things;
}

function everyObject(): string[] {
  const objects = ["cluster:*", "node:a", "node:b"];
  for (const tenant of ["a", "b"]) {
    objects.push(`tenant:${tenant}`);
    for (const one of ["a", "b", "*"]) {
      objects.push(`namespace:${tenant}/${one}`);
      for (const two of ["a", "b", "*"]) {
        objects.push(`stream:${tenant}/${one}/${two}`, `cache:${tenant}/${one}/${two}`);
        for (const three of ["a", "b", "*"]) objects.push(`group:${tenant}/${one}/${two}/${three}`);
      }
    }
  }
  return objects.filter((text) => parseObject(text) !== null);
}

Deno.test("a scope contains a target exactly if it covers all its resources", () => {
  const objects = everyObject().map(object);
  let contained = 0;
  for (const scope of objects) {
    const reached = reach(scope);
    for (const target of objects) {
      const expected = reach(target).isSubsetOf(reached);
      const pair = `${formatObject(scope)} over ${formatObject(target)}`;
      assertEquals(within(scope, target), expected, pair);
      if (expected) contained++;
    }
  }
  assertEquals([objects.length, contained > objects.length], [69, true]);
});

Deno.test("permission on a cache or key prefix covers narrower keys, not vice versa", () => {
  const ends = ["*", "c", "c/*", "c/a*", "c/a/b*", "c/a/b"];
  const chain = ["namespace:t1/ns", ...ends.map((end) => `cache:t1/ns/${end}`)];
  for (const [wide, scope] of chain.entries()) {
    for (const [narrow, target] of chain.entries()) {
      assertEquals(within(object(scope), object(target)), wide <= narrow, `${scope} ${target}`);
    }
  }
  assertEquals(within(object("cache:t1/ns/c/a*"), object("cache:t1/ns/d/a")), false);
});
