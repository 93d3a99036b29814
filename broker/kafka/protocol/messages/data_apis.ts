// Field tables of the requests that open a connection, write records and read them. `fields.ts`
// explains the notation. Only fields that exist in the supported versions are listed.

/** Connection, producer and consumer requests. */
export const DATA_APIS = {
  ApiVersions: {
    apiKey: 18,
    versions: [0, 4],
    flexibleFrom: 3,
    request: { clientSoftwareName: "string 3+", clientSoftwareVersion: "string 3+" },
    response: {
      errorCode: "int16",
      apiKeys: [{ apiKey: "int16", minVersion: "int16", maxVersion: "int16" }],
      throttleTimeMs: "int32 1+",
    },
  },
  SaslHandshake: {
    apiKey: 17,
    versions: [0, 1],
    flexibleFrom: null,
    request: { mechanism: "string" },
    response: { errorCode: "int16", mechanisms: "string[]" },
  },
  SaslAuthenticate: {
    apiKey: 36,
    versions: [0, 2],
    flexibleFrom: 2,
    request: { authBytes: "bytes" },
    response: {
      errorCode: "int16",
      errorMessage: "string?",
      authBytes: "bytes",
      sessionLifetimeMs: "int64 1+",
    },
  },
  Metadata: {
    apiKey: 3,
    versions: [0, 12],
    flexibleFrom: 9,
    request: {
      topics: [{ topicId: "uuid 10+", name: "string?10" }, "?1"],
      allowAutoTopicCreation: "bool 4+ =true",
      includeClusterAuthorizedOperations: "bool 8-10",
      includeTopicAuthorizedOperations: "bool 8+",
    },
    response: {
      throttleTimeMs: "int32 3+",
      brokers: [{ nodeId: "int32", host: "string", port: "int32", rack: "string? 1+ =null" }],
      clusterId: "string? 2+ =null",
      controllerId: "int32 1+ =-1",
      topics: [{
        errorCode: "int16",
        name: "string?12",
        topicId: "uuid 10+",
        isInternal: "bool 1+",
        partitions: [{
          errorCode: "int16",
          partitionIndex: "int32",
          leaderId: "int32",
          leaderEpoch: "int32 7+ =-1",
          replicaNodes: "int32[]",
          isrNodes: "int32[]",
          offlineReplicas: "int32[] 5+",
        }],
        topicAuthorizedOperations: "int32 8+ =-2147483648",
      }],
      clusterAuthorizedOperations: "int32 8-10 =-2147483648",
    },
  },
  Produce: {
    apiKey: 0,
    versions: [0, 9],
    flexibleFrom: 9,
    request: {
      transactionalId: "string? 3+ =null",
      acks: "int16",
      timeoutMs: "int32",
      topicData: [{ name: "string", partitionData: [{ index: "int32", records: "bytes?" }] }],
    },
    response: {
      responses: [{
        name: "string",
        partitionResponses: [{
          index: "int32",
          errorCode: "int16",
          baseOffset: "int64",
          logAppendTimeMs: "int64 2+ =-1",
          logStartOffset: "int64 5+ =-1",
          recordErrors: [{ batchIndex: "int32", batchIndexErrorMessage: "string? =null" }, "8+"],
          errorMessage: "string? 8+ =null",
        }],
      }],
      throttleTimeMs: "int32 1+",
    },
  },
  InitProducerId: {
    apiKey: 22,
    versions: [0, 4],
    flexibleFrom: 2,
    request: {
      transactionalId: "string?",
      transactionTimeoutMs: "int32",
      producerId: "int64 3+ =-1",
      producerEpoch: "int16 3+ =-1",
    },
    response: {
      throttleTimeMs: "int32",
      errorCode: "int16",
      producerId: "int64 =-1",
      producerEpoch: "int16",
    },
  },
  Fetch: {
    apiKey: 1,
    versions: [4, 13],
    flexibleFrom: 12,
    request: {
      replicaId: "int32 =-1",
      maxWaitMs: "int32",
      minBytes: "int32",
      maxBytes: "int32 =2147483647",
      isolationLevel: "int8",
      sessionId: "int32 7+",
      sessionEpoch: "int32 7+ =-1",
      topics: [{
        topic: "string 4-12",
        topicId: "uuid 13+",
        partitions: [{
          partition: "int32",
          currentLeaderEpoch: "int32 9+ =-1",
          fetchOffset: "int64",
          lastFetchedEpoch: "int32 12+ =-1",
          logStartOffset: "int64 5+ =-1",
          partitionMaxBytes: "int32",
        }],
      }],
      forgottenTopicsData: [
        { topic: "string 7-12", topicId: "uuid 13+", partitions: "int32[]" },
        "7+",
      ],
      rackId: "string 11+",
    },
    response: {
      throttleTimeMs: "int32",
      errorCode: "int16 7+",
      sessionId: "int32 7+",
      responses: [{
        topic: "string 4-12",
        topicId: "uuid 13+",
        partitions: [{
          partitionIndex: "int32",
          errorCode: "int16",
          highWatermark: "int64",
          lastStableOffset: "int64 =-1",
          logStartOffset: "int64 5+ =-1",
          abortedTransactions: [{ producerId: "int64", firstOffset: "int64" }, "?"],
          preferredReadReplica: "int32 11+ =-1",
          records: "bytes?",
        }],
      }],
    },
  },
  ListOffsets: {
    apiKey: 2,
    versions: [1, 6],
    flexibleFrom: 6,
    request: {
      replicaId: "int32",
      isolationLevel: "int8 2+",
      topics: [{
        name: "string",
        partitions: [{
          partitionIndex: "int32",
          currentLeaderEpoch: "int32 4+ =-1",
          timestamp: "int64",
        }],
      }],
    },
    response: {
      throttleTimeMs: "int32 2+",
      topics: [{
        name: "string",
        partitions: [{
          partitionIndex: "int32",
          errorCode: "int16",
          timestamp: "int64 =-1",
          offset: "int64 =-1",
          leaderEpoch: "int32 4+ =-1",
        }],
      }],
    },
  },
} as const;
