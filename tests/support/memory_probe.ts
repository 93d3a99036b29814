// Preloaded into a server whose environment has `TEST_MEMORY_PROBE`: on SIGUSR2 it collects garbage
// and writes `memory: ` and its `Deno.memoryUsage()` as one line to standard error.

import { collectGarbage } from "./collect_garbage.ts";

Deno.addSignalListener("SIGUSR2", () => {
  collectGarbage();
  const line = `memory: ${JSON.stringify(Deno.memoryUsage())}\n`;
  Deno.stderr.writeSync(new TextEncoder().encode(line));
});
