// Field tables of the requests that members of a consumer group send. `fields.ts` explains the
// notation. Only fields that exist in the supported versions are listed.

/** Membership and committed offsets. */
export const GROUP_APIS = {
  FindCoordinator: {
    apiKey: 10,
    versions: [0, 4],
    flexibleFrom: 3,
    request: { key: "string 0-3", keyType: "int8 1+", coordinatorKeys: "string[] 4+" },
    response: {
      throttleTimeMs: "int32 1+",
      errorCode: "int16 0-3",
      errorMessage: "string? 1-3",
      nodeId: "int32 0-3",
      host: "string 0-3",
      port: "int32 0-3",
      coordinators: [{
        key: "string",
        nodeId: "int32",
        host: "string",
        port: "int32",
        errorCode: "int16",
        errorMessage: "string?",
      }, "4+"],
    },
  },
  JoinGroup: {
    apiKey: 11,
    versions: [0, 9],
    flexibleFrom: 6,
    request: {
      groupId: "string",
      sessionTimeoutMs: "int32",
      rebalanceTimeoutMs: "int32 1+ =-1",
      memberId: "string",
      groupInstanceId: "string? 5+ =null",
      protocolType: "string",
      protocols: [{ name: "string", metadata: "bytes" }],
      reason: "string? 8+ =null",
    },
    response: {
      throttleTimeMs: "int32 2+",
      errorCode: "int16",
      generationId: "int32 =-1",
      protocolType: "string? 7+ =null",
      protocolName: "string?7",
      leader: "string",
      skipAssignment: "bool 9+",
      memberId: "string",
      members: [{ memberId: "string", groupInstanceId: "string? 5+ =null", metadata: "bytes" }],
    },
  },
  SyncGroup: {
    apiKey: 14,
    versions: [0, 5],
    flexibleFrom: 4,
    request: {
      groupId: "string",
      generationId: "int32",
      memberId: "string",
      groupInstanceId: "string? 3+ =null",
      protocolType: "string? 5+ =null",
      protocolName: "string? 5+ =null",
      assignments: [{ memberId: "string", assignment: "bytes" }],
    },
    response: {
      throttleTimeMs: "int32 1+",
      errorCode: "int16",
      protocolType: "string? 5+ =null",
      protocolName: "string? 5+ =null",
      assignment: "bytes",
    },
  },
  Heartbeat: {
    apiKey: 12,
    versions: [0, 4],
    flexibleFrom: 4,
    request: {
      groupId: "string",
      generationId: "int32",
      memberId: "string",
      groupInstanceId: "string? 3+ =null",
    },
    response: { throttleTimeMs: "int32 1+", errorCode: "int16" },
  },
  LeaveGroup: {
    apiKey: 13,
    versions: [0, 5],
    flexibleFrom: 4,
    request: {
      groupId: "string",
      memberId: "string 0-2",
      members: [{
        memberId: "string",
        groupInstanceId: "string? =null",
        reason: "string? 5+ =null",
      }, "3+"],
    },
    response: {
      throttleTimeMs: "int32 1+",
      errorCode: "int16",
      members: [{ memberId: "string", groupInstanceId: "string?", errorCode: "int16" }, "3+"],
    },
  },
  OffsetCommit: {
    apiKey: 8,
    versions: [2, 8],
    flexibleFrom: 8,
    request: {
      groupId: "string",
      generationIdOrMemberEpoch: "int32 =-1",
      memberId: "string",
      groupInstanceId: "string? 7+ =null",
      retentionTimeMs: "int64 2-4 =-1",
      topics: [{
        name: "string",
        partitions: [{
          partitionIndex: "int32",
          committedOffset: "int64",
          committedLeaderEpoch: "int32 6+ =-1",
          committedMetadata: "string?",
        }],
      }],
    },
    response: {
      throttleTimeMs: "int32 3+",
      topics: [{ name: "string", partitions: [{ partitionIndex: "int32", errorCode: "int16" }] }],
    },
  },
  OffsetFetch: {
    apiKey: 9,
    versions: [1, 8],
    flexibleFrom: 6,
    request: {
      groupId: "string 0-7",
      topics: [{ name: "string", partitionIndexes: "int32[]" }, "?2 0-7"],
      groups: [{
        groupId: "string",
        topics: [{ name: "string", partitionIndexes: "int32[]" }, "?"],
      }, "8+"],
      requireStable: "bool 7+",
    },
    response: {
      throttleTimeMs: "int32 3+",
      topics: [{
        name: "string",
        partitions: [{
          partitionIndex: "int32",
          committedOffset: "int64",
          committedLeaderEpoch: "int32 5+ =-1",
          metadata: "string?",
          errorCode: "int16",
        }],
      }, "0-7"],
      errorCode: "int16 2-7",
      groups: [{
        groupId: "string",
        topics: [{
          name: "string",
          partitions: [{
            partitionIndex: "int32",
            committedOffset: "int64",
            committedLeaderEpoch: "int32 =-1",
            metadata: "string?",
            errorCode: "int16",
          }],
        }],
        errorCode: "int16",
      }, "8+"],
    },
  },
  // Advertised only so that it can be refused: otherwise librdkafka retries silently forever.
  ConsumerGroupHeartbeat: {
    apiKey: 68,
    versions: [0, 1],
    flexibleFrom: 0,
    request: {
      groupId: "string",
      memberId: "string",
      memberEpoch: "int32",
      instanceId: "string? =null",
      rackId: "string? =null",
      rebalanceTimeoutMs: "int32 =-1",
      subscribedTopicNames: "string[]?",
      subscribedTopicRegex: "string? 1+ =null",
      serverAssignor: "string? =null",
      topicPartitions: [{ topicId: "uuid", partitions: "int32[]" }, "?"],
    },
    response: {
      throttleTimeMs: "int32",
      errorCode: "int16",
      errorMessage: "string? =null",
      memberId: "string? =null",
      memberEpoch: "int32",
      heartbeatIntervalMs: "int32",
      // In the protocol this is a nullable structure. It is always null here, which is the byte -1.
      assignment: "int8 =-1",
    },
  },
} as const;
