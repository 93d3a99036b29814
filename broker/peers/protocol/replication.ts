// Replication messages other than record batches, and their responses (spec/replication.md §7 to
// §9).

import type { ShardRef } from "./body_reader.ts";
import { writeDetail, writeError, writeLog, writeShard } from "./body_writer.ts";
import type { BodyCodec } from "./body_writer.ts";
import { Kind } from "./kinds.ts";
import type { ErrorName, LogName } from "./kinds.ts";

const BOOTSTRAPPED = {
  [Kind.replicateBootstrap]: "stream",
  [Kind.replicateCacheBootstrap]: "cache",
  [Kind.replicateGroupBootstrap]: "group_cursors",
  [Kind.replicateDeadLetterBootstrap]: "group_dead_letters",
  [Kind.replicateCounterBootstrap]: "counters",
} as const satisfies Readonly<Record<number, LogName>>;

/** Tells a replica that the leader's log starts at `base`. Each log has its own message kind. */
export interface ReplicateBootstrap {
  readonly kind: keyof typeof BOOTSTRAPPED;
  readonly shard: ShardRef;
  readonly base: number;
}

/** Tells a replica to discard the log and restart it at `base`. */
export interface ReplicateRebuild {
  readonly kind: typeof Kind.replicateRebuild;
  readonly shard: ShardRef;
  readonly log: LogName;
  readonly base: number;
}

/**
 * A leader's request that a replica reject older leaders from now on. It may also request or
 * release a read lease, or ask where a stream begins. The `inSync` kind instead tells a replica
 * that it holds all committed records.
 */
export interface Fence {
  readonly kind:
    | typeof Kind.fence
    | typeof Kind.streamFence
    | typeof Kind.inSync
    | typeof Kind.leaseRequest
    | typeof Kind.leaseRelease;
  readonly shard: ShardRef;
  readonly log: LogName;
}

/** Requests records from offset `from` on; answered with the corresponding records kind. */
export interface ReplicateFetch {
  readonly kind:
    | typeof Kind.replicateFetch
    | typeof Kind.replicateLabelledFetch
    | typeof Kind.replicateTimedFetch;
  readonly shard: ShardRef;
  readonly log: LogName;
  readonly from: number;
  readonly maxBytes: number;
}

/** Acknowledges that all records below `durable` are stored. */
export interface ReplicateOk {
  readonly kind: typeof Kind.replicateOk;
  readonly durable: number;
}

/** The error response to a replication request. */
export interface ReplicateError {
  readonly kind: typeof Kind.replicateError;
  readonly code: ErrorName;
  readonly expected: number;
  readonly detail: string;
}

/**
 * A replica's vote: it confirms that it now rejects older leaders, and reports the state of its
 * log. The kind `leaseGranted` also grants a read lease.
 */
export interface FenceOk {
  readonly kind: typeof Kind.fenceOk | typeof Kind.leaseGranted;
  readonly end: number;
  readonly commit: number;
  readonly lastGeneration: number;
}

/** A vote that also says where the replica of a stream begins. */
export interface StreamFenceOk extends Omit<FenceOk, "kind"> {
  readonly kind: typeof Kind.streamFenceOk;
  readonly base: number;
  readonly leaderBase: number;
}

/** Any replication message other than a record batch. */
export type ReplicationMessage =
  | ReplicateBootstrap
  | ReplicateRebuild
  | Fence
  | ReplicateFetch
  | ReplicateOk
  | ReplicateError
  | FenceOk
  | StreamFenceOk;

export function bootstrappedLog(kind: ReplicateBootstrap["kind"]): LogName {
  return BOOTSTRAPPED[kind];
}

/** The message kind that tells a replica at which offset `log` starts. */
export function bootstrapKind(log: LogName): ReplicateBootstrap["kind"] {
  const found = Object.entries(BOOTSTRAPPED).find(([, name]) => name === log)!;
  return Number(found[0]) as ReplicateBootstrap["kind"];
}

const bootstrap: BodyCodec<ReplicateBootstrap> = {
  read: (body, kind) => ({
    kind: kind as ReplicateBootstrap["kind"],
    shard: body.shard(),
    base: body.u64(),
  }),
  write(out, { shard, base }) {
    writeShard(out, shard);
    out.u64n(base);
  },
};

const rebuild: BodyCodec<ReplicateRebuild> = {
  read: (body) => ({
    kind: Kind.replicateRebuild,
    shard: body.shard(),
    log: body.log(),
    base: body.u64(),
  }),
  write(out, { shard, log, base }) {
    writeShard(out, shard);
    writeLog(out, log);
    out.u64n(base);
  },
};

const fence: BodyCodec<Fence> = {
  read: (body, kind) => ({ kind: kind as Fence["kind"], shard: body.shard(), log: body.log() }),
  write(out, { shard, log }) {
    writeShard(out, shard);
    writeLog(out, log);
  },
};

const fetch: BodyCodec<ReplicateFetch> = {
  read: (body, kind) => ({
    kind: kind as ReplicateFetch["kind"],
    shard: body.shard(),
    log: body.log(),
    from: body.u64(),
    maxBytes: body.u32(),
  }),
  write(out, { shard, log, from, maxBytes }) {
    writeShard(out, shard);
    writeLog(out, log);
    out.u64n(from);
    out.u32(maxBytes);
  },
};

const ok: BodyCodec<ReplicateOk> = {
  read: (body) => ({ kind: Kind.replicateOk, durable: body.u64() }),
  write: (out, { durable }) => out.u64n(durable),
};

const refusal: BodyCodec<ReplicateError> = {
  read: (body) => ({
    kind: Kind.replicateError,
    code: body.error(),
    expected: body.u64(),
    detail: body.text(),
  }),
  write(out, { code, expected, detail }) {
    writeError(out, code);
    out.u64n(expected);
    writeDetail(out, detail);
  },
};

const fenceOk: BodyCodec<FenceOk> = {
  read: (body, kind) => ({
    kind: kind as FenceOk["kind"],
    end: body.u64(),
    commit: body.u64(),
    lastGeneration: body.u64(),
  }),
  write(out, { end, commit, lastGeneration }) {
    out.u64n(end);
    out.u64n(commit);
    out.u64n(lastGeneration);
  },
};

const streamFenceOk: BodyCodec<StreamFenceOk> = {
  read: (body) => ({
    ...fenceOk.read(body, Kind.fenceOk),
    kind: Kind.streamFenceOk,
    base: body.u64(),
    leaderBase: body.u64(),
  }),
  write(out, vote) {
    fenceOk.write(out, { ...vote, kind: Kind.fenceOk });
    out.u64n(vote.base);
    out.u64n(vote.leaderBase);
  },
};

export const REPLICATION: readonly (readonly [Kind, BodyCodec<ReplicationMessage>])[] = [
  ...Object.keys(BOOTSTRAPPED).map((kind) => [Number(kind) as Kind, bootstrap] as const),
  [Kind.replicateRebuild, rebuild],
  [Kind.fence, fence],
  [Kind.streamFence, fence],
  [Kind.inSync, fence],
  [Kind.leaseRequest, fence],
  [Kind.leaseRelease, fence],
  [Kind.replicateFetch, fetch],
  [Kind.replicateLabelledFetch, fetch],
  [Kind.replicateTimedFetch, fetch],
  [Kind.replicateOk, ok],
  [Kind.replicateError, refusal],
  [Kind.fenceOk, fenceOk],
  [Kind.leaseGranted, fenceOk],
  [Kind.streamFenceOk, streamFenceOk],
];
