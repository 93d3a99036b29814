// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/kafka";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type KafkaError = Kept<now.KafkaError, { code: number; name: "KafkaError" }>;
export type ApiName = Grown<now.ApiName,
  "ApiVersions" | "ConsumerGroupHeartbeat" | "CreateTopics" | "DeleteGroups" | "DeleteTopics" |
  "DescribeCluster" | "DescribeConfigs" | "DescribeGroups" | "Fetch" | "FindCoordinator" |
  "Heartbeat" | "InitProducerId" | "JoinGroup" | "LeaveGroup" | "ListGroups" | "ListOffsets" |
  "Metadata" | "OffsetCommit" | "OffsetFetch" | "Produce" | "SaslAuthenticate" | "SaslHandshake" |
  "SyncGroup">;
export type AcceptsApiName = Kept<ApiName, now.ApiName>;
export type ApiVersionRange = Named<now.ApiVersionRange, { apiKey: number; maxVersion: number;
  minVersion: number; name: ApiName }>;
export type DecodedResponse<A extends ApiName> = Named<now.DecodedResponse<A>,
  Unexported<"Decoded">>;
export type PartialRequest<A extends ApiName> = Named<now.PartialRequest<A>,
  Unexported<"Encodable">>;
export type Request<A extends ApiName> = Named<now.Request<A>, Unexported<"Decoded">>;
export type Response<A extends ApiName> = Named<now.Response<A>, Unexported<"Encodable">>;
export type AnyRequest = Grown<now.AnyRequest, { api: "ApiVersions"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "ConsumerGroupHeartbeat";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "CreateTopics"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "DeleteGroups"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "DeleteTopics";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "DescribeCluster"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "DescribeConfigs"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "DescribeGroups";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "Fetch"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "FindCoordinator"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "Heartbeat";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "InitProducerId"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "JoinGroup"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "LeaveGroup";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "ListGroups"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "ListOffsets"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "Metadata";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "OffsetCommit"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "OffsetFetch"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "Produce";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "SaslAuthenticate"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "SaslHandshake"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "SyncGroup";
  body: Unexported<"Decoded">; clientId: string; correlationId: number; version: number }>;
export type RequestHeader = Named<now.RequestHeader, { apiKey: number; apiVersion: number;
  correlationId: number }>;
export type Frames = Kept<now.Frames, {
  push: (bytes: Uint8Array<ArrayBufferLike>, maxFrameBytes: number) => null | number;
  queuedBytes: number; shift: () => Uint8Array<ArrayBufferLike> | undefined }>;
export type KafkaHeader = Named<now.KafkaHeader, { name: Uint8Array<ArrayBufferLike>;
  value: Uint8Array<ArrayBufferLike> | null }>;
export type AcceptsKafkaHeader = Kept<KafkaHeader, now.KafkaHeader>;
export type KafkaRecord = Named<now.KafkaRecord, { headers: ReadonlyArray<KafkaHeader>;
  key: Uint8Array<ArrayBufferLike> | null; timestampMs: number;
  value: Uint8Array<ArrayBufferLike> | null }>;
export type AcceptsKafkaRecord = Kept<KafkaRecord, now.KafkaRecord>;
export type RecordBatch = Named<now.RecordBatch, { baseSequence: number; control: boolean;
  producerEpoch: number; producerId: number; records: Array<KafkaRecord>; transactional: boolean }>;
export type FetchedRecord = Named<now.FetchedRecord, KafkaRecord & { offset: number }>;
export type BatchContent = Named<now.BatchContent, { baseOffset?: number; baseSequence?: number;
  producerEpoch?: number; producerId?: number; records: ReadonlyArray<KafkaRecord> }>;
export type AcceptsBatchContent = Kept<BatchContent, now.BatchContent>;
export type BatchWriter = Kept<now.BatchWriter, {
  add: (offset: number, timestampMs: number, key: Uint8Array<ArrayBufferLike> | null,
  value: Uint8Array<ArrayBufferLike> | null, headers: ReadonlyArray<KafkaHeader>) => void;
  count: number; finish: () => Uint8Array<ArrayBufferLike>; lastOffset: number;
  sizeBytes: number }>;
export type DecodeBudget = Named<now.DecodeBudget, { remainingBytes: number }>;
export type AcceptsDecodeBudget = Kept<DecodeBudget, now.DecodeBudget>;
export type ConsumerGroup = Kept<now.ConsumerGroup, {
  checkCommit: (generationId: number, memberId: string, groupInstanceId: null | string,
  nowMs: number) => number; close: (errorCode: number) => void; describe: () => GroupDescription;
  heartbeat: (body: { generationId: number; groupId: string; groupInstanceId: null | string;
  memberId: string }, nowMs: number) => number; join: (body: { groupId: string;
  groupInstanceId: null | string; memberId: string; protocolType: string;
  protocols: Array<{ metadata: Uint8Array<ArrayBufferLike>; name: string }>; reason: null | string;
  rebalanceTimeoutMs: number; sessionTimeoutMs: number }, client: JoiningClient, nowMs: number,
  respond: JoinResponder) => void; leave: (body: { groupId: string; memberId: string;
  members: Array<{ groupInstanceId: null | string; memberId: string;
  reason: null | string }> }, version: number, nowMs: number) => Unexported<"Encodable">;
  memberCount: number; nextDeadlineMs: number; protocolType: string; sizeBytes: number;
  state: GroupState; sync: (body: { assignments: Array<{ assignment: Uint8Array<ArrayBufferLike>;
  memberId: string }>; generationId: number; groupId: string; groupInstanceId: null | string;
  memberId: string; protocolName: null | string;
  protocolType: null | string }, nowMs: number, respond: SyncResponder) => void;
  tick: (nowMs: number) => void }>;
