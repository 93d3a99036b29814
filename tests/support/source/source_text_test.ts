// Tests of the strings and module references that are read from syntax trees.

import { assertEquals } from "@std/assert";
import { lineOf, moduleReferences, stringLiterals } from "./source_text.ts";

Deno.test("`stringLiterals` finds strings in code, not in comments, regexes or templates", () => {
  const text = [
    `const a = "x // y", b = 'it\\'s'; // "note"`,
    'const p = /["/]\\/\\/x/g; const q = a / b / c; const r = `s`;',
    'const t = `a // b ${f({ k: "v" }, `in ${x}`)} c`; /* "one"\n two */',
  ].join("\n");
  assertEquals(stringLiterals({ path: "a.ts", text }), ["x // y", "it's", "s", "v"]);
});

Deno.test("`lineOf` numbers a source text's lines from one", () => {
  assertEquals(lineOf("a\nb\nc", 0), 1);
  assertEquals(lineOf("a\nb\nc", 2), 2);
  assertEquals(lineOf("a\nb\nc", 4), 3);
});

Deno.test("the source scanner finds every form of import, and ignores look-alike text", () => {
  const text = [
    'import { a } from "one";',
    'import type { b } from "two";',
    'export * from "three";',
    'import "four";',
    'const c = await import("five");',
    'import {\n  d,\n} from "six";',
    'new Worker(new URL("./seven.ts", import.meta.url), { type: "module" });',
    'type H = import("eight").H;',
    'export { i } from "nine";',
    'require("ten");',
    'const e = Array.from("not this");',
    '// import "nor this";',
    'const f = "import \\"nor that\\"";',
    'const g = { from: "and not this" };',
  ].join("\n");
  assertEquals(
    moduleReferences({ path: "a.ts", text }).map(({ specifier }) => specifier),
    ["one", "two", "three", "four", "five", "six", "./seven.ts", "eight", "nine", "ten"],
  );
});
