// Asks a broker that runs with `TEST_MEMORY_PROBE=1` for its memory after a garbage collection.

import { poll } from "./poll.ts";

/** Returns the memory usage of process `pid`. `output` must return its standard error so far. */
export function probeMemory(pid: number, output: () => string): Promise<Deno.MemoryUsage> {
  const latest = (): string | undefined => output().match(/(?<=^memory: ).*(?=\n)/gm)?.at(-1);
  const before = latest();
  Deno.kill(pid, "SIGUSR2");
  return poll(() => latest() !== before && JSON.parse(latest()!), { what: "a memory report" });
}
