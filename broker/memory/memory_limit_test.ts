// Which of the cgroups' files is a process's memory limit.

import { assertEquals } from "@std/assert";
import { containerLimitBytes } from "./memory_limit.ts";

function limitOf(own: string, files: Record<string, string>): number {
  return containerLimitBytes((path) =>
    path === "/proc/self/cgroup" ? own : files[path.replace("/sys/fs/cgroup/", "")] ?? ""
  );
}

Deno.test("the limit is the lowest of a cgroup and its ancestors", () => {
  const own = "0::/a/b\n";
  assertEquals(limitOf(own, { "a/memory.max": "5\n", "a/b/memory.max": "max\n" }), 5);
  assertEquals(limitOf(own, { "a/memory.max": "5\n", "a/b/memory.max": "3\n" }), 3);
  assertEquals(limitOf(own, { "a/c/memory.max": "5\n", "a/b/memory.high": "3\n" }), Infinity);
  assertEquals(limitOf("", {}), Infinity);
});

Deno.test("under cgroup v1, the limit may be in an ancestor or at the root", () => {
  const own = "5:cpu:/other\n4:memory:/task/container\n0::/\n";
  assertEquals(limitOf(own, { "memory/task/memory.limit_in_bytes": "5\n" }), 5);
  assertEquals(limitOf(own, { "memory/memory.limit_in_bytes": "7\n" }), 7);
});
