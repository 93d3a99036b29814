// The directories that `felix cluster init` and `add` write (spec/operations.md §16): one for each
// machine, and `admin`. Rule: the CA's key is in `admin` alone.

import type { ClusterFile, ClusterMachine as Machine } from "@felix/broker/launch";
import { join } from "node:path";
import type { Credentials } from "@felix/client";
import { credentialsText, formatAddress } from "@felix/client/internal";
import type { Call } from "../call.ts";
import { CONTEXT_CREDENTIALS } from "../contexts.ts";
import { usageError } from "../flags.ts";
import type { FlagTable } from "../flags.ts";

export type { ClusterFile, Machine };

/** A cluster with the secrets that are needed to generate a machine's directory. */
export interface Cluster extends ClusterFile {
  /** The texts of `ca.pem` and `ca_key.pem`, which hold two CAs while one is being replaced. */
  readonly ca: { readonly cert: string; readonly key: string };
  readonly peerToken: string;
}

/** The name on every broker's certificate that clients check. It needs no DNS entry. */
export const SERVER_NAME = "brokers.felix.internal";
/** Maximum number of workers per machine (spec/operations.md §16.5). */
export const MAX_WORKERS = 16;
/** Names added to every certificate, so that clients can connect through a forwarded port. */
const LOOPBACK_NAMES = ["localhost", "127.0.0.1", "::1"];
/** Default certificate lifetime. Safari refuses certificates that last more than 825 days. */
const CERTIFICATE_DAYS = 730;
const MAX_CERTIFICATE_DAYS = 36_500;

export const DAYS: FlagTable = {
  days: { takes: "N", summary: `validity of the certificates; default ${CERTIFICATE_DAYS}` },
};

/** When a certificate that is issued now should expire. @throws {InvalidArgumentError} */
export function certificateEnd({ flags }: Call): Date {
  const days = flags.count("days") ?? CERTIFICATE_DAYS;
  if (days < 1 || days > MAX_CERTIFICATE_DAYS) usageError(`--days is 1 to ${MAX_CERTIFICATE_DAYS}`);
  return new Date(Date.now() + days * 86_400_000);
}

/** The name of a machine's broker, directory and credential. */
export function nodeName({ id }: Pick<Machine, "id">): string {
  return `node-${id}`;
}

/** The node ids that the workers of a machine can have; the first is the machine's name. */
export function workerNames(machine: Pick<Machine, "id">): string[] {
  const name = nodeName(machine);
  return Array.from({ length: MAX_WORKERS }, (_, at) => at ? `${name}.worker-${at + 1}` : name);
}

/** Maps a broker's node id to its machine's name by removing any `.worker-N` suffix. */
export function machineOf(nodeId: string): string {
  return /^(node-\d+)\.worker-([2-9]|1[0-6])$/.exec(nodeId)?.[1] ?? nodeId;
}

/** A warning line if the cluster is too small to survive a machine failure; otherwise empty. */
export function toleranceNote({ length }: readonly Machine[]): string {
  return length >= 3 ? "" : "With fewer than three machines, every one of them has to be up.\n";
}

/** The credentials file for one of the cluster's secrets. */
export function credentialsOf(
  cluster: ClusterFile & { readonly ca: { readonly cert: string } },
  name: string,
  secret: string,
): Credentials {
  const { tenant, machines, ports, ca } = cluster;
  return {
    name,
    secret,
    tenant,
    controlPlanes: machines.map(({ host }) => `https://${formatAddress(host, ports.api)}`),
    brokers: machines.map(({ host }) => formatAddress(host, ports.client)),
    serverName: SERVER_NAME,
    ca: ca.cert,
  };
}

/** Writes `cluster.json`. For a machine's directory, `id` is that machine's id. */
export async function writeClusterFile(
  call: Call,
  directory: string,
  { clusterId, tenant, ports, peerTransport, fsyncMode, machines }: ClusterFile,
  id?: number,
): Promise<void> {
  const file = { id, clusterId, tenant, ports, peerTransport, fsyncMode, machines };
  const text = JSON.stringify(file, null, 2);
  await call.host.writePrivateFile(join(directory, "cluster.json"), `${text}\n`);
}

/** Warns if what was written to a machine's directory belongs to another user than the server. */
export async function warnOfOwner({ host }: Call, directory: string): Promise<void> {
  const { ownerWarning } = await import("@felix/storage/inspect");
  host.err(ownerWarning(directory));
}

