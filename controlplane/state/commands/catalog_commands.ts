// Commands for tenants, namespaces, streams and caches (spec/controlplane.md §3, §4). Deletes
// cascade in name order.

import { offeredCommand } from "@felix/wire/internal";
import { canonical } from "../canonical.ts";
import type { Cache, Stream } from "../../model/records.ts";
import type { CatalogCommand, Moment, NewStream, ResourceKey } from "../command.ts";
import type { Metadata } from "../metadata.ts";
import { keepAdministrator } from "../administrators.ts";
import { CommandRefused } from "../command_refused.ts";
import { revoke } from "../revocations.ts";
import { keyOf } from "../table.ts";

/** The fleet feature that lets new streams route keys by jump hash. */
const JUMP_HASH = "jump_hash_routing";
/** Feature of brokers that store records per incarnation of a stream or cache. */
const INCARNATIONS = "resource_incarnations";

/** The result for one resource of a batch. */
export interface Created<Resource> {
  readonly status: "created" | "unchanged";
  readonly resource: Resource;
}

/** The result of `create_resources`, in request order. */
export interface CreatedResources {
  readonly streams: readonly Created<Stream>[];
  readonly caches: readonly Created<Cache>[];
}

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyCatalog(
  state: Metadata,
  command: CatalogCommand,
  { level }: Moment,
): unknown {
  switch (command.op) {
    case "create_tenant": {
      const { tenant, signing_key: current } = command;
      if (state.tenants.has(tenant.tenant_id)) {
        throw new CommandRefused("already_exists", `tenant ${tenant.tenant_id} exists`);
      }
      addTenant(state, command.tenant);
      state.auth.set(tenant.tenant_id, { current, previous: [], bootstrapped: false });
      return tenant;
    }
    case "delete_tenant":
      if (level >= 6) keepAdministrator(state, command.tenant_id);
      return deleteTenant(state, command.tenant_id, level);
    case "create_namespace": {
      const { tenant_id, namespace: name } = command.namespace;
      if (!state.tenants.has(tenant_id)) throw missing(`tenant ${tenant_id}`);
      const at = keyOf(tenant_id, name);
      if (state.namespaces.has(at)) {
        throw new CommandRefused("already_exists", `namespace ${tenant_id}/${name} exists`);
      }
      state.namespaces.set(at, command.namespace);
      const { namespace } = command;
      const key = { tenant_id, namespace: name };
      state.namespaceFeed.add((seq) => ({ seq, op: "created", key, namespace }));
      return namespace;
    }
    case "delete_namespace":
      return deleteNamespace(state, command.key);
    case "create_resources":
      return createResources(state, command, hasIncarnations(state, level));
    case "patch_stream": {
      const stream = { ...streamOf(state, command.key), ...command.patch };
      state.putStream(stream, "updated");
      return stream;
    }
    case "patch_cache": {
      const cache = { ...cacheOf(state, command.key), ...command.patch };
      state.putCache(cache, "updated");
      return cache;
    }
    case "delete_stream": {
      const stream = streamOf(state, command.key);
      state.dropStream(stream);
      state.dropAssignments(stream.tenant_id, stream.namespace, "stream", stream.stream);
      return null;
    }
    case "delete_cache": {
      const cache = cacheOf(state, command.key);
      state.dropCache(cache);
      state.dropAssignments(cache.tenant_id, cache.namespace, "cache", cache.cache);
      return null;
    }
  }
}

/** Stores a tenant and appends the change to its feed. */
export function addTenant(
  state: Metadata,
  tenant: Parameters<Metadata["tenants"]["set"]>[1],
): void {
  const { tenant_id } = tenant;
  state.tenants.set(tenant_id, tenant);
  state.tenantFeed.add((seq) => ({ seq, op: "created", tenant_id, tenant }));
}

function missing(what: string): CommandRefused {
  return new CommandRefused("not_found", `there is no ${what}`);
}

/** A stream's record. @throws {CommandRefused} there is none */
export function streamOf(state: Metadata, key: ResourceKey & { readonly stream: string }): Stream {
  const { tenant_id, namespace, stream } = key;
  const found = state.streams.get(keyOf(tenant_id, namespace, stream));
  if (found === undefined) throw missing(`stream ${tenant_id}/${namespace}/${stream}`);
  return found;
}

function cacheOf(state: Metadata, key: ResourceKey & { readonly cache: string }): Cache {
  const { tenant_id, namespace, cache } = key;
  const found = state.caches.get(keyOf(tenant_id, namespace, cache));
  if (found === undefined) throw missing(`cache ${tenant_id}/${namespace}/${cache}`);
  return found;
}

