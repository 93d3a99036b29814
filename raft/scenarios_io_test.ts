// Checks the Raft core against the scenarios in `testdata/`: commands and their expected output.
// Regenerate with `deno test -A raft/scenarios_io_test.ts -- --update`, then review the diff.

import { assertEquals } from "@std/assert";
import { Scenario } from "./testing/scenario_fixture.ts";

const FOLDER = new URL("./testdata/", import.meta.url);

/** Replays a scenario file, keeping its comments and replacing its expected output. */
function play(text: string): string {
  const scenario = new Scenario();
  const blocks = text.trim().split(/\n\n+/).map((block) => {
    const lines = block.split("\n");
    const end = lines.indexOf("----");
    const asked = end < 0 ? lines : lines.slice(0, end);
    const answers = asked.flatMap((line) => line.startsWith("#") ? [] : scenario.play(line));
    if (asked.every((line) => line.startsWith("#"))) return block;
    return [...asked, "----", ...(answers.length === 0 ? ["nothing"] : answers)].join("\n");
  });
  return `${blocks.join("\n\n")}\n`;
}

for (const { name } of [...Deno.readDirSync(FOLDER)].sort((a, b) => a.name < b.name ? -1 : 1)) {
  Deno.test(`raft scenario: ${name.replace(".txt", "").replaceAll("_", " ")}`, () => {
    const path = new URL(name, FOLDER);
    const written = Deno.readTextFileSync(path);
    const played = play(written);
    if (Deno.args.includes("--update")) Deno.writeTextFileSync(path, played);
    else assertEquals(played, written);
  });
}
