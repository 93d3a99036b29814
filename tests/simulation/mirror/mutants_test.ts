// The model of a stream mirror fails without each of the rules that it is meant to hold.

import { assert } from "@std/assert";
import { tryMutants } from "../mutation.ts";

Deno.test("the mirror's model fails without rule 1, 3, 4 or 6", async () => {
  const lines: string[] = [];
  assert(await tryMutants("mirror", (line) => lines.push(line)), lines.join("\n"));
});
