/**
 * In-memory connections: a network for simulations, and a pair within one process.
 * @module
 */
export { localPair } from "./memory/local_pair.ts";
export { MemoryLink } from "./memory/memory_link.ts";
export { MemoryNetwork } from "./memory/memory_network.ts";
export type { MemoryHost } from "./memory/memory_connection.ts";
