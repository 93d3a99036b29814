// Synchronous, complete writes to standard output for tests and benchmarks.

/** Writes `text` and a newline. */
export function print(text: string): void {
  let rest = new TextEncoder().encode(`${text}\n`);
  while (rest.length > 0) rest = rest.subarray(Deno.stdout.writeSync(rest));
}
