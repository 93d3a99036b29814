// Stream management (spec/controlplane.md §4.2). The key mapping is fixed at creation; guarantees
// and retention can change.

import { checkOptions, type Known } from "../internal/option_names.ts";
import { ensured } from "./http/ensured.ts";
import { catalogWord, snake } from "./http/names.ts";
import { createQuery, serializable, settingsIn } from "./resources.ts";
import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import { mapped } from "../internal/iterators.ts";

/** Whether a write is acknowledged by the leader alone or by a quorum. */
export type Consistency = "leader" | "quorum";

/** The intended delivery guarantee; only a label, which brokers ignore. */
export type Delivery = "atLeastOnce" | "atMostOnce";

/** How keys are spread over shards. */
export type KeyMapping = "modulo" | "jumpHash";

/**
 * A stream's retention limits. `null` means that the broker's limit applies, and
 * `Number.MAX_SAFE_INTEGER` that there is none.
 */
export interface StreamRetention {
  /** Maximum age of a record in seconds; at least 1. */
  readonly maxAgeSeconds: number | null;
  /** Maximum size of each shard in bytes; at least 1. */
  readonly maxSizeBytes: number | null;
}

/** The retention that the creator of a queue named; `null` means no limit. */
export interface JobRetention {
  /** For finished jobs; if it is absent, seven days. */
  readonly retentionMs?: number | null;
  /** For dead jobs. */
  readonly deadRetentionMs?: number | null;
}

/** Settings of a new stream. */
export interface StreamSpec {
  /** 1 to 249 letters, digits, `-`, `_` and `.`, other than `.` and `..`. */
  readonly name: string;
  /** Default: the client's namespace. */
  readonly namespace?: string;
  /** Default `stream`. A new `queue` removes its finished jobs after seven days. */
  readonly kind?: "stream" | "queue";
  /** Number of shards, 1 to 1024; default 1. */
  readonly shards?: number;
  /** Replicas per shard, leader included, 1 to 9; default 3, or the cluster's setting. */
  readonly replicationFactor?: number;
  /** Default `quorum` for two or more durable replicas, else `leader`. */
  readonly consistency?: Consistency;
  /** The intended delivery guarantee; default `atLeastOnce`. */
  readonly delivery?: Delivery;
  /** Whether records are written to a log on disk; default true. */
  readonly durable?: boolean;
  /** Retention limits; by default only the broker's limits apply. */
  readonly retention?: Partial<StreamRetention>;
  /** Restricts the stream to brokers in this region; default any region. */
  readonly region?: string;
  /** Default `modulo`, or `jumpHash` once the fleet feature `jump_hash_routing` is enabled. */
  readonly keyMapping?: KeyMapping;
  /**
   * `compact` retains every record regardless of retention limits.
   */
  readonly cleanupPolicy?: "compact";
}

/** The mutable settings of a stream. */
export interface StreamPatch {
  /** Whether a write is acknowledged by the leader alone or by a quorum. */
  readonly consistency?: Consistency;
  /** The intended delivery guarantee; only a label, which brokers ignore. */
  readonly delivery?: Delivery;
  /** Whether records are written to a log. Fixed at creation: a different value is a `conflict`. */
  readonly durable?: boolean;
  /** An omitted limit is unchanged. */
  readonly retention?: Partial<StreamRetention>;
  /**
   * Replicas per shard, leader included, 1 to 9. Replicas are added or removed one at a time.
   * Raising it from 1 also sets `quorum`, unless the patch has a `consistency`.
   */
  readonly replicationFactor?: number;
}

/** A stream. */
export interface StreamInfo {
  /** The stream's tenant. */
  readonly tenant: string;
  /** The stream's namespace. */
  readonly namespace: string;
  /** The stream's name. */
  readonly name: string;
  /** The intended use. */
  readonly kind: "stream" | "queue" | "cache";
  /** Number of shards. */
  readonly shards: number;
  /** Replicas per shard, leader included. */
  readonly replicationFactor: number;
  /** Whether a write is acknowledged by the leader alone or by a quorum. */
  readonly consistency: Consistency;
  /** The intended delivery guarantee; only a label, which brokers ignore. */
  readonly delivery: Delivery;
  /** Whether records are written to a log on disk. */
  readonly durable: boolean;
  /** Retention limits. */
  readonly retention: StreamRetention;
  /** The region that the stream's brokers are restricted to; absent if unrestricted. */
  readonly region?: string;
  /** How keys are spread over shards. */
  readonly keyMapping: KeyMapping;
  /** `compact` means that every record is retained regardless of retention limits. */
  readonly cleanupPolicy?: "compact";
  /** Set if it was created as a queue: the retention of jobs that its creator named. */
  readonly jobRetention?: JobRetention;
  /** Whether it is known to have the settings with which it was created. */
  readonly asCreated?: boolean;
  /**
   * Distinguishes this stream from deleted streams of the same name; may be absent. Not enumerable.
   */
  readonly incarnation?: bigint;
}

