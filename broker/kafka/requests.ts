// The handler of each request that needs an authenticated caller.

import { API_VERSIONS, ErrorCode } from "@felix/kafka";
import type { ApiName, Response } from "@felix/kafka";
import { alterConfigs, incrementalAlterConfigs } from "./alter_configs.ts";
import type { Handler } from "./call.ts";
import { describeConfigs } from "./configs.ts";
import { fetch } from "./fetch.ts";
import { deleteGroups, describeGroups, listGroups } from "./groups/admin_requests.ts";
import { findCoordinator, heartbeat, joinGroup } from "./groups/member_requests.ts";
import { leaveGroup, syncGroup } from "./groups/member_requests.ts";
import { offsetCommit, offsetDelete, offsetFetch } from "./groups/offset_requests.ts";
import { listOffsets } from "./list_offsets.ts";
import { deleteRecords, describeLogDirs } from "./log_requests.ts";
import { describeCluster, metadata } from "./metadata.ts";
import { initProducerId, produce } from "./produce.ts";
import { createTopics, deleteTopics } from "./topic_requests.ts";

type Authenticated = Exclude<ApiName, "ApiVersions" | "SaslHandshake" | "SaslAuthenticate">;

export const HANDLERS: { readonly [Api in Authenticated]: Handler<Api> } = {
  Produce: produce,
  InitProducerId: initProducerId,
  Fetch: fetch,
  ListOffsets: listOffsets,
  Metadata: metadata,
  DescribeCluster: describeCluster,
  CreateTopics: createTopics,
  DeleteTopics: deleteTopics,
  DeleteRecords: deleteRecords,
  DescribeLogDirs: describeLogDirs,
  DescribeConfigs: describeConfigs,
  AlterConfigs: alterConfigs,
  IncrementalAlterConfigs: incrementalAlterConfigs,
  FindCoordinator: findCoordinator,
  JoinGroup: joinGroup,
  SyncGroup: syncGroup,
  Heartbeat: heartbeat,
  LeaveGroup: leaveGroup,
  ConsumerGroupHeartbeat: () => ({
    errorCode: ErrorCode.UNSUPPORTED_VERSION,
    errorMessage: "the consumer protocol of KIP-848 is not supported: set group.protocol=classic",
  }),
  OffsetCommit: offsetCommit,
  OffsetFetch: offsetFetch,
  OffsetDelete: offsetDelete,
  ListGroups: listGroups,
  DescribeGroups: describeGroups,
  DeleteGroups: deleteGroups,
};

export const API_VERSIONS_KEY = 18;

export function apiVersions(errorCode: number): Response<"ApiVersions"> {
  return { errorCode, apiKeys: API_VERSIONS };
}
