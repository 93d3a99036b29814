// Client requests that a broker forwards to the shard's leader, and their responses
// (spec/replication.md §11).

import { WireError } from "@felix/wire";
import { checkRecordBlock } from "@felix/wire/internal";
import type { ByteWriter } from "@felix/wire";
import { MAX_CREDENTIAL_BYTES, MAX_KEY_BYTES } from "./body_reader.ts";
import type { BodyReader, ShardRef } from "./body_reader.ts";
import { writeBlob, writeDetail, writeError, writeShard, writeText } from "./body_writer.ts";
import type { BodyCodec } from "./body_writer.ts";
import { Kind } from "./kinds.ts";
import type { ErrorName } from "./kinds.ts";
import { readPayloads, writePayloads } from "./payloads.ts";
import type { PayloadRun } from "./payloads.ts";
import { malformed } from "./protocol_error.ts";

const ACK_MODES = ["none", "on_accept", "on_commit"] as const;
const CACHE_OPERATIONS = [
  "put",
  "get",
  "delete",
  "counter_add",
  "counter_get",
  "deno.counter_add_expiring",
  "deno.counter_delete",
] as const;

/** When a publish is acknowledged. */
export type AckMode = typeof ACK_MODES[number];
/** An operation on a cache key or counter. */
export type CacheOperation = typeof CACHE_OPERATIONS[number];

/** A publish that is forwarded to the shard's leader. */
export interface ForwardPublish {
  readonly kind:
    | typeof Kind.forwardPublish
    | typeof Kind.authorizedForwardPublish
    | typeof Kind.extendedForwardPublish;
  readonly shard: ShardRef;
  readonly ack: AckMode;
  readonly payloads: PayloadRun;
  /** The client's own token; `null` if and only if the kind is the legacy `forwardPublish`. */
  readonly credential: string | null;
  /** Each record's key and headers, encoded like the payloads; only in `extendedForwardPublish`. */
  readonly blocks?: readonly Uint8Array[];
}

/**
 * The offsets of the appended records. `last` is inclusive; for a stream without a log it is less
 * than `first`.
 */
export interface ForwardPublishOk {
  readonly kind: typeof Kind.forwardPublishOk;
  readonly first: number;
  readonly last: number;
}

/** The error response to a forwarded request. */
export interface ForwardError {
  readonly kind: typeof Kind.forwardPublishError | typeof Kind.forwardCacheError;
  readonly code: ErrorName;
  readonly detail: string;
}

/** A redirect to the shard's current leader. */
export interface NotLeader {
  readonly kind: typeof Kind.notLeader;
  readonly node: string;
  /** `host:port` of the leader's peer listener. */
  readonly address: string;
  readonly generation: number;
}

/** Precondition of an operation; `version` requires the live entry to have that version. */
export type ForwardCondition = "none" | "absent" | { readonly version: bigint };

/** An operation on a key of a cache or a counter. */
export interface ForwardCacheOp {
  readonly kind:
    | typeof Kind.forwardCacheOp
    | typeof Kind.authorizedForwardCacheOp
    | typeof Kind.conditionalForwardCacheOp;
  readonly shard: ShardRef;
  readonly operation: CacheOperation;
  readonly key: string;
  /** Time to live of a put or of `deno.counter_add_expiring`; 0 for no expiry. */
  readonly ttlMs: bigint;
  readonly value: Uint8Array;
  /** The client's own token; `null` if the request carries none. */
  readonly credential: string | null;
  /** The write's precondition; always `none` unless the message is a conditional operation. */
  readonly condition: ForwardCondition;
}

/** The response to a cache operation, with the key's value. */
export interface ForwardCacheOk {
  readonly kind: typeof Kind.forwardCacheOk;
  readonly value: Uint8Array | null;
}

/** The leader's response to a forwarded conditional cache operation. */
export interface ConditionalForwardCacheOk {
  readonly kind: typeof Kind.conditionalForwardCacheOk;
  readonly applied: boolean;
  readonly version: bigint | null;
  readonly value: Uint8Array | null;
}

/** Any forwarding request or response. */
export type Forward =
  | ForwardPublish
  | ForwardPublishOk
  | ForwardError
  | NotLeader
  | ForwardCacheOp
  | ForwardCacheOk
  | ConditionalForwardCacheOk;

const publish: BodyCodec<ForwardPublish> = {
  read(body, kind) {
    const shard = body.shard();
    const ack = body.oneOf(ACK_MODES, 0);
    const payloads = readPayloads(body);
    const isLegacy = kind === Kind.forwardPublish;
    const credential = isLegacy ? null : body.text(MAX_CREDENTIAL_BYTES, 1);
    const message = { kind: kind as ForwardPublish["kind"], shard, ack, payloads, credential };
    if (kind !== Kind.extendedForwardPublish) return message;
    return { ...message, blocks: [readBlocks(body, payloads.count)] };
  },
  write(out, { kind, shard, ack, payloads, credential, blocks = [] }) {
    writeShard(out, shard);
    out.u8(ACK_MODES.indexOf(ack));
    writePayloads(out, payloads);
    if (kind !== Kind.forwardPublish) writeText(out, credential!, MAX_CREDENTIAL_BYTES);
    for (const part of blocks) out.bytes(part);
  },
};

