/**
 * An in-memory transport for simulations.
 * @module
 */
export { MemoryNetwork } from "./memory/memory_network.ts";
export type { MemoryHost } from "./memory/memory_connection.ts";
