// Finds the memory limit of this process's container (spec/operations.md §3.15). Deno lets only a
// process with all permissions read it, so launchers pass it on as `FELIX_MEMORY_BYTES`. Node's
// launcher imports this file; for the others, it is a program that prints the variable's value.

import { readFileSync } from "node:fs";
import { totalmem } from "node:os";
import process from "node:process";

/** Where cgroup v2 and v1 have their limits. `memory.high` only throttles, so it is no limit. */
const HIERARCHIES = [
  { line: /^0::(.*)/m, root: "/sys/fs/cgroup", file: "memory.max" },
  {
    line: /^\d+:[^:]*\bmemory\b[^:]*:(.*)/m,
    root: "/sys/fs/cgroup/memory",
    file: "memory.limit_in_bytes",
  },
];

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return "";
  }
}

/** The lowest limit of this process's cgroup and of its ancestors; `Infinity` if none has one. */
export function containerLimitBytes(read: (path: string) => string = readOrEmpty): number {
  const own = read("/proc/self/cgroup");
  // Under v1 the kernel reports the limit of ancestors that are not mounted, such as an ECS task.
  const stat = read("/sys/fs/cgroup/memory/memory.stat");
  let limitBytes = Number(/^hierarchical_memory_limit (\d+)/m.exec(stat)?.[1] ?? Infinity);
  for (const { line, root, file } of HIERARCHIES) {
    const names = line.exec(own)?.[1]?.split("/").filter(Boolean) ?? [];
    // The root counts too, because Docker mounts a container's own cgroup there.
    for (let depth = 0; depth <= names.length; depth++) {
      const bytes = Number(read([root, ...names.slice(0, depth), file].join("/")));
      if (bytes > 0) limitBytes = Math.min(limitBytes, bytes);
    }
  }
  return limitBytes;
}

/** `FELIX_MEMORY_BYTES` if it is set, else a limit below the machine's memory, else empty. */
export function memoryVariable(): string {
  const given = process.env["FELIX_MEMORY_BYTES"];
  if (given) return given;
  const limitBytes = containerLimitBytes();
  return limitBytes < totalmem() ? `${limitBytes}` : "";
}

if (import.meta.main) Deno.stdout.writeSync(new TextEncoder().encode(memoryVariable()));
