// Every way to start a broker passes the same V8 flags. The installed command takes its flags from
// the task.

import { assertEquals } from "@std/assert";
import { brokerArguments } from "./child.ts";

Deno.test("the task and the launchers give a broker the same V8 flags", async () => {
  const manifest = await Deno.readTextFile(new URL("../../deno.json", import.meta.url));
  const task: string[] = JSON.parse(manifest).tasks.broker.command.split(" ");
  for (const words of [task, brokerArguments([], [])]) {
    const flags = words.filter((word) => word.startsWith("--v8-flags"));
    assertEquals(flags, [
      "--v8-flags=--initial-old-space-size=64,--max-semi-space-size=16," +
      "--no-allocation-site-pretenuring,--no-memory-reducer",
    ]);
  }
});
