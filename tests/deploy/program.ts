// Programs of others that check a file of `deploy/` better than a test can. Rule: where one is not
// installed, its test says so and is ignored.

import { assertEquals } from "@std/assert";

/** Whether the program is on the `PATH`. */
export function isInstalled(program: string): boolean {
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
  // Not every machine has it, and the name of the test says what is missing.
  Deno.test({ name: ignore ? `${name} (there is no ${program})` : name, ignore, fn: run });
}

/** Runs a program that has to succeed; all that it printed. */
export async function succeed(program: string, args: readonly string[]): Promise<string> {
  const output = await new Deno.Command(program, { args: [...args], stdin: "null" }).output();
  const decoder = new TextDecoder();
  const said = decoder.decode(output.stdout) + decoder.decode(output.stderr);
  assertEquals(output.code, 0, `${program} ${args.join(" ")}: ${said}`);
  return said;
}
