// A development cluster as its launcher starts it, `deno task dev --cluster`, on the state that a
// directory holds.

import { connect, type FelixClient } from "@felix/client";
import { poll } from "../poll.ts";
import { ServerFailed, ServerProcess } from "../server_process.ts";

/** What the launcher writes to `dev.json` once everything serves. */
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

/** Starts one and waits until it serves; the caller ends `launcher`. `flags`: further ones. */
export async function startDevCluster(
  state: string,
  ...flags: readonly string[]
): Promise<{ readonly launcher: ServerProcess; readonly dev: ClusterFile }> {
  const launcher = new ServerProcess({
    module: "broker/dev/dev.ts",
    args: ["--cluster", "--port", "0", "--metrics-port", "0", "--state", state, ...flags],
  });
  const read = (): ClusterFile | "ended" => {
    if (launcher.status !== null) return "ended";
    return JSON.parse(Deno.readTextFileSync(`${state}/dev.json`));
  };
  try {
    const dev = await poll(read, { deadlineMs: 60_000, what: "a serving cluster" });
    if (dev === "ended") throw new ServerFailed(`the cluster ended: ${launcher.stderr}`);
    return { launcher, dev };
  } catch (error) {
    await launcher[Symbol.asyncDispose]();
    throw error;
  }
}

/** A client of the whole cluster. */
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
