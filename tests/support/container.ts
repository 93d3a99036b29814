// Lets a process see a container's memory limit. The limit is a file in a private mount namespace,
// which needs root, and nothing enforces it.

export const LIMIT = 512 * 2 ** 20;
/** Shell commands that write the limit where a process of this machine looks for it. */
export const OWN_CGROUP =
  `v1=/sys/fs/cgroup/memory$(sed -n 's/^[0-9]*:memory://p' /proc/self/cgroup)
  v2=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
  mkdir -p "$v1" "$v2"; echo ${LIMIT} | tee "$v1/memory.limit_in_bytes" > "$v2/memory.max"`;
/** Shell commands that write the limit where Docker has it under cgroup v1. */
export const V1_ROOT = `mkdir /sys/fs/cgroup/memory
  echo ${LIMIT} > /sys/fs/cgroup/memory/memory.limit_in_bytes`;

export const cannotMount = Deno.build.os !== "linux" ||
  !new Deno.Command("sh", { args: ["-c", "unshare --mount true"] }).outputSync().success;

/** The words that run `command` after the shell commands `cgroups`. */
export function inContainer(cgroups: string, command: readonly string[]): string[] {
  const script = `mount -t tmpfs none /sys/fs/cgroup; ${cgroups}; exec "$@"`;
  return ["unshare", "--mount", "sh", "-ec", script, "sh", ...command];
}