/** Streams of the client's namespace. Needs `stream.manage`; `create` only `stream.create`. */
export interface Streams {
  /** Lists the streams that the token may manage, sorted by name. */
  list(): AsyncIterable<StreamInfo>;
  /** Gets a stream. @throws {AdminError} `not_found` */
  get(name: string): Promise<StreamInfo>;
  /** Creates a stream, or returns an existing identical one. @throws {AdminError} `conflict` */
  create(spec: StreamSpec): Promise<StreamInfo>;
  /**
   * Creates a stream, or returns an existing one with the named settings and at least the requested
   * replication factor. Once a stream has been updated, its consistency, delivery and retention are
   * no longer compared.
   * @throws {AdminError} `conflict`
   */
  ensure(spec: StreamSpec): Promise<StreamInfo>;
  /** Updates a stream's settings. @throws {AdminError} `not_found` */
  update(name: string, patch: StreamPatch): Promise<StreamInfo>;
  /** Deletes a stream and its records. @throws {AdminError} `not_found` */
  delete(name: string): Promise<void>;
}

const PATCH: Known<StreamPatch> = {
  consistency: true,
  delivery: true,
  durable: "boolean",
  replicationFactor: true,
  retention: { maxAgeSeconds: true, maxSizeBytes: true },
};
/** An update may repeat these. The server refuses another value, and says why. */
const FIXED = { kind: true, shards: true, region: true, cleanupPolicy: true } as const;
const SPEC: Known<StreamSpec> = {
  ...PATCH,
  ...FIXED,
  name: true,
  namespace: true,
  keyMapping: true,
};
const COMPARED = {
  kind: "stream",
  fixed: ["shards", "region", "keyMapping", "cleanupPolicy", "durable"],
  changeable: ["consistency", "delivery", "retention"],
} as const;

function streamsPath(namespace: string): string {
  return `${pathOf("/v1/tenants/{tenant}/namespaces", namespace)}/streams`;
}

/** Creates a queue's stream, and with it the record of the retention that `create` names. */
export function createQueue(
  rest: Rest,
  namespace: string,
  spec: StreamSpec,
  jobRetention: JobRetention,
): Promise<unknown> {
  const body = { ...newStream({ ...spec, kind: "queue" }), jobRetention };
  return rest.change("POST", streamsPath(namespace), { query: createQuery(spec), body });
}

/** Implements `Streams`; `space` is the default namespace. */
export function streamsOver(rest: Rest, space: string): Streams {
  const all = (namespace = space) => streamsPath(namespace);
  const get = async (name: string, namespace?: string): Promise<StreamInfo> =>
    whole(await rest.get(pathOf(all(namespace), name)));
  const create = async (given: StreamSpec): Promise<StreamInfo> => {
    const { namespace, ...spec } = settingsIn(given, "create");
    checkOptions("streams.create", spec, SPEC);
    // The copy of a queue keeps its jobs for as long as the original.
    const { jobRetention } = given as Partial<StreamInfo>;
    const ask = { query: createQuery(spec), body: { ...newStream(spec), jobRetention } };
    return whole(await rest.change("POST", all(namespace), ask));
  };
  return {
    list: () => mapped(rest.pages<StreamInfo>(all()), whole),
    get: (name) => get(name),
    create,
    ensure: (spec) => ensured(spec, COMPARED, create, () => get(spec.name, spec.namespace)),
    async update(name, given) {
      const patch = settingsIn(given, "update");
      checkOptions("streams.update", patch, { ...PATCH, ...FIXED });
      // `retentionChanges` spares a limit that another caller changes meanwhile. An older server
      // ignores it and replaces both limits, so `retention` has the one that the patch omits.
      const retention = patch.retention && { ...(await get(name)).retention, ...patch.retention };
      const { kind } = patch as Partial<StreamSpec>;
      const fixed = kind && { kind: catalogWord(kind) };
      const body = { ...patch, ...fixed, retention, retentionChanges: patch.retention };
      return whole(await rest.change("PATCH", pathOf(all(), name), { body }));
    },
    delete: async (name) => await rest.change("DELETE", pathOf(all(), name)),
  };
}

/** Fills in `modulo`, the original key mapping, which the API omits. */
function whole(stream: StreamInfo): StreamInfo {
  return serializable({ ...stream, keyMapping: stream.keyMapping ?? "modulo" });
}

function newStream({ name, kind, keyMapping, ...spec }: Omit<StreamSpec, "namespace">): object {
  return {
    stream: name,
    kind: catalogWord(kind ?? "stream"),
    shards: 1,
    durable: true,
    consistency: "leader",
    delivery: "atLeastOnce",
    ...spec,
    ...(keyMapping === undefined ? {} : { routing: snake(keyMapping) }),
  };
}
