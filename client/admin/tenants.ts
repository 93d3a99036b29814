// Tenants and their namespaces (spec/controlplane.md §4.1).

import { pathOf } from "./http/rest.ts";
import type { Rest } from "./http/rest.ts";

/** A tenant. */
export interface Tenant {
  /** Its id. */
  readonly tenant: string;
  /** What people call it. */
  readonly displayName: string;
}

/** A tenant to be made. */
export interface TenantSpec {
  /** 1 to 128 letters, digits, `-`, `_` and `.`, the first a letter or digit. */
  readonly tenant: string;
  /** Default: the id. */
  readonly displayName?: string;
}

/** Tenants. Needs `tenant.manage` over the cluster. */
export interface Tenants {
  /** All of them, by id. */
  list(): AsyncIterable<Tenant>;
  /** One. @throws {AdminError} `not_found` */
  get(tenant: string): Promise<Tenant>;
  /** Makes one, with a key that signs its tokens. @throws {AdminError} `already_exists` */
  create(spec: TenantSpec): Promise<Tenant>;
  /** Deletes one with everything in it. @throws {AdminError} `not_found` */
  delete(tenant: string): Promise<void>;
}

/** A namespace. */
export interface Namespace {
  /** The tenant that it is in. */
  readonly tenant: string;
  /** Its name. */
  readonly namespace: string;
  /** What people call it. */
  readonly displayName: string;
}

/** A namespace to be made. */
export interface NamespaceSpec {
  /** As a tenant's id. */
  readonly namespace: string;
  /** Default: the name. */
  readonly displayName?: string;
}

/** Namespaces of the tenant. Needs `ns.manage` over them. */
export interface Namespaces {
  /** All that the token may manage, by name. */
  list(): AsyncIterable<Namespace>;
  /** One. @throws {AdminError} `not_found` */
  get(namespace: string): Promise<Namespace>;
  /** Makes one. @throws {AdminError} `already_exists` */
  create(spec: NamespaceSpec): Promise<Namespace>;
  /** Deletes one with its streams and caches. @throws {AdminError} `not_found` */
  delete(namespace: string): Promise<void>;
}

const TENANTS = "/v1/tenants";
const NAMESPACES = "/v1/tenants/{tenant}/namespaces";

/** Tenants over `rest`. */
export function tenantsOver(rest: Rest): Tenants {
  return {
    list: () => rest.pages(TENANTS),
    get: async (tenant) => await rest.get(pathOf(TENANTS, tenant)),
    create: ({ tenant, displayName = tenant }) =>
      rest.change("POST", TENANTS, { body: { tenantId: tenant, displayName } }),
    delete: async (tenant) => await rest.change("DELETE", pathOf(TENANTS, tenant)),
  };
}

/** Namespaces over `rest`. */
export function namespacesOver(rest: Rest): Namespaces {
  return {
    list: () => rest.pages(NAMESPACES),
    get: async (namespace) => await rest.get(pathOf(NAMESPACES, namespace)),
    create: ({ namespace, displayName = namespace }) =>
      rest.change("POST", NAMESPACES, { body: { namespace, displayName } }),
    delete: async (namespace) => await rest.change("DELETE", pathOf(NAMESPACES, namespace)),
  };
}
