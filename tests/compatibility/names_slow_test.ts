// Settings, commands, flags and metrics of the last release: `released/COMMIT/names.txt` has one
// name per line, followed by its keys, flags or type.

import { assertEquals } from "@std/assert";
import { lastRelease } from "./checkout.ts";
import { todaysNames } from "./names.ts";

Deno.test("a released name still exists, or the changelog names its successor", async () => {
  const read = (path: string) => Deno.readTextFileSync(new URL(path, import.meta.url));
  const notes = read("../../CHANGELOG.md");
  const successorOf = (name: string) => notes.split(`| \`${name}\` | \``)[1]?.split("`")[0];
  const today = await todaysNames();
  const missing = read(`released/${lastRelease()}/names.txt`).trim().split("\n").filter((line) => {
    const [, name = "", words = ""] = /^([^:]*):(.*)$/.exec(line)!;
    const found = today.get(name) ?? today.get(successorOf(name) ?? name);
    const exists = (word: string) =>
      found?.has(word) ||
      found?.has(successorOf(`${name} ${word}`)?.slice(name.length + 1) ?? word);
    return found === undefined || words.split(" ").some((word) => word !== "" && !exists(word));
  });
  assertEquals(missing, []);
});
