// Sizes a broker's heap from its memory (spec/operations.md §3.15). V8 fixes the limit when the
// process starts, so whatever starts a broker sets it. As a program, this file prints
// `DENO_V8_FLAGS` for a launcher that cannot import it; it imports nothing, to start quickly.

type Variables = Readonly<Record<string, string | undefined>>;

/** The heap's part of the memory. With `DENO_USE_CGROUPS`, Deno applies the same rule. */
export const HEAP_SHARE = 1 / 2;
/** From the size at which a broker's heap starts, to the most that Deno gives by itself. */
const HEAP_MIB = { min: 64, max: 4096 };

/** The V8 flags for a broker whose environment is `env`. The operator's come last, and win. */
function v8Flags(env: Variables): string {
  const { DENO_V8_FLAGS: own = "", FELIX_MEMORY_BYTES: text = "" } = env;
  const memoryBytes = Number(text.replaceAll("_", ""));
  // The broker reports an invalid value.
  if (!(memoryBytes > 0)) return own;
  const wantedMib = Math.floor(HEAP_SHARE * memoryBytes / 2 ** 20);
  const heapMib = Math.min(Math.max(wantedMib, HEAP_MIB.min), HEAP_MIB.max);
  return `--max-old-space-size=${heapMib}${own === "" ? "" : `,${own}`}`;
}

/** The variables to add to `env`, a broker's environment, so that its heap follows its memory. */
export function heapVariables(env: Variables): Record<string, string> {
  const flags = v8Flags(env);
  return { DENO_USE_CGROUPS: "1", ...flags !== "" && { DENO_V8_FLAGS: flags } };
}

if (import.meta.main) {
  // Deno refuses an empty variable, and a size of 0 leaves the choice to Deno.
  const flags = v8Flags(Deno.env.toObject()) || "--max-old-space-size=0";
  Deno.stdout.writeSync(new TextEncoder().encode(flags));
}
