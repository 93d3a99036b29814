// Checks that a cache entry has at most 150 bytes of overhead beyond its key and value. The cache
// runs in a separate process, because other tests share the heap of the test process.

import { assert } from "@std/assert";
import { ServerProcess } from "../support/server_process.ts";

Deno.test("an entry of a durable cache has at most 150 bytes of memory overhead", async () => {
  await using child = new ServerProcess({ module: "tests/cluster/cache_fill.ts" });
  assert((await child.ended(120_000)).success, child.stderr);
  assert(Number.parseFloat(child.stdout) <= 150, `${child.stdout.trim()} bytes a key`);
});