export type GroupDescription = Named<now.GroupDescription, {
  authorizedOperations?: number | undefined; errorCode?: number | undefined;
  groupState?: string | undefined; members?: ReadonlyArray<Unexported<"Encodable">> | undefined;
  protocolData?: string | undefined; protocolType?: string | undefined }>;
export type GroupLimits = Named<now.GroupLimits, { initialRebalanceDelayMs: number;
  maxBytes: number; maxMembers: number; maxSessionTimeoutMs: number; minSessionTimeoutMs: number }>;
export type AcceptsGroupLimits = Kept<GroupLimits, now.GroupLimits>;
export type GroupOptions = Named<now.GroupOptions, { limits: GroupLimits;
  newMemberId: (prefix: string) => string;
  store: (snapshot: GroupSnapshot, done: (errorCode: number, nowMs: number) => void) => void }>;
export type AcceptsGroupOptions = Kept<GroupOptions, now.GroupOptions>;
export type GroupState = Grown<now.GroupState,
  "CompletingRebalance" | "Empty" | "PreparingRebalance" | "Stable">;
export type JoiningClient = Named<now.JoiningClient, { clientHost: string; clientId: string;
  version: number }>;
export type AcceptsJoiningClient = Kept<JoiningClient, now.JoiningClient>;
export type JoinResponder = Named<now.JoinResponder, (response: Unexported<"Encodable">) => void>;
export type AcceptsJoinResponder = Kept<JoinResponder, now.JoinResponder>;
export type SyncResponder = Named<now.SyncResponder, (response: Unexported<"Encodable">) => void>;
export type AcceptsSyncResponder = Kept<SyncResponder, now.SyncResponder>;
export type CommittedOffset = Named<now.CommittedOffset, { committedAtMs: number;
  incarnation: string; leaderEpoch: number; metadata: string; offset: number }>;
export type AcceptsCommittedOffset = Kept<CommittedOffset, now.CommittedOffset>;
export type GroupProtocol = Named<now.GroupProtocol, { metadata: Uint8Array<ArrayBufferLike>;
  name: string }>;
export type AcceptsGroupProtocol = Kept<GroupProtocol, now.GroupProtocol>;
export type GroupSnapshot = Named<now.GroupSnapshot, { generationId: number;
  leaderId: null | string; members: ReadonlyArray<MemberSnapshot>; protocolName: null | string;
  protocolType: string }>;
export type AcceptsGroupSnapshot = Kept<GroupSnapshot, now.GroupSnapshot>;
export type MemberSnapshot = Named<now.MemberSnapshot, { assignment: Uint8Array<ArrayBufferLike>;
  clientHost: string; clientId: string; groupInstanceId: null | string; memberId: string;
  protocols: ReadonlyArray<GroupProtocol>; rebalanceTimeoutMs: number; sessionTimeoutMs: number }>;
