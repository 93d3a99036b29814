// Who may do what in a tenant (spec/auth.md §8): policies say what a role may do, groupings who has
// it.

import { AdminError } from "./http/admin_error.ts";
import type { Rest } from "./http/rest.ts";

/** Allows something to a subject. */
export interface Policy {
  /** A role or a principal, as `role:app`. */
  readonly subject: string;
  /** What it is about, as `stream:t1/default/*`. */
  readonly object: string;
  /** What is allowed, as `stream.publish`. */
  readonly action: string;
}

/** Gives a role to somebody. */
export interface Grouping {
  /** A principal or a group, as its identity provider names it. */
  readonly user: string;
  /** The role. */
  readonly role: string;
}

/** Rights in the tenant. Needs `rbac.view`, and the right to hand out what is handed out. */
export interface Rights {
  /** Policies within the token's own scopes. */
  policies(filter?: { subject?: string }): AsyncIterable<Policy>;
  /** Allows something; there may be such a policy already. */
  addPolicy(policy: Policy): Promise<void>;
  /** Allows it no longer; false: there was no such policy. */
  removePolicy(policy: Policy): Promise<boolean>;
  /** Who has a role that the token may see. */
  groupings(filter?: { user?: string; role?: string }): AsyncIterable<Grouping>;
  /** Gives a role; the role has to have a policy. */
  addGrouping(grouping: Grouping): Promise<void>;
  /** Takes a role; false: nobody had it so. */
  removeGrouping(grouping: Grouping): Promise<boolean>;
}

const POLICIES = "/v1/tenants/{tenant}/rbac/policies";
const GROUPINGS = "/v1/tenants/{tenant}/rbac/groupings";

/** Rights over `rest`. */
export function rbacOver(rest: Rest): Rights {
  return {
    policies: (filter = {}) => matching(rest.pages<Policy>(POLICIES), filter),
    addPolicy: async (body) => await rest.change("POST", POLICIES, { body }),
    removePolicy: (policy) => removed(rest, POLICIES, policy),
    groupings: (filter = {}) => matching(rest.pages<Grouping>(GROUPINGS), filter),
    addGrouping: async (body) => await rest.change("POST", GROUPINGS, { body }),
    removeGrouping: (grouping) => removed(rest, GROUPINGS, grouping),
  };
}

async function* matching<Row extends object>(
  rows: AsyncIterable<Row>,
  filter: Partial<Row>,
): AsyncGenerator<Row, void, void> {
  const wanted = Object.entries(filter).filter(([, value]) => value !== undefined);
  for await (const row of rows) {
    if (wanted.every(([name, value]) => row[name as keyof Row] === value)) yield row;
  }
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
