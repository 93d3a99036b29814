// The last release's tests that fail on today's code. Rule: a test belongs here only if it expects
// a wrong result, the refusal of what now works, or an internal detail on which no program relies,
// or if the changelog has an upgrade step for what it uses.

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

/**
 * Names that today's client has removed. A test file of the release that uses one neither compiles
 * nor ends cleanly with today's client, so it runs only with the release's own.
 */
export const REMOVED_NAMES: readonly string[] = [
  "subscribeSharded",
  "pipelineTouches",
  "shardClosed",
];

const RETAINED = ", retention: { max_age_seconds: 600 }";
const BROKER_RETENTION = 'FELIX_DURABLE_RETENTION_SECONDS: "3600"';

/** The renames of `CHANGELOG.md` that the release's programs need: a pattern, and the name. */
export const RENAMES: readonly (readonly [pattern: RegExp, name: string])[] = [
  [/\bjob add (?=events|sms)/g, "job create "],
  [/\bshard inspect\b/g, "shard show"],
  [/\b(?:Locking|Full|Iterable)(CacheHandle)\b(?=.* from "@felix)/g, "$1 as $&"],
  [/\bBatch(GroupHandle)\b(?=.* from "@felix)/g, "$1 as $&"],
  [/\bWorkflowJob\b(?=.* from "@felix)/g, "HandlerJob as $&"],
  [/(?<=job\.step\("default", )\(now: number = 5\) => now \+ 1000/g, "() => 1005"],
  // Without `roundRobin`, the client needs one connection fewer.
  [/(?<=MAX_CONNECTIONS: ")3(?=" \}\);\n.*"roundRobin")/g, "2"],
  [/, \{ pools: \{ publish: \{ sharding: "roundRobin" \} \} \}/g, ""],
  [/(?<=mirror run .*)--cut-over/g, "--once"],
  // The stream of the Socket.IO adapter needs a retention.
  [/(?<=\[\[\{ name: "events", durable: true)(?= \}\], \[\{ name: "sessions")/g, RETAINED],
  [/(?<="the Socket.IO adapter", \{ durable: true, env)/g, `: { ...env, ${BROKER_RETENTION} }`],
  [
    /(?<=ReplicatedCluster\.start\()(?:\{ (ids: \["b0"\]) \})?(?=\);\n.*createStream\("events"\))/g,
    `{ settings: { brokers: { ${BROKER_RETENTION} } }, $1 }`,
  ],
];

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
  ...[
    "a get does not wait for the write of another key",
    "a get does not wait for a write that followed a call on its key",
    "a get does not wait for the abandoned write of another key",
    "no write follows a get onto the stream for reads",
    "a stream for reads that cannot be opened is tried again after a pause",
    "a get that is lost on the stream for reads is repeated before a put",
    "a download on the stream for reads does not delay later gets",
    "a distant get leaves the stream of the writes only if they are slow",
    "a slow auth does not keep a near broker's gets among the writes",
    "a get on the stream for reads has the default timeout",
    "with any timeouts, a get sees the latest earlier write that was sent",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects a second stream for gets. The broker now answers one stream by key.",
  })),
  {
    test: "the README's tour and the guides work as printed ... views",
    why: "The guide calls `subscribeSharded`, which `subscribe` has replaced.",
  },
  {
    test: "a worker before 0.7.0 gets a step's bytes in its own form, or no steps",
    why: "Workers before 0.11.0 are no longer served; upgrade them with the brokers.",
  },
  ...[
    "`create` warns once of a retention that it does not apply",
    "`create` fails no call that the token allows",
    "a limit is set at creation, and changed only by an update",
    "retention removes completed jobs but keeps an older dead job",
    "cleans up when stopped ... the retention of `create` applies only to a new stream",
    "cleans up when stopped ... `create` gives shards, and warns if there is another count",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects `create` to ignore a setting, or to warn of it.",
  })),
  {
    test: "a token's filter takes names literally, and a prefix is warned of",
    isInClient: true,
    why: "A token for a prefix of subjects is refused; write `filter:` or `>` instead.",
  },
  {
    suite: "interop",
    test: "without deno_job_options, schedulers and limiters work, and warn",
    isInClient: true,
    why: "It feigns a broker before 0.6.0, which the client no longer supports.",
  },
  {
    suite: "interop",
    test: "before deno_job_dependencies ... what is not built is refused before any effect",
    isInClient: true,
    why: "It feigns a broker before 0.7.0, which the client no longer supports.",
  },
  ...[
    "a newer release's journal is reported as such, and hides no other queue",
    "rejected outcomes of a batch count as successes, with one warning",
    "sends nothing of a key after a part that fails",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects a call to succeed although a part of it has failed.",
  })),
  {
    test: "data that would fail its schema after encoding is refused",
    isInClient: true,
    why: "It expects the schema's message for a `Set`, which the codec now refuses first.",
  },
  ...[
    "a test job runs a handler to its end, and records its calls",
    "a step's date becomes text, and a value that becomes `{}` warns",
    "invalid or excess steps fail the job with a typed error",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects a step's date as text, or that a step's value fails the job.",
  })),
  ...[
    "a step's function gets its context if it destructures it, or has options",
    "the optional parameters of a step's function keep their types and values",
    "a replay that reads what an error's copy lacks warns",
    "a retry skips stored steps, and repeats the one that failed",
    "draining or discarding a parent cancels its children",
    "a failed attempt ends only after its running steps are stored",
    "felix shows steps and parked jobs, and cancels an active job",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects a step without options to get no context, or no retry of its own.",
  })),
  {
    test: "pub and sub publish and read records",
    isInClient: true,
    why: "It expects a warning for a command that names no shard of several, which is now refused.",
  },
  ...[
    "a value in place of options warns, and the call runs",
    "a warning names the type, once",
    "invalid arguments are refused, and unknown options reported",
    "a condition in a record causes a warning",
    "publishMany skips each duplicate, only with dedupeMs",
    "an import accepts a byte order mark, CRLF and blank lines",
    "--since says how it has read a time of another form",
    "an import names the members that it ignores, and the formats that it refuses",
    "an import warns if its source had fewer shards",
    "a seek says that it has started a group",
    "an ordered batch does not wait for records that cannot join it",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects a warning for what is now refused.",
  })),
  {
    test: "an export is imported with its shards, keys and headers",
    isInClient: true,
    why: "Its lines name other shards than their keys select, which needs `--keep-shards`.",
  },
  {
    test: "locks, loads and counters survive eviction and clear",
    isInClient: true,
    why: "It expects `keys` to list the entries of locks.",
  },
  ...[
    "a stream mirror copies, shows its groups, translates and is promoted",
    "a cut-over fails after a rehearsal, but not for records that it omits",
    "a relay of a promoted stream mirror ends although the source is gone",
  ].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects `mirror run --once` to succeed for a promoted mirror.",
  })),
  {
    suite: "interop",
    test: "a worker that ignores a job's header cannot try it without end",
    why: "It feigns a queue's worker from before 0.11.0, which is no longer served.",
  },
  ...["the consumer group commands work", "reports"].map((test) => ({
    test,
    isInClient: true as const,
    why: "It expects an offered command without `--tenant` and `--namespace`.",
  })),
  {
    test: "one command promotes several mirrors, and one that fails stops no other",
    isInClient: true,
    why: "Its fake of the command has no addresses, which the question now names.",
  },
  {
    test: "every request is served to exactly the tokens that the guide names",
    why: "The release's guide has no rows for the requests that are new.",
  },
  {
    test: "`run` replays a handler after every wait, and records each call once",
    isInClient: true,
    why: "It counts a replay for a value, which a test job now has from its start.",
  },
  {
    test: "a member with ordered: true or without prefetch gets no runs",
    isInClient: true,
    why: "A member with `ordered: true` now gets runs, unless it has `prefetch: 0`.",
  },
  {
    test: "a million empty records in one frame are delivered without a leak",
    why: "A batch has at most 262,144 records; send smaller ones.",
  },
  {
    test: "a write of dependencies that exceeds a limit stores none of them",
    isInClient: true,
    why: "It expects the former wording of the refusal of a long id.",
  },
];
