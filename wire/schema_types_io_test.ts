// Checks that the schema tables match the interfaces: the same members with the same types and
// optionality. The codec casts between the two, so the compiler cannot check this.

import { assert, assertEquals } from "@std/assert";
import type { JsonMember, JsonShape } from "./schemas/json_schema.ts";
import { SCHEMAS } from "./schemas/schemas.ts";
import * as shapes from "./messages/value_shapes.ts";

const FILES = [
  "message_fields.ts",
  "message_values.ts",
  "messages_session.ts",
  "messages_publish.ts",
  "messages_subscribe.ts",
  "messages_cache.ts",
  "messages_group.ts",
  "messages_job.ts",
  "messages_job_dependencies.ts",
  "messages_job_finished.ts",
  "messages_job_output.ts",
  "messages_job_steps.ts",
  "messages_job_wait.ts",
  "messages_backup.ts",
  "messages_stats.ts",
  "messages_kafka.ts",
];

/** Members of an interface as `name?: type`, in order. */
type Members = { readonly own: string[]; readonly inherited: string[] };

const source = FILES.map((file) =>
  Deno.readTextFileSync(new URL(`messages/${file}`, import.meta.url))
).join("");
const interfaces = new Map<string, Members>();
const INTERFACE = /^export interface (\w+)(?:\s+extends ([\w, ]+))? \{([\s\S]*?)(?<=[{\n])\}/gm;
for (const [, name, parents, body] of source.matchAll(INTERFACE)) {
  const own = [...body!.matchAll(/^ {2}readonly (\w+\??: [^;]+);$/gm)].map((match) => match[1]!);
  const inherited = (parents?.split(", ") ?? []).map((parent) => interfaces.get(parent)!)
    .flatMap(({ own, inherited }) => [...inherited, ...own]);
  interfaces.set(name!, { own, inherited });
}

/** Asserts that an interface has exactly these members, and declares its own in this order. */
function assertMembers(name: string, expected: readonly string[]): void {
  assert(interfaces.has(name), `no interface ${name}`);
  const { own, inherited } = interfaces.get(name)!;
  assertEquals([...own, ...inherited].sort(), expected.toSorted(), name);
  assertEquals(own, expected.filter((member) => !inherited.includes(member)), name);
}

/** Maps each exported JSON shape to its TypeScript type's name: `BACKUP_LOG` to `BackupLog`. */
const NAMED = new Map<JsonShape, string>(
  Object.entries(shapes).map(([constant, shape]) => [
    shape,
    constant.toLowerCase().replace(/(?:^|_)(\w)/g, (_, letter) => letter.toUpperCase()),
  ]),
);
/** The type names of the shapes whose types are not named after them. */
const RENAMED: Readonly<Record<string, string>> = {
  Routing: "RoutingMapping",
  Start: "SubscribeStart",
  Condition: "CacheCondition",
};
/** The choices of words that interfaces refer to by name. */
const NAMED_WORDS = ["RoutingMapping", "JobState", "DependencyState", "ReplacedState"];

function typeOf(shape: JsonShape): string {
  const named = NAMED.get(shape);
  const name = named === undefined ? undefined : RENAMED[named] ?? named;
  switch (shape.kind) {
    case "text":
      return "string";
    case "bytes":
      return "Uint8Array";
    case "bool":
      return "boolean";
    case "json":
      return "unknown";
    case "u64":
    case "i64":
      return "bigint";
    case "uint":
      return "number";
    case "word":
      return name !== undefined && NAMED_WORDS.includes(name)
        ? name
        : shape.words.map((word) => `"${word}"`).join(" | ");
    case "list":
      return shape.of.kind === "list"
        ? `readonly (${typeOf(shape.of)})[]`
        : `readonly ${typeOf(shape.of)}[]`;
    default:
      assert(name !== undefined, "a shape without a name");
      return name;
  }
}

function memberText({ name, shape, presence }: JsonMember): string {
  const type = typeOf(shape);
  if (presence === "optional") return `${name}?: ${type}`;
  return `${name}: ${type}${presence === "nullable" || presence === "present" ? " | null" : ""}`;
}

function pascal(type: string): string {
  return type.replace(/(?:^deno\.|^|_)(\w)/g, (_, letter: string) => letter.toUpperCase()) +
    "Message";
}

Deno.test("every message schema has an interface with the same members", () => {
  for (const { type, members } of SCHEMAS.values()) {
    assertMembers(pascal(type), [`type: "${type}"`, ...members.map(memberText)]);
  }
});

Deno.test("every shared object shape has an interface with the same members", () => {
  let objects = 0;
  for (const [shape, name] of NAMED) {
    if (shape.kind !== "object") continue;
    objects++;
    assertMembers(name, shape.members.map(memberText));
  }
  assertEquals(objects, 49);
});

Deno.test("every message is in the Message union, and every interface has a schema", () => {
  const union = Deno.readTextFileSync(new URL("messages/messages.ts", import.meta.url))
    .split("export type Message =")[1]!.split(";")[0]!;
  const named = [...union.matchAll(/\w+Message/g)].map(([name]) => name).sort();
  const tables = [...SCHEMAS.keys()].map(pascal).sort();
  assertEquals(named, tables);
  assertEquals([...interfaces.keys()].filter((name) => name.endsWith("Message")).sort(), tables);
});