export type AcceptsMemberSnapshot = Kept<MemberSnapshot, now.MemberSnapshot>;
type ModuleValues = Kept<typeof now, {
  API_VERSIONS: ReadonlyArray<ApiVersionRange>; MAX_REQUEST_ELEMENTS: 100000;
    NO_HEADERS: ReadonlyArray<KafkaHeader>; RECORD_COST_BYTES: 32;
  ErrorCode: { BROKER_NOT_AVAILABLE: 8; CLUSTER_AUTHORIZATION_FAILED: 31;
    COORDINATOR_LOAD_IN_PROGRESS: 14; COORDINATOR_NOT_AVAILABLE: 15; CORRUPT_MESSAGE: 2;
    DUPLICATE_SEQUENCE_NUMBER: 46; FENCED_INSTANCE_ID: 82; FENCED_LEADER_EPOCH: 74;
    FETCH_SESSION_ID_NOT_FOUND: 70; GROUP_AUTHORIZATION_FAILED: 30; GROUP_ID_NOT_FOUND: 69;
    GROUP_MAX_SIZE_REACHED: 81; GROUP_SUBSCRIBED_TO_TOPIC: 86; ILLEGAL_GENERATION: 22;
    ILLEGAL_SASL_STATE: 34; INCONSISTENT_GROUP_PROTOCOL: 23; INVALID_COMMIT_OFFSET_SIZE: 28;
    INVALID_CONFIG: 40; INVALID_FETCH_SESSION_EPOCH: 71; INVALID_FETCH_SIZE: 4;
    INVALID_GROUP_ID: 24; INVALID_PARTITIONS: 37; INVALID_PRODUCER_EPOCH: 47;
    INVALID_PRODUCER_ID_MAPPING: 49; INVALID_RECORD: 87; INVALID_REPLICATION_FACTOR: 38;
    INVALID_REPLICA_ASSIGNMENT: 39; INVALID_REQUEST: 42; INVALID_REQUIRED_ACKS: 21;
    INVALID_SESSION_TIMEOUT: 26; INVALID_TIMESTAMP: 32; INVALID_TOPIC_EXCEPTION: 17;
    INVALID_TXN_STATE: 48; KAFKA_STORAGE_ERROR: 56; LEADER_NOT_AVAILABLE: 5;
    LISTENER_NOT_FOUND: 72; MEMBER_ID_REQUIRED: 79; MESSAGE_TOO_LARGE: 10;
    MISMATCHED_ENDPOINT_TYPE: 114; NETWORK_EXCEPTION: 13; NONE: 0; NON_EMPTY_GROUP: 68;
    NOT_CONTROLLER: 41; NOT_COORDINATOR: 16; NOT_ENOUGH_REPLICAS: 19;
    NOT_ENOUGH_REPLICAS_AFTER_APPEND: 20; NOT_LEADER_OR_FOLLOWER: 6; OFFSET_METADATA_TOO_LARGE: 12;
    OFFSET_NOT_AVAILABLE: 78; OFFSET_OUT_OF_RANGE: 1; OPERATION_NOT_ATTEMPTED: 55;
    OUT_OF_ORDER_SEQUENCE_NUMBER: 45; POLICY_VIOLATION: 44; PRODUCER_FENCED: 90;
    REBALANCE_IN_PROGRESS: 27; RECORD_LIST_TOO_LARGE: 18; REPLICA_NOT_AVAILABLE: 9;
    REQUEST_TIMED_OUT: 7; RESOURCE_NOT_FOUND: 91; SASL_AUTHENTICATION_FAILED: 58;
    SECURITY_DISABLED: 54; THROTTLING_QUOTA_EXCEEDED: 89; TOPIC_ALREADY_EXISTS: 36;
    TOPIC_AUTHORIZATION_FAILED: 29; TOPIC_DELETION_DISABLED: 73;
    TRANSACTIONAL_ID_AUTHORIZATION_FAILED: 53; UNKNOWN_LEADER_EPOCH: 75; UNKNOWN_MEMBER_ID: 25;
    UNKNOWN_PRODUCER_ID: 59; UNKNOWN_SERVER_ERROR: -1; UNKNOWN_TOPIC_ID: 100;
    UNKNOWN_TOPIC_OR_PARTITION: 3; UNSTABLE_OFFSET_COMMIT: 88; UNSUPPORTED_COMPRESSION_TYPE: 76;
    UNSUPPORTED_ENDPOINT_TYPE: 115; UNSUPPORTED_FOR_MESSAGE_FORMAT: 43;
    UNSUPPORTED_SASL_MECHANISM: 33; UNSUPPORTED_VERSION: 35 };
  KafkaError: new (code: number, message: string) => now.KafkaError;
  decodeHeader: (frame: Uint8Array<ArrayBufferLike>) => RequestHeader;
  decodeRequest: (frame: Uint8Array<ArrayBufferLike>) => AnyRequest | undefined;
  decodeResponse: <A extends ApiName>(name: A, version: number,
    frame: Uint8Array<ArrayBufferLike>) => { body: Unexported<"Decoded">; correlationId: number };
  encodeRequest: <A extends ApiName>(name: A, version: number, correlationId: number,
    clientId: string, body: Computed) => Uint8Array<ArrayBufferLike>;
  encodeResponse: <A extends ApiName>(name: A, version: number, correlationId: number,
    body: Computed) => Array<Uint8Array<ArrayBufferLike>>;
  Frames: new () => now.Frames;
  decodeBatches: (bytes: Uint8Array<ArrayBufferLike>, budget: DecodeBudget) => Array<RecordBatch>;
  decodeFetched: (bytes: Uint8Array<ArrayBufferLike>) => Array<FetchedRecord>;
  BatchWriter: new (sizeHintBytes?: number, batchBytes?: number) => now.BatchWriter;
  encodeBatch: (content: BatchContent) => Uint8Array<ArrayBufferLike>;
  ConsumerGroup: new (options: GroupOptions, snapshot: GroupSnapshot | undefined,
    nowMs: number) => now.ConsumerGroup;
  decodeCommittedOffset: (bytes: Uint8Array<ArrayBufferLike>) => CommittedOffset;
  decodeGroupSnapshot: (bytes: Uint8Array<ArrayBufferLike>) => GroupSnapshot;
  encodeCommittedOffset: (committed: CommittedOffset) => Uint8Array<ArrayBufferLike>;
  encodeGroupSnapshot: (snapshot: GroupSnapshot) => Uint8Array<ArrayBufferLike>;
}>;
