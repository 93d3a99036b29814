// Settings for an unconfigured broker in a folder where `deno task controlplane` is running. The
// broker takes the first unused broker id of the development cluster, on loopback addresses. The
// first broker also provides what `deno task dev` does: streams, caches, console and `dev.json`.

import { ConfigError, readFileOrNull } from "@felix/service";
import { dirname, join, resolve } from "@std/path";
import type { BrokerSettings } from "../config/settings.ts";
import { removeIfThere } from "../process/files.ts";
import { previousAlpnPort, rememberAlpnPort } from "./alpn_port.ts";
import { alpnSettings } from "./child.ts";
import { type ControlPlaneFile, planBrokers, serveConsole } from "./cluster.ts";
import { ClusterFailed } from "./cluster_broker.ts";
import { createCatalog } from "./cluster_catalog.ts";
import { felixCommand, greeting, type RunningBrokerInfo } from "./greeting.ts";
import { builtInCatalog, NAMESPACE, TENANT } from "./state.ts";

const CONTROL_PLANE_FILE = ".felix/controlplane/controlplane.json";
/** How long a control plane may take to create its folder, and to serve. */
const WAIT = { folderMs: 5000, servingMs: 20_000, everyMs: 100 };

/** A broker id of the local development cluster, locked for this process. */
export interface LocalMember {
  /** Settings, as environment variables. */
  readonly env: Readonly<Record<string, string>>;
  /** The lock file; this process holds the broker id for as long as it is open. */
  readonly lock: Deno.FsFile;
  /** Call it before the broker starts. */
  readonly prepare?: (settings: BrokerSettings) => Promise<void>;
  /** Call it once the broker serves. */
  readonly greet: (settings: BrokerSettings) => void;
}

/** The user's settings and terminal. */
interface User {
  readonly isSet: (variable: string) => boolean;
  readonly print: (text: string) => void;
}

/**
 * Waits briefly for a control plane that was started in this folder together with the broker.
 * @throws {ConfigError} `bad_file`
 */
export async function awaitControlPlane(print: User["print"]): Promise<void> {
  const path = resolve(CONTROL_PLANE_FILE);
  if (readControlPlanes(path) !== null) return;
  print(
    "felix-broker: waiting briefly for `deno task controlplane` in this folder; otherwise set " +
      "FELIX_CONTROLPLANE_URL or FELIX_JWKS_FILE, or run `deno task dev` for a local broker\n",
  );
  const startMs = performance.now();
  while (readControlPlanes(path) === null) {
    const hasFolder = await Deno.stat(dirname(path)).then(() => true, () => false);
    if (performance.now() - startMs > (hasFolder ? WAIT.servingMs : WAIT.folderMs)) return;
    await new Promise((resolve) => setTimeout(resolve, WAIT.everyMs));
  }
}

/**
 * Locks the first unused broker id of the local development cluster; `null` if this folder has no
 * development control plane. @throws {ConfigError} `bad_file`, `conflict`
 */
export async function claimLocalMember(user: User): Promise<LocalMember | null> {
  const state = resolve(".felix");
  const planes = readControlPlanes(resolve(CONTROL_PLANE_FILE));
  if (planes === null) return null;
  const open = (name: string) => Deno.open(join(state, name), { create: true, write: true });
  // Brokers that start together must not each generate the certificates.
  using setup = await open("cluster.lock");
  await setup.lock(true);
  const options = { state, port: null, metricsPort: null, memory: false };
  const { caFile, plans } = await planBrokers(options, planes);
  for (const [at, { id, env }] of plans.entries()) {
    const lock = await open(join("cluster", `${id}.lock`));
    if (!await lock.tryLock(true)) {
      lock.close();
      continue;
    }
    if (at > 0) {
      const line = `\n${id} is ready. List the brokers with: ${felixCommand()} node list\n\n`;
      return { env, lock, greet: () => user.print(line) };
    }
    const first = await firstMember(state, planes, caFile, user);
    return { ...first, env: { ...env, ...first.env }, lock };
  }
  throw new ConfigError(
    "conflict",
    `${plans.length} brokers already run in this folder: stop one, or set FELIX_NODE_ID and ` +
      "FELIX_CONTROLPLANE_URL as docs/cluster.md describes",
  );
}

async function firstMember(
  state: string,
  planes: ControlPlaneFile,
  caFile: string,
  { isSet, print }: User,
): Promise<Omit<LocalMember, "lock">> {
  const site = await serveConsole(planes, caFile, print);
  const { streams, caches } = builtInCatalog(true);
  const info = {
    caFile,
    tokenFile: planes.clientTokenFile,
    tenant: TENANT,
    namespace: NAMESPACE,
    streams: streams.map(({ name }) => name),
    caches: caches.map(({ name }) => name),
    controlplanes: planes.members.map(({ api }) => api),
    operatorTokenFile: planes.tokenFile,
    console: site.address,
  };
  return {
    env: {
      FELIX_DEV_FILE: join(state, "dev.json"),
      FELIX_DEV_INFO: JSON.stringify(info),
      ...alpnSettings(await previousAlpnPort(state, 0), isSet),
    },
    async prepare({ durableStorageDir }) {
      const token = readFileOrNull(planes.tokenFile)?.trim() ?? "";
      try {
        await createCatalog(info.controlplanes, token, 0, durableStorageDir !== null);
      } catch (error) {
        if (!(error instanceof ClusterFailed)) throw error;
        // A broker that has run before serves from its cached metadata.
        print(`felix-broker: warning: the ready-made streams may be missing; ${error.message}\n`);
      }
    },
    greet({ devFile, durableStorageDir: dataDirectory }) {
      const text = devFile && readFileOrNull(devFile);
      if (!devFile || !text) return;
      const running: RunningBrokerInfo = JSON.parse(text);
      if (running.alpnBroker !== undefined) rememberAlpnPort(state, running.alpnBroker);
      linkToken(planes.clientTokenFile, join(state, "token"));
      print(greeting(running, { ...info, devFile, dataDirectory }, site.link(), felixCommand()));
    },
  };
}

/** Puts the token where the guides read it. A link follows the control plane's renewals. */
function linkToken(target: string, path: string): void {
  try {
    removeIfThere(path);
    Deno.symlinkSync(target, path);
  } catch {
    // Windows may forbid links. The greeting and `dev.json` name the token's own file.
  }
}

/** Reads `controlplane.json`; `null` if there is none. @throws {ConfigError} `bad_file` */
export function readControlPlanes(path: string): ControlPlaneFile | null {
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
