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

Deno.test("under cgroup v1, memory.stat has the limit of an ancestor that is not mounted", () => {
  const own = "4:memory:/ecs/task/container\n";
  const files = {
    "memory/memory.limit_in_bytes": "9223372036854771712\n",
    "memory/memory.stat": "rss 1\nhierarchical_memory_limit 5\nhierarchical_memsw_limit 9\n",
  };
  assertEquals(limitOf(own, files), 5);
  assertEquals(limitOf(own, { ...files, "memory/ecs/memory.limit_in_bytes": "3\n" }), 3);
});