function deleteTenant(state: Metadata, tenant_id: string, level: number): null {
  if (!state.tenants.has(tenant_id)) throw missing(`tenant ${tenant_id}`);
  for (const { namespace: name } of [...state.namespaces.under([tenant_id])]) {
    const key = { tenant_id, namespace: name };
    state.namespaces.delete(keyOf(tenant_id, name));
    state.namespaceFeed.add((seq) => ({ seq, op: "deleted", key, namespace: null }));
  }
  dropResources(state, tenant_id);
  const { issuers, policies, groupings, refreshTokens, credentials } = state;
  revoke(state, [...credentials.under([tenant_id])], level);
  for (const table of [issuers, policies, groupings, refreshTokens, credentials]) {
    for (const [key] of [...table.entries()]) {
      if (key.startsWith(keyOf(tenant_id, ""))) table.delete(key);
    }
  }
  state.auth.delete(tenant_id);
  state.tenants.delete(tenant_id);
  state.tenantFeed.add((seq) => ({ seq, op: "deleted", tenant_id, tenant: null }));
  return null;
}

function deleteNamespace(state: Metadata, { tenant_id, namespace }: ResourceKey): null {
  if (state.namespaces.delete(keyOf(tenant_id, namespace)) === undefined) {
    throw missing(`namespace ${tenant_id}/${namespace}`);
  }
  const key = { tenant_id, namespace };
  state.namespaceFeed.add((seq) => ({ seq, op: "deleted", key, namespace: null }));
  dropResources(state, tenant_id, namespace);
  return null;
}

/** Deletes everything in `scope`: streams, then caches, then assignments. */
function dropResources(state: Metadata, ...scope: readonly string[]): void {
  for (const stream of [...state.streams.under(scope)]) state.dropStream(stream);
  for (const cache of [...state.caches.under(scope)]) state.dropCache(cache);
  state.dropAssignments(...scope);
}

function createResources(
  state: Metadata,
  { streams, caches, incarnation }: Extract<CatalogCommand, { op: "create_resources" }>,
  hasIncarnation: boolean,
): CreatedResources {
  const conflicts: string[] = [];
  const life = hasIncarnation && incarnation !== undefined ? { incarnation } : {};
  const check = <Resource extends Stream | Cache>(
    wanted: Resource,
    name: string,
    held: Resource | undefined,
    kind: string,
  ): Created<Resource> => {
    const { tenant_id, namespace } = wanted;
    if (!state.namespaces.has(keyOf(tenant_id, namespace))) {
      throw missing(`namespace ${tenant_id}/${namespace}`);
    }
    if (held === undefined) return { status: "created", resource: { ...wanted, ...life } };
    const other = differenceOf(held, wanted);
    if (other !== null) {
      conflicts.push(`${kind} ${tenant_id}/${namespace}/${name} exists with another ${other}`);
    }
    return { status: "unchanged", resource: held };
  };
  const answer = {
    streams: streams.map((stream) => {
      const held = state.streams.get(keyOf(stream.tenant_id, stream.namespace, stream.stream));
      return check(withRouting(state, stream, held), stream.stream, held, "stream");
    }),
    caches: caches.map((cache) => {
      const held = state.caches.get(keyOf(cache.tenant_id, cache.namespace, cache.cache));
      return check(cache, cache.cache, held, "cache");
    }),
  };
  if (conflicts.length > 0) throw new CommandRefused("conflict", conflicts.join("; "));
  for (const { status, resource } of answer.streams) {
    if (status === "created") state.putStream(resource, status);
  }
  for (const { status, resource } of answer.caches) {
    if (status === "created") state.putCache(resource, status);
  }
  return answer;
}

/**
 * Sets how a new stream maps keys to shards. The default is jump hash if that fleet feature is
 * enabled, else modulo.
 */
function withRouting(state: Metadata, stream: NewStream, held: Stream | undefined): Stream {
  const { routing: asked, ...plain } = stream;
  const canJump = state.features.has(JUMP_HASH);
  if (asked === "jump_hash" && !canJump) {
    throw new CommandRefused(
      "not_finalized",
      `jump hash routing is not enabled: run ${offeredCommand(["feature", "finalize", JUMP_HASH])}`,
    );
  }
  const own = held === undefined ? (canJump ? "jump_hash" : "modulo") : held.routing ?? "modulo";
  const routing = asked ?? own;
  return routing === "modulo" ? plain : { ...plain, routing };
}

/**
 * Whether new streams and caches get an incarnation (an id that tells apart those that reuse a
 * name): only once every member, and every broker that may return, supports it. An older broker
 * would store their records where it would not find them later.
 */
function hasIncarnations(state: Metadata, level: number): boolean {
  return level >= 2 &&
    [...state.nodes.values()].every(({ status }) =>
      status.lifecycle === "left" || status.features?.includes(INCARNATIONS)
    );
}

/** The first setting in which two records differ; `null`: none. */
function differenceOf(held: object, wanted: object): string | null {
  const names = [...new Set([...Object.keys(held), ...Object.keys(wanted)])].sort()
    .filter((name) =>
      !["incarnation", "original_incarnation", "restored_from", "restoring"].includes(name)
    );
  const text = (record: object, name: string): string | undefined =>
    canonical((record as Record<string, unknown>)[name]);
  return names.find((name) => text(held, name) !== text(wanted, name)) ?? null;
}
