// Cluster-wide settings and region bridges (spec/controlplane.md §9.10).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** A setting that all members of the control plane share. */
export interface ClusterSetting {
  /** The setting's key in the configuration file, such as `default_replication_factor`. */
  readonly name: string;
  /** The effective value. */
  readonly value: number;
  /** False if the value comes from the responding member's configuration. */
  readonly stored: boolean;
}

/** Cluster-wide settings. Needs `node.view` over the cluster, and `node.manage` to change one. */
export interface ClusterSettings {
  /** Lists the settings, sorted by name. */
  list(): Promise<readonly ClusterSetting[]>;
  /** Stores a value; `null` reverts to the configured one. @throws {AdminError} `not_found` */
  set(name: string, value: number | null): Promise<ClusterSetting>;
}

/** Allows streams of region `source` to be placed on brokers of region `destination` as well. */
export interface Bridge {
  /** The region of the streams. */
  readonly source: string;
  /** The region of the brokers. */
  readonly destination: string;
}

/** Region bridges. Needs `node.view` over the cluster, and `node.manage` to change them. */
export interface Bridges {
  /** Lists the bridges. */
  list(): Promise<readonly Bridge[]>;
  /** Adds a bridge, unless it exists. */
  add(bridge: Bridge): Promise<void>;
  /** Removes a bridge. @throws {AdminError} `not_found` */
  remove(bridge: Bridge): Promise<void>;
}

export function settingsOver(rest: Rest): ClusterSettings {
  return {
    list: async () => (await rest.get<{ items: ClusterSetting[] }>("/v1/settings")).items,
    set: async (name, value) =>
      await rest.change("PATCH", pathOf("/v1/settings", name), { body: { value } }),
  };
}

export function bridgesOver(rest: Rest): Bridges {
  return {
    list: async () => (await rest.get<{ items: Bridge[] }>("/v1/bridges")).items,
    add: (bridge) => rest.change("POST", "/v1/bridges", { body: bridge }),
    remove: async ({ source, destination }) =>
      await rest.change("DELETE", pathOf("/v1/bridges", source, destination)),
  };
}
