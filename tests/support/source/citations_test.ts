// Every citation of the specification, in comments, test names, documents and the specification
// itself, has an existing target.

import { assertEquals } from "@std/assert";
import { checkCitations, specificationOf } from "./citations.ts";
import { repositoryFiles } from "../repository.ts";

const OWN = "tests/support/source/citations_test.ts";

const SPECIFICATION = specificationOf([
  {
    path: "spec/log.md",
    text: "# Log\n\n## 1. Files\n\n### 1.1 Marks\n\n## 2. Rules\n\n| I1 | x |",
  },
  { path: "spec/wire.md", text: "# Wire\n\n## 1. Frames\n\n#### Notes\n\n## 10. Errors\n" },
  { path: "wire/README.md", text: "## 7. Not a page\n" },
]);

function check(text: string, path = "wire/a.ts"): string[] {
  return checkCitations({ path, text }, SPECIFICATION);
}

Deno.test("valid citations pass, alone, in lists and in ranges", () => {
  assertEquals(check("// As agreed (spec/log.md, spec/wire.md §1 and §10).\n"), []);
  assertEquals(check("/** Marks (spec/log.md §1.1 to §2, §2 I1; `spec/wire.md §10`). */"), []);
  assertEquals(check("[frames](../spec/wire.md), §10", "docs/a.md"), []);
});

Deno.test("a citation of a missing spec page is refused", () => {
  assertEquals(check("\n// (spec/logs.md §1)"), ["wire/a.ts:2: there is no spec/logs.md"]);
  assertEquals(check("See `spec/logs.md`.", "docs/a.md"), [
    "docs/a.md:1: there is no spec/logs.md",
  ]);
});

Deno.test("a citation of a missing section is refused at any position in a list", () => {
  assertEquals(check("// spec/log.md §3"), ["wire/a.ts:1: spec/log.md has no §3"]);
  assertEquals(check('Deno.test("marks (spec/log.md §1.1, §1.2)", run);'), [
    "wire/a.ts:1: spec/log.md has no §1.2",
  ]);
  assertEquals(check("// spec/log.md §1.1–1.3"), ["wire/a.ts:1: spec/log.md has no §1.3"]);
  assertEquals(check("// spec/wire.md §1; the numbers of §11 in brackets"), [
    "wire/a.ts:1: spec/wire.md has no §11",
  ]);
});

Deno.test("a citation spans a comment's line breaks and ends with the comment", () => {
  const faults = ["wire/a.ts:2: spec/log.md has no §4"];
  assertEquals(check("// A rule (spec/log.md §1,\n// §4).\n"), faults);
  assertEquals(check("/** A rule (spec/log.md\n * §4). */\n"), faults);
  assertEquals(check("// A rule (spec/log.md §1).\n\n// Others say it in §4.\n"), []);
  assertEquals(check("// A rule (spec/log.md §1; Raft §5.3; dissertation §4.2.2).\n"), []);
});

Deno.test("a rule that is missing from the cited section is refused", () => {
  assertEquals(check("// spec/log.md §2 I1, I2"), ["wire/a.ts:1: spec/log.md §2 has no I2"]);
  assertEquals(check("// spec/log.md §1 I1"), ["wire/a.ts:1: spec/log.md §1 has no I1"]);
  assertEquals(check("// spec/log.md §1 says what an I9 is"), []);
});

Deno.test("in a spec page, a bare section number refers to that page", () => {
  const page = "spec/wire.md";
  assertEquals(check("As §10 says, and `log.md` §1, §2; see §1.", page), []);
  assertEquals(check("As `log.md` §1, §10 says.", page), [
    "spec/wire.md:1: spec/log.md has no §10",
  ]);
  assertEquals(check("`log.md` §1 says more than §2.", page), [
    "spec/wire.md:1: spec/wire.md has no §2",
  ]);
});

Deno.test("every citation of the specification names something that exists", async () => {
  const files = await repositoryFiles();
  const others = files.filter(({ path }) => path !== OWN);
  const specification = specificationOf(files);
  assertEquals(others.flatMap((file) => checkCitations(file, specification)), []);
});
