// Repairs that need the control plane's code, which the client package may not import. The `felix`
// program injects the implementations (spec/operations.md §16.2, §16.3).

/** The machine to recover. */
export interface RecoveryRequest {
  /** The machine's data directory, which holds `metadata/` and `broker/`. */
  readonly dataDirectory: string;
  /** The cluster id recorded in the machine's directory. */
  readonly clusterId: string;
  /** The id and Raft address of the machine's control-plane member. */
  readonly member: { readonly id: number; readonly address: string };
  /** Ids of all machines listed in the machine's directory. */
  readonly machines: readonly number[];
  /** The credential of the machine's broker. */
  readonly credential: { readonly tenant: string; readonly secret: string };
  /** Node ids of the other brokers that still have their data and stay in the cluster. */
  readonly keep: readonly string[];
  /**
   * Stores the cluster's new id in the machine's directory. If absent, the recovery is a dry run.
   */
  readonly commit?: (clusterId: string) => Promise<void>;
}

/** The effects of a recovery. */
export interface Recovery {
  /** The brokers that are no longer part of the cluster. */
  readonly removedBrokers: readonly string[];
  /** Each durable shard, with the state of its best surviving replica and its known end offset. */
  readonly shards: readonly {
    readonly shard: string;
    readonly kind: "stream" | "cache";
    readonly state: "leader" | "follower" | "partial" | "unavailable";
    readonly knownOffset?: number;
  }[];
  /** Time of the latest change in the recovered metadata, in milliseconds since 1970. */
  readonly lastWriteMs: number;
  /** The path to which the old metadata is moved. */
  readonly oldMetadata: string;
}

/** Repair operations that use a server's own files and secrets instead of an access token. */
export interface ServerRepairs {
  /** Turns a stopped machine into a single-member cluster. */
  recoverDirectory(request: RecoveryRequest): Promise<Recovery>;
  /** Asks the Raft leader among `addresses` to store an administrator's credential. */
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