/** Writes a new certificate for a machine, and the CAs that it trusts. */
export async function writeCertificate(
  call: Call,
  directory: string,
  ca: Cluster["ca"],
  machine: Machine,
): Promise<void> {
  const { issueCertificate } = await import("@felix/transport/certificates");
  const { cert, key } = await issueCertificate(ca, {
    names: [...new Set([...workerNames(machine), machine.host, SERVER_NAME, ...LOOPBACK_NAMES])],
    validUntil: certificateEnd(call),
  });
  await writeFiles(call, directory, { "ca.pem": ca.cert, "cert.pem": cert, "key.pem": key });
}

/** Writes a machine's directory below `parent`, with a new certificate. */
export async function writeMachine(
  call: Call,
  parent: string,
  cluster: Cluster,
  machine: Machine,
  secret: string,
): Promise<void> {
  const name = nodeName(machine);
  await writeCertificate(call, join(parent, name), cluster.ca, machine);
  await writeFiles(call, join(parent, name), {
    "peer.token": `${cluster.peerToken}\n`,
    // Not named `credentials.json`, which would make the directory usable as a `--context`.
    "broker.credentials.json": credentialsText(credentialsOf(cluster, name, secret)),
  });
  await writeClusterFile(call, join(parent, name), cluster, machine.id);
}

export async function writeAdmin(
  call: Call,
  directory: string,
  cluster: Cluster,
  credentials: Credentials,
): Promise<void> {
  await writeFiles(call, directory, {
    "ca.pem": cluster.ca.cert,
    "ca_key.pem": cluster.ca.key,
    "peer.token": `${cluster.peerToken}\n`,
    [CONTEXT_CREDENTIALS]: credentialsText(credentials),
  });
  await writeClusterFile(call, directory, cluster);
}

/** Reads the administrator's directory. @throws {InvalidArgumentError} it is invalid */
export async function readAdmin(call: Call, directory: string): Promise<Cluster> {
  const read = async (name: string) =>
    await call.textOf(join(directory, name)) ??
      usageError(`${directory} has no ${name}: give --context the admin/ of felix cluster init`);
  const ca = { cert: await read("ca.pem"), key: await read("ca_key.pem") };
  const peerToken = (await read("peer.token")).trim();
  const text = await read("cluster.json");
  try {
    const file: ClusterFile = JSON.parse(text);
    if (file.machines.length > 0 && file.ports.api > 0) return { ...file, ca, peerToken };
  } catch {
    // A malformed file is reported below.
  }
  return usageError(`${join(directory, "cluster.json")} is damaged: restore it from a backup`);
}

export interface MachineDirectory {
  readonly cluster: ClusterFile;
  /** This machine's entry in `cluster.machines`. */
  readonly machine: Machine;
  readonly tls: { readonly cert: string; readonly key: string; readonly ca: string };
  readonly peerToken: string;
  readonly brokerSecret: string;
}

/** Reads a machine's directory. @throws {InvalidArgumentError} it is invalid */
export async function readMachine(call: Call, directory: string): Promise<MachineDirectory> {
  const advice = "give a directory that felix server runs on, such as prod/node-1";
  const read = async (name: string): Promise<string> =>
    await call.textOf(join(directory, name)) ??
      usageError(`${directory} has no ${name}: ${advice}`);
  const text = await read("cluster.json");
  const credentials = await read("broker.credentials.json");
  const tls = {
    cert: await read("cert.pem"),
    key: await read("key.pem"),
    ca: await read("ca.pem"),
  };
  const peerToken = (await read("peer.token")).trim();
  try {
    const { id, ...cluster }: ClusterFile & { readonly id: number } = JSON.parse(text);
    const machine = cluster.machines.find((one) => one.id === id);
    const brokerSecret: unknown = JSON.parse(credentials).secret;
    if (machine !== undefined && cluster.ports.raft > 0 && typeof brokerSecret === "string") {
      return { cluster, machine, tls, peerToken, brokerSecret };
    }
  } catch {
    // Malformed files are reported below.
  }
  return usageError(`the JSON files in ${directory} are damaged: copy them there again`);
}

async function writeFiles(call: Call, directory: string, files: Readonly<Record<string, string>>) {
  for (const [name, text] of Object.entries({ ".gitignore": "*\n", ...files })) {
    await call.host.writePrivateFile(join(directory, name), text);
  }
}
