// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/kafka";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type KafkaError = Kept<now.KafkaError, Error & { name: string; code: number }>;
export type ApiName = Named<now.ApiName, now.ApiName>;
export type ApiVersionRange = Named<now.ApiVersionRange, { name: ApiName; apiKey: number;
  minVersion: number; maxVersion: number }>;
export type DecodedResponse<A extends ApiName> = Named<now.DecodedResponse<A>, any>;
export type PartialRequest<A extends ApiName> = Named<now.PartialRequest<A>, any>;
export type Request<A extends ApiName> = Named<now.Request<A>, any>;
export type Response<A extends ApiName> = Named<now.Response<A>, any>;
export type AnyRequest = Named<now.AnyRequest, (any)[ApiName]>;
export type RequestHeader = Named<now.RequestHeader, { apiKey: number; apiVersion: number;
  correlationId: number }>;
export type Frames = Kept<now.Frames, { queuedBytes: number;
  push: (bytes: Uint8Array, maxFrameBytes: number) => number | null;
  shift: () => Uint8Array | undefined }>;
export type KafkaHeader = Named<now.KafkaHeader, { name: Uint8Array; value: Uint8Array | null }>;
export type KafkaRecord = Named<now.KafkaRecord, { timestampMs: number; key: Uint8Array | null;
  value: Uint8Array | null; headers: readonly KafkaHeader[] }>;
export type RecordBatch = Named<now.RecordBatch, { producerId: number; producerEpoch: number;
  baseSequence: number; transactional: boolean; control: boolean; records: KafkaRecord[] }>;
export type FetchedRecord = Named<now.FetchedRecord, KafkaRecord & { offset: number }>;
export type BatchContent = Named<now.BatchContent, { records: readonly KafkaRecord[];
  producerId?: number; producerEpoch?: number; baseSequence?: number; baseOffset?: number }>;
export type BatchWriter = Kept<now.BatchWriter, { sizeBytes: number; count: number;
  lastOffset: number; add: (offset: number, timestampMs: number, key: Uint8Array | null,
  value: Uint8Array | null, headers: readonly KafkaHeader[]) => void; finish: () => Uint8Array }>;
export type DecodeBudget = Named<now.DecodeBudget, { remainingBytes: number }>;
export type ConsumerGroup = Kept<now.ConsumerGroup, { state: GroupState; protocolType: string;
  memberCount: number; sizeBytes: number; nextDeadlineMs: number;
  join: (body: Request<"JoinGroup">, client: JoiningClient, nowMs: number,
  respond: JoinResponder) => void; sync: (body: Request<"SyncGroup">, nowMs: number,
  respond: SyncResponder) => void; heartbeat: (body: Request<"Heartbeat">,
  nowMs: number) => number; checkCommit: (generationId: number, memberId: string,
  groupInstanceId: string | null, nowMs: number) => number;
  leave: (body: Request<"LeaveGroup">, version: number, nowMs: number) => Response<"LeaveGroup">;
  describe: () => GroupDescription; tick: (nowMs: number) => void;
  close: (errorCode: number) => void }>;
export type GroupDescription = Named<now.GroupDescription,
  Omit<(NonNullable<(Response<"DescribeGroups">)["groups"]>)[number], "groupId">>;
export type GroupLimits = Named<now.GroupLimits, { maxMembers: number; maxBytes: number;
  minSessionTimeoutMs: number; maxSessionTimeoutMs: number; initialRebalanceDelayMs: number }>;
export type GroupOptions = Named<now.GroupOptions, { limits: GroupLimits;
  newMemberId: (prefix: string) => string;
  store: (snapshot: GroupSnapshot, done: (errorCode: number, nowMs: number) => void) => void }>;
export type GroupState = Grown<now.GroupState,
  "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable">;
export type JoiningClient = Named<now.JoiningClient, { version: number; clientId: string;
  clientHost: string }>;
export type JoinResponder = Named<now.JoinResponder, (response: Response<"JoinGroup">) => void>;
export type SyncResponder = Named<now.SyncResponder, (response: Response<"SyncGroup">) => void>;
export type CommittedOffset = Named<now.CommittedOffset, { offset: number; leaderEpoch: number;
  metadata: string; incarnation: string; committedAtMs: number }>;
export type GroupProtocol = Named<now.GroupProtocol, { name: string; metadata: Uint8Array }>;
export type GroupSnapshot = Named<now.GroupSnapshot, { generationId: number; protocolType: string;
  protocolName: string | null; leaderId: string | null; members: readonly MemberSnapshot[] }>;
export type MemberSnapshot = Named<now.MemberSnapshot, { memberId: string;
  groupInstanceId: string | null; clientId: string; clientHost: string; sessionTimeoutMs: number;
  rebalanceTimeoutMs: number; protocols: readonly GroupProtocol[]; assignment: Uint8Array }>;
