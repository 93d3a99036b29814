// `tests/plan.ts FOLDER [PATTERN...]` prepares a step of `.ci/run`: it writes a module for each
// batch of test files to FOLDER, and prints the paths for `deno task test`. A pattern is a file or
// a folder with its `/`; `!` excludes it. Rule: a file is left out only if another step runs it in
// the same way.

import { print } from "./support/print.ts";
import { REPOSITORY_ROOT, repositoryFiles } from "./support/repository.ts";
import {
  batchesOf,
  sameOverEveryTransport,
  sameWithoutPermissions,
  testFiles,
} from "./support/selection.ts";
import { TEST_TRANSPORT } from "./support/test_transport.ts";

/** `deno task check` runs the tests in this folder. */
const CHECKED = "tests/support/";
/** `tests/main.ts` runs these in a process of their own, and recognizes them by path. */
const SEPARATE = "transport/";

const [folder, ...patterns] = Deno.args;
const files = await repositoryFiles();
const repeats = TEST_TRANSPORT === "quic"
  ? [CHECKED, ...sameWithoutPermissions(files)]
  : sameOverEveryTransport(files);
const paths = testFiles(files, [...patterns, ...repeats.map((path) => `!${path}`)]);

await Deno.mkdir(folder!, { recursive: true });
const batches = batchesOf(paths.filter((path) => !path.startsWith(SEPARATE)), files);
for (const [at, batch] of batches.entries()) {
  // Deno starts the files of a folder in the order of their names.
  const name = `${String(at).padStart(3, "0")}_${batch[0]!.replaceAll("/", "_")}`;
  const imports = batch.map((path) => `await import("${new URL(path, REPOSITORY_ROOT)}");\n`);
  await Deno.writeTextFile(`${folder}/${name}`, imports.join(""));
}
if (batches.length > 0) print(folder!);
for (const path of paths) if (path.startsWith(SEPARATE)) print(path);
