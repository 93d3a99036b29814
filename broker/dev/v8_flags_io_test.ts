// Every way to start a broker passes the same V8 flags.

import { assertEquals } from "@std/assert";
import { PROGRAMS } from "../../tests/support/programs.ts";
import { brokerArguments } from "./child.ts";

Deno.test("the command and the launchers give a broker the same V8 flags", () => {
  for (const words of [PROGRAMS.broker.flags, brokerArguments([], [])]) {
    const flags = words.filter((word) => word.startsWith("--v8-flags"));
    assertEquals(flags, [
      "--v8-flags=--initial-old-space-size=64,--max-semi-space-size=16," +
      "--no-allocation-site-pretenuring,--no-memory-reducer",
    ]);
  }
});