type ModuleValues = Kept<typeof now, {
  API_VERSIONS: readonly ApiVersionRange[]; MAX_REQUEST_ELEMENTS: 100000;
    NO_HEADERS: readonly KafkaHeader[]; RECORD_COST_BYTES: 32;
  ErrorCode: { UNKNOWN_SERVER_ERROR: any; NONE: number; OFFSET_OUT_OF_RANGE: number;
    CORRUPT_MESSAGE: number; UNKNOWN_TOPIC_OR_PARTITION: number; INVALID_FETCH_SIZE: number;
    LEADER_NOT_AVAILABLE: number; NOT_LEADER_OR_FOLLOWER: number; REQUEST_TIMED_OUT: number;
    BROKER_NOT_AVAILABLE: number; REPLICA_NOT_AVAILABLE: number; MESSAGE_TOO_LARGE: number;
    OFFSET_METADATA_TOO_LARGE: number; NETWORK_EXCEPTION: number;
    COORDINATOR_LOAD_IN_PROGRESS: number; COORDINATOR_NOT_AVAILABLE: number;
    NOT_COORDINATOR: number; INVALID_TOPIC_EXCEPTION: number; RECORD_LIST_TOO_LARGE: number;
    NOT_ENOUGH_REPLICAS: number; NOT_ENOUGH_REPLICAS_AFTER_APPEND: number;
    INVALID_REQUIRED_ACKS: number; ILLEGAL_GENERATION: number; INCONSISTENT_GROUP_PROTOCOL: number;
    INVALID_GROUP_ID: number; UNKNOWN_MEMBER_ID: number; INVALID_SESSION_TIMEOUT: number;
    REBALANCE_IN_PROGRESS: number; INVALID_COMMIT_OFFSET_SIZE: number;
    TOPIC_AUTHORIZATION_FAILED: number; GROUP_AUTHORIZATION_FAILED: number;
    CLUSTER_AUTHORIZATION_FAILED: number; INVALID_TIMESTAMP: number;
    UNSUPPORTED_SASL_MECHANISM: number; ILLEGAL_SASL_STATE: number; UNSUPPORTED_VERSION: number;
    TOPIC_ALREADY_EXISTS: number; INVALID_PARTITIONS: number; INVALID_REPLICATION_FACTOR: number;
    INVALID_REPLICA_ASSIGNMENT: number; INVALID_CONFIG: number; NOT_CONTROLLER: number;
    INVALID_REQUEST: number; UNSUPPORTED_FOR_MESSAGE_FORMAT: number; POLICY_VIOLATION: number;
    OUT_OF_ORDER_SEQUENCE_NUMBER: number; DUPLICATE_SEQUENCE_NUMBER: number;
    INVALID_PRODUCER_EPOCH: number; INVALID_TXN_STATE: number; INVALID_PRODUCER_ID_MAPPING: number;
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: number; SECURITY_DISABLED: number;
    OPERATION_NOT_ATTEMPTED: number; KAFKA_STORAGE_ERROR: number;
    SASL_AUTHENTICATION_FAILED: number; UNKNOWN_PRODUCER_ID: number; NON_EMPTY_GROUP: number;
    GROUP_ID_NOT_FOUND: number; FETCH_SESSION_ID_NOT_FOUND: number;
    INVALID_FETCH_SESSION_EPOCH: number; LISTENER_NOT_FOUND: number;
    TOPIC_DELETION_DISABLED: number; FENCED_LEADER_EPOCH: number; UNKNOWN_LEADER_EPOCH: number;
    UNSUPPORTED_COMPRESSION_TYPE: number; OFFSET_NOT_AVAILABLE: number; MEMBER_ID_REQUIRED: number;
    GROUP_MAX_SIZE_REACHED: number; FENCED_INSTANCE_ID: number; GROUP_SUBSCRIBED_TO_TOPIC: number;
    INVALID_RECORD: number; UNSTABLE_OFFSET_COMMIT: number; THROTTLING_QUOTA_EXCEEDED: number;
    PRODUCER_FENCED: number; RESOURCE_NOT_FOUND: number; UNKNOWN_TOPIC_ID: number;
    MISMATCHED_ENDPOINT_TYPE: number; UNSUPPORTED_ENDPOINT_TYPE: number };
  KafkaError: (new (code: number, message: string) => any) & object;
  decodeHeader: (frame: Uint8Array) => RequestHeader;
  decodeRequest: (frame: Uint8Array) => AnyRequest | undefined;
  decodeResponse: <A extends ApiName>(name: A, version: number, frame: Uint8Array) => {
    correlationId: number; body: DecodedResponse<A> };
  encodeRequest: <A extends ApiName>(name: A, version: number, correlationId: number,
    clientId: string, body: PartialRequest<A>) => Uint8Array;
  encodeResponse: <A extends ApiName>(name: A, version: number, correlationId: number,
    body: Response<A>) => Uint8Array[];
  Frames: (new () => any) & object;
  decodeBatches: (bytes: Uint8Array, budget: DecodeBudget) => RecordBatch[];
  decodeFetched: (bytes: Uint8Array) => FetchedRecord[];
  BatchWriter: (new (sizeHintBytes?: number, batchBytes?: number) => any) & object;
  encodeBatch: (content: BatchContent) => Uint8Array;
  ConsumerGroup: (new (options: GroupOptions, snapshot: GroupSnapshot | undefined,
    nowMs: number) => any) & object;
  decodeCommittedOffset: (bytes: Uint8Array) => CommittedOffset;
  decodeGroupSnapshot: (bytes: Uint8Array) => GroupSnapshot;
  encodeCommittedOffset: (committed: CommittedOffset) => Uint8Array;
  encodeGroupSnapshot: (snapshot: GroupSnapshot) => Uint8Array;
}>;
