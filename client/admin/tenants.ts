// Tenants and their namespaces (spec/controlplane.md §4.1).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** A tenant. */
export interface Tenant {
  /** The tenant's id. */
  readonly tenant: string;
  /** Human-readable name. */
  readonly displayName: string;
}

/** Settings of a new tenant. */
export interface TenantSpec {
  /** 1 to 128 letters, digits, `-`, `_` and `.`, the first a letter or digit. */
  readonly tenant: string;
  /** Human-readable name; defaults to the id. */
  readonly displayName?: string;
}

/** Tenants. Needs `tenant.manage` over the cluster. */
export interface Tenants {
  /** Lists the tenants, sorted by id. */
  list(): AsyncIterable<Tenant>;
  /** Gets a tenant. @throws {AdminError} `not_found` */
  get(tenant: string): Promise<Tenant>;
  /** Creates a tenant and its token signing key. @throws {AdminError} `already_exists` */
  create(spec: TenantSpec): Promise<Tenant>;
  /** Deletes a tenant and everything in it. @throws {AdminError} `not_found` */
  delete(tenant: string): Promise<void>;
}

/** A namespace. */
export interface Namespace {
  /** The namespace's tenant. */
  readonly tenant: string;
  /** The namespace's name. */
  readonly namespace: string;
  /** Human-readable name. */
  readonly displayName: string;
}

/** Settings of a new namespace. */
export interface NamespaceSpec {
  /** The name; follows the rules for a tenant id. */
  readonly namespace: string;
  /** Human-readable name; defaults to the namespace's name. */
  readonly displayName?: string;
}

/** Namespaces of the tenant. Needs `ns.manage` over them. */
export interface Namespaces {
  /** Lists the namespaces that the token may manage, sorted by name. */
  list(): AsyncIterable<Namespace>;
  /** Gets a namespace. @throws {AdminError} `not_found` */
  get(namespace: string): Promise<Namespace>;
  /** Creates a namespace. @throws {AdminError} `already_exists` */
  create(spec: NamespaceSpec): Promise<Namespace>;
  /** Deletes a namespace with its streams and caches. @throws {AdminError} `not_found` */
  delete(namespace: string): Promise<void>;
}

const TENANTS = "/v1/tenants";
const NAMESPACES = "/v1/tenants/{tenant}/namespaces";

export function tenantsOver(rest: Rest): Tenants {
  return {
    list: () => rest.pages(TENANTS),
    get: async (tenant) => await rest.get(pathOf(TENANTS, tenant)),
    create: ({ tenant, displayName = tenant }) =>
      rest.change("POST", TENANTS, { body: { tenantId: tenant, displayName } }),
    delete: async (tenant) => await rest.change("DELETE", pathOf(TENANTS, tenant)),
  };
}

export function namespacesOver(rest: Rest): Namespaces {
  return {
    list: () => rest.pages(NAMESPACES),
    get: async (namespace) => await rest.get(pathOf(NAMESPACES, namespace)),
    create: ({ namespace, displayName = namespace }) =>
      rest.change("POST", NAMESPACES, { body: { namespace, displayName } }),
    delete: async (namespace) => await rest.change("DELETE", pathOf(NAMESPACES, namespace)),
  };
}
