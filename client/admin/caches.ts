// Caches of the catalog (spec/controlplane.md §4.2). Their keys and values are for the client.

import type { Known } from "../internal/option_names.ts";
import { ensured } from "./http/ensured.ts";
import { createQuery, serializable } from "./resources.ts";
import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";
import type { Consistency } from "./streams.ts";

/** A cache to be made. */
export interface CacheSpec {
  /** 1 to 128 letters, digits, `-`, `_` and `.`, the first a letter or digit. */
  readonly name: string;
  /** Default: the client's. */
  readonly namespace?: string;
  /** What people call it; default the name. */
  readonly displayName?: string;
  /** 1 to 1024; default 1. */
  readonly shards?: number;
  /** Copies of each shard, its leader's included, 1 to 9; default 1, with `felix server` 3. */
  readonly replicationFactor?: number;
  /** Default `quorum` for three or more replicas if the cluster replicates, else `leader`. */
  readonly consistency?: Consistency;
}

/** What may change of a cache. */
export interface CachePatch {
  /** What people call it. */
  readonly displayName?: string;
  /** When a write counts as done. */
  readonly consistency?: Consistency;
  /** Copies of each shard, its leader's included, 1 to 9; they come and go one at a time. */
  readonly replicationFactor?: number;
}

/** A cache. */
export interface CacheInfo {
  /** The tenant that it is in. */
  readonly tenant: string;
  /** The namespace that it is in. */
  readonly namespace: string;
  /** Its name. */
  readonly name: string;
  /** What people call it. */
  readonly displayName: string;
  /** How many shards it has. */
  readonly shards: number;
  /** Copies of each shard, its leader's included. */
  readonly replicationFactor: number;
  /** When a write counts as done. */
  readonly consistency: Consistency;
  /** Distinguishes it from earlier ones of the same name; may be absent. Not enumerable. */
  readonly incarnation?: bigint;
}

/** Caches of the client's namespace. Needs `cache.manage` over them. */
export interface Caches {
  /** All that the token may manage, by name. */
  list(): AsyncIterable<CacheInfo>;
  /** One. @throws {AdminError} `not_found` */
  get(name: string): Promise<CacheInfo>;
  /** Makes one, or finds it with the same settings. @throws {AdminError} `conflict` */
  create(spec: CacheSpec): Promise<CacheInfo>;
  /**
   * Makes one, or finds it: only its shards have to be the same,
   * and it must have at least the requested replication factor.
   * @throws {AdminError} `conflict`
   */
  ensure(spec: CacheSpec): Promise<CacheInfo>;
  /** Changes what may change. @throws {AdminError} `not_found` */
  update(name: string, patch: CachePatch): Promise<CacheInfo>;
  /** Deletes one with its keys. @throws {AdminError} `not_found` */
  delete(name: string): Promise<void>;
}

const PATCH: Known<CachePatch> = { displayName: true, consistency: true, replicationFactor: true };
const SPEC: Known<CacheSpec> = { ...PATCH, name: true, namespace: true, shards: true };

/** Caches over `rest`, in `space` where nothing else is said. */
export function cachesOver(rest: Rest, space: string): Caches {
  const all = (namespace = space) =>
    `${pathOf("/v1/tenants/{tenant}/namespaces", namespace)}/caches`;
  const get = async (name: string, namespace?: string): Promise<CacheInfo> =>
    serializable(await rest.get<CacheInfo>(pathOf(all(namespace), name)));
  const create = async ({ namespace, name, ...spec }: CacheSpec): Promise<CacheInfo> => {
    rest.optionNames.check("caches.create", spec, SPEC);
    const ask = { query: createQuery(spec), body: { displayName: name, ...spec, cache: name } };
    return serializable(await rest.change<CacheInfo>("POST", all(namespace), ask));
  };
  return {
    async *list() {
      for await (const cache of rest.pages<CacheInfo>(all())) yield serializable(cache);
    },
    get: (name) => get(name),
    create,
    ensure: (spec) => ensured(rest, spec, ["shards"], create, () => get(spec.name, spec.namespace)),
    async update(name, patch) {
      rest.optionNames.check("caches.update", patch, PATCH);
      return serializable(
        await rest.change<CacheInfo>("PATCH", pathOf(all(), name), { body: patch }),
      );
    },
    delete: async (name) => await rest.change("DELETE", pathOf(all(), name)),
  };
}