/**
 * Reads each record's key and headers, and validates them like client input, because subscribers
 * receive these bytes unchanged.
 */
function readBlocks(body: BodyReader, count: number): Uint8Array {
  const { at } = body;
  try {
    for (let left = count; left > 0; left--) checkRecordBlock(body.blob());
  } catch (error) {
    throw error instanceof WireError ? malformed(error.message) : error;
  }
  return body.bytes.subarray(at, body.at);
}

const publishOk: BodyCodec<ForwardPublishOk> = {
  read: (body) => ({ kind: Kind.forwardPublishOk, first: body.u64(), last: body.u64() }),
  write(out, { first, last }) {
    out.u64n(first);
    out.u64n(last);
  },
};

const refusal: BodyCodec<ForwardError> = {
  read: (body, kind) => ({
    kind: kind as ForwardError["kind"],
    code: body.error(),
    detail: body.text(),
  }),
  write(out, { code, detail }) {
    writeError(out, code);
    writeDetail(out, detail);
  },
};

const notLeader: BodyCodec<NotLeader> = {
  read: (body) => ({
    kind: Kind.notLeader,
    node: body.text(),
    address: body.text(),
    generation: body.u64(),
  }),
  write(out, { node, address, generation }) {
    writeText(out, node);
    writeText(out, address);
    out.u64n(generation);
  },
};

const cacheOp: BodyCodec<ForwardCacheOp> = {
  read(body, kind) {
    const isConditional = kind === Kind.conditionalForwardCacheOp;
    return {
      kind: kind as ForwardCacheOp["kind"],
      shard: body.shard(),
      operation: body.oneOf(CACHE_OPERATIONS, 1),
      key: body.text(MAX_KEY_BYTES),
      ttlMs: body.u64Big(),
      value: body.blob(),
      credential: kind === Kind.forwardCacheOp
        ? null
        : body.text(MAX_CREDENTIAL_BYTES, isConditional ? 0 : 1) || null,
      condition: isConditional ? readCondition(body) : "none",
    };
  },
  write(out, { kind, shard, operation, key, ttlMs, value, credential, condition }) {
    writeShard(out, shard);
    out.u8(CACHE_OPERATIONS.indexOf(operation) + 1);
    writeText(out, key, MAX_KEY_BYTES);
    out.u64(ttlMs);
    writeBlob(out, value);
    if (kind !== Kind.forwardCacheOp) writeText(out, credential ?? "", MAX_CREDENTIAL_BYTES);
    if (kind === Kind.conditionalForwardCacheOp) writeCondition(out, condition);
  },
};

function readCondition(body: BodyReader): ForwardCondition {
  const condition = body.oneOf(["none", "absent", "version"] as const, 0);
  return condition === "version" ? { version: body.u64Big() } : condition;
}

function writeCondition(out: ByteWriter, condition: ForwardCondition): void {
  if (typeof condition === "string") return out.u8(condition === "none" ? 0 : 1);
  out.u8(2);
  out.u64(condition.version);
}

const cacheOk: BodyCodec<ForwardCacheOk> = {
  read: (body) => ({ kind: Kind.forwardCacheOk, value: readOptional(body) }),
  write: (out, { value }) => writeOptional(out, value),
};

const conditionalCacheOk: BodyCodec<ConditionalForwardCacheOk> = {
  read: (body) => ({
    kind: Kind.conditionalForwardCacheOk,
    applied: body.flag(),
    version: body.flag() ? body.u64Big() : null,
    value: readOptional(body),
  }),
  write(out, { applied, version, value }) {
    out.u8(applied ? 1 : 0);
    out.u8(version === null ? 0 : 1);
    if (version !== null) out.u64(version);
    writeOptional(out, value);
  },
};

function readOptional(body: BodyReader): Uint8Array | null {
  return body.flag() ? body.blob() : null;
}

function writeOptional(out: ByteWriter, value: Uint8Array | null): void {
  out.u8(value === null ? 0 : 1);
  if (value !== null) writeBlob(out, value);
}

export const FORWARDS: readonly (readonly [Kind, BodyCodec<Forward>])[] = [
  [Kind.forwardPublish, publish],
  [Kind.authorizedForwardPublish, publish],
  [Kind.extendedForwardPublish, publish],
  [Kind.forwardPublishOk, publishOk],
  [Kind.forwardPublishError, refusal],
  [Kind.forwardCacheError, refusal],
  [Kind.notLeader, notLeader],
  [Kind.forwardCacheOp, cacheOp],
  [Kind.authorizedForwardCacheOp, cacheOp],
  [Kind.conditionalForwardCacheOp, cacheOp],
  [Kind.forwardCacheOk, cacheOk],
  [Kind.conditionalForwardCacheOk, conditionalCacheOk],
];
