// Every mutant still applies to the sources, so that `--mutants` works whenever it is run.

import { assertEquals } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { PLACES } from "./mutation.ts";

Deno.test("the source text that each mutant replaces occurs exactly once in its file", () => {
  const stale = Object.values(PLACES).flatMap(({ mutants, folder }) =>
    mutants.filter(({ file, from }) => {
      const source = Deno.readTextFileSync(new URL(`${folder}/${file}`, REPOSITORY_ROOT));
      return source.split(from).length !== 2;
    }).map(({ name }) => name)
  );
  assertEquals(stale, []);
});
