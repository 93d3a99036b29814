// The default budgets of a real process follow its heap limit.

import { assertEquals, assertGreater, assertLess } from "@std/assert";

Deno.test("the default budgets fit a small heap, and --print-config shows them", async () => {
  const main = import.meta.resolve("../main.ts");
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--v8-flags=--max-old-space-size=256", main, "--print-config"],
    env: { FELIX_CONTROLPLANE_URL: "http://127.0.0.1:1" },
  }).output();
  const printed = new TextDecoder().decode(stdout);
  // A small heap does not limit cache keys, which are outside it.
  assertGreater(Number(/key_memory_bytes\W+(\d+)/i.exec(printed)![1]) / 2 ** 20, 256);
  const budgets = [...printed.matchAll(/(?<!key)_memory_bytes\W+(\d+)/gi)];
  assertEquals(budgets.length, 3);
  assertLess(budgets.reduce((sum, [, bytes]) => sum + Number(bytes), 0), 256 * 2 ** 20);
});
