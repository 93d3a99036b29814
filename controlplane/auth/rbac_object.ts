// RBAC objects and their containment rules (spec/auth.md §8.3). Malformed text is no object and
// matches no scope. Pure, because the state machine must decide identically on every member.

import { splitKeys } from "@felix/service";

export type RbacKind = "tenant" | "namespace" | "stream" | "cache" | "group" | "cluster" | "node";

/** An object that permissions apply to. */
export interface RbacObject {
  readonly kind: RbacKind;
  /** `null` for objects outside any tenant: `cluster:*` and nodes. */
  readonly tenant: string | null;
  /**
   * Path segments below the tenant; `*` matches any. In order: the namespace, the stream or cache,
   * then the group, key or `prefix*`. Empty for a tenant and for the cluster; for a node, its id.
   */
  readonly path: readonly string[];
}

/** Number of path segments below the tenant, by kind. */
const NAMES = { tenant: 0, namespace: 1, stream: 2, cache: 2, group: 3 } as const;

/** Kinds that each kind of scope can contain, all of the same tenant. */
const CONTAINS: Readonly<Record<RbacKind, readonly RbacKind[]>> = {
  tenant: ["tenant", "namespace", "stream", "cache", "group"],
  namespace: ["namespace", "stream", "cache", "group"],
  stream: ["stream", "group"],
  cache: ["cache"],
  group: ["group"],
  cluster: ["cluster", "node"],
  node: ["node"],
};

/** The cluster object, which covers everything outside the tenants. */
export const CLUSTER: RbacObject = { kind: "cluster", tenant: null, path: [] };

/**
 * Builds an object from unvalidated path parameters. `names` are not parsed, so no character in
 * them can change which object is meant.
 */
export function tenantObject(
  kind: keyof typeof NAMES,
  tenant: string,
  ...names: readonly string[]
): RbacObject {
  return { kind, tenant, path: names };
}

export function nodeObject(nodeId: string): RbacObject {
  return { kind: "node", tenant: null, path: [nodeId] };
}

/** Parses an object; `null` if `text` is malformed. */
export function parseObject(text: string): RbacObject | null {
  if (text === "cluster:*") return CLUSTER;
  const [whole, keys] = splitKeys(text);
  if (keys !== null) {
    const cache = parseObject(whole);
    return cache === null ? null : { ...cache, path: [...cache.path, keys] };
  }
  const colon = text.indexOf(":");
  const kind = text.slice(0, Math.max(0, colon));
  const segments = text.slice(colon + 1).split("/");
  const mayHavePrefix = kind === "stream" || kind === "cache";
  const isValid = (name: string, at: number): boolean =>
    isSegment(name) || (mayHavePrefix && at === 2 && /^[^:*]+\*$/.test(name));
  if (!segments.every(isValid)) return null;
  if (kind === "node") {
    const named = segments.length === 1 && segments[0] !== "*";
    return named ? { kind, tenant: null, path: segments } : null;
  }
  if (!isTenantKind(kind)) return null;
  const [tenant = "*", ...path] = segments;
  if (tenant === "*" || path.length !== NAMES[kind] || !starsTrail(path)) return null;
  return { kind, tenant, path };
}

/** Parses an object; `null` if `text` is malformed or names a tenant other than `tenant`. */
export function parseObjectOf(tenant: string, text: string): RbacObject | null {
  const object = parseObject(text);
  return object === null || object.tenant === null || object.tenant === tenant ? object : null;
}

/** Formats an object; the inverse of `parseObject`. */
export function formatObject(object: RbacObject): string {
  if (object.kind === "cluster") return "cluster:*";
  const segments = object.tenant === null ? object.path : [object.tenant, ...object.path];
  return `${object.kind}:${segments.join("/")}`;
}

/** Whether a permission on `scope` covers all of `target`. */
export function within(scope: RbacObject, target: RbacObject): boolean {
  return scope.tenant === target.tenant &&
    CONTAINS[scope.kind].includes(target.kind) &&
    scope.path.every((name, index) => covers(name, target.path[index]));
}

/** Whether the object names keys within a cache rather than the whole cache. */
export function namesKeys({ kind, path }: RbacObject): boolean {
  return kind === "cache" && path.length > NAMES.cache;
}

/** Whether the object names streams or caches by prefix. */
export function namesPrefix({ path: [, name = ""] }: RbacObject): boolean {
  return name.length > 1 && name.endsWith("*");
}

/** A trailing `*` matches by prefix, so `*` alone matches every name. */
function covers(scope: string, name: string | undefined): boolean {
  if (name === undefined) return false;
  return scope.endsWith("*") ? name.startsWith(scope.slice(0, -1)) : scope === name;
}

function isTenantKind(kind: string): kind is keyof typeof NAMES {
  return Object.hasOwn(NAMES, kind);
}

/** `*` must be a whole segment: `a*` would look like a pattern but match literally. */
function isSegment(segment: string): boolean {
  return segment === "*" || (segment !== "" && !/[:*]/.test(segment));
}

/** Whether every segment after a `*` is `*` too; one name in all namespaces is invalid. */
function starsTrail(path: readonly string[]): boolean {
  const first = path.indexOf("*");
  return first < 0 || path.slice(first).every((name) => name === "*");
}
