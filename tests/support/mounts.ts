// File systems that a test mounts for itself, which needs privileges that not every machine grants.

import { print } from "./print.ts";

/** Runs a command without output, and resolves to whether it exists and succeeds. */
export async function succeeds(command: string, args: string[]): Promise<boolean> {
  try {
    const { success } = await new Deno.Command(command, { args, stderr: "null" }).output();
    return success;
  } catch {
    return false;
  }
}

/** Whether this process may mount a file system, which only some environments allow. */
export async function mayMount(): Promise<boolean> {
  const path = await Deno.makeTempDir();
  const mounted = await succeeds("mount", ["-t", "tmpfs", "-o", "size=64k", "tmpfs", path]);
  if (mounted) await succeeds("umount", [path]);
  await Deno.remove(path);
  return mounted;
}

/** Returns `isSkipped`, and if it is set, prints the line by which `.ci/run` reports the skip. */
export function skippedWithoutRoot(isSkipped: boolean, what: string): boolean {
  if (isSkipped) print(`Skipped without root: ${what}`);
  return isSkipped;
}
