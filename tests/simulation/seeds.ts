// Which seeds a command runs: a number of them, or as many as begin within a time.

/** The flags that select seeds, for `parseArgs`. */
export const SEED_FLAGS = {
  seed: { type: "string" },
  seeds: { type: "string" },
  minutes: { type: "string" },
} as const;

export type SeedFlags = { readonly [Name in keyof typeof SEED_FLAGS]?: string | undefined };

/** @throws {RangeError} unless `text` is a positive integer */
export function positiveInteger(flag: string, text: string): number {
  if (/^[1-9]\d*$/.test(text)) return Number(text);
  throw new RangeError(`--${flag} takes a positive integer`);
}

/** Whether the flags name one seed, whose logs are then wanted. */
export function isSingleSeed({ seed, seeds, minutes }: SeedFlags): boolean {
  return seed !== undefined && seeds === undefined && minutes === undefined;
}

/**
 * The seeds that the flags select, or `usualCount` of them. With `--minutes`, at least `minCount`
 * are run, however busy the machine is. Several jobs may share the iterator.
 * @throws {RangeError} for an invalid flag
 */
export function seedsOf(
  flags: SeedFlags,
  usualCount: number,
  minCount = 1,
): IteratorObject<number, undefined> {
  const first = positiveInteger("seed", flags.seed ?? "1");
  let count = flags.minutes === undefined ? usualCount : Infinity;
  if (flags.seeds !== undefined) count = positiveInteger("seeds", flags.seeds);
  const minutes = flags.minutes === undefined
    ? Infinity
    : positiveInteger("minutes", flags.minutes);
  const endMs = performance.now() + minutes * 60_000;
  function* seeds(): Generator<number, undefined> {
    for (let done = 0; done < count && (done < minCount || performance.now() < endMs); done++) {
      yield first + done;
    }
  }
  return seeds();
}
