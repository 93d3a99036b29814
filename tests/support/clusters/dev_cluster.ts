// Starts a development cluster or broker as `deno task dev` does, on a given state directory.

import { connect, type FelixClient } from "@felix/client";
import { freePortRange } from "../free_ports.ts";
import { ServerProcess } from "../server_process.ts";

/** The contents of `dev.json`, which the launcher writes once all servers are serving. */
export interface ClusterFile {
  readonly broker: string;
  readonly webSocket: string;
  /** With `--kafka-port`: the Kafka addresses, comma-separated. */
  readonly kafka?: string;
  readonly brokers: readonly {
    readonly id: string;
    readonly addr: string;
    readonly kafka?: string;
    readonly metrics: string;
    readonly pid: number;
  }[];
  readonly controlplanes: readonly string[];
  readonly caFile: string;
  readonly tokenFile: string;
  readonly operatorTokenFile: string;
  readonly tenant: string;
  readonly namespace: string;
  readonly streams: readonly string[];
}

/** The contents of `dev.json` and the running launcher, which disposal kills. */
export type Launched<File> = File & AsyncDisposable & { readonly launcher: ServerProcess };

/** Starts a development cluster; `flags` are extra launcher arguments. */
export function startDevCluster(
  state: string,
  ...flags: readonly string[]
): Promise<Launched<ClusterFile>> {
  return launch(state, ["--cluster", ...flags]);
}

/** Starts one broker with a Kafka listener. */
export async function startKafkaDev(
  state: string,
  env: Record<string, string> = {},
): Promise<Launched<ClusterFile & { readonly kafka: string; readonly metrics: string }>> {
  return await launch(state, ["--kafka-port", `${await freePortRange(1)}`], env);
}

async function launch<File extends object>(
  state: string,
  flags: readonly string[],
  env: Record<string, string> = {},
): Promise<Launched<File>> {
  const launcher = new ServerProcess({
    module: "broker/dev/dev.ts",
    args: ["--port", "0", "--metrics-port", "0", "--state", state, ...flags],
    env,
  });
  try {
    const file = await launcher.serving<File>(`${state}/dev.json`);
    return { ...file, launcher, [Symbol.asyncDispose]: () => launcher.kill() };
  } catch (error) {
    await launcher[Symbol.asyncDispose]();
    throw error;
  }
}

/** Connects a client to all brokers of the cluster. */
export function connectToCluster(
  dev: ClusterFile,
  namespace: string = dev.namespace,
): Promise<FelixClient> {
  return connect({
    addresses: dev.broker,
    tenant: dev.tenant,
    namespace,
    token: Deno.readTextFileSync(dev.tokenFile).trim(),
    tls: { caFile: dev.caFile },
  });
}
