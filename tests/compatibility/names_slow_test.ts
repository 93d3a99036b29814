// Settings, commands, flags and metrics of the last release: `released/*/names.txt` has one name
// per line, followed by its keys, flags or type.

import { assertEquals } from "@std/assert";
import { todaysNames } from "./names.ts";

Deno.test("every released setting, command, flag and metric still exists", async () => {
  const folder = new URL("released/", import.meta.url);
  const released = [...Deno.readDirSync(folder)].filter(({ isDirectory }) => isDirectory)
    .map(({ name }) => Deno.readTextFileSync(new URL(`${name}/names.txt`, folder))).join("");
  const today = await todaysNames();
  const missing = released.trim().split("\n").filter((line) => {
    const [name, words] = line.split(":");
    return words!.split(" ").some((word) => word !== "" && !today.get(name!)?.has(word)) ||
      !today.has(name!);
  });
  assertEquals(missing, []);
});
