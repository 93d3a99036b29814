// `felix server DIR`: one machine of a cluster. Exit codes are those of the broker and the control
// plane: 0 clean, 1 a runtime failure, 2 settings refused.

import {
  BYTES,
  ConfigError,
  EXIT,
  lineWriter,
  readArguments,
  readFileOrNull,
} from "@felix/service";
import { requireFileLocks } from "@felix/service/internal";
import { lookup } from "node:dns/promises";
import { existsSync, lstatSync, readdirSync } from "node:fs";
import { isIP } from "node:net";
import { join, resolve } from "@std/path";
import { machineMemoryBytes } from "../memory/budgets.ts";
import { DEFAULT_CONFIG_PATH } from "../config/load.ts";
import { FOUNDING_FILE, ownHost, parseClusterFile } from "./plan.ts";
import type { Machine } from "./plan.ts";
import { printBrokerConfig, supervise } from "./supervisor.ts";
import { checkCertificate, countWorkers, portsOfWorkers, surplusWorkers } from "./workers.ts";

const USAGE = `usage: deno task server DIR [--data DIR] [--bind IP] [--workers N] [--print-config]

Runs the control-plane member and the brokers of one machine. DIR is a directory that
\`felix cluster init\` or \`felix cluster add\` wrote, such as prod/node-1.

  --data DIR   where metadata and records are stored; default DIR/data
  --bind IP    address to listen on, e.g. behind NAT; default the machine's host
  --workers N  broker processes, 1 to 16 or auto; default that of cluster.json, or 1.
               Each uses one core, and ports that are 10 above those of the previous one
  --print-config
               print the first broker's effective settings with their sources, and exit

FELIX_* variables apply to all processes, except those for identity, addresses and TLS.
`;

const err = lineWriter(Deno.stderr);

async function machineOf([given, ...rest]: readonly string[]): Promise<Machine> {
  if (given === undefined || given.startsWith("-")) {
    throw new ConfigError("bad_argument", "name the machine's directory first; see --help");
  }
  const flags = readArguments(rest, {
    data: { type: "string" },
    bind: { type: "string" },
    workers: { type: "string" },
    "print-config": { type: "boolean" },
  });
  // `deno task` runs in the project root and passes the caller's directory in INIT_CWD.
  const here = Deno.env.get("INIT_CWD") ?? ".";
  const directory = resolve(here, given);
  const cluster = parseClusterFile(given, readFileOrNull(join(directory, "cluster.json")));
  const dataDirectory = resolve(here, flags.data ?? join(directory, "data"));
  const mayFound = existsSync(join(directory, FOUNDING_FILE));
  if (!mayFound && cluster.machines.length === 1 && !existsSync(join(dataDirectory, "metadata"))) {
    throw new ConfigError(
      "missing",
      `${dataDirectory} has no data, and the cluster has started before. Give the right --data ` +
        "or restore a backup; if the cluster has grown, copy its current cluster.json here",
    );
  }
  const address = await addressOf(ownHost(cluster));
  const { bind = address } = flags;
  if (isIP(bind) === 0) throw new ConfigError("bad_argument", "--bind takes an IP address");
  const hasConfigFile = Boolean(Deno.env.get("FELIX_BROKER_CONFIG")) ||
    existsSync(DEFAULT_CONFIG_PATH);
  const { workers: written = 1 } = cluster.machines.find(({ id }) => id === cluster.id)!;
  const memoryBytes = memoryOfMachine();
  const workers = countWorkers(flags.workers ?? written, () => ({
    cores: navigator.hardwareConcurrency,
    memoryBytes,
  }));
  const places = { directory, dataDirectory, address, bind };
  return {
    cluster,
    ...places,
    workers,
    mayFound,
    hasConfigFile,
    ...memoryBytes < Infinity && { memoryBytes },
  };
}

/** `FELIX_MEMORY_BYTES`, else what can be measured. @throws {ConfigError} `bad_value` */
function memoryOfMachine(): number {
  const text = Deno.env.get("FELIX_MEMORY_BYTES")?.trim();
  if (!text) return machineMemoryBytes();
  const parsed = BYTES.parse(text, false);
  if ("value" in parsed) return parsed.value!;
  throw new ConfigError("bad_value", `FELIX_MEMORY_BYTES: ${parsed.problem}`);
}

function checkWorkers(machine: Machine): void {
  const wanted = Array.from({ length: machine.workers - 1 }, (_, at) => at + 2);
  const added = [...wanted, ...surplusWorkers(machine)];
  for (const worker of added) checkCertificate(machine, worker);
  for (const port of portsOfWorkers(machine.cluster, added)) {
    checkBind(machine.bind, port, "a worker needs it; free it, or lower --workers");
  }
}

async function addressOf(host: string): Promise<string> {
  if (isIP(host) !== 0) return host;
  try {
    return (await lookup(host, { order: "ipv4first" })).address;
  } catch (cause) {
    throw new ConfigError("bad_value", `${host} does not resolve: add it to DNS`, { cause });
  }
}

function checkBind(hostname: string, port: number, adviceIfTaken: string): void {
  try {
    Deno.listen({ hostname, port }).close();
  } catch (cause) {
    if (cause instanceof Deno.errors.AddrInUse) {
      const message = `port ${port} of ${hostname} is in use: ${adviceIfTaken}`;
      throw new ConfigError("conflict", message, { cause });
    }
    const advice = "use this machine's own directory, or give --bind IP";
    throw new ConfigError("bad_value", `cannot listen on ${hostname} port ${port}: ${advice}`, {
      cause,
    });
  }
}

/** Whether root has filled the data directory. A later start by root leaves only deeper files. */
function wasCreatedByRoot(directory: string): boolean {
  try {
    return readdirSync(directory)
      .some((name) => name !== "lost+found" && lstatSync(join(directory, name)).uid === 0);
  } catch {
    return false;
  }
}

async function main(args: readonly string[]): Promise<number> {
  if (args.includes("--help") || args.includes("-h")) {
    lineWriter(Deno.stdout)(USAGE);
    return EXIT.clean;
  }
  const print = (line: string) => err(`server: ${line}\n`);
  try {
    requireFileLocks();
    const machine = await machineOf(args);
    const env = Deno.env.toObject();
    if (args.includes("--print-config")) return await printBrokerConfig(machine, env);
    checkBind(machine.bind, machine.cluster.ports.api, "is this server running already?");
    checkWorkers(machine);
    const { directory, dataDirectory } = machine;
    const usuallyRunsAsRoot = wasCreatedByRoot(dataDirectory);
    const code = await supervise(machine, env, print);
    if (usuallyRunsAsRoot && code === EXIT.clean) return code;
    const { ownerWarning } = await import("@felix/storage/inspect");
    err(ownerWarning(directory) || ownerWarning(dataDirectory));
    return code;
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    print(error.message);
    return EXIT.configuration;
  }
}

if (import.meta.main) Deno.exit(await main(Deno.args));
