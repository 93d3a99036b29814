// Settings for an unconfigured broker in a folder where `deno task controlplane` is running. The
// broker takes the first unused broker id of the development cluster, on loopback addresses.

import { ConfigError, readFileOrNull } from "@felix/service";
import { join, resolve } from "@std/path";
import { type ControlPlaneFile, planBrokers } from "./cluster.ts";
import { NAMESPACE, TENANT } from "./state.ts";

/** A broker id of the local development cluster, locked for this process. */
export interface LocalMember {
  /** Settings, as environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** The lock file; this process holds the broker id for as long as it is open. */
  readonly lock: Deno.FsFile;
}

/**
 * Locks the first unused broker id of the local development cluster; `null` if this folder has no
 * development control plane. @throws {ConfigError} `bad_file`, `conflict`
 */
export async function claimLocalMember(): Promise<LocalMember | null> {
  const state = resolve(".felix");
  const planes = readControlPlanes(join(state, "controlplane", "controlplane.json"));
  if (planes === null) return null;
  const open = (name: string) => Deno.open(join(state, name), { create: true, write: true });
  // Brokers that start together must not each generate the certificates.
  using setup = await open("cluster.lock");
  await setup.lock(true);
  const options = { state, port: null, metricsPort: null, memory: false };
  const { caFile, plans } = await planBrokers(options, planes);
  const info = { caFile, tokenFile: planes.clientTokenFile, tenant: TENANT, namespace: NAMESPACE };
  // With these variables, the first broker writes `dev.json`, where the CLI finds the cluster.
  const described = {
    FELIX_DEV_FILE: join(state, "dev.json"),
    FELIX_DEV_INFO: JSON.stringify(info),
  };
  for (const [at, { id, env }] of plans.entries()) {
    const lock = await open(join("cluster", `${id}.lock`));
    if (await lock.tryLock(true)) return { env: at === 0 ? { ...env, ...described } : env, lock };
    lock.close();
  }
  throw new ConfigError(
    "conflict",
    `${plans.length} brokers already run in this folder: stop one, or set FELIX_NODE_ID and ` +
      "FELIX_CONTROLPLANE_URL as docs/cluster.md describes",
  );
}

function readControlPlanes(path: string): ControlPlaneFile | null {
  try {
    const text = readFileOrNull(path);
    if (text === null) return null;
    const file = JSON.parse(text) as ControlPlaneFile;
    const texts = [file.tokenFile, file.clientTokenFile, ...file.members.map(({ api }) => api)];
    if (texts.every((value) => typeof value === "string")) return file;
  } catch (error) {
    // Without permission to read this folder, the broker is not meant to join a local cluster.
    if (error instanceof Deno.errors.NotCapable) return null;
  }
  throw new ConfigError("bad_file", `${path} cannot be used: restart \`deno task controlplane\``);
}
