// Every member of every request has a limit, which holds at its value and refuses what is beyond.

import { excessOf, MEMBER_LIMITS } from "@felix/wire/internal";
import { decodeMessage } from "@felix/wire";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { bodyMembers, type Member, nativeMembers } from "./request_members.ts";
import { APIS, bodyOf, openApiDocument, Problem, ROUTES } from "./request_tables.ts";

const bytesOf = (json: unknown) => new TextEncoder().encode(JSON.stringify(json));
const nameOf = ({ path }: Member) => path.split(".").at(-1)!.replace("[]", "");
const unlimited = (members: Member[]) =>
  [...new Set(members.filter(({ max }) => max === null).map(nameOf))].sort();

/** One member of each path, and none of the largest, which would only take long. */
function sampled(members: Member[]): Member[] {
  const limited = members.filter(({ max }) => max !== null && max < 100_000);
  return [...new Map(limited.map((each) => [`${each.kind} ${each.path}`, each])).values()];
}

Deno.test("only the parts of a record are left to the limits of their handlers", () => {
  const payloads = "block blocks event payload payloads value";
  assertEquals(unlimited(nativeMembers()), ["body", ...payloads.split(" ")].sort());
});

Deno.test("each member of a native request is accepted at its limit, and refused beyond", () => {
  for (const { request, path, max, build } of sampled(nativeMembers())) {
    const excess = (size: number) => excessOf(decodeMessage(bytesOf(build(size))));
    assertEquals(excess(max!), null, `${request} ${path}`);
    assertMatch(excess(max! + 1) ?? `${request} ${path}`, new RegExp(`has more than ${max} `));
  }
});

Deno.test("each limit of the native protocol names members that exist", () => {
  const members = nativeMembers();
  for (const { kind, members: names } of MEMBER_LIMITS) {
    for (const name of names) {
      assert(members.some((each) => each.kind === kind && nameOf(each) === name), name);
    }
  }
});

Deno.test("each member of an HTTP body is refused beyond its limit", () => {
  const members = bodyMembers(openApiDocument("1"));
  // These hold the caller's own JSON, which has the limits of a record, a result or progress.
  assertEquals(unlimited(members), ["data", "progress", "result"]);
  for (const { request, path, max, build } of sampled(members)) {
    const route = ROUTES.find((each) => `${each.method} ${each.path}` === request)!;
    let refusal = `${request} ${path} is accepted`;
    try {
      bodyOf(route, bytesOf(build(max! + 1)));
    } catch (error) {
      assert(error instanceof Problem);
      refusal = error.message;
    }
    assertMatch(refusal, new RegExp(`(at most |<=)${max} `));
  }
});

Deno.test("every field of a Kafka request is of a type that its reader limits", () => {
  type Field = (typeof APIS)[number]["request"][number];
  const typesOf = ({ type }: Field): string[] =>
    typeof type === "string" ? [type] : type.flatMap(typesOf);
  const types = new Set(APIS.flatMap(({ request }) => request.flatMap(typesOf)));
  // A string has at most 32,767 bytes, and bytes are views of a frame whose size is limited.
  const sized = [...types].filter((type) => !/^(bool|int\d+|uuid)$/.test(type));
  assertEquals(sized.sort(), ["bytes", "string"]);
});
