// One development broker with a Kafka listener, as `deno task dev --kafka` starts it.

import { freePortRange } from "../free_ports.ts";
import { poll } from "../poll.ts";
import { ServerProcess } from "../server_process.ts";
import type { ClusterFile } from "./dev_cluster.ts";

/** Its `dev.json`. */
export type KafkaDevFile = ClusterFile & { readonly kafka: string; readonly metrics: string };

/** Starts it and waits until it serves; the caller ends `launcher`. */
export async function startKafkaDev(
  state: string,
  env: Record<string, string> = {},
): Promise<{ readonly launcher: ServerProcess; readonly dev: KafkaDevFile }> {
  const port = await freePortRange(1);
  const launcher = new ServerProcess({
    module: "broker/dev/dev.ts",
    args: ["--port", "0", "--metrics-port", "0", "--state", state, "--kafka-port", `${port}`],
    env,
  });
  try {
    await poll(() => launcher.stdout.includes("kcat"), {
      what: "the greeting",
      deadlineMs: 60_000,
    });
    return { launcher, dev: JSON.parse(await Deno.readTextFile(`${state}/dev.json`)) };
  } catch (error) {
    await launcher[Symbol.asyncDispose]();
    throw error;
  }
}
