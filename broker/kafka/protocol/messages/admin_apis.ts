// Field tables of the requests that administration tools send. `fields.ts` explains the notation.
// Only fields that exist in the supported versions are listed.

const RESOURCE = { resourceType: "int8", resourceName: "string" } as const;
const ALTERED = {
  throttleTimeMs: "int32",
  responses: [{ errorCode: "int16", errorMessage: "string? =null", ...RESOURCE }],
} as const;

/** Administration of topics, the cluster and groups. */
export const ADMIN_APIS = {
  CreateTopics: {
    apiKey: 19,
    versions: [2, 7],
    flexibleFrom: 5,
    request: {
      topics: [{
        name: "string",
        numPartitions: "int32",
        replicationFactor: "int16",
        assignments: [{ partitionIndex: "int32", brokerIds: "int32[]" }],
        configs: [{ name: "string", value: "string?" }],
      }],
      timeoutMs: "int32 =60000",
      validateOnly: "bool",
    },
    response: {
      throttleTimeMs: "int32",
      topics: [{
        name: "string",
        topicId: "uuid 7+",
        errorCode: "int16",
        errorMessage: "string?",
        numPartitions: "int32 5+ =-1",
        replicationFactor: "int16 5+ =-1",
        configs: [{
          name: "string",
          value: "string?",
          readOnly: "bool",
          configSource: "int8 =-1",
          isSensitive: "bool",
        }, "? 5+"],
      }],
    },
  },
  DeleteTopics: {
    apiKey: 20,
    versions: [1, 6],
    flexibleFrom: 4,
    request: {
      topics: [{ name: "string? =null", topicId: "uuid" }, "6+"],
      topicNames: "string[] 0-5",
      timeoutMs: "int32",
    },
    response: {
      throttleTimeMs: "int32",
      responses: [{
        name: "string?6",
        topicId: "uuid 6+",
        errorCode: "int16",
        errorMessage: "string? 5+ =null",
      }],
    },
  },
  DeleteRecords: {
    apiKey: 21,
    versions: [0, 2],
    flexibleFrom: 2,
    request: {
      topics: [{ name: "string", partitions: [{ partitionIndex: "int32", offset: "int64" }] }],
      timeoutMs: "int32",
    },
    response: {
      throttleTimeMs: "int32",
      topics: [{
        name: "string",
        partitions: [{ partitionIndex: "int32", lowWatermark: "int64", errorCode: "int16" }],
      }],
    },
  },
  DescribeLogDirs: {
    apiKey: 35,
    versions: [1, 4],
    flexibleFrom: 2,
    request: { topics: [{ topic: "string", partitions: "int32[]" }, "?"] },
    response: {
      throttleTimeMs: "int32",
      errorCode: "int16 3+",
      results: [{
        errorCode: "int16",
        logDir: "string",
        topics: [{
          name: "string",
          partitions: [{
            partitionIndex: "int32",
            partitionSize: "int64",
            offsetLag: "int64",
            isFutureKey: "bool",
          }],
        }],
        totalBytes: "int64 4+ =-1",
        usableBytes: "int64 4+ =-1",
      }],
    },
  },
  DescribeConfigs: {
    apiKey: 32,
    versions: [1, 4],
    flexibleFrom: 4,
    request: {
      resources: [{ ...RESOURCE, configurationKeys: "string[]?" }],
      includeSynonyms: "bool",
      includeDocumentation: "bool 3+",
    },
    response: {
      throttleTimeMs: "int32",
      results: [{
        errorCode: "int16",
        errorMessage: "string?",
        resourceType: "int8",
        resourceName: "string",
        configs: [{
          name: "string",
          value: "string?",
          readOnly: "bool",
          configSource: "int8 =-1",
          isSensitive: "bool",
          synonyms: [{ name: "string", value: "string?", source: "int8" }],
          configType: "int8 3+",
          documentation: "string? 3+",
        }],
      }],
    },
  },
  AlterConfigs: {
    apiKey: 33,
    versions: [0, 2],
    flexibleFrom: 2,
    request: {
      resources: [{ ...RESOURCE, configs: [{ name: "string", value: "string?" }] }],
      validateOnly: "bool",
    },
    response: ALTERED,
  },
  IncrementalAlterConfigs: {
    apiKey: 44,
    versions: [0, 1],
    flexibleFrom: 1,
    request: {
      resources: [{
        ...RESOURCE,
        configs: [{ name: "string", configOperation: "int8", value: "string?" }],
      }],
      validateOnly: "bool",
    },
    response: ALTERED,
  },
  DescribeCluster: {
    apiKey: 60,
    versions: [0, 1],
    flexibleFrom: 0,
    request: { includeClusterAuthorizedOperations: "bool", endpointType: "int8 1+ =1" },
    response: {
      throttleTimeMs: "int32",
      errorCode: "int16",
      errorMessage: "string? =null",
      endpointType: "int8 1+ =1",
      clusterId: "string",
      controllerId: "int32 =-1",
      brokers: [{ brokerId: "int32", host: "string", port: "int32", rack: "string? =null" }],
      clusterAuthorizedOperations: "int32 =-2147483648",
    },
  },
  ListGroups: {
    apiKey: 16,
    versions: [0, 4],
    flexibleFrom: 3,
    request: { statesFilter: "string[] 4+" },
    response: {
      throttleTimeMs: "int32 1+",
      errorCode: "int16",
      groups: [{ groupId: "string", protocolType: "string", groupState: "string 4+" }],
    },
  },
  DescribeGroups: {
    apiKey: 15,
    versions: [0, 5],
    flexibleFrom: 5,
    request: { groups: "string[]", includeAuthorizedOperations: "bool 3+" },
    response: {
      throttleTimeMs: "int32 1+",
      groups: [{
        errorCode: "int16",
        groupId: "string",
        groupState: "string",
        protocolType: "string",
        protocolData: "string",
        members: [{
          memberId: "string",
          groupInstanceId: "string? 4+ =null",
          clientId: "string",
          clientHost: "string",
          memberMetadata: "bytes",
          memberAssignment: "bytes",
        }],
        authorizedOperations: "int32 3+ =-2147483648",
      }],
    },
  },
  DeleteGroups: {
    apiKey: 42,
    versions: [0, 2],
    flexibleFrom: 2,
    request: { groupsNames: "string[]" },
    response: { throttleTimeMs: "int32", results: [{ groupId: "string", errorCode: "int16" }] },
  },
  OffsetDelete: {
    apiKey: 47,
    versions: [0, 0],
    flexibleFrom: null,
    request: {
      groupId: "string",
      topics: [{ name: "string", partitions: [{ partitionIndex: "int32" }] }],
    },
    response: {
      errorCode: "int16",
      throttleTimeMs: "int32",
      topics: [{ name: "string", partitions: [{ partitionIndex: "int32", errorCode: "int16" }] }],
    },
  },
} as const;
