// Checks narrowing by table and by enumeration: no request gains a permission.

import { assertEquals, assertThrows } from "@std/assert";
import fc from "fast-check";
import type { Narrowing } from "../model/records.ts";
import { checkNarrowing, forBrokers, narrow } from "./narrowing.ts";
import { allows, formatPermission, parsePermission } from "./permissions.ts";
import type { Permission } from "./permissions.ts";
import { parseObject } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";
import { Refused } from "./refusal.ts";
import { fitPermissions } from "./token_size.ts";

const read = (texts: readonly string[]): Permission[] =>
  texts.map((text) => parsePermission("t1", text)!);

const narrowed = (held: string[], narrowing: Narrowing): string[] =>
  narrow("t1", read(held), narrowing).map(formatPermission);

const PARTS: [string, string, string | null][] = [
  ["stream:t1/ns/s", "stream:t1/ns/*", "stream:t1/ns/s"],
  ["stream:t1/ns/*", "stream:t1/ns/s", "stream:t1/ns/s"],
  ["stream:t1/*/*", "namespace:t1/payments", "stream:t1/payments/*"],
  ["group:t1/*/*/*", "namespace:t1/payments", "group:t1/payments/*/*"],
  ["stream:t1/ns/*", "namespace:t1/*", "stream:t1/ns/*"],
  ["stream:t1/ns/*", "namespace:t1/other", null],
  ["stream:t1/ns/*", "tenant:t1", "stream:t1/ns/*"],
  ["namespace:t1/ns", "stream:t1/ns/s", null],
  ["tenant:t1", "namespace:t1/ns", null],
  ["stream:t1/ns/*", "cache:t1/ns/c", null],
  ["stream:t1/*/*", "namespace:t2/ns", null],
  ["stream:t1/*/*", "namespace:t1", null],
  ["cluster:*", "node:a", null],
  ["cluster:*", "tenant:t1", null],
  ["node:a", "cluster:*", "node:a"],
];

Deno.test("restricting a token to a resource keeps only the part of a permission inside it", () => {
  for (const [grant, resource, expected] of PARTS) {
    const left = narrowed([`stream.manage:${grant}`], { resources: [resource] });
    const wanted = expected === null ? [] : [`stream.manage:${expected}`];
    assertEquals(left, wanted, `${grant} in ${resource}`);
  }
});

Deno.test("narrowing keeps only the listed permissions, and none for an empty list", () => {
  const held = ["cache.read:cache:t1/*/*", "cache.write:cache:t1/*/*"];
  assertEquals(narrowed(held, {}), held);
  assertEquals(narrowed(held, { requested: ["cache.read", "fly"] }), [held[0]!]);
  assertEquals(narrowed(held, { requested: ["cache"] }), []);
  assertEquals(narrowed(held, { requested: [] }), []);
  assertEquals(narrowed(held, { resources: [] }), []);
  const pairs = ["cache.write:cache:t1/b/*", "cache.read:cache:t1/a/*", "node.view:cluster:*"];
  const retained = ["cache.read:cache:t1/a/*", "cache.write:cache:t1/b/*"];
  assertEquals(narrowed(held, { requested: [], permissions: pairs }), retained);
});

Deno.test("an invalid narrowing request is refused", () => {
  const refused: Narrowing[] = [
    { permissions: ["cache.read:cache:t1/a/b"] },
    { permissions: [], requested: ["cache.read"] },
    { permissions: [], requested: [], resources: ["tenant:t1"] },
    { permissions: ["cache.read"], requested: [] },
    { permissions: ["cache.read:cache:t2/a/b"], requested: [] },
    { requested: Array(257).fill("cache.read") },
    { resources: ["a".repeat(1025)] },
  ];
  for (const narrowing of refused) {
    const error = assertThrows(() => checkNarrowing("t1", narrowing), Refused);
    assertEquals(error.reason, "bad_request");
  }
  checkNarrowing("t1", { requested: ["unknown"], resources: ["unknown"] });
  checkNarrowing("t1", { permissions: ["cache.read:cache:t1/a/b"], requested: [], resources: [] });
});

