// Recovers the data directory of a stopped `felix server` (spec/operations.md §16.2). Rules: the
// old metadata is renamed, never deleted; after a crash at any step the server either runs the old
// cluster or refuses to start, and the recovery can be repeated.

import { openStoppedMember } from "@felix/raft";
import { ConfigError, machineOf, readFileOrNull, workerDirectory, workerOf } from "@felix/service";
import { RealDisk, StorageError } from "@felix/storage";
import { randomBytes } from "node:crypto";
import { existsSync, rmSync } from "node:fs";
import { join } from "@std/path";
import { hashSecret } from "../auth/refresh_secret.ts";
import { MetadataMachine } from "../state/metadata_machine.ts";
import { removedMembers } from "../state/removed_members.ts";
import { knownBrokers, recoverMetadata } from "./recover_metadata.ts";
import type { MetadataOutcome } from "./recover_metadata.ts";

export interface RecoveryRequest {
  /** The server's data directory, which holds `metadata/` and `broker/`. */
  readonly dataDirectory: string;
  readonly clusterId: string;
  /** The machine's Raft member; its broker is `node-ID`. */
  readonly member: { readonly id: number; readonly address: string };
  /** Ids of all machines listed in the data directory. */
  readonly machines: readonly number[];
  /** The credential of the machine's broker. */
  readonly credential: { readonly tenant: string; readonly secret: string };
  /** Other brokers that still have their data. */
  readonly keep: readonly string[];
  /** Stores the new cluster id in the machine's directory; absent for a dry run. */
  readonly commit?: (clusterId: string) => Promise<void>;
}

export interface Recovery extends MetadataOutcome {
  /** Time of the newest change in the metadata, in Unix milliseconds. */
  readonly lastWriteMs: number;
  /** The path to which the old metadata is renamed. */
  readonly oldMetadata: string;
}

/** Returns the original cluster's id; a recovered cluster appends a dot and a random suffix. */
function originOf(clusterId: string): string {
  return clusterId.split(".")[0]!;
}

/**
 * Rewrites a stopped machine's metadata so that it runs as a single-node cluster. @throws
 * {ConfigError} if the directory or request forbids it, or the errors of `openStoppedMember`
 */
export async function recoverDirectory(request: RecoveryRequest): Promise<Recovery> {
  try {
    return await recover(request);
  } catch (cause) {
    if (!(cause instanceof StorageError) || cause.code !== "locked") throw cause;
    throw new ConfigError("conflict", `stop felix server first: ${cause.message}`, { cause });
  }
}

async function recover(request: RecoveryRequest): Promise<Recovery> {
  const { dataDirectory, member, keep, credential, commit } = request;
  const disk = new RealDisk();
  const current = join(dataDirectory, "metadata");
  const next = join(dataDirectory, "metadata.new");
  // If an earlier recovery crashed between its two renames, only `metadata.new` exists, and it is
  // complete.
  const source = [current, next].find((path) => existsSync(join(path, "log")));
  if (source === undefined) {
    const advice = "give --data, or copy the metadata of any one machine there from a backup";
    throw new ConfigError("missing", `${current} holds no metadata: ${advice}`);
  }
  if (source === next && commit !== undefined) {
    disk.rename(next, current);
    return await recover(request);
  }
  const machine = new MetadataMachine();
  await using old = await openStoppedMember(disk, source, machine);
  if (originOf(old.clusterId) !== originOf(request.clusterId)) {
    const owners = `the cluster ${old.clusterId}, not to ${request.clusterId}`;
    throw new ConfigError("conflict", `${source} belongs to ${owners}: restore the right one`);
  }
  const { state } = machine;
  if (!state.tenants.has(credential.tenant) || removedMembers(state).includes(member.id)) {
    const why = "was removed from the cluster, or never had its metadata";
    throw new ConfigError("conflict", `this machine ${why}: recover another one`);
  }
  const brokers = knownBrokers(state);
  const machines = [...new Set(brokers.map(machineOf))];
  const unknown = keep.find((id) => !machines.includes(id));
  if (unknown !== undefined) {
    const known = machines.join(", ");
    throw new ConfigError("bad_argument", `there is no broker ${unknown} to keep; known: ${known}`);
  }
  const node = `node-${member.id}`;
  const ids = [
    ...request.machines,
    ...old.members.map(({ id }) => id),
    ...brokers.flatMap((id) => /^node-([1-9]\d{0,8})$/.exec(id)?.[1] ?? []).map(Number),
  ];
  const workers = [node, ...brokers.filter((id) => id !== node && machineOf(id) === node)];
  const fileOf = (id: string, name: string) =>
    join(dataDirectory, workerDirectory(workerOf(id)), name);
  const stores = new Map(workers.map((id) => [id, readFileOrNull(fileOf(id, "store-id"))]));
  const outcome = recoverMetadata(state, {
    node,
    storeId: stores.get(node) ?? null,
    workerStores: stores,
    credential: { tenant_id: credential.tenant, secret_hash: hashSecret(credential.secret) },
    kept: keep,
    removedMembers: ids.filter((id) => id !== member.id && !keep.includes(`node-${id}`)),
  }, Date.now());
  const suffix = randomBytes(4).toString("hex");
  const oldMetadata = `${current}.before-${suffix}`;
  if (commit !== undefined) {
    const clusterId = `${originOf(request.clusterId)}.${suffix}`;
    rmSync(next, { recursive: true, force: true });
    await old.foundGroup(next, clusterId, member);
    // Delete the cached cluster map, or the broker would follow the old leaders until it syncs.
    for (const id of workers) rmSync(fileOf(id, "cluster.json"), { force: true });
    await commit(clusterId);
    disk.rename(current, oldMetadata);
    disk.rename(next, current);
    await disk.syncDirectory(dataDirectory);
  }
  return { ...outcome, lastWriteMs: old.lastWriteMs, oldMetadata };
}
