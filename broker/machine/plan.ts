// The settings of a machine's control-plane member and brokers, from the directory that
// `felix cluster init` wrote (spec/operations.md §16). Rule: the environment can tune both,
// but cannot change their identity, their addresses or TLS.

import { ConfigError, formatAddress, MAX_WORKERS, workerDirectory, workerId } from "@felix/service";
import { join } from "@std/path";
import { z } from "zod";
import { memoryOfWorker } from "../memory/budgets.ts";
import { heapVariables } from "../memory/heap_size.ts";
import type { MachineFile } from "./cluster_file.ts";

/**
 * The step between consecutive workers' ports. The gap leaves room for the machine's other ports,
 * which follow `--base-port`.
 */
const PORT_STEP = 10;
/** The broker's settings whose port differs for each worker. */
const ADDRESSES = [
  "FELIX_QUIC_BIND",
  "FELIX_QUIC_ALPN_BIND",
  "FELIX_CLIENT_ADVERTISE_ADDR",
  "FELIX_INTERNAL_BIND",
  "FELIX_INTERNAL_DIAL_BIND",
  "FELIX_NODE_ADVERTISE_ADDR",
  "FELIX_BROKER_METRICS_BIND",
];

/** Settings whose port increases by one for each worker, as is usual for Kafka brokers. */
const KAFKA_ADDRESSES = ["FELIX_KAFKA_LISTEN", "FELIX_KAFKA_ADVERTISE_ADDR"];

const Port = z.number().int().min(1).max(65_535);

const MACHINE_FILE: z.ZodType<MachineFile> = z.object({
  id: z.number().int(),
  clusterId: z.string().min(1),
  ports: z.object({
    client: Port,
    peer: Port,
    api: Port,
    raft: Port,
    brokerMetrics: Port,
    controlPlaneMetrics: Port,
    kafka: Port.exactOptional(),
  }),
  peerTransport: z.enum(["quic", "tcp"]).exactOptional(),
  fsyncMode: z.enum(["on_commit", "shared"]).exactOptional(),
  machines: z.array(
    z.object({
      id: z.number().int().min(1),
      host: z.string().min(1),
      zone: z.string().min(1).exactOptional(),
      workers: z.union([z.literal("auto"), z.number().int().min(1).max(MAX_WORKERS)])
        .exactOptional(),
    }),
  ),
}).refine(({ id, machines }) => machines.some((machine) => machine.id === id), {
  path: ["id"],
  message: "is not among the machines",
});

/** The startup configuration of one machine. */
export interface Machine {
  readonly cluster: MachineFile;
  readonly directory: string;
  readonly dataDirectory: string;
  /** The IP address at which other machines reach this one. */
  readonly address: string;
  /** The IP address to listen on. */
  readonly bind: string;
  /** How many brokers the machine runs, not counting those that are being retired. */
  readonly workers: number;
  /** The memory of the brokers and the control plane together; absent: unknown. */
  readonly memoryBytes?: number;
  /** Whether the machine's directory still has `FOUNDING_FILE`, so it may create the cluster. */
  readonly mayFound: boolean;
  /** Whether the broker reads a configuration file, whose settings a variable would override. */
  readonly hasConfigFile?: boolean;
}

type Variables = Record<string, string>;

/** Permits creating the cluster and holds its first tenant; removed after the first start. */
export const FOUNDING_FILE = "founding.json";

/** Parses `cluster.json`; `text` is `null` if there is none. @throws {ConfigError} `bad_file` */
export function parseClusterFile(directory: string, text: string | null): MachineFile {
  if (text === null) {
    const advice = "give one that `felix cluster init` or `add` wrote, such as prod/node-1";
    throw new ConfigError("bad_file", `${directory} is not a machine's directory: ${advice}`);
  }
  try {
    return MACHINE_FILE.parse(JSON.parse(text));
  } catch (cause) {
    const [issue] = cause instanceof z.ZodError ? cause.issues : [];
    const reason = issue ? `${issue.path.join(".")}: ${issue.message}` : (cause as Error).message;
    const advice = issue?.path[0] === "id"
      ? "use the file of a machine's directory, such as prod/node-1"
      : "correct the file, or copy it here again";
    const message = `${join(directory, "cluster.json")}: ${reason}; ${advice}`;
    throw new ConfigError("bad_file", message, { cause });
  }
}

export function ownHost({ id, machines }: MachineFile): string {
  return machines.find((machine) => machine.id === id)!.host;
}

/** The name of this machine, which is also the node id of its first worker. */
export function machineName({ id }: MachineFile): string {
  return `node-${id}`;
}

/** A worker's port, given that of the first worker. */
export function portOf(first: number, worker: number): number {
  return first + PORT_STEP * (worker - 1);
}

/** A worker's Kafka port, given that of the first worker. */
export function kafkaPortOf(first: number, worker: number): number {
  return first + worker - 1;
}

/** The URLs of the control planes, this machine's first. */
export function controlPlanesOf(cluster: MachineFile): string[] {
  const hosts = new Set([ownHost(cluster), ...cluster.machines.map(({ host }) => host)]);
  return [...hosts].map((host) => `https://${at(host, cluster.ports.api)}`);
}

function at(hostname: string, port: number): string {
  return formatAddress({ hostname, port });
}

function tls(prefix: string, directory: string): Variables {
  return {
    [`${prefix}_CERT`]: join(directory, "cert.pem"),
    [`${prefix}_KEY`]: join(directory, "key.pem"),
  };
}

