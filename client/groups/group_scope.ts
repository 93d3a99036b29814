// Identifies a group in requests: the names in every message, and the route of its stream.

import type { Creation, Route } from "../routing/route.ts";
import type { CallOptions } from "../types.ts";

/** Fields common to all group messages. */
export interface GroupFields {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shard: number;
  readonly group: string;
}

export interface GroupScope {
  readonly tenant: string;
  readonly group: string;
  /** Routing of the group's stream. */
  readonly route: Route;
  /** With the `create` option: the step that creates the stream, and configures a queue. */
  readonly creation?: Creation | undefined;
  /** Set if the group's polls rely on final runs: turns those on for all shards. */
  readonly enableOnEnd?: ((options: CallOptions) => Promise<unknown>) | undefined;
  /** Set once a handler has loaded its job's steps, so that polls ask for those. */
  hasSteps?: true;
  /** Set once a handler has needed the time of its job's add, so that polls ask for it. */
  needsAddedTimes?: true;
}

export function groupFields({ tenant, group, route }: GroupScope, shard: number): GroupFields {
  return { tenant_id: tenant, namespace: route.namespace, stream: route.name, shard, group };
}

/** One shard of a group's stream, for errors and hooks. */
export function groupResource({ route }: GroupScope, shard: number): string {
  return `${route.resource}/${shard}`;
}