Deno.test("a token for brokers carries no action that only the control plane knows", () => {
  const known = ["group.consume:group:t1/a/b/c", "rbac.view:tenant:t1", "node.view:cluster:*"];
  const unknown = ["node.view:node:a", "node.manage:node:a", "token.delegate:tenant:t1"];
  assertEquals(forBrokers(read([...known, ...unknown])).map(formatPermission), known);
});

const ACTIONS = ["stream.manage", "cache.read", "tenant.manage"] as const;
const name = fc.constantFrom("a", "b", "*");
const objectText = fc.oneof(
  fc.constantFrom("tenant:t1", "cluster:*", "node:a", "node:b", "tenant:t2", "junk"),
  name.map((first) => `namespace:t1/${first}`),
  fc.tuple(fc.constantFrom("stream", "cache"), name, name).map(([kind, first, second]) =>
    `${kind}:t1/${first}/${second}`
  ),
  fc.tuple(name, name, name).map((names) => `group:t1/${names.join("/")}`),
);
const permissionText = fc.tuple(fc.constantFrom(...ACTIONS), objectText)
  .map((parts) => parts.join(":"));
const optional = (texts: fc.Arbitrary<string>) =>
  fc.option(fc.array(texts, { maxLength: 4 }), { nil: undefined });

/** Every concrete object of a small test cluster. */
function world(): RbacObject[] {
  const names = ["a", "b", "elsewhere"];
  const texts = ["tenant:t1", "tenant:t2", "cluster:*", ...names.map((id) => `node:${id}`)];
  for (const one of names) {
    texts.push(`namespace:t1/${one}`);
    for (const two of names) {
      texts.push(`stream:t1/${one}/${two}`, `cache:t1/${one}/${two}`);
      for (const three of names) texts.push(`group:t1/${one}/${two}/${three}`);
    }
  }
  return texts.map((text) => parseObject(text)!);
}

/** Everything that `permissions` allow, as `action object` strings. */
function reach(permissions: readonly Permission[]): Set<string> {
  const reached = new Set<string>();
  for (const action of ACTIONS) {
    for (const [index, target] of world().entries()) {
      if (allows(permissions, action, target)) reached.add(`${action} ${index}`);
    }
  }
  return reached;
}

const grants = fc.array(permissionText, { maxLength: 6 })
  .map((texts) => texts.flatMap((text) => parsePermission("t1", text) ?? []));

Deno.test("narrowing never grants a permission that the caller lacks", async () => {
  const hints = fc.tuple(
    optional(fc.constantFrom(...ACTIONS)),
    optional(objectText),
    optional(permissionText),
  );
  await fc.assert(
    fc.property(grants, hints, (held, [requested, resources, permissions]) => {
      const narrowing: Narrowing = {
        ...(requested && { requested }),
        ...(resources && { resources }),
        ...(permissions && { permissions }),
      };
      const left = narrow("t1", held, narrowing);
      assertEquals(reach(left).isSubsetOf(reach(held)), true);
      const hinted = permissions?.flatMap((text) => parsePermission("t1", text) ?? []);
      if (hinted) assertEquals(reach(left).isSubsetOf(reach(hinted)), true);
      // Overlapping scopes can produce the same permissions in another order.
      assertEquals(new Set(narrow("t1", left, narrowing)), new Set(left));
    }),
    { numRuns: 300 },
  );
});

Deno.test("dropping redundant permissions does not change what a token allows", async () => {
  await fc.assert(
    fc.property(grants, fc.nat(300), (held, budget) => {
      const fitted = fitPermissions(held, budget);
      if (fitted !== null) assertEquals(reach(fitted), reach(held));
    }),
    { numRuns: 300 },
  );
});

Deno.test("redundant permissions are dropped only if the token is too large", () => {
  const held = read(["cache.read:cache:t1/a/b", "cache.read:cache:t1/a/*", "ns.manage:tenant:t1"]);
  assertEquals(fitPermissions(held, 200), held);
  assertEquals(fitPermissions(held, 60), held.slice(1));
  assertEquals(fitPermissions(held, 40), null);
});
