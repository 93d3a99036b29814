// The tests of a release that fail on today's code, each with the wrong result that it expected.
// Rule: a test belongs here only if no correct program relies on that result.

/** A test of a release that expects a result which has been corrected since. */
export interface Difference {
  readonly release: string;
  /** The end of the test's name. */
  readonly test: string;
  /** Set if the test still passes with the release's own client. */
  readonly isInClient?: true;
  readonly wrongResult: string;
}

export const DIFFERENCES: readonly Difference[] = [];
