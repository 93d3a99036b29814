// A cache key takes at most 150 bytes beyond the key and its value. The cache runs in a process of
// its own, since other tests share this one's heap.

import { assert } from "@std/assert";
import { ServerProcess } from "../support/server_process.ts";

Deno.test("a key of a durable cache takes at most 150 bytes", async () => {
  await using child = new ServerProcess({ module: "tests/cluster/cache_fill.ts" });
  assert((await child.ended(120_000)).success, child.stderr);
  assert(Number.parseFloat(child.stdout) <= 150, `${child.stdout.trim()} bytes a key`);
});
