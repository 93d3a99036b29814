// Runs the scenarios in `testdata/`: commands and their expected output. Regenerate them with `deno
// test -A broker/replication/scenarios_io_test.ts -- --update`, and review the diff.

import { assertEquals } from "@std/assert";
import { Scenario } from "./testing/scenario_fixture.ts";

const FOLDER = new URL("./testdata/", import.meta.url);
/**
 * Maps a scenario file to the ids of the spec/cluster-tests.md §5 tests that it covers, which are
 * appended to its test name.
 */
const SHOWN: Readonly<Record<string, string>> = {
  "follower_behind_retention_is_rebuilt.txt": " [SH5]",
  "fence_rejects_other_leaders.txt": " [FE2]",
  "inherited_record_needs_start_record.txt": " [FE5 FE6]",
  "divergent_suffix_is_truncated.txt": " [SH2]",
  "committed_records_are_never_truncated.txt": " [SH3]",
};

/** The file with its expected responses replaced by the actual ones. */
async function play(text: string): Promise<string> {
  const scenario = new Scenario();
  const blocks: string[] = [];
  for (const block of text.trim().split(/\n\n+/)) {
    const lines = block.split("\n");
    const end = lines.indexOf("----");
    const asked = end < 0 ? lines : lines.slice(0, end);
    const answers: string[] = [];
    for (const line of asked) if (!line.startsWith("#")) answers.push(...await scenario.play(line));
    blocks.push((answers.length === 0 ? asked : [...asked, "----", ...answers]).join("\n"));
  }
  return `${blocks.join("\n\n")}\n`;
}

for (const { name } of [...Deno.readDirSync(FOLDER)].sort((a, b) => a.name < b.name ? -1 : 1)) {
  const title = name.replace(".txt", "").replaceAll("_", " ") + (SHOWN[name] ?? "");
  Deno.test(`replication scenario: ${title}`, async () => {
    const path = new URL(name, FOLDER);
    const written = Deno.readTextFileSync(path);
    const played = await play(written);
    if (Deno.args.includes("--update")) Deno.writeTextFileSync(path, played);
    else assertEquals(played, written);
  });
}
