// How many workers a machine runs, and whether it can run them (spec/operations.md §16.5).

import { ConfigError, MAX_WORKERS, readText, workerDirectory, workerId } from "@felix/service";
import { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "@std/path";
import { kafkaPortOf, machineName, portOf } from "./plan.ts";
import type { MachineFile } from "./cluster_file.ts";
import type { Machine } from "./plan.ts";

/** The limit for `--workers auto`, so that the ports to open are known in advance. */
const MAX_AUTO_WORKERS = 4;
const CORES_PER_WORKER = 2;
const BYTES_PER_WORKER = 2 ** 31;

/** What this process may use, within the limits of its container. */
export interface Resources {
  readonly cores: number;
  readonly memoryBytes: number;
}

/** The number of workers for the value of `--workers`. @throws {ConfigError} `bad_argument` */
export function countWorkers(wanted: string | number, resources: () => Resources): number {
  if (wanted === "auto") {
    const { cores, memoryBytes } = resources();
    const limits = [cores / CORES_PER_WORKER, memoryBytes / BYTES_PER_WORKER, MAX_AUTO_WORKERS];
    return Math.max(1, Math.floor(Math.min(...limits)));
  }
  const count = /^\d+$/.test(`${wanted}`) ? Number(wanted) : 0;
  if (count >= 1 && count <= MAX_WORKERS) return count;
  throw new ConfigError("bad_argument", `--workers takes 1 to ${MAX_WORKERS}, or auto`);
}

/** The numbers of the workers beyond the configured count that still have a data directory. */
export function surplusWorkers({ workers, dataDirectory }: Machine): number[] {
  return Array.from({ length: MAX_WORKERS - workers }, (_, at) => workers + 1 + at)
    .filter((worker) => existsSync(join(dataDirectory, workerDirectory(worker))));
}

/** The ports of additional workers. @throws {ConfigError} `conflict`: the machine cannot use one */
export function portsOfWorkers({ ports }: MachineFile, workers: readonly number[]): number[] {
  const added = workers.flatMap((worker) => [
    ...[ports.client, ports.peer, ports.brokerMetrics].map((first) => portOf(first, worker)),
    ...ports.kafka === undefined ? [] : [kafkaPortOf(ports.kafka, worker)],
  ]);
  const all = [...Object.values(ports), ...added];
  const bad = added.find((port) => port > 65_535 || all.indexOf(port) !== all.lastIndexOf(port));
  if (bad === undefined) return added;
  const why = bad > 65_535 ? "does not exist" : "has another use in cluster.json";
  throw new ConfigError("conflict", `a worker needs port ${bad}, which ${why}: lower --workers`);
}

/** Checks that the machine's certificate names `worker`. @throws {ConfigError} `bad_file` */
export function checkCertificate({ cluster, directory }: Machine, worker: number): void {
  const path = join(directory, "cert.pem");
  const id = workerId(machineName(cluster), worker);
  const names = new X509Certificate(readText(path)).subjectAltName?.split(", ");
  if (names?.includes(`DNS:${id}`)) return;
  const advice = "run felix cluster renew and copy the new files here, or use --workers 1";
  throw new ConfigError("bad_file", `${path} is not valid for ${id}: ${advice}`);
}
