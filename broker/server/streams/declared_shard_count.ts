// The shard count that a client declares it used to route its keys (spec/wire.md §4.4). A batch
// routed with a different count than the stream's is refused, because it would break per-key order.

import type { PublishWidthMessage } from "@felix/wire";
import type { PublishScope } from "./publish_scopes.ts";

/** The latest shard count declared on one transport stream. It applies to a single Felix stream. */
export class DeclaredShardCount {
  #declared: PublishWidthMessage | null = null;

  /** Sets the shard count that the client says it routes by, replacing its earlier declaration. */
  declare(message: PublishWidthMessage): void {
    this.#declared = message;
  }

  /** Whether keyed batches for `scope` were routed with an outdated shard count or routing. */
  isStale(scope: PublishScope): boolean {
    const declared = this.#declared;
    if (declared?.stream !== scope.name || declared.namespace !== scope.namespace) return false;
    const known = scope.stream()?.definition;
    if (known === undefined || declared.tenant_id !== scope.tenant) return false;
    return declared.shards !== known.shards || (declared.routing ?? "modulo") !== known.routing;
  }
}
