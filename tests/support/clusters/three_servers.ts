// Starts three `felix server` nodes on loopback addresses, for tests that just need a cluster.

import { freeBasePort, Machines } from "./machines.ts";
import { installFelix } from "./shell_page.ts";

/**
 * Starts the servers in `folder`, and waits until the cluster is healthy. `env` holds `NAME=VALUE`
 * pairs. `timing` replaces the short timeouts of `Machines`. `ports` replaces the port flags, for
 * example with those of `freeKafkaPorts`.
 */
export async function startThreeServers(
  folder: string,
  env = "",
  timing?: Record<string, string>,
  ports?: string,
): Promise<Machines> {
  await installFelix(folder);
  const machines = new Machines(folder, folder, timing);
  try {
    const hosts = "127.0.0.1,127.0.0.2,127.0.0.3";
    ports ??= `--base-port ${await freeBasePort()}`;
    await machines.shell.type(`felix cluster init --hosts ${hosts} --out prod ${ports}`);
    for (const id of [1, 2, 3]) {
      await machines.install(id);
      machines.start(id, `env ${env} felix server prod/node-${id}`);
    }
    await machines.status();
    return machines;
  } catch (error) {
    await machines[Symbol.asyncDispose]();
    throw error;
  }
}
