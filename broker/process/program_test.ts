// Every way to start a broker tunes V8 alike. The installed command takes its flags from the task.

import { assertEquals } from "@std/assert";
import manifest from "../../deno.json" with { type: "json" };
import { BROKER_V8_FLAGS, programArguments } from "./program.ts";

Deno.test("the task and the launchers start a broker with the same V8 flags", () => {
  for (const words of [manifest.tasks.broker.command.split(" "), programArguments("broker")]) {
    assertEquals(words.filter((word) => word.startsWith("--v8-flags")), [BROKER_V8_FLAGS]);
  }
});
