// Whether this run has permissions. Plain `deno test` has none, so the brokers of the conformance
// suite are in memory.

/** True under plain `deno test`: no sockets, files or processes. */
export const IN_MEMORY: boolean = (["net", "run"] as const)
  .every((name) => Deno.permissions.querySync({ name }).state !== "granted");

/** Registers a conformance test that needs sockets, files or a process. */
export function testWithPermissions(
  name: string,
  fn: (context: Deno.TestContext) => void | Promise<void>,
): void {
  // Skip the test in a run without Deno permissions; the slow tier runs it with them.
  Deno.test({ name, ignore: IN_MEMORY, fn });
}

/** Reads an environment variable; `undefined` if it is unset or this run may not read it. */
export function testVariable(variable: string): string | undefined {
  const { state } = Deno.permissions.querySync({ name: "env", variable });
  return state === "granted" ? Deno.env.get(variable) : undefined;
}

/** Registers a conformance test that needs the in-memory network and virtual time. */
export function testInMemory(name: string, fn: () => Promise<void>): void {
  // Skip the test in a run with Deno permissions; the quick tier runs it without them.
  Deno.test({ name, ignore: !IN_MEMORY, fn });
}