/** The control-plane member's environment, derived from `env`, that of `felix server`. */
export function memberVariables(machine: Machine, env: Readonly<Variables>): Variables {
  const { cluster: { id, clusterId, ports, machines }, directory, bind, mayFound } = machine;
  return {
    FELIX_CONTROLPLANE_METRICS_BIND: at(bind, ports.controlPlaneMetrics),
    ...env,
    // The control plane stops without a pre-drain delay: the local broker has already drained, and
    // clients try the other members.
    FELIX_SHUTDOWN_PREDRAIN_MS: "0",
    FELIX_CONTROLPLANE_BIND: at(bind, ports.api),
    ...tls("FELIX_CONTROLPLANE_TLS", directory),
    FELIX_CONTROLPLANE_SEED_FILE: mayFound ? join(directory, FOUNDING_FILE) : "",
    FELIX_INITIAL_BROKERS: `${mayFound ? machines.length : 0}`,
    FELIX_RAFT_NODE_ID: `${id}`,
    FELIX_RAFT_CLUSTER_ID: clusterId,
    FELIX_RAFT_PEERS: machines.map(({ id, host }) => `${id}=${at(host, ports.raft)}`).join(","),
    FELIX_RAFT_BIND_ADDR: at(bind, ports.raft),
    FELIX_RAFT_DATA_DIR: join(machine.dataDirectory, "metadata"),
    FELIX_RAFT_PEER_TOKEN_FILE: join(directory, "peer.token"),
    ...tls("FELIX_RAFT_TLS", directory),
    FELIX_RAFT_TLS_CA: join(directory, "ca.pem"),
    FELIX_RAFT_INITIAL_CLUSTER_STATE: mayFound ? "new" : "existing",
    FELIX_RAFT_FOUND_WITH_ALL: "true",
    FELIX_RAFT_JOIN: "true",
  };
}

/** A worker's environment, derived from `env`, that of `felix server`. */
export function brokerVariables(machine: Machine, env: Readonly<Variables>, worker = 1): Variables {
  const { cluster, directory, address, bind, workers, memoryBytes } = machine;
  const { id, ports, machines, peerTransport, fsyncMode } = cluster;
  const controlPlanes = controlPlanesOf(cluster).join(",");
  const admitsConsole = !machine.hasConfigFile && env["FELIX_TCP_LISTENER"] !== "off";
  const { zone } = machines.find((machine) => machine.id === id)!;
  const variables: Variables = {
    ...workers > 1 && !machine.hasConfigFile &&
      {
        FELIX_STORAGE_COMPACTION_BYTES_PER_SEC: `${Math.floor(2 ** 26 / workers)}`,
        FELIX_STORAGE_COMPACTION_FOLLOWS_WRITES:
          `${!env["FELIX_STORAGE_COMPACTION_BYTES_PER_SEC"]}`,
      },
    ...peerTransport !== undefined && { FELIX_INTERNAL_TRANSPORT: peerTransport },
    ...fsyncMode && !machine.hasConfigFile && { FELIX_DURABLE_FSYNC_MODE: fsyncMode },
    ...zone !== undefined && { FELIX_NODE_ZONE: zone },
    ...admitsConsole && { FELIX_WEB_ORIGINS: controlPlanes },
    FELIX_BROKER_METRICS_BIND: at(bind, ports.brokerMetrics),
    FELIX_CLIENT_ADVERTISE_ADDR: at(ownHost(cluster), ports.client),
    ...env,
    ...memoryBytes !== undefined &&
      { FELIX_MEMORY_BYTES: `${memoryOfWorker(memoryBytes, workers)}` },
    FELIX_NODE_ID: workerId(machineName(cluster), worker),
    FELIX_NODE_ADVERTISE_ADDR: at(address, ports.peer),
    FELIX_NODE_CREDENTIALS_FILE: join(directory, "broker.credentials.json"),
    FELIX_CONTROLPLANE_URL: controlPlanes,
    FELIX_CONTROLPLANE_CA: join(directory, "ca.pem"),
    FELIX_DURABLE_STORAGE_DIR: join(machine.dataDirectory, workerDirectory(worker)),
    FELIX_QUIC_BIND: at(bind, ports.client),
    FELIX_METRICS_TOKEN_ON_LOOPBACK: "true",
    ...tls("FELIX_TLS", directory),
    ...ports.kafka !== undefined && { FELIX_KAFKA_LISTEN: at(bind, ports.kafka) },
    FELIX_INTERNAL_BIND: at(bind, ports.peer),
    ...tls("FELIX_INTERNAL_TLS", directory),
    FELIX_INTERNAL_TLS_CA: join(directory, "ca.pem"),
  };
  for (const name of [...ADDRESSES, ...KAFKA_ADDRESSES].filter((name) => name in variables)) {
    const own = KAFKA_ADDRESSES.includes(name) ? kafkaPortOf : portOf;
    // Shift the port for this worker, except port 0, which lets the system choose.
    variables[name] = variables[name]!
      .replace(/(?<=:)[1-9]\d*$/, (port) => `${own(Number(port), worker)}`);
  }
  // A heap limit reserves nothing, so the control plane's memory is not subtracted from it.
  const part = memoryBytes !== undefined && { FELIX_MEMORY_BYTES: `${memoryBytes / workers}` };
  return { ...variables, ...heapVariables({ ...variables, ...part }) };
}
