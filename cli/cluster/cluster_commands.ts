// `felix cluster`: prepares the machines that `felix server` runs on (spec/operations.md §16).
// Rule: the keys of an existing cluster are never overwritten by accident.

import type { Ports } from "@felix/broker/launch";
import { createHash, randomBytes } from "node:crypto";
import { isIP } from "node:net";
import { join, sep } from "node:path";
import { AdminError } from "@felix/client/admin";
import type { AdminClient } from "@felix/client/admin";
import { offeredCommand, type OfferedWord, quotedForWindows } from "@felix/wire/internal";
import { adminClient } from "../admin/command_forms.ts";
import { brokerPermissions } from "../admin/credential_commands.ts";
import { YES } from "../arguments.ts";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { usageError } from "../flags.ts";
import { currentCluster, openAdminDirectory, saveCluster } from "./admin_directory.ts";
import { BLOCKED_PORTS } from "./blocked_ports.ts";
import {
  certificateEnd,
  credentialsOf,
  DAYS,
  MAX_WORKERS,
  nodeName,
  toleranceNote,
  writeAdmin,
  writeMachine,
} from "./directories.ts";
import type { Cluster, Machine } from "./directories.ts";
import { removeMachine } from "./remove.ts";
import { renewCertificates } from "./renew.ts";
import { createAdministrator, recoverMachine } from "./repair.ts";
import {
  otherCredentials,
  overrideNote,
  recordSingleMachine,
  staleNote,
} from "./stale_credentials.ts";
import { showStatus } from "./status.ts";

const DEFAULT_PORTS: Ports = {
  client: 5000,
  peer: 5001,
  api: 8443,
  raft: 8444,
  brokerMetrics: 8080,
  controlPlaneMetrics: 8081,
};
const KAFKA_PORT = 9092;
/** Maximum machines in a cluster: each is a Raft voter, and more voters only slow Raft down. */
const MAX_MACHINES = 7;
const HOSTS = { takes: "HOSTS", summary: "IP addresses or DNS names, comma-separated" };
const ZONES = { takes: "ZONES", summary: "the zone of each host, comma-separated" };
const WORKERS = `broker processes of each machine, 1 to ${MAX_WORKERS} or auto`;

const KAFKA = {
  kafka: { summary: "every machine also serves Kafka clients, with TLS on port 9092" },
  "kafka-port": { takes: "N", summary: "like --kafka, on port N and up for workers" },
};

function hostsOf({ flags }: Call): string[] {
  const hosts = flags.all("hosts").flatMap((text) => text.split(","))
    .map((host) => host.trim().toLowerCase());
  if (hosts.length === 0) usageError("name the machines, as --hosts 10.0.0.1,10.0.0.2,10.0.0.3");
  for (const [at, host] of hosts.entries()) {
    const isName = /^([a-z\d]([a-z\d-]*[a-z\d])?\.)*[a-z]([a-z\d-]*[a-z\d])?$/.test(host);
    if ((isIP(host) === 0 && !isName) || /^[0.:]+$/.test(host)) {
      usageError(`--hosts takes addresses that others can reach, without ports, not "${host}"`);
    }
    if (hosts.indexOf(host) < at) usageError(`--hosts names ${host} twice`);
  }
  return hosts;
}

function workersOf({ flags }: Call): Pick<Machine, "workers"> {
  const text = flags.text("workers");
  if (text === undefined) return {};
  if (text === "auto") return { workers: text };
  const workers = /^\d+$/.test(text) ? Number(text) : 0;
  if (workers < 1 || workers > MAX_WORKERS) {
    usageError(`--workers takes 1 to ${MAX_WORKERS}, or auto`);
  }
  return { workers };
}

/**
 * Default worker count: 1 for a loopback host, because such machines share one computer; otherwise
 * `auto`, which is based on the cores.
 */
function defaultWorkers(host: string): number | "auto" {
  return /^(127\.[\d.]+|::1|localhost)$/.test(host) ? 1 : "auto";
}

/** Parses the machines from `--hosts`, `--zones` and `--workers`. */
function placesOf(call: Call): Omit<Machine, "id">[] {
  const hosts = hostsOf(call);
  const workers = workersOf(call);
  if (!call.flags.has("zones")) return hosts.map((host) => ({ host, ...workers }));
  const zones = call.flags.all("zones").flatMap((text) => text.split(","));
  if (zones.length !== hosts.length || zones.some((zone) => !/^[\w.-]{1,63}$/.test(zone))) {
    usageError(`--zones takes one name for each of the ${hosts.length} host(s), as --zones a,b,c`);
  }
  return hosts.map((host, at) => ({ host, zone: zones[at]!, ...workers }));
}

