// Command line parsing, including mistakes, and the help and command tables.

import { assert, assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { InvalidArgumentError } from "@felix/client";
import { readClaim, readPosition } from "./arguments.ts";
import { arity } from "./command.ts";
import { parseCommandLine } from "./command_line.ts";
import { COMMANDS, TOPICS } from "./commands.ts";
import { GENERAL_FLAGS } from "./flags.ts";
import { helpText } from "./output/help.ts";

function parsed(line: string) {
  const result = parseCommandLine(COMMANDS, line.split(" ").filter((word) => word !== ""));
  if ("help" in result) return `help ${result.help.join(" ")}`.trimEnd();
  const { command, args, flags } = result;
  return { command: command.name, args, flag: (name: string) => flags.text(name) };
}

function refusal(line: string): string {
  return assertThrows(() => parsed(line), InvalidArgumentError).message;
}

Deno.test("flags may appear anywhere, and negative numbers are arguments", () => {
  const line = parsed("--json group -n shop poll events --max=3 billing");
  assert(typeof line === "object");
  assertEquals([line.command, line.args], ["group poll", ["events", "billing"]]);
  assertEquals(["json", "namespace", "max"].map(line.flag), ["", "shop", "3"]);
  const counter = parsed("counter add sessions n -12");
  assertEquals(typeof counter === "object" && counter.args, ["sessions", "n", "-12"]);
  const dashes = parsed("pub events -- --json");
  assertEquals(typeof dashes === "object" && dashes.args, ["events", "--json"]);
});

Deno.test("an unknown command or flag gets a suggestion", () => {
  assertEquals(refusal("grop ls"), "no such command: grop; did you mean group?");
  assertEquals(refusal("group lst"), "no such command: group lst; did you mean list?");
  assertEquals(
    refusal("sub events --cuont 3"),
    "no such flag of sub: --cuont; did you mean --count?",
  );
  assertEquals(refusal("sub events --ttl-ms 3"), "no such flag of sub: --ttl-ms");
  assertEquals(refusal("--tennant x"), "no such flag: --tennant; did you mean --tenant?");
  assertEquals(refusal("xyzzy"), "no such command: xyzzy");
  assertEquals(
    refusal("key ls"),
    "no such command: key ls; there are list, create, activate, delete",
  );
});

Deno.test("arguments and values are checked before anything runs", () => {
  assertEquals(refusal("group ack events billing"), "usage: felix group ack STREAM GROUP CLAIM...");
  assertEquals(refusal("cache get sessions a b"), "usage: felix cache get CACHE KEY");
  assertEquals(refusal("sub events --count x"), '--count takes a whole number, not "x"');
  assertEquals(refusal("sub events --count"), "--count takes a value: N");
  assertEquals(refusal("sub events --json=yes"), "--json takes no value");
});

Deno.test("--help shows the help of the subcommand that it follows", () => {
  assertEquals(parsed(""), "help");
  assertEquals(parsed("--help"), "help");
  assertEquals(parsed("group"), "help group");
  assertEquals(parsed("group dead-letters -h"), "help group dead-letters");
  assertEquals(parsed("group poll --help"), "help group poll");
  const all = helpText(COMMANDS, []);
  for (const word of ["pub STREAM [DATA]", "group COMMAND", "--json", "repair a local log"]) {
    assertStringIncludes(all, word);
  }
  assertStringIncludes(helpText(COMMANDS, ["group", "poll"]), "--wait-ms MS");
  for (const topic of [[], ...Object.keys(TOPICS).map((name) => name.split(" "))]) {
    const wide = helpText(COMMANDS, topic).split("\n").filter((line) => line.length > 100);
    assertEquals(wide, []);
  }
});

Deno.test("every example parses, and a flag has the same type in all commands", () => {
  const kinds = new Map(Object.entries(GENERAL_FLAGS).map(([name, { takes }]) => [name, takes]));
  for (const { name, examples, flags = {} } of COMMANDS) {
    assert(examples.length > 0, name);
    for (const example of examples) {
      const line = parsed(example.replace(/ <.*/, "").replace(/'[^']*'/g, "quoted"));
      assertEquals(typeof line === "object" && line.command, name);
    }
    for (const [flag, { takes }] of Object.entries(flags)) {
      const known = kinds.has(flag) ? kinds.get(flag) : takes;
      assertEquals(takes === undefined, known === undefined, `--${flag} of ${name}`);
      kinds.set(flag, takes);
    }
    const topics = name.split(" ").slice(0, -1).map((_, at) => name.split(" ", at + 1).join(" "));
    assertEquals(topics.filter((topic) => !Object.hasOwn(TOPICS, topic)), []);
  }
});

/** Upstream's spellings and others that users type, with the command that each one runs. */
const ALIASES = {
  "group ls": "group list",
  "group describe": "group show",
  "group rm": "group delete",
  "group dead-letters ls": "group dead-letters list",
  "group dead-letters add": "group dead-letters create",
  "group dead-letters discard": "group dead-letters delete",
  "rbac policy add": "rbac policy create",
  "rbac grouping add": "rbac grouping create",
  "context add": "context create",
  "context ls": "context list",
  "context rm": "context delete",
  "issuer update": "issuer create",
  "schedule update": "schedule create",
};

Deno.test("every alias runs its command, with the same arguments, flags and help", () => {
  for (const [alias, name] of Object.entries(ALIASES)) {
    const command = COMMANDS.find((each) => each.name === name)!;
    const args = Array.from({ length: arity(command.takes).least }, (_, at) => `argument${at}`);
    const line = parsed(`-n shop ${alias} ${args.join(" ")}`);
    assert(typeof line === "object", alias);
    assertEquals([line.command, line.args, line.flag("namespace")], [name, args, "shop"]);
    assertEquals(parsed(`${alias} --help`), `help ${name}`);
    assertStringIncludes(helpText(COMMANDS, name.split(" ")), alias);
  }
});

Deno.test("no alias shadows a command or another alias", () => {
  const spellings = COMMANDS.flatMap(({ name, aliases = [] }) => [name, ...aliases]);
  for (const spelling of spellings) {
    assertEquals(spellings.filter((other) => `${other} `.startsWith(`${spelling} `)), [spelling]);
  }
});

Deno.test("start positions and SHARD:OFFSET claim arguments are parsed", () => {
  const positions = ["latest", "earliest", "17", "2027", "2s"].map((text) =>
    readPosition(text, 3000)
  );
  assertEquals(positions, ["latest", "earliest", 17n, 2027n, new Date(1000)]);
  assertThrows(() => readPosition("-1", 0), InvalidArgumentError);
  assertEquals(readClaim("3:17"), { shard: 3, offset: 17n, attempts: 0 });
  assertEquals(readClaim("3:17:2"), { shard: 3, offset: 17n, attempts: 2 });
  assertThrows(() => readClaim("17"), InvalidArgumentError);
});

Deno.test("a flag's value has a limit", () => {
  assertStringIncludes(refusal(`pub events --key ${"k".repeat(65_537)}`), "limit of 65536");
});
