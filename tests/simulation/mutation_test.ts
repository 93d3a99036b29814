// Every mutant still applies to the sources, and only a failed check counts as killing one.

import { assertEquals, assertRejects, assertThrows } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { failureIn, PLACES, tryMutants } from "./mutation.ts";

Deno.test("the source text that each mutant replaces occurs exactly once in its file", () => {
  const stale = Object.values(PLACES).flatMap(({ mutants, folder }) =>
    mutants.filter(({ file, from }) => {
      const source = Deno.readTextFileSync(new URL(`${folder}/${file}`, REPOSITORY_ROOT));
      return source.split(from).length !== 2;
    }).map(({ name }) => name)
  );
  assertEquals(stale, []);
});

Deno.test("a mutant that only crashes is not killed", async () => {
  const mutant = PLACES.raft.mutants[0]!;
  for (const profile of [mutant.profile, null]) {
    const broken = { ...mutant, profile, to: ")(" };
    await assertRejects(() => tryMutants("raft", () => {}, [broken]), Error, "does not run");
  }
  for (const start of ["seed 1: ", "FAILED 1: name\n  ", "name => ./a_test.ts:1:1\nerror: "]) {
    assertEquals(failureIn(`${start}Violation: R3`), { seed: 1, reason: "Violation: R3" });
    assertThrows(() => failureIn(`${start}ReferenceError: term is not defined`));
    assertThrows(() => failureIn(`${start}TypeError: log.last is not a function`));
  }
  assertThrows(() => failureIn("Fatal JavaScript out of memory"));
});
