// The model of a backup fails without each of the rules that it is meant to hold.

import { assert } from "@std/assert";
import { tryMutants } from "../mutation.ts";

Deno.test("the backup model fails without each rule of the moment", async () => {
  const lines: string[] = [];
  assert(await tryMutants("backup", (line) => lines.push(line)), lines.join("\n"));
});
