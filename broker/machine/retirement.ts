// Empties and removes the workers that a machine no longer wants (spec/operations.md §16.5). Rule:
// a worker runs until the control plane has deleted it, which it refuses while a shard names the
// worker. Nothing is recorded, so after a crash the next start repeats the steps.

import { machineOf, readText, workerDirectory, workerId, workerOf } from "@felix/service";
import type { Child } from "@felix/service";
import { existsSync, renameSync } from "node:fs";
import { join } from "@std/path";
import { ControlPlane, ControlPlaneError } from "../cluster/control_plane/control_plane_client.ts";
import {
  ExchangedCredential,
  parseCredentialSecret,
} from "../cluster/control_plane/exchanged_credential.ts";
import { controlPlanesOf, machineName } from "./plan.ts";
import type { Machine } from "./plan.ts";
import { surplusWorkers } from "./workers.ts";

const POLL_MS = 2000;
const TIMEOUT_MS = 5000;

type SurplusProcess = Pick<Child, "hasExited" | "signal"> & { readonly status: Promise<unknown> };

export interface Retirement {
  readonly machine: Machine;
  /** Sends a request to the control plane. @throws {ControlPlaneError} */
  readonly ask: <Answer>(method: "GET" | "POST" | "DELETE", path: string) => Promise<Answer>;
  /** Starts a worker whose exit does not stop the server. */
  readonly start: (worker: number) => SurplusProcess;
  /** Waits `ms` milliseconds; resolves to false if the server is stopping. */
  readonly pause: (ms: number) => Promise<boolean>;
  readonly print: (line: string) => void;
}

/** Requests to the control plane with the machine's credential. */
export function askAsMachine(
  { cluster, directory }: Machine,
  fetch: typeof globalThis.fetch,
  signal: AbortSignal,
): Retirement["ask"] {
  const urls = controlPlanesOf(cluster);
  const path = join(directory, "broker.credentials.json");
  const credential = new ExchangedCredential({
    read: () => parseCredentialSecret(path, readText(path)),
    controlPlane: new ControlPlane({ urls, token: null, fetch }),
    counters: { refreshes: { ok: 0, rejected: 0, unavailable: 0 } },
    // Log nothing here: the first worker uses the same credential and already logs its errors.
    log: { error: () => {} },
    nowMs: () => Date.now(),
  });
  const token = (signal: AbortSignal) => credential.token(signal);
  const controlPlane = new ControlPlane({
    urls,
    token,
    refused: () => credential.refused(),
    fetch,
  });
  return (method, path) => controlPlane.ask(method, path, { timeoutMs: TIMEOUT_MS, signal });
}

/** Retires every surplus worker; resolves when that is done or the server stops. */
export async function retireSurplus(retirement: Retirement): Promise<void> {
  const local = surplusWorkers(retirement.machine);
  const others = async (): Promise<unknown> => {
    // Also retire the surplus workers that the control plane lists but that have no data directory
    // here, as after a disk replacement.
    const registered = await registeredSurplus(retirement);
    const lost = registered.filter((worker) => !local.includes(worker));
    return Promise.all(lost.map((worker) => retire(retirement, worker)));
  };
  await Promise.all([...local.map((worker) => retire(retirement, worker)), others()]);
}

async function registeredSurplus({ machine, ask, pause }: Retirement): Promise<number[]> {
  while (await pause(POLL_MS)) {
    try {
      const { items } = await ask<{ items: { node: { node_id: string } }[] }>(
        "GET",
        "/v1/nodes?limit=1000",
      );
      return items.map(({ node }) => node.node_id)
        .filter((id) => machineOf(id) === machineName(machine.cluster))
        .map(workerOf).filter((worker) => worker > machine.workers);
    } catch (error) {
      if (!(error instanceof ControlPlaneError)) throw error;
    }
  }
  return [];
}

async function retire(retirement: Retirement, worker: number): Promise<void> {
  const { machine, ask, start, pause, print } = retirement;
  const id = workerId(machineName(machine.cluster), worker);
  const path = `/v1/nodes/${id}`;
  print(`${id} is surplus, and runs until its shards have moved`);
  const drained = new Set<number>();
  let child: SurplusProcess | undefined;
  while (await pause(0)) {
    if (child === undefined || child.hasExited) child = start(worker);
    if (!await pause(POLL_MS)) return;
    try {
      if (!await drain(retirement, id, drained)) continue;
      child.signal("SIGTERM");
      await child.status;
      await ask("POST", `${path}/deregister`).catch(unlessMissing);
      await ask("DELETE", path).catch(unlessMissing);
    } catch (error) {
      if (error instanceof ControlPlaneError) continue;
      throw error;
    }
    const directory = join(machine.dataDirectory, workerDirectory(worker));
    const aside = join(machine.dataDirectory, `retired-${workerDirectory(worker)}-${Date.now()}`);
    if (!existsSync(directory)) return print(`${id} is retired`);
    renameSync(directory, aside);
    return print(`${id} is retired; delete ${aside} once felix cluster status finds no faults`);
  }
}

/**
 * Drains a worker, and adds its incarnation to `drained`. Resolves to whether it has no shards and
 * will get no more.
 */
async function drain({ ask }: Retirement, id: string, drained: Set<number>): Promise<boolean> {
  type View = { node: { status: { lifecycle: string; incarnation: number } } };
  const view = await ask<View>("GET", `/v1/nodes/${id}`)
    .catch(unlessMissing);
  const status = view?.node.status;
  // A last resort is listed as draining, but still takes shards.
  const mayBeLastResort = status?.lifecycle === "draining" && !drained.has(status.incarnation);
  if (status?.lifecycle === "live" || mayBeLastResort) {
    // Drain only this run of the worker: the server's next start may want the worker again.
    await ask("POST", `/v1/nodes/${id}/drain?incarnation=${status.incarnation}`);
    drained.add(status.incarnation);
    return false;
  }
  const { items } = await ask<{ items: { leader: string; replicas?: string[] }[] }>(
    "GET",
    "/v1/shard-assignments/snapshot",
  );
  return !items.some(({ leader, replicas }) => leader === id || replicas?.includes(id));
}

function unlessMissing(error: unknown): null {
  if (error instanceof ControlPlaneError && error.status === 404) return null;
  throw error;
}
