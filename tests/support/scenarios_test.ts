// Every scenario of the specification has a test whose name contains its id, or is listed with a
// reason in `scenarios_not_built.json`.

import { assertEquals } from "@std/assert";
import { repositoryFiles } from "./repository.ts";
import { allScenarios, checkScenarios, scenariosIn, testedScenarios } from "./scenarios.ts";
import notBuilt from "./scenarios_not_built.json" with { type: "json" };

const OWN = "tests/support/scenarios_test.ts";

Deno.test("scenario numbers are parsed from test names, including ranges", () => {
  assertEquals(scenariosIn("a restart [ST10, ST15]"), ["ST10", "ST15"]);
  assertEquals(scenariosIn("CA1-CA3: a put"), ["CA1", "CA2", "CA3"]);
  assertEquals(scenariosIn("one producer [ID1 to ID2]"), ["ID1", "ID2"]);
  assertEquals(scenariosIn("FAST1, CAX, ST"), []);
});

Deno.test("a scenario id counts in a test name, but not in a comment or elsewhere", () => {
  const text = '// ST1\nDeno.test("ST2: x", () => {});\n';
  assertEquals([...testedScenarios([{ path: "a_test.ts", text }, { path: "b.ts", text }])], [
    "ST2",
  ]);
});

Deno.test("the coverage check reports untested, unknown and wrongly listed scenarios", () => {
  const tested = new Set(allScenarios().filter((id) => id !== "ST7" && id !== "CA32"));
  assertEquals(checkScenarios(tested, { CA32: "", ST1: "why", XX1: "why" }), [
    "ST7: neither tested by number nor listed as not built",
    "ST1: tested and listed as not built",
    "XX1: no such scenario",
    "CA32: without a reason",
  ]);
});

Deno.test("every scenario is tested or listed as not built", async () => {
  const files = (await repositoryFiles()).filter(({ path }) => path !== OWN);
  assertEquals(checkScenarios(testedScenarios(files), notBuilt), []);
});
