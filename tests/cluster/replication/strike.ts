// Runs faults in sequence on a cluster, each under load on its own stream, and checks the history
// after each. FELIX_TEST_FAULTS="F1 F18" selects faults.

import { assertEquals } from "@std/assert";
import { poll } from "../../support/poll.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { Load } from "./load.ts";
import { ReplicatedCluster } from "./replicated_cluster.ts";
import type { ClusterOrigin } from "./replicated_cluster.ts";

const ONLY = Deno.env.get("FELIX_TEST_FAULTS");

export interface Scene {
  readonly cluster: ReplicatedCluster;
  readonly stream: string;
  readonly load: Load;
}

/** Injects a fault. Whatever is still broken when it resolves is healed afterwards. */
export type Fault = (scene: Scene) => Promise<void>;

/** The fault's id in the specification. */
const idOf = (name: string): string => name.split(" ")[0]!;

/** Waits until a broker other than `former` leads the stream and acknowledges records. */
export async function isLedByAnother(
  { cluster, stream, load }: Scene,
  former: string,
): Promise<void> {
  const isOther = async () => (await cluster.leaderOf(stream)).id !== former;
  await poll(isOther, { deadlineMs: 60_000, everyMs: 100, what: `a leader other than ${former}` });
  await load.flows();
}

/** Runs one fault on `cluster`, waits for recovery and checks the history. */
async function strike(cluster: ReplicatedCluster, name: string, fault: Fault): Promise<void> {
  const stream = idOf(name).toLowerCase();
  await cluster.createStream(stream, 1, 3);
  await using load = await Load.start(cluster, stream);
  try {
    await fault({ cluster, stream, load });
    await cluster.heal();
    await load.flows();
    await cluster.settled();
    await load.flows();
    assertEquals((await load.finish()).slice(0, 10), []);
  } catch (error) {
    throw new ServerFailed(`${name}: ${error}\n${await cluster.describe()}`, { cause: error });
  }
}

/** Runs each fault as a step, reusing the cluster until one fails. */
export async function strikeAll(
  context: Deno.TestContext,
  faults: Readonly<Record<string, Fault>>,
  origin: Partial<ClusterOrigin> = {},
): Promise<void> {
  let cluster: ReplicatedCluster | null = null;
  try {
    for (const [name, fault] of Object.entries(faults)) {
      if (ONLY !== undefined && !ONLY.split(" ").includes(idOf(name))) continue;
      const struck = cluster ??= await ReplicatedCluster.start(origin);
      const isGood = await context.step({
        name,
        // Disable the leak checks, because reads of the processes' output stay pending throughout.
        sanitizeOps: false,
        sanitizeResources: false,
        fn: () => strike(struck, name, fault),
      });
      if (isGood) continue;
      // Do not reuse a cluster that a fault has left broken.
      cluster = null;
      await struck[Symbol.asyncDispose]();
    }
  } finally {
    await cluster?.[Symbol.asyncDispose]();
  }
}
