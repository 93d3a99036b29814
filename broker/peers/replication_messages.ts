// Converts replication requests and responses to and from protocol messages (spec/replication.md
// §3). The sender's identity comes from the authenticated connection, never from a message.

import { EXTENDED_VERSION } from "@felix/storage";
import type { ShardKey } from "@felix/storage";
import type { LogAnswer, LogRequest, RefusalCode } from "../replication/mod.ts";
import { refusal } from "../replication/mod.ts";
import { bootstrapKind, bootstrappedLog, Kind } from "./protocol/mod.ts";
import type {
  ErrorName,
  LogName,
  PeerFrame,
  PeerMessage,
  ReplicateRecords,
  ReplicationMessage,
  ShardRef,
} from "./protocol/mod.ts";

/** Wire value for an unknown generation of the last record; no real generation reaches it. */
const LOST = Number.MAX_SAFE_INTEGER;

const LEASE_KINDS = { request: Kind.leaseRequest, release: Kind.leaseRelease } as const;

export interface ReplicationRequest {
  readonly ref: ShardRef;
  readonly shard: ShardKey;
  readonly log: LogName;
  readonly request: LogRequest;
  /** Whether the sender reads a vote that says where the stream begins. */
  readonly readsHead?: true;
}

/** The message for a request about `log` of a shard. */
export function requestMessage(
  { tenant, namespace, name, shard }: ShardKey,
  log: LogName,
  generation: number,
  request: LogRequest,
): ReplicationMessage | ReplicateRecords {
  const ref = { tenant, namespace, name, shard, generation };
  switch (request.kind) {
    case "records":
      return { kind: kindFor(request.batch), shard: ref, log, ...request.batch };
    case "bootstrap":
      return { kind: bootstrapKind(log), shard: ref, base: request.base };
    case "rebuild":
      return { kind: Kind.replicateRebuild, shard: ref, log, base: request.base };
    case "fence":
      if (log === "stream") return { kind: Kind.streamFence, shard: ref, log };
      return { kind: request.lease ? LEASE_KINDS[request.lease] : Kind.fence, shard: ref, log };
    case "in_sync":
      return { kind: Kind.inSync, shard: ref, log };
    case "fetch": {
      const { from, maxBytes } = request;
      return { kind: Kind.replicateTimedFetch, shard: ref, log, from, maxBytes };
    }
  }
}

/** The request in a frame; `null` for a kind that this implementation does not send. */
export function readRequest({ message, incarnation }: PeerFrame): ReplicationRequest | null {
  if (!("shard" in message)) return null;
  const { shard: ref } = message;
  const { tenant, namespace, name, shard } = ref;
  const key = { tenant, namespace, name, shard, ...(incarnation === null ? {} : { incarnation }) };
  const made = (log: LogName, request: LogRequest) => ({ ref, shard: key, log, request });
  switch (message.kind) {
    case Kind.replicateTimedRecords:
    case Kind.replicateExtendedRecords:
      return made(message.log, { kind: "records", batch: batchOf(message) });
    case Kind.replicateBootstrap:
    case Kind.replicateCacheBootstrap:
    case Kind.replicateGroupBootstrap:
    case Kind.replicateDeadLetterBootstrap:
    case Kind.replicateCounterBootstrap:
      return made(bootstrappedLog(message.kind), { kind: "bootstrap", base: message.base });
    case Kind.replicateRebuild:
      return made(message.log, { kind: "rebuild", base: message.base });
    case Kind.fence:
      return made(message.log, { kind: "fence" });
    case Kind.streamFence:
      return { ...made(message.log, { kind: "fence" }), readsHead: true };
    case Kind.leaseRequest:
      return made(message.log, { kind: "fence", lease: "request" });
    case Kind.leaseRelease:
      return made(message.log, { kind: "fence", lease: "release" });
    case Kind.inSync:
      return made(message.log, { kind: "in_sync" });
    case Kind.replicateTimedFetch: {
      const { from, maxBytes } = message;
      return made(message.log, { kind: "fetch", from, maxBytes });
    }
    default:
      return null;
  }
}

export function answerMessage(
  { ref, log, readsHead }: ReplicationRequest,
  answer: LogAnswer,
): PeerMessage {
  switch (answer.kind) {
    case "stored":
      return { kind: Kind.replicateOk, durable: answer.durable };
    case "fenced": {
      const { end, lastGeneration, isUnverified } = answer;
      // On the wire, a commit offset past the log's end encodes that the replica may lack committed
      // records.
      const commit = isUnverified ? end + 1 : answer.commit;
      const vote = { end, commit, lastGeneration: lastGeneration ?? LOST };
      if (readsHead && answer.head) return { kind: Kind.streamFenceOk, ...vote, ...answer.head };
      return { kind: answer.isLeaseGranted ? Kind.leaseGranted : Kind.fenceOk, ...vote };
    }
    case "fetched":
      return { kind: kindFor(answer.batch), shard: ref, log, ...answer.batch };
    case "refused": {
      const { code, expected, detail } = answer;
      return { kind: Kind.replicateError, code, expected, detail };
    }
  }
}

/** The response in a message; `null` if it is not a replication response. */
export function readAnswer(message: PeerMessage): LogAnswer | null {
  switch (message.kind) {
    case Kind.replicateOk:
      return { kind: "stored", durable: message.durable };
    case Kind.fenceOk:
    case Kind.streamFenceOk:
    case Kind.leaseGranted: {
      const { end, commit, lastGeneration } = message;
      const last = lastGeneration === LOST ? null : lastGeneration;
      const known = commit > end ? { commit: 0, isUnverified: true } : { commit };
      const lease = message.kind === Kind.leaseGranted && { isLeaseGranted: true };
      const head = message.kind === Kind.streamFenceOk &&
        { head: { base: message.base, leaderBase: message.leaderBase } };
      return { kind: "fenced", end, lastGeneration: last, ...known, ...lease, ...head };
    }
    case Kind.replicateTimedRecords:
    case Kind.replicateExtendedRecords:
      return { kind: "fetched", batch: batchOf(message) };
    case Kind.replicateError:
      return refusal(codeOf(message.code), message.detail, message.expected);
    case Kind.forwardPublishError:
      return refusal(codeOf(message.code), message.detail);
    default:
      return null;
  }
}

/**
 * Chooses the message kind for a batch of records. No capability check is needed: records that
 * require the extended kind are written only once every broker supports it.
 */
function kindFor({ records }: Pick<ReplicateRecords, "records">): ReplicateRecords["kind"] {
  const isExtended = records.version >= EXTENDED_VERSION;
  return isExtended ? Kind.replicateExtendedRecords : Kind.replicateTimedRecords;
}

function batchOf({ first, records, commit, epochs }: ReplicateRecords) {
  return { first, records, commit: commit ?? 0, epochs };
}

/** Converts a peer's error to a refusal; a version mismatch becomes retryable `unavailable`. */
function codeOf(code: ErrorName): RefusalCode {
  return code === "protocol_version" || code === "unsupported_kind" ? "unavailable" : code;
}