function portsOf({ flags }: Call): Ports {
  const first = flags.count("base-port");
  if (first === undefined) return DEFAULT_PORTS;
  if (first < 1 || first > 65_530) usageError("--base-port is from 1 to 65530");
  const entries = Object.keys(DEFAULT_PORTS).map((name, at) => [name, first + at]);
  const ports: Ports = Object.fromEntries(entries);
  const blocked = [ports.api, ports.raft].find((port) => BLOCKED_PORTS.has(port));
  if (blocked !== undefined) {
    usageError(`HTTP clients refuse to connect to port ${blocked}: choose another --base-port`);
  }
  return ports;
}

/** Returns `ports` plus the Kafka port that `--kafka` or `--kafka-port` requests, if any. */
function withKafka({ flags }: Call, ports: Ports): Ports {
  if (!flags.has("kafka") && !flags.has("kafka-port")) return ports;
  const { kafka: current, ...others } = ports;
  const isBased = ports.controlPlaneMetrics === ports.client + 5;
  const kafka = flags.count("kafka-port") ?? current ?? (isBased ? ports.client + 6 : KAFKA_PORT);
  if (kafka < 1 || kafka > 65_535 || Object.values(others).includes(kafka)) {
    usageError(`Kafka clients cannot use port ${kafka}: choose another with --kafka-port`);
  }
  return { ...others, kafka };
}

/**
 * Refuses `ports` if a port derived from them for an additional worker is taken or above 65,535, as
 * `felix server` would.
 */
function checkWorkerPorts(ports: Ports, machines: readonly Machine[]): void {
  const { client, peer, brokerMetrics, kafka } = ports;
  const taken = new Set(Object.values(ports));
  for (let added = 1; added < maxWorkers(machines); added++) {
    const needed = [client, peer, brokerMetrics].map((first) => first + 10 * added);
    for (const port of kafka === undefined ? needed : [...needed, kafka + added]) {
      if (port > 65_535 || taken.has(port)) {
        usageError(
          `worker ${added + 1} needs port ${port}, which is not available: ` +
            "lower --workers, or choose another --base-port or --kafka-port",
        );
      }
      taken.add(port);
    }
  }
}

function kafkaNote({ kafka }: Ports, machines: readonly Machine[]): string {
  if (kafka === undefined) return "";
  const more = maxWorkers(machines) - 1;
  return `Open TCP ${more === 0 ? `port ${kafka}` : `ports ${kafka} to ${kafka + more}`} to ` +
    "Kafka clients.\n";
}

function maxWorkers(machines: readonly Machine[]): number {
  return Math.max(...machines.map(({ workers = 1 }) => workers === "auto" ? 4 : workers));
}

function checkSize(machines: readonly Machine[]): void {
  if (machines.length <= MAX_MACHINES) return;
  usageError(`a cluster has at most ${MAX_MACHINES} servers; add more brokers with felix broker`);
}

function adminPermissions(tenant: string): string[] {
  const both = ["tenant.manage", "rbac.view", "rbac.policy.manage", "rbac.assignment.manage"];
  return [
    ...both.map((action) => `${action}:tenant:${tenant}`),
    ...[...both, "node.view", "node.manage"].map((action) => `${action}:cluster:*`),
  ].sort();
}

/** A command with paths of this machine, as its shell reads them. */
function withPaths(words: readonly OfferedWord[]): string {
  return offeredCommand(words, sep === "/" ? undefined : quotedForWindows);
}

function startLines(parent: string, machines: readonly Machine[]): string {
  return machines.map((machine) =>
    `  ${withPaths(["server", join(parent, nodeName(machine))])}    # on ${machine.host}\n`
  ).join("");
}

