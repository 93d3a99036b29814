// Ports and secrets of a local control plane's members. They are persisted, so that it restarts at
// the addresses that brokers know.

import { ConfigError } from "@felix/service";
import { RealDisk } from "@felix/storage";
import { randomBytes } from "node:crypto";
import { join } from "@std/path";

/** First port to use; below the ephemeral range, so the ports are still free after a restart. */
const FIRST_PORT = 20_000;
const PORTS = 12_000;
const ATTEMPTS = 100;

/** Ports of one member on loopback. */
export interface LocalMember {
  readonly id: number;
  readonly api: number;
  readonly raft: number;
  readonly metrics: number;
  readonly bootstrap: number;
}

/** The persisted configuration of a local group. */
export interface LocalGroup {
  readonly members: readonly LocalMember[];
  /** Authenticates members to each other. */
  readonly peerToken: string;
  /** Token for the bootstrap listeners. */
  readonly bootstrapToken: string;
}

/**
 * Reads the group in `directory`, or creates one. `random` returns a number from 0 to 1.
 * @throws {ConfigError} if the stored group has another size, or the directory is not writable
 */
export function openLocalGroup(
  directory: string,
  count: number,
  random: () => number = Math.random,
): LocalGroup {
  makeState(directory);
  const path = join(directory, "members.json");
  try {
    const group = JSON.parse(Deno.readTextFileSync(path)) as LocalGroup;
    if (group.members.length === count) return group;
    const found = `${directory} holds a control plane of ${group.members.length}, not ${count}`;
    const flag = count === 1 ? "add --peers" : "leave out --peers";
    throw new ConfigError("bad_value", `${found}; ${flag}, or use another --state`);
  } catch (error) {
    if (!(error instanceof Deno.errors.NotFound)) throw error;
  }
  const secret = () => randomBytes(32).toString("hex");
  const ports = freePorts(count * 4, random);
  const members = Array.from({ length: count }, (_, at): LocalMember => {
    const [api, raft, metrics, bootstrap] = ports.slice(at * 4) as [number, number, number, number];
    return { id: at + 1, api, raft, metrics, bootstrap };
  });
  const group = { members, peerToken: secret(), bootstrapToken: secret() };
  writeWhole(path, JSON.stringify(group, null, 2));
  return group;
}

/**
 * Locks `directory` for the lifetime of this process.
 * @throws {ConfigError} another control plane holds the lock
 */
export function holdState(directory: string): void {
  const disk = new RealDisk();
  const path = join(directory, "LOCK");
  if (disk.lock(path, `pid ${Deno.pid}`) !== null) return;
  const message = `${directory} is in use by another control plane (${disk.holder(path)})`;
  throw new ConfigError("bad_value", `${message}; use another --state`);
}

function makeState(directory: string): void {
  try {
    Deno.mkdirSync(directory, { recursive: true, mode: 0o700 });
    writeWhole(join(directory, ".writable"), "");
    Deno.removeSync(join(directory, ".writable"));
  } catch (cause) {
    // For protected paths, Deno misleadingly advises "run again with --allow-all".
    const why = cause instanceof Deno.errors.NotCapable ? "it is a protected system path" : cause;
    const message = `${directory} is not writable: ${why}; use another --state`;
    throw new ConfigError("bad_value", message, { cause });
  }
}

/** The environment variables of one member. User settings override them where that is safe. */
export function variablesOf(
  { members, peerToken, bootstrapToken }: LocalGroup,
  { id, api, raft, metrics, bootstrap }: LocalMember,
  directory: string,
): Record<string, string> {
  return {
    FELIX_CONTROLPLANE_BIND: `127.0.0.1:${api}`,
    FELIX_CONTROLPLANE_METRICS_BIND: `127.0.0.1:${metrics}`,
    FELIX_BOOTSTRAP_ENABLED: "true",
    FELIX_BOOTSTRAP_BIND_ADDR: `127.0.0.1:${bootstrap}`,
    FELIX_BOOTSTRAP_TOKEN: bootstrapToken,
    FELIX_BOOTSTRAP_DEV_TOKENS: "true",
    FELIX_SHUTDOWN_PREDRAIN_MS: "0",
    FELIX_RAFT_CLUSTER_ID: "local",
    FELIX_RAFT_NODE_ID: String(id),
    FELIX_RAFT_PEERS: members.map((each) => `${each.id}=127.0.0.1:${each.raft}`).join(","),
    FELIX_RAFT_PEER_TOKEN: peerToken,
    FELIX_RAFT_BIND_ADDR: `127.0.0.1:${raft}`,
    FELIX_RAFT_DATA_DIR: join(directory, `member-${id}`),
    FELIX_RAFT_INITIAL_CLUSTER_STATE: "new",
  };
}

/** Atomically replaces a file, readable only by its owner. */
export function writeWhole(path: string, text: string): void {
  const draft = `${path}.${Deno.pid}`;
  Deno.writeTextFileSync(draft, text, { mode: 0o600 });
  Deno.renameSync(draft, path);
}

/**
 * Finds consecutive free ports. The start is random because two groups starting together would both
 * probe before either listens.
 */
function freePorts(count: number, random: () => number): number[] {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const first = FIRST_PORT + Math.floor(random() * (PORTS / count)) * count;
    const ports = Array.from({ length: count }, (_, at) => first + at);
    if (ports.every(isFree)) return ports;
  }
  throw new ConfigError("bad_value", "this machine has no free ports for a control plane");
}

function isFree(port: number): boolean {
  try {
    Deno.listen({ hostname: "127.0.0.1", port }).close();
    return true;
  } catch (error) {
    if (error instanceof Deno.errors.AddrInUse) return false;
    throw error;
  }
}
