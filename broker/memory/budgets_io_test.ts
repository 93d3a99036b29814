// The default budgets of a real process follow its memory and its heap limit.

import { assertEquals, assertGreater, assertLess } from "@std/assert";
import { load } from "../config/testing/config_fixture.ts";

Deno.test("the default budgets fit a small heap, and --print-config shows them", async () => {
  const main = import.meta.resolve("../main.ts");
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "-A", "--v8-flags=--max-old-space-size=256", main, "--print-config"],
    env: { FELIX_CONTROLPLANE_URL: "http://127.0.0.1:1" },
  }).output();
  const printed = new TextDecoder().decode(stdout);
  // A small heap does not limit cache keys, which are outside it.
  assertGreater(Number(/key_memory_bytes\W+(\d+)/i.exec(printed)![1]) / 2 ** 20, 256);
  const budgets = [...printed.matchAll(/(?<!key|felix)_memory_bytes\W+(\d+)/gi)];
  assertEquals(budgets.length, 3);
  assertLess(budgets.reduce((sum, [, bytes]) => sum + Number(bytes), 0), 256 * 2 ** 20);
});

Deno.test("a broker that may not measure its memory starts, and does not limit keys", async () => {
  const main = import.meta.resolve("../main.ts");
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--no-prompt", "--allow-read", "--allow-env", main, "--print-config"],
    env: { FELIX_CONTROLPLANE_URL: "http://127.0.0.1:1" },
  }).output();
  const printed = new TextDecoder().decode(stdout);
  assertGreater(Number(/key_memory_bytes\W+(\d+)/i.exec(printed)![1]), 2 ** 50);
});

Deno.test("the defaults follow the broker's memory, and workers divide it", () => {
  const mibOf = (env: Record<string, string>): number[] => {
    const { settings } = load({ env: { FELIX_MEMORY_BYTES: `${2 ** 30}`, ...env } });
    const { jobMemoryBytes, keyMemoryBytes, cacheMemoryBytes, streamMemoryBytes } = settings;
    return [jobMemoryBytes, keyMemoryBytes!, cacheMemoryBytes, streamMemoryBytes!]
      .map((bytes) => bytes / 2 ** 20);
  };
  assertEquals(mibOf({}), [308, 605, 128, 64]);
  const two = { FELIX_BROKER_WORKERS: "2", FELIX_CLIENT_ADVERTISE_ADDR: "broker:5000" };
  assertEquals(mibOf(two)[1], 247);
  const { settings } = load({ env: { FELIX_JOB_MEMORY_BYTES: "1000" } });
  assertEquals(settings.sharedBudgets, ["keys", "caches", "streams"]);
});
