// Deno checks linked sources with the options of the project that links them. So every entry point
// must pass with the default options, in a project that is set up as docs/installation.md says.

import { assertEquals, assertExists } from "@std/assert";
import { resolve } from "@std/path";
import { fileURLToPath } from "node:url";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

Deno.test("every entry point passes the type check of a project outside the clone", async () => {
  const root = resolve(fileURLToPath(REPOSITORY_ROOT));
  const guide = await Deno.readTextFile(`${root}/docs/installation.md`);
  const [, config] = /```json\n([^`]*"links"[^`]*)```/.exec(guide) ?? [];
  assertExists(config);
  const exported = ["client", "transport", "wire"].flatMap((folder) => {
    const { name, exports } = JSON.parse(Deno.readTextFileSync(`${root}/${folder}/deno.json`));
    return Object.keys(exports).map((path) => name + path.slice(1));
  });
  const entries = new Set([...exported, ...Object.keys(JSON.parse(config).imports)]);
  const program = [...entries].map((entry, at) => `export * as entry${at} from "${entry}";\n`);

  await using project = await temporaryFolder();
  await Deno.writeTextFile(`${project.path}/deno.json`, config.replaceAll("../felix", root));
  await Deno.writeTextFile(`${project.path}/main.ts`, program.join(""));
  const options = { args: ["check", "--quiet", "main.ts"], cwd: project.path };
  const { code, stderr } = await new Deno.Command(Deno.execPath(), options).output();
  assertEquals(code, 0, new TextDecoder().decode(stderr));
});
