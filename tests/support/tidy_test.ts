// House style: every rule refuses its bad example and lets its good one pass, and this repository
// breaks none of them.

import { assertEquals } from "@std/assert";
import { fileURLToPath } from "node:url";
import plugin from "./source/lint_plugin.ts";
import { REPOSITORY_ROOT, repositoryFiles } from "./repository.ts";
import { lineOf } from "./source/source_text.ts";
import { checkPublicDocs, exportedDeclarations } from "./source/tidy_docs.ts";
import { checkColumns, checkMachineText, checkOpening, TIDY_RULES, type TidyRule } from "./tidy.ts";

const opening = "// What it owns\n// and the rule it keeps.\n\n";

function check(rule: TidyRule, path: string, text: string): string[] {
  return rule({ path, text });
}

/** Runs the lint plugin on a file, and returns its findings as `path:line: message`. */
const lint: TidyRule = ({ path, text }) =>
  Deno.lint.runPlugin(plugin, fileURLToPath(new URL(path, REPOSITORY_ROOT)), text)
    .map(({ range, message }) => `${path}:${lineOf(text, range[0])}: ${message}`);

Deno.test("a line may have 100 columns, but not 101", () => {
  assertEquals(check(checkColumns, "wire/a.ts", `${"é".repeat(100)}\n`), []);
  assertEquals(check(checkColumns, "wire/a.ts", `\n${"x".repeat(101)}\n`), [
    "wire/a.ts:2: 101 columns; at most 100",
  ]);
});

Deno.test("a file opens with one to six lines of comment", () => {
  assertEquals(check(checkOpening, "wire/a.ts", `${opening}const a = 1;\n`), []);
  assertEquals(check(checkOpening, "wire/a.ts", "// One line.\n\n"), []);
  assertEquals(
    check(checkOpening, "wire/mod.ts", "/**\n * An entry point.\n * @module\n */\n"),
    [],
  );
  assertEquals(check(checkOpening, "wire/a.ts", "const a = 1;\n"), [
    "wire/a.ts: no opening comment",
  ]);
  assertEquals(check(checkOpening, "wire/a.ts", `${"// Long.\n".repeat(7)}\n`), [
    "wire/a.ts: the opening comment has 7 lines; at most 6",
  ]);
});

Deno.test("in the client, only a call decides that an outcome is unknown", () => {
  const text = "throw new OutcomeUnknownError(init);\n";
  const paths = ["call/call.ts", "errors/a.ts", "admin/a.ts", "jobs/a_test.ts", "jobs/a.ts"];
  assertEquals(paths.map((path) => check(lint, `client/${path}`, text).length), [0, 0, 0, 0, 1]);
});

Deno.test("B18: in the broker, only JobActions cancels, discards or redrives", () => {
  const texts = [
    "group.forActions.removeLetter(0);",
    "state.tracker.redrive(0);",
    "state.record(EventKind.cancelled, 0, 1);",
    'import { requeue } from "../actions/job_writes.ts";',
  ];
  const paths = ["core/queue/actions/a.ts", "core/queue/group/a.ts", "server/a.ts"];
  for (const text of texts) {
    assertEquals(paths.map((path) => check(lint, `broker/${path}`, `${text}\n`).length), [0, 1, 1]);
  }
});

Deno.test("a property that is not awaited is reported", () => {
  assertEquals(check(lint, "wire/a_test.ts", "await fc.assert(property);\n"), []);
  assertEquals(check(lint, "wire/a_test.ts", "fc.assert(property);\n"), [
    "wire/a_test.ts:1: await fc.assert, or the test ends before its property has run",
  ]);
});

Deno.test("leftover work markers are found in comments, not in strings or code", () => {
  const marker = ["TO", "DO"].join("");
  assertEquals(check(lint, "a.ts", `const a = "${marker}";\n`), []);
  assertEquals(check(lint, "a.ts", `let a;\n/*\n * ${marker}: later\n */\n`), [
    `a.ts:3: leftover marker ${marker}`,
  ]);
});

Deno.test("no test uses `only`, and a skipped one gives a reason", () => {
  assertEquals(check(lint, "a_test.ts", 'Deno.test.only("a", () => {});\n'), [
    "a_test.ts:1: a test is singled out with `only`",
  ]);
  assertEquals(check(lint, "a_test.ts", "Deno.test({\n  ignore: true,\n});\n"), [
    "a_test.ts:2: a test is skipped without a reason",
  ]);
  assertEquals(check(lint, "a_test.ts", "Deno.test({ only: true });\nit.skip();").length, 2);
  const reasoned = "Deno.test({\n  // No UDP here.\n  ignore: !udp,\n});\n";
  assertEquals(check(lint, "a_test.ts", reasoned), []);
});

