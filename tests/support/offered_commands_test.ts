// No source puts a value into a `felix` command by hand: `offeredCommand` quotes it.

import { assertEquals } from "@std/assert";
import { repositoryFiles } from "./repository.ts";

const SOURCE = /^(broker|cli|client|console|controlplane|service)\/.*(?<!_test)\.tsx?$/;
/** `felix`, then nothing but words and flags up to a substitution. */
const BY_HAND = /(?<!\.)\bfelix (?:[\w-]+ ){0,5}\$\{/;
/** These write only the names and examples of commands, and the version. */
const HELP = /^cli\/(command_line|dispatch|documentation|output\/(help|completions))\.ts$/;

Deno.test("every offered command with a value in it is built by offeredCommand", async () => {
  const sources = (await repositoryFiles()).filter(({ path }) =>
    SOURCE.test(path) && !HELP.test(path)
  );
  const found = sources.flatMap(({ path, text }) =>
    text.split("\n").flatMap((line, at) => BY_HAND.test(line) ? [`${path}:${at + 1}`] : [])
  );
  assertEquals(found, []);
});
