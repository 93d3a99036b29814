// The last release's tests that fail on today's code. Rule: a test belongs here only if it expects
// a wrong result, the refusal of what now works, or an internal detail on which no program relies.

/** A test of a release that today's code is right to fail. */
export interface Difference {
  /** Default: `conformance`. */
  readonly suite?: "interop";
  /** The end of the test's name. */
  readonly test: string;
  /** Set if the test still passes with the release's own client. */
  readonly isInClient?: true;
  readonly why: string;
}

export const DIFFERENCES: readonly Difference[] = [
  ...[
    "every group request works, and its state survives a restart",
    "group_configure makes claims survive a restart",
  ].map((test) => ({
    test,
    why: "It expects `group_info` without `claims`, which upstream's clients of 0.8 require.",
  })),
  ...["oversize length, on the header alone: ends", "maximum encodable length: ends"].map((
    test,
  ) => ({
    test,
    why: "It expects no response to an oversize frame, which now gets `limit_exceeded` first.",
  })),
];
