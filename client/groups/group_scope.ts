// One group as requests see it: the names that every message carries, and where the stream lives.

import type { Creation, Route } from "../routing/route.ts";

/** What every group message begins with. */
export interface GroupFields {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shard: number;
  readonly group: string;
}

/** One group. */
export interface GroupScope {
  readonly tenant: string;
  readonly group: string;
  /** Where its stream lives. */
  readonly route: Route;
  /** Set for a queue with `create`: the creation of its stream, and its settings. */
  readonly creation?: Creation;
}

/** The names for a message about one shard. */
export function groupFields({ tenant, group, route }: GroupScope, shard: number): GroupFields {
  return { tenant_id: tenant, namespace: route.namespace, stream: route.name, shard, group };
}

/** One shard of a group's stream, for errors and hooks. */
export function groupResource({ route }: GroupScope, shard: number): string {
  return `${route.resource}/${shard}`;
}
