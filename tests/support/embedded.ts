// Fixtures for embedding a broker: settings, an allow-all token verifier and a silent log. They use
// only the members that existed before durable storage.

import type { BrokerLog, BrokerSettings, Grants, TokenVerifier } from "@felix/broker";

/** Settings of a broker in memory, on free ports. */
export const SETTINGS: BrokerSettings = {
  quicBind: { hostname: "127.0.0.1", port: 0 },
  quicAlpnBind: null,
  quicEngine: "native",
  tlsCert: null,
  tlsKey: null,
  tlsRequireCert: false,
  tlsCertExport: null,
  tlsRequireAlpn: false,
  metricsBind: { hostname: "127.0.0.1", port: 0 },
  controlplaneUrl: null,
  controlplaneCa: null,
  jwksFile: null,
  jwksUrl: null,
  jwksStaleMaxSeconds: 86400,
  catalogFile: null,
  clientAdvertiseAddr: null,
  regionId: "local",
  pubWorkersPerConn: 4,
  pubQueueDepth: 512,
  publishInflightBytes: 67108864,
  publishConnInflightBytes: 16777216,
  publishWindow: 256,
  pubIngressWait: false,
  publishQueueWaitMs: 2000,
  ackOnCommit: true,
  ackWaitTimeoutMs: 2000,
  maxFrameBytes: 16777216,
  preauthMaxFrameBytes: 65536,
  preauthMaxStreamsPerConn: 16,
  authTimeoutMs: 10000,
  maxClientConnections: 8192,
  maxConnectionsPerIp: 512,
  maxSubscriptionsPerConn: 4096,
  tenantMetricsMax: 100,
  eventBatchMaxEvents: 64,
  eventBatchMaxBytes: 65536,
  eventBatchMaxDelayUs: 250,
  subscriberQueueCapacity: 512,
  subscriberQueueCapacityMax: 4096,
  subscriberQueueBytes: 16777216,
  subQueuePolicy: "drop_new",
  subFlushMaxItems: 16,
  subMaxBytesPerWrite: 65536,
  streamRingRecords: 1024,
  streamRingBytes: 8388608,
  cacheMemoryBytes: 268435456,
  pubConnRecvWindow: 16777216,
  pubStreamRecvWindow: 16777216,
  keepaliveMs: 2000,
  maxIdleTimeoutMs: 6000,
  shutdownDrainTimeoutMs: 25000,
  shutdownPredrainMs: 0,
  log: "info",
  logFormat: null,
  devFile: null,
  devInfo: null,
  stopWithStdin: false,
};

const ALL: Grants = {
  tenant: "t1",
  subject: "somebody",
  expiresAtSeconds: 2 ** 40,
  allows: () => true,
};
/** Grants every permission to any token. */
export const TOKENS: TokenVerifier = { verify: () => Promise.resolve(ALL) };

const nothing = () => {};
/** Discards all messages. */
export const LOG: BrokerLog = {
  trace: nothing,
  debug: nothing,
  info: nothing,
  warn: nothing,
  error: nothing,
  child: () => LOG,
  enabled: () => false,
};
