// Judges the counts of a row. Rule: a count fails only if it is clearly worse than that of the best
// release, in every try. Pure.

/** A count is clearly worse above `factor` times the best release's, plus `slack`. */
export const MEASURES = {
  failed: { title: "failed calls", factor: 1.5, slack: 0 },
  repeated: { title: "repeated", factor: 1.5, slack: 0 },
  roundTrips: { title: "round trips", factor: 1.5, slack: 6 },
  connections: { title: "connections", factor: 1, slack: 1 },
  sentKb: { title: "kB sent", factor: 1.5, slack: 20 },
  storedKb: { title: "kB stored", factor: 1.5, slack: 20 },
  clientMib: { title: "client MiB", factor: 1.5, slack: 64 },
  serverMib: { title: "server MiB", factor: 1.5, slack: 64 },
} as const;

export type Measure = keyof typeof MEASURES;

export const MEASURE_NAMES = Object.keys(MEASURES) as readonly Measure[];

/** One run of a program on one build. A condition may leave a measure unknown. */
export type Counts = { readonly [Name in Measure]?: number | undefined } & {
  readonly error?: string;
};

/** The counts of the tested build, then of each release; empty if it lacks the program. */
export type Try = readonly Counts[];

/** The measures in which the tested build is clearly worse in all of `tries`. */
export function regressions(tries: readonly Try[]): Measure[] {
  return MEASURE_NAMES.filter((measure) => tries.every((each) => isWorse(measure, each)));
}

/**
 * A release's counts from a new measurement. Its processes have not run the earlier rows, which the
 * tested build's memory still holds, so its peaks are at least the stored ones.
 */
export function withStoredPeaks(measured: Counts, stored: Counts = {}): Counts {
  const peaks = (["clientMib", "serverMib"] as const)
    .filter((measure) => (stored[measure] ?? 0) > (measured[measure] ?? 0));
  return { ...measured, ...Object.fromEntries(peaks.map((measure) => [measure, stored[measure]])) };
}

function isWorse(measure: Measure, [tested = {}, ...releases]: Try): boolean {
  const { factor, slack } = MEASURES[measure];
  // A release that failed more calls has done less work, so its other counts are no standard.
  const comparable = releases.filter(({ failed = 0 }) => failed <= (tested.failed ?? 0));
  const best = Math.min(...comparable.map((counts) => counts[measure] ?? Infinity));
  return (tested[measure] ?? 0) > factor * best + slack;
}
