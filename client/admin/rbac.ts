// A tenant's access control (spec/auth.md §8): policies grant permissions to roles, and role
// bindings (`Grouping`) assign roles to users.

import { InvalidArgumentError } from "../errors/classes.ts";
import { AdminError } from "./http/admin_error.ts";
import type { Rest } from "./http/rest.ts";
import { filtered } from "../internal/iterators.ts";

/** Grants a permission to a subject. */
export interface Policy {
  /** The role or principal that is granted the permission, such as `role:app`. */
  readonly subject: string;
  /** The resource pattern, such as `stream:t1/default/*`. */
  readonly object: string;
  /** The permitted action, such as `stream.publish`. */
  readonly action: string;
}

/** Binds a role to a user or group. */
export interface Grouping {
  /** A principal or a group, as its identity provider names it. */
  readonly user: string;
  /** The role. */
  readonly role: string;
}

/**
 * The tenant's policies and roles. Reading needs `rbac.view`; a change needs permission to grant
 * the affected permissions.
 */
export interface Rights {
  /** Lists the policies within the caller's own scopes. */
  policies(filter?: { subject?: string }): AsyncIterable<Policy>;
  /** Adds a policy, unless it exists. @throws {InvalidArgumentError} it is for a credential */
  addPolicy(policy: Policy): Promise<void>;
  /** Removes a policy; false if it did not exist. */
  removePolicy(policy: Policy): Promise<boolean>;
  /** Lists the role bindings that the token may view. */
  groupings(filter?: { user?: string; role?: string }): AsyncIterable<Grouping>;
  /**
   * Adds a role binding; the role must have a policy.
   * @throws {InvalidArgumentError} it is for a credential
   */
  addGrouping(grouping: Grouping): Promise<void>;
  /** Removes a role binding; false if it did not exist. */
  removeGrouping(grouping: Grouping): Promise<boolean>;
}

const POLICIES = "/v1/tenants/{tenant}/rbac/policies";
const GROUPINGS = "/v1/tenants/{tenant}/rbac/groupings";

export function rbacOver(rest: Rest): Rights {
  return {
    policies: (filter = {}) => matching(rest.pages<Policy>(POLICIES), filter),
    async addPolicy(body) {
      refuseCredential(body.subject, "rbac.addPolicy");
      await rest.change("POST", POLICIES, { body });
    },
    removePolicy: (policy) => removed(rest, POLICIES, policy),
    groupings: (filter = {}) => matching(rest.pages<Grouping>(GROUPINGS), filter),
    async addGrouping(body) {
      refuseCredential(body.user, "rbac.addGrouping");
      await rest.change("POST", GROUPINGS, { body });
    },
    removeGrouping: (grouping) => removed(rest, GROUPINGS, grouping),
  };
}

/**
 * The permissions that `ACTIONS:OBJECT` stands for, as `--allow` and the console take it. An object
 * without a kind is a stream or cache: `NAME` or `NAMESPACE/NAME`.
 * @throws {InvalidArgumentError} `allow` has another form
 */
export function permissionsOf(allow: string, tenant: string, namespace: string): string[] {
  const [, actions, object] = /^([^:]+):(.+)$/.exec(allow) ?? [];
  if (actions === undefined || object === undefined) {
    const message = `--allow takes ACTION:OBJECT, as stream.publish:orders, not ${
      JSON.stringify(allow)
    }`;
    throw new InvalidArgumentError({ message, operation: "command line" });
  }
  return actions.split(",").map((action) => {
    if (object.includes(":")) return `${action}:${object}`;
    const kind = action.startsWith("cache.") ? "cache" : "stream";
    return `${action}:${kind}:${tenant}/${object.includes("/") ? "" : `${namespace}/`}${object}`;
  });
}

/** Such a grant would add nothing (spec/auth.md §15). */
function refuseCredential(subject: unknown, operation: string): void {
  if (typeof subject !== "string" || !subject.startsWith("credential:")) return;
  const message = `policies and roles have no effect on ${subject}. To change its permissions, ` +
    "run felix credential create with another name, replace the program's file with the new " +
    "one, and only then delete the old credential";
  throw new InvalidArgumentError({ message, operation });
}

function matching<Row extends object>(
  rows: AsyncIterable<Row>,
  filter: Partial<Row>,
): AsyncGenerator<Row, void, void> {
  const wanted = Object.entries(filter).filter(([, value]) => value !== undefined);
  return filtered(rows, (row) => wanted.every(([name, value]) => row[name as keyof Row] === value));
}

async function removed(rest: Rest, path: string, body: object): Promise<boolean> {
  try {
    await rest.change("DELETE", path, { body });
    return true;
  } catch (error) {
    if (error instanceof AdminError && error.code === "not_found") return false;
    throw error;
  }
}
