// The heap that a launcher gives a broker.

import { assertEquals } from "@std/assert";
import { heapVariables } from "./heap_size.ts";

Deno.test("the heap is half of the memory, within bounds, unless the operator sizes it", () => {
  const flags = (bytes: number | string, own = "") =>
    heapVariables({ FELIX_MEMORY_BYTES: `${bytes}`, DENO_V8_FLAGS: own })["DENO_V8_FLAGS"];
  assertEquals(
    [1, "1_073_741_824", 2 ** 36].map((bytes) => flags(bytes)),
    [64, 512, 4096].map((mib) => `--max-old-space-size=${mib}`),
  );
  const own = "--max-old-space-size=100";
  assertEquals(flags(2 ** 30, own), `--max-old-space-size=512,${own}`);
  assertEquals(flags("much", own), own);
  assertEquals(heapVariables({}), { DENO_USE_CGROUPS: "1" });
});
