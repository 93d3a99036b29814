// The repairs that need the control plane's code, which the client package may not import. The
// program `felix` passes them in (spec/operations.md §16.2, §16.3).

/** The machine to recover. */
export interface RecoveryRequest {
  /** Holds `metadata/` and `broker/`. */
  readonly dataDirectory: string;
  /** The cluster that the machine's directory names. */
  readonly clusterId: string;
  /** Its control-plane member. */
  readonly member: { readonly id: number; readonly address: string };
  /** Ids of all machines that its directory lists. */
  readonly machines: readonly number[];
  /** Its broker's credential. */
  readonly credential: { readonly tenant: string; readonly secret: string };
  /** Other brokers that still have their data. */
  readonly keep: readonly string[];
  /** Stores the cluster's new id in the machine's directory; absent: nothing is changed. */
  readonly commit?: (clusterId: string) => Promise<void>;
}

/** The effects of a recovery. */
export interface Recovery {
  /** The brokers that are no longer part of the cluster. */
  readonly removedBrokers: readonly string[];
  /** Each durable shard, with the best replica that is left and its last reported end. */
  readonly shards: readonly {
    readonly shard: string;
    readonly kind: "stream" | "cache";
    readonly state: "leader" | "follower" | "partial" | "unavailable";
    readonly knownOffset?: number;
  }[];
  /** Time of the newest change that the metadata has, in milliseconds since 1970. */
  readonly lastWriteMs: number;
  /** Where the old metadata is afterwards. */
  readonly oldMetadata: string;
}

/** Repairs with the files of a server. */
export interface ServerRepairs {
  /** Makes a stopped machine a cluster of its own. */
  recoverDirectory(request: RecoveryRequest): Promise<Recovery>;
  /** Has the leader among `addresses` store an administrator's credential. */
  createAdministrator(request: {
    readonly clusterId: string;
    readonly token: string;
    readonly tls: { readonly cert: string; readonly key: string; readonly ca: string };
    readonly addresses: readonly string[];
    readonly tenant: string;
    readonly name: string;
    readonly secret: string;
  }): Promise<void>;
}
