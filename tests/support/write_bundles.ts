// `write_bundles.ts FOLDER` bundles the programs for the tests of one `.ci/run` (`bundles.ts`).
// They have source maps, so that a server's stack traces name the source files.

import { fileURLToPath } from "node:url";
import { writePrograms } from "../../deploy/npm/bundles.ts";
import { REPOSITORY_ROOT } from "./repository.ts";

const folder = Deno.args[0]!;
await writePrograms(fileURLToPath(REPOSITORY_ROOT), folder, { hasSourceMaps: true });
for (const { name } of [...Deno.readDirSync(folder)]) {
  if (!name.endsWith(".js")) continue;
  const mapFile = `${folder}/${name}.map`;
  // Deno parses a map at every start, and most of it is the text of the sources.
  const { sourcesContent: _, ...map } = JSON.parse(await Deno.readTextFile(mapFile));
  await Deno.writeTextFile(mapFile, JSON.stringify(map));
  const link = `//# sourceMappingURL=${name}.map\n`;
  await Deno.writeTextFile(`${folder}/${name}`, link, { append: true });
}
