// The administrator's directory, as `cluster add` and `cluster remove` use it (spec/operations.md
// §16). The running cluster is authoritative for the cluster id and the removed machines, because a
// recovery does not update these files.

import { dirname, join } from "node:path";
import type { AdminClient } from "@felix/client/admin";
import { readCredentials } from "@felix/client/internal";
import { credentialsFile } from "../admin/access.ts";
import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import {
  credentialsOf,
  nodeName,
  readAdmin,
  warnOfOwner,
  writeAdmin,
  writeClusterFile,
} from "./directories.ts";
import type { Cluster } from "./directories.ts";

/** The directory that `--context` names. */
export interface AdminDirectory {
  /** Path of the administrator's credentials file. */
  readonly file: string;
  /** The parent directory, which also holds the machines' directories. */
  readonly parent: string;
  readonly cluster: Cluster;
}

/** Reads the directory. @throws {InvalidArgumentError} the context is not an admin directory */
export async function openAdminDirectory(call: Call): Promise<AdminDirectory> {
  const file = await credentialsFile(call) ??
    usageError("give --context the admin/ directory of felix cluster init");
  return { file, parent: join(dirname(file), ".."), cluster: await readAdmin(call, dirname(file)) };
}

/** `cluster` without the machines that were removed, and the highest id that was ever used. */
export async function currentCluster(
  admin: AdminClient,
  cluster: Cluster,
): Promise<{ readonly cluster: Cluster; readonly lastId: number }> {
  const { clusterId, removed } = await admin.members.group();
  const machines = cluster.machines.filter(({ id }) => !removed.includes(id));
  return {
    cluster: { ...cluster, clusterId: clusterId ?? cluster.clusterId, machines },
    lastId: Math.max(...removed, ...cluster.machines.map(({ id }) => id)),
  };
}

/** Saves `cluster` to the administrator's directory and to the machine directories beside it. */
export async function saveCluster(
  call: Call,
  { file, parent }: AdminDirectory,
  cluster: Cluster,
): Promise<void> {
  for (const machine of cluster.machines) {
    const directory = join(parent, nodeName(machine));
    if (await call.textOf(join(directory, "cluster.json")) === null) continue;
    await writeClusterFile(call, directory, cluster, machine.id);
    await warnOfOwner(call, directory);
  }
  const own = readCredentials(file);
  const credentials = { ...own, ...credentialsOf(cluster, own.name, own.secret) };
  await writeAdmin(call, dirname(file), cluster, credentials);
}
