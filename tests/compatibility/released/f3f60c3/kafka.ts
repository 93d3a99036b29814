// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/kafka";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { GroupDescription, GroupOptions, GroupSnapshot, GroupState, JoinResponder,
  JoiningClient, KafkaHeader, KafkaRecord, SyncResponder } from "../8a08cea/kafka.ts";

export type ApiName = Grown<now.ApiName,
  "AlterConfigs" | "ApiVersions" | "ConsumerGroupHeartbeat" | "CreateTopics" | "DeleteGroups" |
  "DeleteRecords" | "DeleteTopics" | "DescribeCluster" | "DescribeConfigs" | "DescribeGroups" |
  "DescribeLogDirs" | "Fetch" | "FindCoordinator" | "Heartbeat" | "IncrementalAlterConfigs" |
  "InitProducerId" | "JoinGroup" | "LeaveGroup" | "ListGroups" | "ListOffsets" | "Metadata" |
  "OffsetCommit" | "OffsetDelete" | "OffsetFetch" | "Produce" | "SaslAuthenticate" |
  "SaslHandshake" | "SyncGroup">;
export type AcceptsApiName = Kept<ApiName, now.ApiName>;
export type ApiVersionRange = Named<now.ApiVersionRange, { apiKey: number; maxVersion: number;
  minVersion: number; name: ApiName }>;
export type DecodedResponse<A extends ApiName> = Named<now.DecodedResponse<A>,
  Unexported<"Decoded">>;
export type PartialRequest<A extends ApiName> = Named<now.PartialRequest<A>,
  Unexported<"Encodable">>;
export type Request<A extends ApiName> = Named<now.Request<A>, Unexported<"Decoded">>;
export type Response<A extends ApiName> = Named<now.Response<A>, Unexported<"Encodable">>;
export type AnyRequest = Grown<now.AnyRequest, { api: "AlterConfigs"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "ApiVersions";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "ConsumerGroupHeartbeat"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "CreateTopics";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "DeleteGroups"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "DeleteRecords"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "DeleteTopics";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "DescribeCluster"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "DescribeConfigs"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "DescribeGroups";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "DescribeLogDirs"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "Fetch"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "FindCoordinator";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "Heartbeat"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "IncrementalAlterConfigs";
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
  correlationId: number; version: number } | { api: "OffsetDelete"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number } | { api: "OffsetFetch";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "Produce"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "SaslAuthenticate";
  body: Unexported<"Decoded">; clientId: string; correlationId: number;
  version: number } | { api: "SaslHandshake"; body: Unexported<"Decoded">; clientId: string;
  correlationId: number; version: number } | { api: "SyncGroup"; body: Unexported<"Decoded">;
  clientId: string; correlationId: number; version: number }>;
export type Frames = Kept<now.Frames, {
  push: (bytes: Uint8Array<ArrayBufferLike>, maxFrameBytes: number,
  maxProduceBytes?: number) => null | number; queuedBytes: number;
  shift: () => Uint8Array<ArrayBufferLike> | undefined }>;
export type FetchedRecord = Named<now.FetchedRecord, KafkaRecord & { isAppendTime?: true;
  offset: number }>;
export type BatchWriter = Kept<now.BatchWriter, {
  add: (offset: number, timestampMs: number, key: Uint8Array<ArrayBufferLike> | null,
  value: Uint8Array<ArrayBufferLike> | null, headers: ReadonlyArray<KafkaHeader>,
  isAppendTime?: boolean) => void; count: number; finish: () => Uint8Array<ArrayBufferLike>;
  lastOffset: number; sizeBytes: number }>;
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
  state: GroupState; subscriptions: () => Set<string> | null;
  sync: (body: { assignments: Array<{ assignment: Uint8Array<ArrayBufferLike>; memberId: string }>;
  generationId: number; groupId: string; groupInstanceId: null | string; memberId: string;
  protocolName: null | string; protocolType: null | string }, nowMs: number,
  respond: SyncResponder) => void; tick: (nowMs: number) => void }>;
type ModuleValues = Kept<typeof now, {
  API_VERSIONS: ReadonlyArray<ApiVersionRange>;
  decodeRequest: (frame: Uint8Array<ArrayBufferLike>) => AnyRequest | undefined;
  decodeResponse: <A extends ApiName>(name: A, version: number,
    frame: Uint8Array<ArrayBufferLike>) => { body: Unexported<"Decoded">; correlationId: number };
  encodeRequest: <A extends ApiName>(name: A, version: number, correlationId: number,
    clientId: string, body: Computed) => Uint8Array<ArrayBufferLike>;
  encodeResponse: <A extends ApiName>(name: A, version: number, correlationId: number,
    body: Computed) => Array<Uint8Array<ArrayBufferLike>>;
  Frames: new () => now.Frames;
  decodeFetched: (bytes: Uint8Array<ArrayBufferLike>) => Array<FetchedRecord>;
  BatchWriter: new (sizeHintBytes?: number, batchBytes?: number) => now.BatchWriter;
  ConsumerGroup: new (options: GroupOptions, snapshot: GroupSnapshot | undefined,
    nowMs: number) => now.ConsumerGroup;
}>;