Deno.test("only entry points may use console", () => {
  const text = "console.log(1);\n";
  assertEquals(check(lint, "broker/server/a.ts", text), [
    "broker/server/a.ts:1: console.log outside an entry point",
  ]);
  assertEquals(check(lint, "broker/server/a.ts", "// console.log(1)\n"), []);
  for (const path of ["broker/main.ts", "cli/a.ts", "examples/a.ts", "tests/bench/a.ts"]) {
    assertEquals(check(lint, path, text), []);
  }
});

Deno.test("machine-specific paths and registry hosts are refused", () => {
  const path = ["", "home", "someone", "felix"].join("/");
  const host = ["registry", "npmjs", "org"].join(".");
  assertEquals(check(checkMachineText, "docs/a.md", `See ${path}.\nFrom ${host}.\n`), [
    `docs/a.md:1: machine path ${path}.`,
    `docs/a.md:2: registry host ${host}`,
  ]);
  assertEquals(check(checkMachineText, "docs/a.md", "/var/lib/felix ./work/a tests/work/b\n"), []);
});

Deno.test("packages have no default exports and throw no plain `Error`", () => {
  assertEquals(check(lint, "wire/a.ts", 'throw new Error("no");\n'), [
    "wire/a.ts:1: bare Error; a failure has a typed class",
  ]);
  assertEquals(check(lint, "wire/a.ts", "export default 1;\n"), [
    "wire/a.ts:1: default export",
  ]);
  assertEquals(check(lint, "wire/a_test.ts", 'throw new Error("no");\n'), []);
});

Deno.test("a public symbol needs docs, even if it is re-exported indirectly", () => {
  const files = [
    { path: "wire/mod.ts", text: 'export * from "./a.ts";\nexport { d } from "./b.ts";\n' },
    { path: "wire/a.ts", text: "/** Yes. */\nexport const a = 1;\n\nexport const b = 2;\n" },
    { path: "wire/b.ts", text: "// No.\nexport const d = 1;\nexport const hidden = 2;\n" },
  ];
  assertEquals(checkPublicDocs(files), [
    "wire/a.ts:4: b has no docs",
    "wire/b.ts:2: d has no docs",
  ]);
});

Deno.test("an overloaded function counts as documented if one overload is", () => {
  const text = "/** Yes. */\nexport function f(a: 1): 1;\nexport function f(a: 2): 2;\n";
  assertEquals(exportedDeclarations(text).every((entry) => entry.documented), true);
});

Deno.test("an entry point only re-exports", () => {
  const good = '// Entry point.\nexport type { A } from "./a.ts";\nexport * from "./b.ts";\n';
  assertEquals(check(lint, "wire/mod.ts", good), []);
  assertEquals(check(lint, "wire/mod.ts", "export const a = 1;\n"), [
    "wire/mod.ts:1: an entry point only re-exports",
  ]);
});

Deno.test("the lint rule rejects clocks, randomness and I/O in pure folders", () => {
  assertEquals(check(lint, "wire/a.ts", "// Not Date.now() in a comment.\nDate.now();"), [
    "wire/a.ts:2: Date.now: pass in time, randomness and I/O as arguments",
  ]);
  const calls = ["Deno.exit", "fetch", "setTimeout", "new Date", "performance.now", "Math.random"];
  for (const text of [...calls.map((call) => `${call}();`), "self.crypto?.a;", "let a: Deno.A;"]) {
    const counts = ["wire/a.ts", "wire/a_test.ts", "client/a.ts"]
      .map((path) => check(lint, path, text).length);
    assertEquals(counts, [1, 0, 0], text);
  }
});

for (const rule of TIDY_RULES) {
  Deno.test(`this repository passes ${rule.name}`, async () => {
    assertEquals((await repositoryFiles()).flatMap(rule), []);
  });
}

Deno.test("every public symbol of this repository has docs", async () => {
  assertEquals(checkPublicDocs(await repositoryFiles()), []);
});

Deno.test("the house lint rules also hold in files with a deno-lint-ignore comment", async () => {
  const files = (await repositoryFiles())
    .filter(({ path, text }) => /\.tsx?$/.test(path) && text.includes("deno-lint-ignore"));
  assertEquals(files.flatMap(lint), []);
});
