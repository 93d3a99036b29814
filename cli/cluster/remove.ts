// `felix cluster remove` (spec/operations.md §16.1). All preconditions are checked before the first
// change, and every step can be repeated.

import { FelixError } from "@felix/client";
import { AdminError } from "@felix/client/admin";
import type { AdminClient, Eviction } from "@felix/client/admin";
import { withPlace } from "../output/text.ts";
import { adminClient, confirmOnCluster } from "../admin/command_forms.ts";
import type { Call } from "../call.ts";
import { usageError } from "../flags.ts";
import { visible } from "../output/visible_text.ts";
import { currentCluster, openAdminDirectory, saveCluster } from "./admin_directory.ts";
import { machineOf, nodeName, toleranceNote } from "./directories.ts";
import type { Machine } from "./directories.ts";
import { otherCredentials, staleNote } from "./stale_credentials.ts";

const POLL_MS = 500;
const DEFAULT_WAIT_SECONDS = 600;
/** Maximum attempts per step; a step may fail while the control plane elects a leader. */
const ATTEMPTS = 20;

/** Removes the machine that the call names. @throws {FelixError} */
export async function removeMachine(call: Call): Promise<void> {
  const [given, ...more] = [...call.args, ...call.flags.all("hosts")];
  if (given === undefined || more.length > 0 || given.includes(",")) {
    usageError("name one machine, as in felix cluster remove node-3");
  }
  const waitMs = 1000 * (call.flags.count("wait-seconds") ?? DEFAULT_WAIT_SECONDS);
  const directory = await openAdminDirectory(call);
  using admin = await adminClient(call);
  const { removed } = await admin.members.group();
  const id = idOf(given, directory.cluster.machines, removed);
  const name = nodeName({ id });
  await withRetries(() => admin.members.remove(id, { dryRun: true }));
  const held = await evictAll(admin, name, true);
  if (held.remaining > 0) await checkMovable(call, admin, name, held);
  await confirmOnCluster(call, `Remove ${name} from the cluster permanently?`);
  await evict(call, admin, id, waitMs);
  const workers = await workersOf(admin, name);
  for (const worker of workers) await ifPresent(() => admin.nodes.deregister(worker));
  // Revoke the credential before deleting the brokers, so that they cannot register again.
  await ifPresent(() => admin.credentials.delete(name));
  for (const worker of workers) await ifPresent(() => admin.nodes.delete(worker));
  const { cluster } = await withRetries(() => currentCluster(admin, directory.cluster));
  const stale = await withRetries(() => otherCredentials(admin, directory));
  // Remove the Raft member last, because the server stops when it learns of its removal.
  await withRetries(() => admin.members.remove(id));
  const machines = cluster.machines.filter((machine) => machine.id !== id);
  await saveCluster(call, directory, { ...cluster, machines });
  const note = staleNote(
    call,
    stale,
    (names) =>
      `These credentials files may still list it: ${names}. A client stops working once none of ` +
      "the machines in its file is left",
  );
  call.print(
    { removed: name, machines, stale_credentials: stale.map(({ name }) => name) },
    `Removed ${name}. If its server is running, it stops; disable the service and delete its ` +
      `directory.\n${note}${toleranceNote(machines)}`,
  );
}

function idOf(given: string, machines: readonly Machine[], removed: readonly number[]): number {
  const listed = machines.find((machine) =>
    nodeName(machine) === given || machine.host === given.toLowerCase()
  );
  const id = listed?.id ?? removed.find((id) => nodeName({ id }) === given);
  if (id !== undefined) return id;
  const known = machines.map((machine) => `${nodeName(machine)} (${machine.host})`).join(", ");
  const message = `${given} is not a machine of the cluster, which has ${known}`;
  throw new FelixError("not_found", { message, operation: "cluster remove" });
}

