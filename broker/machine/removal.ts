// Detects whether this machine was removed from its cluster, by `felix cluster remove` or by
// another machine's recovery (spec/operations.md §16.1). Only servers with a certificate from the
// cluster's CA are trusted, and a missing response proves nothing.

import { formatAddress, readFileOrNull } from "@felix/service";
import { get } from "node:https";
import { join } from "@std/path";
import { z } from "zod";
import type { Machine } from "./plan.ts";

/** Time for the TCP connection, which an unreachable machine adds to every start. */
const CONNECT_MS = 1000;
/** Time for the response once connected. A busy machine accepts at once but responds late. */
const RESPONSE_MS = 5000;
const Group = z.object({ cluster_id: z.string(), removed: z.array(z.number()) });

/** An error message if another machine reports this one as removed; otherwise `null`. */
export async function whyRemoved(
  { cluster, directory }: Machine,
  signal: AbortSignal,
): Promise<string | null> {
  const ca = readFileOrNull(join(directory, "ca.pem")) ?? "";
  const others = cluster.machines.filter(({ id }) => id !== cluster.id);
  const reasons = await Promise.all(others.map(async ({ host }) => {
    const address = formatAddress({ hostname: host, port: cluster.ports.api });
    const group = await groupAt(address, ca, signal);
    if (!group?.removed.includes(cluster.id)) return null;
    return `${host} reports that node-${cluster.id} was removed from the cluster. To use this ` +
      "machine again, delete its directory and run felix cluster add";
  }));
  return reasons.find((reason) => reason !== null) ?? null;
}

async function groupAt(
  address: string,
  ca: string,
  signal: AbortSignal,
): Promise<z.infer<typeof Group> | null> {
  let timer: ReturnType<typeof setTimeout> | undefined;
  try {
    // Use `node:https` instead of `fetch`, which would go through a configured proxy.
    const text = await new Promise<string>((resolve, reject) => {
      const url = `https://${address}/v1/system/members`;
      const request = get(url, { agent: false, ca, signal }, (response) => {
        let body = "";
        response.on("data", (piece) => body += piece).on("error", reject);
        response.on("close", () => resolve(body));
      }).on("error", reject);
      const limit = (ms: number): void => {
        clearTimeout(timer);
        timer = setTimeout(() => request.destroy(new Error(`${address} timed out`)), ms);
      };
      limit(CONNECT_MS);
      request.on("socket", (socket) => socket.once("connect", () => limit(RESPONSE_MS)));
    });
    return Group.parse(JSON.parse(text));
  } catch {
    return null;
  } finally {
    clearTimeout(timer);
  }
}
