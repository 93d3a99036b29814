// The width by which a client says that it routed the keys of its batches (spec/wire.md §4.4).
// Rule: a batch that was routed by another width than its stream has is not written: the records of
// a key would lose their order.

import type { PublishWidthMessage } from "@felix/wire";
import type { PublishScope } from "./publish_scopes.ts";

/** The last declaration of one client stream; it is about one Felix stream alone. */
export class DeclaredShardCount {
  #declared: PublishWidthMessage | null = null;

  /** Takes a declaration in the place of the one before. */
  declare(message: PublishWidthMessage): void {
    this.#declared = message;
  }

  /** Whether keyed batches to a stream were routed by a width that it does not have. */
  isStale(scope: PublishScope): boolean {
    const declared = this.#declared;
    if (declared?.stream !== scope.name || declared.namespace !== scope.namespace) return false;
    const known = scope.stream()?.definition;
    if (known === undefined || declared.tenant_id !== scope.tenant) return false;
    return declared.shards !== known.shards || (declared.routing ?? "modulo") !== known.routing;
  }
}
