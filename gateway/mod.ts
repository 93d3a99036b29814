/**
 * The HTTP API of a broker (spec/http.md). It is a client of the cluster, with each caller's token.
 * @module
 */
export { Gateway } from "./gateway.ts";
export type { GatewayCounters, GatewayOptions } from "./options.ts";
export { openApiDocument } from "./openapi.ts";
