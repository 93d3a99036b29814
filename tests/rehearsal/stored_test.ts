// Stored counts are read back as they were measured, and never after their inputs have changed.

import { assertEquals } from "@std/assert";
import { run } from "../support/install.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { type CountsByRow, fingerprintOf, formatCounts, parseCounts } from "./stored.ts";

const COUNTS: CountsByRow = new Map([
  ["distance: put + get, on one", [{ failed: 0, roundTrips: 4, serverMib: 200 }, { failed: 2 }]],
  ["restart: ordered view", [{ failed: 0, repeated: 1 }, {}]],
]);

Deno.test("counts are read back, and an unknown count stays unknown", () => {
  assertEquals(parseCounts(formatCounts(COUNTS, ["0.8.0", "0.7.0"], "a1"), "a1"), COUNTS);
});

Deno.test("there are no counts with another fingerprint, or without a file", () => {
  assertEquals(parseCounts(formatCounts(COUNTS, ["0.8.0", "0.7.0"], "a1"), "b2").size, 0);
  assertEquals(parseCounts("", "a1").size, 0);
});

Deno.test("a row, a program and a condition each change the fingerprint", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  await run(REPOSITORY_ROOT.pathname, `cp -r --parents tests/{rehearsal,support} '${path}'`);
  const all = [
    await fingerprintOf(["row"], path),
    await fingerprintOf(["other"], path),
  ];
  assertEquals(await fingerprintOf(["row"]), all[0]);
  for (const file of ["application/programs.ts", "conditions.ts"]) {
    await Deno.writeTextFile(`${path}/tests/rehearsal/${file}`, "\n", { append: true });
    all.push(await fingerprintOf(["row"], path));
  }
  assertEquals(new Set(all).size, all.length);
});
