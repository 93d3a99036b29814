// Helpers for tests that check `deploy/` with third-party tools. If a tool is not installed, its
// test is ignored and names it.

import { assertEquals } from "@std/assert";

function isInstalled(program: string): boolean {
  return locate(program) !== undefined;
}

/** The path of a program on the `PATH`. */
export function locate(program: string): string | undefined {
  const folders = (Deno.env.get("PATH") ?? "").split(":").filter((folder) => folder !== "");
  return folders.map((folder) => `${folder}/${program}`).find((path) => {
    try {
      return Deno.statSync(path).isFile;
    } catch {
      return false;
    }
  });
}

/** Registers a test that needs `program`. */
export function testWith(
  program: string,
  name: string,
  run: (test: Deno.TestContext) => Promise<void>,
): void {
  const ignore = !isInstalled(program);
  // Skipped if the program is missing; the test's name gives the reason.
  Deno.test({ name: ignore ? `${name} (there is no ${program})` : name, ignore, fn: run });
}

/** Runs a program that must succeed; returns all its output. */
export async function succeed(program: string, args: readonly string[]): Promise<string> {
  const env = { NO_COLOR: "1" };
  const output = await new Deno.Command(program, { args: [...args], env, stdin: "null" }).output();
  const decoder = new TextDecoder();
  const printed = decoder.decode(output.stdout) + decoder.decode(output.stderr);
  assertEquals(output.code, 0, `${program} ${args.join(" ")}: ${printed}`);
  return printed;
}
