// The tests of a release that fail on today's code. Rule: a test belongs here only if it expects a
// wrong result, the refusal of what now works, or an internal detail on which no program relies.

/** A test of a release that today's code is right to fail. */
export interface Difference {
  readonly release: string;
  /** The end of the test's name. */
  readonly test: string;
  /** Set if the test still passes with the release's own client. */
  readonly isInClient?: true;
  readonly why: string;
}

export const DIFFERENCES: readonly Difference[] = [
  {
    release: "f3f60c3",
    test: "an abort fires the running handler's signal",
    isInClient: true,
    why: "An aborted request rejected with the signal's reason, which means that nothing was " +
      "sent, although its handler had run. Programs of 0.5.0 rely on `OutcomeUnknownError`.",
  },
  {
    release: "f3f60c3",
    test: "conditional requests in quick succession share a stream, which then ends",
    isInClient: true,
    why: "It counts the client's idle streams. These requests now use the cache's lasting streams.",
  },
  {
    release: "f3f60c3",
    test: "a damaged backup fails verification and is not restored",
    why: "It waits until the broker's `restoring` directory is empty. With the shared fsync, " +
      "which a new data directory now uses, that directory keeps one entry.",
  },
  {
    release: "9c3673e",
    test: "clients of any worker learn why another shard count is not served",
    why: "A higher shard count was refused for a stream without keys, although it hides nothing.",
  },
  ...["f3f60c3", "9c3673e"].flatMap((release) =>
    [
      "bad input is refused with a typed error and writes nothing",
      "an invalid or aborted request adds nothing",
    ].map((test) => ({
      release,
      test,
      isInClient: true as const,
      why: "Its example of bad input is the priority 8, which is now valid.",
    }))
  ),
  ...[
    "a worker reports the steps that a completed job has left unfinished",
    "`run` reports unfinished calls, except those seen to lose a race",
  ].map((test) => ({
    release: "9c3673e",
    test,
    isInClient: true as const,
    why: "`onError` was called for a job that had completed. The worker now logs a warning.",
  })),
];
