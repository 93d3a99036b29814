// Runs the broker's entry points as child processes for tests, and waits for their files.

import { poll } from "../../../tests/support/poll.ts";
import { ServerProcess } from "../../../tests/support/server_process.ts";

/** Runs `module`, a path from the root of the repository, until it exits. */
export async function run(
  module: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<{ code: number; stdout: string; stderr: string }> {
  await using child = new ServerProcess({ module, args, env });
  const { code } = await child.ended();
  return { code, stdout: child.stdout, stderr: child.stderr };
}

/** Polls with a deadline that allows for the start of a process. */
export function eventually<T>(what: string, probe: () => T | Promise<T>) {
  return poll(probe, { what, deadlineMs: 60_000 });
}

/** The JSON in `file`, or `null` while there is none. */
export function readJson(file: string): Record<string, unknown> | null {
  try {
    return JSON.parse(Deno.readTextFileSync(file));
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
}
