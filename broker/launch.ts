// What the `felix` command needs to prepare and start a broker. It loads nothing of the broker.

export type { ClusterFile, ClusterMachine, Ports } from "./machine/cluster_file.ts";
export { BROKER_V8_FLAGS } from "./process/v8_flags.ts";