async function init(call: Call): Promise<void> {
  const { flags, host } = call;
  const machines = placesOf(call).map((place, at) => ({
    id: at + 1,
    ...place,
    workers: place.workers ?? defaultWorkers(place.host),
  }));
  checkSize(machines);
  const out = flags.text("out") || usageError("name the output directory, as in --out prod");
  const tenant = flags.text("tenant") ?? "default";
  if (!/^(?!snapshot$|changes$)[A-Za-z\d][\w.-]{0,127}$/.test(tenant)) {
    usageError(`--tenant takes letters, digits, "-", "_" and ".", not "${tenant}"`);
  }
  const ports = withKafka(call, portsOf(call));
  checkWorkerPorts(ports, machines);
  // Called only to validate `--days`, before any file is written.
  certificateEnd(call);
  for (const name of ["admin", ...machines.map(nodeName)]) {
    if (await call.textOf(join(out, name, "cluster.json")) === null) continue;
    usageError(`${out} holds a cluster already: give another --out, or use felix cluster add`);
  }
  const { createCertificateAuthority } = await import("@felix/transport/certificates");
  const clusterId = `felix-${randomBytes(8).toString("hex")}`;
  const ca = await createCertificateAuthority(clusterId);
  const peerToken = randomBytes(32).toString("hex");
  const cluster: Cluster = {
    clusterId,
    tenant,
    ports,
    peerTransport: "tcp",
    fsyncMode: "shared",
    machines,
    ca,
    peerToken,
  };
  const credential = (name: string, permissions: readonly string[]) => {
    return { name, permissions, secret: `felix_${randomBytes(32).toString("hex")}` };
  };
  const admin = credential("admin", adminPermissions(tenant));
  const brokers = machines.map(nodeName).map((name) => credential(name, brokerPermissions(name)));
  const credentials = [admin, ...brokers].map(({ secret, ...rest }) => {
    return { ...rest, secret_hash: createHash("sha256").update(secret).digest("hex") };
  });
  const seed = JSON.stringify({ tenant_id: tenant, namespace: "default", credentials }, null, 2);
  await writeAdmin(
    call,
    join(out, "admin"),
    cluster,
    credentialsOf(cluster, "admin", admin.secret),
  );
  for (const [at, machine] of machines.entries()) {
    await host.writePrivateFile(join(out, nodeName(machine), "founding.json"), `${seed}\n`);
    await writeMachine(call, out, cluster, machine, brokers[at]!.secret);
  }
  const context = join(out, "admin");
  call.print(
    { admin: context, machines: machines.map((one) => describe(out, one)) },
    `Copy each directory to its machine, and start it there:\n\n${startLines(out, machines)}\n` +
      `Then:\n\n  ${withPaths(["cluster", "status", { context }])}\n\n` +
      `${context} holds the CA's key and the administrator's secret: back it up, and keep it ` +
      `private.\n${portsNote(ports, machines)}${kafkaNote(ports, machines)}` +
      toleranceNote(machines),
  );
}

function portsNote({ client, peer }: Ports, machines: readonly Machine[]): string {
  const workers = maxWorkers(machines);
  if (workers === 1) return "";
  const all = (first: number) => Array.from({ length: workers }, (_, at) => first + 10 * at);
  return `A machine runs up to ${workers} workers. Open ${all(client).join(", ")} to clients, ` +
    `and ${all(peer).join(", ")} between the machines.\n`;
}

function describe(parent: string, machine: Machine): object {
  return { ...machine, directory: join(parent, nodeName(machine)) };
}

/**
 * Issues a new secret for a machine's broker, rotating the credential if an earlier attempt already
 * created it.
 */
async function brokerSecret(admin: AdminClient, name: string): Promise<string> {
  const permissions = brokerPermissions(name);
  try {
    return (await admin.credentials.create({ name, permissions })).secret;
  } catch (error) {
    if (!(error instanceof AdminError) || error.code !== "already_exists") throw error;
  }
  if (`${(await admin.credentials.get(name)).permissions}` !== `${permissions}`) {
    usageError(`the credential ${name} exists with other permissions: delete it first`);
  }
  return (await admin.credentials.rotate(name)).secret;
}

async function add(call: Call): Promise<void> {
  const { flags } = call;
  const isOnlyKafka = !flags.has("hosts") && (flags.has("kafka") || flags.has("kafka-port"));
  const places = isOnlyKafka ? [] : placesOf(call);
  // Called only to validate `--days`, before a secret is rotated.
  certificateEnd(call);
  const directory = await openAdminDirectory(call);
  const { parent } = directory;
  using admin = await adminClient(call);
  const { cluster: before, lastId } = await currentCluster(admin, directory.cluster);
  let nextId = lastId + 1;
  // Default to the newest machine's worker count, which is known to work with the cluster's
  // firewall rules and installed releases.
  const { workers } = before.machines.at(-1) ?? {};
  const added = places.map((place): Machine => {
    const known = before.machines.find(({ host }) => host === place.host);
    if (known !== undefined && !call.flags.has("replace")) {
      usageError(
        `${place.host} is ${nodeName(known)} already; --replace writes its directory again`,
      );
    }
    return { ...known ?? { id: nextId++, ...workers !== undefined && { workers } }, ...place };
  });
  const others = before.machines.filter(({ id }) => !added.some((machine) => machine.id === id));
  const machines = [...others, ...added].sort((a, b) => a.id - b.id);
  checkSize(machines);
  const cluster = { ...before, machines, ports: withKafka(call, before.ports) };
  checkWorkerPorts(cluster.ports, machines);
  const hasNewPort = cluster.ports.kafka !== before.ports.kafka;
  const hasGrown = machines.length > before.machines.length;
  const stale = hasGrown ? await otherCredentials(admin, directory) : [];
  if (hasGrown && before.machines.length === 1) await recordSingleMachine(call, directory, stale);
  for (const machine of added) {
    const secret = await brokerSecret(admin, nodeName(machine));
    await writeMachine(call, parent, cluster, machine, secret);
  }
  await saveCluster(call, directory, cluster);
  const copies = !hasGrown && !hasNewPort
    ? []
    : others.map((machine) =>
      `Copy ${join(parent, nodeName(machine), "cluster.json")} to ${machine.host} as well; ` +
      "it is read at the next start.\n"
    );
  const starts = added.length === 0
    ? ""
    : `Copy each directory to its machine, and start it there:\n\n${startLines(parent, added)}\n`;
  const addresses = !hasGrown
    ? ""
    : `${directory.file} now lists every machine; replace any copies of it.\n` +
      await overrideNote(call) + staleNote(call, stale, (names) =>
        `These credentials files lack the new machines: ${names}. A client can start only while ` +
        "a machine in its file is running");
  call.print(
    {
      machines: added.map((one) => describe(parent, one)),
      stale_credentials: stale.map(({ name }) => name),
    },
    starts + copies.join("") + addresses + kafkaNote(cluster.ports, machines) +
      toleranceNote(machines),
  );
}

