// The objects that rights are about, and which contains which (spec/auth.md §8.3). Rule: text that
// is not exactly one of the forms is no object, and nothing contains it. Pure: the state machine
// decides with it, so every member must come to the same answer.

import { splitKeys } from "@felix/service";

/** What an object is. */
export type RbacKind = "tenant" | "namespace" | "stream" | "cache" | "group" | "cluster" | "node";

/** An object that rights are about. */
export interface RbacObject {
  readonly kind: RbacKind;
  /** `null` for what is outside every tenant: `cluster:*` and nodes. */
  readonly tenant: string | null;
  /**
   * Names below the tenant, `*` for any: none for a tenant, the namespace, then the stream or
   * cache, then the group, or a key or `prefix*`. For a node its id; for the cluster none.
   */
  readonly path: readonly string[];
}

/** How many names below the tenant an object of a kind has. */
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

/** Everything outside the tenants. */
export const CLUSTER: RbacObject = { kind: "cluster", tenant: null, path: [] };

/**
 * What a request's path names, to be compared with rights before the names are checked: `names` go
 * in as they are, and no character in them can make another object of it.
 */
export function tenantObject(
  kind: keyof typeof NAMES,
  tenant: string,
  ...names: readonly string[]
): RbacObject {
  return { kind, tenant, path: names };
}

/** A broker as an object. */
export function nodeObject(nodeId: string): RbacObject {
  return { kind: "node", tenant: null, path: [nodeId] };
}

/** The object that `text` spells; `null`: it is none. */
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
    isSegment(name) || mayHavePrefix && at === 2 && /^[^:*]+\*$/.test(name);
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

/**
 * The object that `text` spells if `tenant` may have rights over it: one of its own, or one outside
 * every tenant. `null`: it is none, or another tenant's.
 */
export function parseObjectOf(tenant: string, text: string): RbacObject | null {
  const object = parseObject(text);
  return object === null || object.tenant === null || object.tenant === tenant ? object : null;
}

/** The text that `parseObject` reads back. */
export function formatObject(object: RbacObject): string {
  if (object.kind === "cluster") return "cluster:*";
  const segments = object.tenant === null ? object.path : [object.tenant, ...object.path];
  return `${object.kind}:${segments.join("/")}`;
}

/** Whether a right over `scope` is a right over all of `target`. */
export function within(scope: RbacObject, target: RbacObject): boolean {
  return scope.tenant === target.tenant &&
    CONTAINS[scope.kind].includes(target.kind) &&
    scope.path.every((name, index) => covers(name, target.path[index]));
}

/** Whether an object is some keys of a cache, and not the cache. */
export function namesKeys({ kind, path }: RbacObject): boolean {
  return kind === "cache" && path.length > NAMES.cache;
}

/** Whether an object is the streams or caches whose names begin with something. */
export function namesPrefix({ path: [, name = ""] }: RbacObject): boolean {
  return name.length > 1 && name.endsWith("*");
}

/** A star alone is the prefix of everything. */
function covers(scope: string, name: string | undefined): boolean {
  if (name === undefined) return false;
  return scope.endsWith("*") ? name.startsWith(scope.slice(0, -1)) : scope === name;
}

function isTenantKind(kind: string): kind is keyof typeof NAMES {
  return Object.hasOwn(NAMES, kind);
}

/** A star stands alone: `a*` would look like a pattern and match only itself. */
function isSegment(segment: string): boolean {
  return segment === "*" || (segment !== "" && !/[:*]/.test(segment));
}

/** After a star come only stars: one name in every namespace is nobody's to give. */
function starsTrail(path: readonly string[]): boolean {
  const first = path.indexOf("*");
  return first < 0 || path.slice(first).every((name) => name === "*");
}