/** The node ids of a machine's brokers. */
async function workersOf(admin: AdminClient, machine: string): Promise<string[]> {
  const nodes = await withRetries(() => Array.fromAsync(admin.nodes.list()));
  const ids = nodes.map(({ node }) => node.nodeId).filter((id) => machineOf(id) === machine);
  return [...new Set([machine, ...ids])];
}

/** One round of eviction for every broker of a machine; returns the shards that they still have. */
async function evictAll(admin: AdminClient, machine: string, dryRun: boolean): Promise<Eviction> {
  const workers = await workersOf(admin, machine);
  for (const worker of dryRun ? [] : workers) {
    await ifPresent(async () => {
      const { node } = await admin.nodes.get(worker);
      if (node.status.lifecycle === "live") await admin.nodes.drain(worker);
    });
  }
  const all: Eviction[] = [];
  for (const worker of workers) {
    const held = await ifPresent(() => admin.members.evict(worker, { dryRun }));
    if (held !== null) all.push(held);
  }
  const remaining = all.reduce((sum, held) => sum + held.remaining, 0);
  return { remaining, shards: all.flatMap(({ shards }) => shards) };
}

/** Throws if the shards of machine `name` cannot be moved without an operator's help. */
async function checkMovable(
  call: Call,
  admin: AdminClient,
  name: string,
  held: Eviction,
): Promise<void> {
  refuseStranded(call, name, held);
  if (!await admin.placement.isPaused()) return;
  const message = `${name} has shards, and moves are paused: run ` +
    call.offer(["placement", "resume"]);
  throw new FelixError("conflict", { message, operation: "cluster remove" });
}

function refuseStranded(call: Call, name: string, { shards }: Eviction): void {
  const remedies = shards.flatMap(({ remedy }) => remedy ?? []);
  if (remedies.length === 0) return;
  const remedy = withPlace(remedies[0]!, call.offer([]));
  const message = `${name} has shards that wait for an operator: ${remedy}. ` +
    `${call.offer(["placement", "replication", { lacking: true }])} lists them all`;
  throw new FelixError("conflict", { message, operation: "cluster remove" });
}

/** Drains the machine's brokers until no shard is assigned to them. */
async function evict(call: Call, admin: AdminClient, id: number, waitMs: number): Promise<void> {
  const name = nodeName({ id });
  const deadline = performance.now() + waitMs;
  for (let reported = 0;; await pause()) {
    // Repeat the quorum check and the drain every round: another machine may fail, and a broker
    // that was down may return.
    await withRetries(() => admin.members.remove(id, { dryRun: true }));
    const held = await evictAll(admin, name, false);
    if (held.remaining === 0) return;
    refuseStranded(call, name, held);
    const { reason } = held.shards[0]!;
    const state = reason === "seat" ? "changing their replica sets" : reason;
    const progress = `${name} still has ${held.remaining} shard(s): ${state}`;
    if (performance.now() >= deadline) {
      const message = `${progress}. Run the command again to continue, or cancel the removal ` +
        `with ${call.offer(["node", "activate", name])}`;
      throw new FelixError("timeout", { message, operation: "cluster remove" });
    }
    if (held.remaining !== reported && !call.json) call.host.err(`${visible(progress)}\n`);
    reported = held.remaining;
  }
}

function pause(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, POLL_MS));
}

/** Repeats a step while the control plane is unavailable. */
async function withRetries<Result>(step: () => Promise<Result>): Promise<Result> {
  for (let attempt = 1;; attempt++, await pause()) {
    try {
      return await step();
    } catch (error) {
      const isTransient = error instanceof AdminError
        ? error.status === 503
        : error instanceof FelixError && ["connection", "timeout"].includes(error.code);
      if (!isTransient || attempt === ATTEMPTS) throw error;
    }
  }
}

/** Runs a step with retries; `null` if its target does not exist. */
async function ifPresent<Result>(step: () => Promise<Result>): Promise<Result | null> {
  try {
    return await withRetries(step);
  } catch (error) {
    if (error instanceof AdminError && error.status === 404) return null;
    throw error;
  }
}
