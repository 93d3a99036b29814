// Streams of the catalog (spec/controlplane.md §4.2). Rule: how keys are spread over a stream's
// shards is said when it is made and stays; what it promises and keeps may change.

import type { Known } from "../internal/option_names.ts";
import { ensured } from "./http/ensured.ts";
import { catalogWord, snake } from "./http/names.ts";
import { createQuery, serializable } from "./resources.ts";
import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** When a write counts as done. */
export type Consistency = "leader" | "quorum";

/** What a subscriber may rely on. */
export type Delivery = "atLeastOnce" | "atMostOnce";

/** How keys are spread over shards. */
export type KeyMapping = "modulo" | "jumpHash";

/** What a stream keeps; `null`: as much as the broker's own bound allows. */
export interface StreamRetention {
  /** Seconds; at least 1. */
  readonly maxAgeSeconds: number | null;
  /** Bytes of a shard; at least 1. */
  readonly maxSizeBytes: number | null;
}

/** A stream to be made. */
export interface StreamSpec {
  /** 1 to 128 letters, digits, `-`, `_` and `.`, the first a letter or digit. */
  readonly name: string;
  /** Default: the client's. */
  readonly namespace?: string;
  /** What it is mostly read as; default `stream`. */
  readonly kind?: "stream" | "queue";
  /** 1 to 1024; default 1. */
  readonly shards?: number;
  /** Copies of each shard, its leader's included, 1 to 9; default 1, with `felix server` 3. */
  readonly replicationFactor?: number;
  /** Default `quorum` for three or more replicas if the cluster replicates, else `leader`. */
  readonly consistency?: Consistency;
  /** Default `atLeastOnce`. */
  readonly delivery?: Delivery;
  /** Whether records go to a log; default true. */
  readonly durable?: boolean;
  /** Default: no bounds of its own. */
  readonly retention?: Partial<StreamRetention>;
  /** The only region that its brokers may be in; default any. */
  readonly region?: string;
  /** Default `modulo`, or `jumpHash` once the fleet feature `jump_hash_routing` is enabled. */
  readonly keyMapping?: KeyMapping;
}

/** What may change of a stream. */
export interface StreamPatch {
  /** When a write counts as done. */
  readonly consistency?: Consistency;
  /** What a subscriber may rely on. */
  readonly delivery?: Delivery;
  /** Whether records go to a log. Fixed at creation: another value is a `conflict`. */
  readonly durable?: boolean;
  /** A bound that is left out stays. */
  readonly retention?: Partial<StreamRetention>;
  /** Copies of each shard, its leader's included, 1 to 9; they come and go one at a time. */
  readonly replicationFactor?: number;
}

/** A stream. */
export interface StreamInfo {
  /** The tenant that it is in. */
  readonly tenant: string;
  /** The namespace that it is in. */
  readonly namespace: string;
  /** Its name. */
  readonly name: string;
  /** What it is mostly read as. */
  readonly kind: "stream" | "queue" | "cache";
  /** How many shards it has. */
  readonly shards: number;
  /** Copies of each shard, its leader's included. */
  readonly replicationFactor: number;
  /** When a write counts as done. */
  readonly consistency: Consistency;
  /** What a subscriber may rely on. */
  readonly delivery: Delivery;
  /** Whether records go to a log. */
  readonly durable: boolean;
  /** What it keeps. */
  readonly retention: StreamRetention;
  /** The only region that its brokers may be in; absent: any. */
  readonly region?: string;
  /** How keys are spread over shards. */
  readonly keyMapping: KeyMapping;
  /** Distinguishes it from earlier ones of the same name; may be absent. Not enumerable. */
  readonly incarnation?: bigint;
}

/** Streams of the client's namespace. Needs `stream.manage` over them. */
export interface Streams {
  /** All that the token may manage, by name. */
  list(): AsyncIterable<StreamInfo>;
  /** One. @throws {AdminError} `not_found` */
  get(name: string): Promise<StreamInfo>;
  /** Makes one, or finds it with the same settings. @throws {AdminError} `conflict` */
  create(spec: StreamSpec): Promise<StreamInfo>;
  /**
   * Makes one, or finds it: only its shards, region and key mapping have to be the same,
   * and it must have at least the requested replication factor.
   * @throws {AdminError} `conflict`
   */
  ensure(spec: StreamSpec): Promise<StreamInfo>;
  /** Changes what may change. @throws {AdminError} `not_found` */
  update(name: string, patch: StreamPatch): Promise<StreamInfo>;
  /** Deletes one with its records. @throws {AdminError} `not_found` */
  delete(name: string): Promise<void>;
}

const PATCH: Known<StreamPatch> = {
  consistency: true,
  delivery: true,
  durable: true,
  replicationFactor: true,
  retention: { maxAgeSeconds: true, maxSizeBytes: true },
};
const SPEC: Known<StreamSpec> = {
  ...PATCH,
  name: true,
  namespace: true,
  kind: true,
  shards: true,
  region: true,
  keyMapping: true,
};
const LASTING = ["shards", "region", "keyMapping"] as const;

/** Streams over `rest`, in `space` where nothing else is said. */
export function streamsOver(rest: Rest, space: string): Streams {
  const all = (namespace = space) =>
    `${pathOf("/v1/tenants/{tenant}/namespaces", namespace)}/streams`;
  const get = async (name: string, namespace?: string): Promise<StreamInfo> =>
    whole(await rest.get(pathOf(all(namespace), name)));
  const create = async ({ namespace, ...spec }: StreamSpec): Promise<StreamInfo> => {
    rest.optionNames.check("streams.create", spec, SPEC);
    const ask = { query: createQuery(spec), body: newStream(spec) };
    return whole(await rest.change("POST", all(namespace), ask));
  };
  return {
    async *list() {
      for await (const stream of rest.pages<StreamInfo>(all())) yield whole(stream);
    },
    get: (name) => get(name),
    create,
    ensure: (spec) => ensured(rest, spec, LASTING, create, () => get(spec.name, spec.namespace)),
    async update(name, patch) {
      rest.optionNames.check("streams.update", patch, PATCH);
      // The API replaces both bounds.
      const retention = patch.retention && { ...(await get(name)).retention, ...patch.retention };
      return whole(
        await rest.change("PATCH", pathOf(all(), name), { body: { ...patch, retention } }),
      );
    },
    delete: async (name) => await rest.change("DELETE", pathOf(all(), name)),
  };
}

/** The API leaves out the mapping that every stream had once. */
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
