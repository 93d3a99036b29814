// The format of `cluster.json`, which `felix cluster` writes and `felix server` reads
// (spec/operations.md §16).

export interface Ports {
  readonly client: number;
  readonly peer: number;
  readonly api: number;
  readonly raft: number;
  readonly brokerMetrics: number;
  readonly controlPlaneMetrics: number;
  /** Port of the first worker's Kafka listener; absent if Kafka is disabled. */
  readonly kafka?: number;
}

/** A machine; its broker and its directory are called `node-ID`. */
export interface ClusterMachine {
  readonly id: number;
  readonly host: string;
  /** The machine's failure domain; replicas are spread over zones. */
  readonly zone?: string;
  /** Number of broker processes on the machine; one if absent. */
  readonly workers?: number | "auto";
}

/** `cluster.json`; in a machine's directory it also has that machine's `id`. */
export interface ClusterFile {
  readonly clusterId: string;
  readonly tenant: string;
  readonly ports: Ports;
  /** The transport between brokers; absent: the default of the broker. */
  readonly peerTransport?: "quic" | "tcp";
  /** The brokers' `FELIX_DURABLE_FSYNC_MODE`; absent: their default. */
  readonly fsyncMode?: "on_commit" | "shared";
  readonly machines: readonly ClusterMachine[];
}

/** What a server reads of the `cluster.json` in its machine's directory. */
export interface MachineFile extends Omit<ClusterFile, "tenant"> {
  readonly id: number;
}
