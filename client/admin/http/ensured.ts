// Create-or-get for streams and caches. Immutable settings must match the request; mutable ones may
// have been changed since creation.

import { AdminError } from "./admin_error.ts";
import type { Rest } from "./rest.ts";

/** The settings that decide whether acknowledged data survives. */
interface Guarantees {
  readonly replicationFactor?: number;
  readonly consistency?: string;
  readonly durable?: boolean;
  readonly maxBytes?: number | null;
}

/**
 * Calls `create`, or `get` if the resource exists.
 * @throws {AdminError} `conflict` when a requested setting in `immutable` differs, or there are
 * fewer replicas than requested
 */
export async function ensured<
  Spec extends Guarantees & { readonly name: string },
  Info extends Guarantees,
>(
  rest: Rest,
  spec: Spec,
  immutable: readonly (keyof Spec & keyof Info & string)[],
  create: (spec: Spec) => Promise<Info>,
  get: () => Promise<Info>,
): Promise<Info> {
  try {
    return await create(spec);
  } catch (error) {
    if (!(error instanceof AdminError) || error.code !== "conflict") throw error;
  }
  const info = await get();
  const other = immutable.filter((member) =>
    spec[member] !== undefined && `${spec[member]}` !== `${info[member]}`
  );
  if ((info.replicationFactor ?? 1) < (spec.replicationFactor ?? 1)) {
    other.push("replicationFactor");
  }
  if (other.length === 0) {
    for (const member of ["consistency", "durable", "maxBytes"] as const) {
      if (spec[member] === undefined || spec[member] === info[member]) continue;
      rest.warn(
        `${spec.name} exists with ${member} ${info[member] ?? "none"}, not ${spec[member]}`,
      );
    }
    return info;
  }
  const message = `${spec.name} exists with different settings: ` +
    other.map((member) => `${member} ${info[member]}, not ${spec[member]}`).join(", ");
  throw new AdminError(409, "conflict", { message, operation: "ensure", resource: spec.name });
}
