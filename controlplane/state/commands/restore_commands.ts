// Restores metadata from a backup (spec/backup.md §4). Rules: nothing that exists is replaced; a
// stream or cache has no assignments until its replicas hold the backup's records.

import { isHiddenNamespace } from "@felix/service";
import type { Cache, ShardKey, Stream } from "../../model/records.ts";
import { groupingKey, policyKey } from "./auth_commands.ts";
import { addTenant, applyCatalog } from "./catalog_commands.ts";
import type { Moment, RestoreCommand, RestoredEntry } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import { shardKey } from "../metadata.ts";
import type { Metadata } from "../metadata.ts";
import { storeCredential } from "../revocations.ts";
import { putAssignment } from "./shard_commands.ts";
import { keyOf } from "../table.ts";
import type { Table } from "../table.ts";

type Named<Op> = Extract<RestoreCommand, { op: Op }>;

/** Applies a command. @throws {CommandRefused} if refused; the state is then unchanged */
export function applyRestore(state: Metadata, command: RestoreCommand, moment: Moment): unknown {
  switch (command.op) {
    case "restore_entries":
      for (const entry of command.entries) restoreEntry(state, entry, moment);
      return null;
    case "begin_restore":
      return begin(state, command);
    case "finish_restore":
      return finish(state, command, moment);
  }
}

function restoreEntry(state: Metadata, given: RestoredEntry, moment: Moment): void {
  const add = <Row>(table: Table<Row>, key: string, row: Row): void => {
    if (!table.has(key)) table.set(key, row);
  };
  if (given.type === "setting") {
    state.placementNews++;
    return add(state.settings, given.name, given.value);
  }
  const { tenant_id } = given;
  if (given.type === "tenant") {
    if (state.tenants.has(tenant_id)) return;
    const { display_name, signing_key: current, bootstrapped } = given;
    addTenant(state, { tenant_id, display_name });
    return state.auth.set(tenant_id, { current, previous: [], bootstrapped });
  }
  // The entry's tenant has been deleted since the restore began.
  if (!state.tenants.has(tenant_id)) return;
  switch (given.type) {
    case "namespace": {
      const { type: _, ...namespace } = given;
      if (state.namespaces.has(keyOf(tenant_id, namespace.namespace))) return;
      applyCatalog(state, { op: "create_namespace", namespace }, moment);
      return;
    }
    case "issuer":
      return add(state.issuers, keyOf(tenant_id, given.issuer.issuer), given.issuer);
    case "policy":
      return add(state.policies, policyKey(tenant_id, given.policy), given.policy);
    case "grouping":
      return add(state.groupings, groupingKey(tenant_id, given.grouping), given.grouping);
    case "credential": {
      const { type: _, ...credential } = given;
      if (state.credentials.has(keyOf(tenant_id, credential.name))) return;
      storeCredential(state, credential);
      return;
    }
  }
}

/**
 * Creates the stream or cache to restore into, replacing one whose restore did not finish. It also
 * replaces the auto-created hidden Kafka cache, if the tenant has no topics of its own.
 */
function begin(state: Metadata, { resource }: Named<"begin_restore">): Stream | Cache {
  const { tenant_id, namespace } = resource;
  const isHidden = isHiddenNamespace(namespace);
  if (
    !(isHidden ? state.tenants.has(tenant_id) : state.namespaces.has(keyOf(tenant_id, namespace)))
  ) {
    throw new CommandRefused("not_found", `there is no namespace ${tenant_id}/${namespace}`);
  }
  const key = keyOfResource(resource);
  const held = resourceOf(state, key);
  const isUnused = isHidden && held?.restored_from !== resource.restored_from &&
    [...state.streams.under([tenant_id])]
      .every(({ durable, restored_from }) => !durable || restored_from === resource.restored_from);
  if (held !== undefined && held.restoring !== true && !isUnused) {
    const message = `${key.kind} ${tenant_id}/${namespace}/${key.stream} exists`;
    throw new CommandRefused("already_exists", message);
  }
  if (held !== undefined) "stream" in held ? state.dropStream(held) : state.dropCache(held);
  if (isUnused) state.dropAssignments(tenant_id, namespace);
  store(state, resource, "created");
  return resource;
}

/** Ends a restore: assigns each shard to the brokers that hold its restored replicas. */
function finish(state: Metadata, command: Named<"finish_restore">, { level }: Moment): null {
  const { key, incarnation, generation, shards } = command;
  const held = resourceOf(state, key);
  if (held?.incarnation !== incarnation) {
    throw new CommandRefused("conflict", `${key.stream} was deleted, or is being restored again`);
  }
  const { restoring, ...resource } = held;
  if (restoring !== true) return null;
  const nodesOf = (replicas: typeof shards[number]) => replicas.map(({ node_id }) => node_id);
  const isComplete = shards.length === held.shards &&
    shards.every((replicas) => new Set(nodesOf(replicas)).size === (replicas.length || NaN));
  if (!isComplete) throw new CommandRefused("invalid", "every shard needs distinct replicas");
  for (const { node_id, store_id } of shards.flat()) {
    if (state.nodes.get(node_id)?.status.store_id === store_id) continue;
    throw new CommandRefused("conflict", `${node_id} lost its data directory: restore again`);
  }
  store(state, resource, "updated");
  for (const [shard, members] of shards.entries()) {
    const [leader, ...replicas] = nodesOf(members);
    const at = shardKey({ ...key, shard });
    // The restored logs contain the source cluster's generations, so start above them.
    state.generations.set(at, Math.max(state.generations.get(at) ?? 0, generation));
    const assignment = { ...key, shard, leader: leader!, replicas, state: "assigning" } as const;
    putAssignment(state, { assignment, expected_generation: null }, level);
  }
  return null;
}

/** The shard key of a stream or cache, without the shard number. */
export function keyOfResource(resource: Stream | Cache): Omit<ShardKey, "shard"> {
  const { tenant_id, namespace } = resource;
  return "stream" in resource
    ? { tenant_id, namespace, stream: resource.stream, kind: "stream" }
    : { tenant_id, namespace, stream: resource.cache, kind: "cache" };
}

function resourceOf(state: Metadata, key: Omit<ShardKey, "shard">): Stream | Cache | undefined {
  return state[`${key.kind}s`].get(keyOf(key.tenant_id, key.namespace, key.stream));
}

function store(state: Metadata, resource: Stream | Cache, op: "created" | "updated"): void {
  if ("stream" in resource) state.putStream(resource, op);
  else state.putCache(resource, op);
}