export const CLUSTER_COMMANDS: readonly Command[] = [
  {
    name: "cluster init",
    takes: "",
    summary: "write a directory for each machine of a new cluster, and one for its administrator",
    flags: {
      hosts: HOSTS,
      zones: ZONES,
      workers: { takes: "N", summary: `${WORKERS}; default auto, or 1 on loopback` },
      ...DAYS,
      out: { takes: "PATH", summary: "directory to write them to" },
      "base-port": {
        takes: "N",
        summary: "use six ports from N on, instead of 5000, 5001, 8443, 8444, 8080 and 8081",
      },
      ...KAFKA,
      kafka: { summary: `${KAFKA.kafka.summary}, or on the seventh from --base-port` },
    },
    examples: ["cluster init --hosts 10.0.0.1,10.0.0.2,10.0.0.3 --out prod"],
    run: init,
  },
  {
    name: "cluster add",
    takes: "",
    summary: "write directories for more machines, beside the administrator's",
    flags: {
      hosts: HOSTS,
      zones: ZONES,
      workers: { takes: "N", summary: `${WORKERS}; default as the newest machine` },
      ...DAYS,
      replace: { summary: "for a host of the cluster: a new certificate and secret" },
      ...KAFKA,
    },
    examples: [
      "cluster add --hosts 10.0.0.2,10.0.0.3 --context prod/admin",
      "cluster add --kafka --context prod/admin",
    ],
    run: add,
  },
  {
    name: "cluster remove",
    takes: "[NAME]",
    summary: "move a machine's shards away, remove its broker and vote, and revoke its credential",
    flags: {
      hosts: { takes: "HOST", summary: "name the machine by its host instead" },
      "wait-seconds": { takes: "N", summary: "how long to wait for its shards; default 600" },
      ...YES,
    },
    examples: ["cluster remove node-3 --yes --context prod/admin"],
    run: removeMachine,
  },
  {
    name: "cluster renew",
    takes: "[FILE...]",
    summary: "issue new certificates, replace the CA, or update the CA in credentials files",
    flags: {
      ...DAYS,
      ca: { takes: "STEP", summary: "replace the CA in three steps: add, switch, drop" },
      yes: { summary: "for --ca switch: every client has the new CA" },
      "wait-seconds": {
        takes: "N",
        summary: "how long to wait for machines to load the previous step's files; default 60",
      },
      force: { summary: "take the step without checking the machines" },
    },
    examples: [
      "cluster renew --context prod/admin",
      "cluster renew --ca add shop.credentials.json --context prod/admin",
    ],
    run: renewCertificates,
  },
  {
    name: "cluster recover",
    takes: "DIR",
    summary: "make a stopped machine a cluster again, after a majority was permanently lost",
    flags: {
      data: { takes: "PATH", summary: "its data directory; default DIR/data" },
      keep: {
        takes: "NODES",
        summary: "other brokers that still have their data, comma-separated",
      },
      yes: { summary: "recover; without it, only print what would be lost" },
    },
    examples: ["cluster recover prod/node-1", "cluster recover prod/node-1 --yes"],
    run: recoverMachine,
  },
  {
    name: "cluster create-admin",
    takes: "DIR NAME",
    summary: "create an administrator's credential with a machine's directory instead of a token",
    flags: { out: { takes: "PATH", summary: "file to write; default NAME.credentials.json" } },
    examples: ["cluster create-admin prod/node-1 rescue"],
    run: createAdministrator,
  },
  {
    name: "cluster status",
    takes: "",
    summary: "check the cluster's health and suggest fixes; exit code 1 if unhealthy",
    examples: ["cluster status --context prod/admin"],
    run: showStatus,
  },
];
