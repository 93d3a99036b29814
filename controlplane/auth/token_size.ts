// Keeps tokens small enough for frames and headers (spec/auth.md §8.5). Only permissions covered by
// a broader one are dropped, so the token still allows exactly the same.

import { formatPermission } from "./permissions.ts";
import type { Permission } from "./permissions.ts";
import { within } from "./rbac_object.ts";

/** Largest payload of a token in bytes. */
export const MAX_PAYLOAD_BYTES = 16_384;

/**
 * Fits `permissions` into `budgetBytes` of JSON, if necessary by dropping those that a broader
 * permission implies. Returns `null` if they still do not fit.
 */
export function fitPermissions(
  permissions: readonly Permission[],
  budgetBytes: number,
): readonly Permission[] | null {
  let bytes = sum(permissions.map(bytesOf));
  if (bytes <= budgetBytes) return permissions;
  const retained = new Set<Permission>();
  bytes = 0;
  for (const permission of permissions.toSorted(broaderFirst)) {
    const { action, object } = permission;
    const contained = retained.values().some((other) =>
      other.action === action && within(other.object, object)
    );
    if (contained) continue;
    retained.add(permission);
    bytes += bytesOf(permission);
    // Stop once the permissions exceed the token's size budget; that bounds this quadratic loop.
    if (bytes > budgetBytes) return null;
  }
  return permissions.filter((permission) => retained.has(permission));
}

/** Sorts broader permissions first: fewer literal segments, then the shorter path. */
function broaderFirst(left: Permission, right: Permission): number {
  return names(left) - names(right) || left.object.path.length - right.object.path.length;
}

function names({ object }: Permission): number {
  return object.path.filter((name) => name !== "*").length;
}

/** JSON size in bytes, including the separating comma. */
function bytesOf(permission: Permission): number {
  return new TextEncoder().encode(JSON.stringify(formatPermission(permission))).length + 1;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, each) => total + each, 0);
}
