// Actions, and permissions in their text form `action:object` (spec/auth.md §8.2, §8.3). The
// spellings are frozen, and unparsable text grants nothing. Pure.

import { ALL_BROKER_ACTIONS, splitPermission } from "@felix/service";
import { formatObject, parseObjectOf, within } from "./rbac_object.ts";
import type { RbacObject } from "./rbac_object.ts";

export const ACTIONS = [
  ...ALL_BROKER_ACTIONS,
  "node.view",
  "node.manage",
  "token.delegate",
] as const satisfies readonly string[];

export type Action = typeof ACTIONS[number];

/** Allows an action on an object and everything it contains. */
export interface Permission {
  readonly action: Action;
  readonly object: RbacObject;
}

const KNOWN: ReadonlySet<string> = new Set(ACTIONS);
const KNOWN_TO_BROKERS: ReadonlySet<string> = new Set(ALL_BROKER_ACTIONS);

export function isAction(text: string): text is Action {
  return KNOWN.has(text);
}

/** Whether a broker knows `action`: a token for brokers carries no other. */
export function isBrokerAction(action: Action): boolean {
  return KNOWN_TO_BROKERS.has(action);
}

/** Parses a permission; `null` if it is invalid or names another tenant. */
export function parsePermission(tenant: string, text: string): Permission | null {
  const [action, name] = splitPermission(text);
  const object = parseObjectOf(tenant, name);
  return isAction(action) && object !== null ? { action, object } : null;
}

/** Formats a permission; the inverse of `parsePermission`. */
export function formatPermission({ action, object }: Permission): string {
  return `${action}:${formatObject(object)}`;
}

/** Whether one of `permissions` allows `action` over all of `target`. */
export function allows(
  permissions: readonly Permission[],
  action: Action,
  target: RbacObject,
): boolean {
  return permissions.some((held) => held.action === action && within(held.object, target));
}
