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
  {
    release: "9c3673e",
    test: "clients of any worker learn why another shard count is not served",
    why: "A higher shard count was refused for a stream without keys, although it hides nothing.",
  },
  ...[
    "bad input is refused with a typed error and writes nothing",
    "an invalid or aborted request adds nothing",
  ].map((test) => ({
    release: "9c3673e",
    test,
    isInClient: true as const,
    why: "Its example of bad input is the priority 8, which is now valid.",
  })),
  ...[
    "a worker reports the steps that a completed job has left unfinished",
    "`run` reports unfinished calls, except those seen to lose a race",
  ].map((test) => ({
    release: "9c3673e",
    test,
    isInClient: true as const,
    why: "`onError` was called for a job that had completed. The worker now logs a warning.",
  })),
  {
    release: "9c3673e",
    suite: "interop",
    test: "a refused call has no effect",
    isInClient: true,
    why: "It expects the refusal of a priority that the queue has not declared, which now works.",
  },
  {
    release: "9c3673e",
    suite: "interop",
    test: "the comparison fails if priorities are inverted",
    why: "It edits a line of the backend's source.",
  },
  {
    release: "ff2336a",
    suite: "interop",
    test: "what is not built is refused before any effect",
    isInClient: true,
    why: "It expects the refusal of later children and of options for failed ones, which now work.",
  },
  {
    release: "ff2336a",
    suite: "interop",
    test: "the backend reads or refuses every parameter of BullMQ's interface",
    why: "It reads the backend's source, and expects the refusal of `moveToWaitingChildren`.",
  },
  // The NestJS application is always bundled with today's client.
  ...[
    "retrying, promoting and rescheduling",
    "cleaning each tab, and emptying the queue",
  ].map((test) => ({
    release: "9c3673e",
    suite: "interop" as const,
    test,
    why: "Promoting all jobs left out a scheduler's next job, which Redis promotes.",
  })),
  ...["9c3673e", "ff2336a"].flatMap((release) => [
    {
      release,
      test: "invalid or excess steps fail the job with a typed error",
      isInClient: true as const,
      why: "Its example of an invalid result is a bigint, which a step may now return.",
    },
    ...[
      "a refused add neither fails nor reorders the other adds of its request",
      "delayed jobs over the memory limit are refused; metrics show pending jobs",
    ].map((test) => ({
      release,
      test,
      why: "It fills the job memory at 350 bytes for each delayed job, which now takes 150.",
    })),
  ]),
];
