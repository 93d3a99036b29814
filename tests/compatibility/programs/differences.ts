// The tests of a release that fail on today's code. Rule: a test belongs here only if it expects a
// wrong result, the refusal of what now works, or an internal detail on which no program relies.

/** A test of a release that today's code is right to fail. */
export interface Difference {
  readonly release: string;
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
    "a job with an unstorable result completes, but result() rejects",
    "the CLI lists, drains and promotes jobs, and shows job details",
  ].map((test) => ({
    release: "df9b334",
    test,
    isInClient: true as const,
    why: "Its example of a lost result is a bigint, which is now stored as text.",
  })),
  {
    release: "df9b334",
    test: "ordered and filtered groups ... reports",
    isInClient: true,
    why: "It lists every member of a blocking record, which has gained `error`.",
  },
  ...["df9b334", "9825f81"].map((release) => ({
    release,
    test: "every request is served to exactly the tokens that the guide names",
    why: "It expects a row for every request of today's protocol, which has gained one.",
  })),
  {
    release: "df9b334",
    suite: "interop",
    test: "a refused call has no effect",
    isInClient: true,
    why: "It expects the refusal of a read of `queue.keys`, which now only warns.",
  },
  ...["on Felix", "before deno_job_dependencies"].map((variant) => ({
    release: "df9b334",
    suite: "interop" as const,
    test: `${variant} ... what is not built is refused before any effect`,
    isInClient: true as const,
    why: "It expects the refusal of a waiting parent's progress, which now works.",
  })),
];
