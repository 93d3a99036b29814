/**
 * The Felix broker as a library: everything `deno task broker` is made of, for tests and for
 * programs that embed one.
 *
 * @module
 */
export * from "./auth/grants.ts";
export * from "./catalog/catalog.ts";
/** The name that earlier releases have for it. */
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
