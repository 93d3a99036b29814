/**
 * The Felix broker as a library: all the components of `deno task broker`, for tests and for
 * programs that embed a broker.
 *
 * @module
 */
export * from "./auth/grants.ts";
export * from "./catalog/catalog.ts";
/** Alias kept for compatibility with earlier releases. */
export { ListedCatalog as FileCatalog } from "./catalog/catalog.ts";
export * from "./config/settings.ts";
export * from "./metrics/counters.ts";
export * from "./server/server.ts";
export { startBroker } from "./embedded.ts";
export type {
  BrokerOptions,
  BrokerSettings,
  Catalog,
  Grants,
  InternalSettings,
  KafkaSettings,
  PartialBrokerOptions,
  TokenVerifier,
} from "./embedded.ts";
export type {
  BindAddress,
  LogFields,
  LogFormat,
  Logger as BrokerLog,
  LogLevel,
} from "@felix/service";
