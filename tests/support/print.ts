// What tests and benchmarks say on standard output. Rule: all of it is written before they go on.

/** Writes `text` and the end of a line. */
export function print(text: string): void {
  let rest = new TextEncoder().encode(`${text}\n`);
  while (rest.length > 0) rest = rest.subarray(Deno.stdout.writeSync(rest));
}
