// Detects whether this machine was removed from its cluster, by `felix cluster remove` or by
// another machine's recovery (spec/operations.md §16.1). Only servers with a certificate from the
// cluster's CA are trusted, and a missing response proves nothing.

import { formatAddress, readFileOrNull } from "@felix/service";
import { get } from "node:https";
import { join } from "@std/path";
import { z } from "zod";
import { ControlPlaneError } from "../cluster/control_plane/control_plane_client.ts";
import { type Machine, machineName } from "./plan.ts";
import type { Retirement } from "./retirement.ts";

/** Time for the TCP connection, which an unreachable machine adds to every start. */
const CONNECT_MS = 1000;
/** Time for the response once connected. A busy machine accepts at once but responds late. */
const RESPONSE_MS = 5000;
const Group = z.object({ cluster_id: z.string(), removed: z.array(z.number()) });

/**
 * The hosts of the other machines that have registered, including those that were added after this
 * one read its `cluster.json`; `null` if the control plane does not respond.
 */
export async function registeredHosts(
  { cluster }: Machine,
  ask: Retirement["ask"],
): Promise<string[] | null> {
  type Listing = { items: { node: { node_id: string; spec: { client_addr?: string } } }[] };
  try {
    const { items } = await ask<Listing>("GET", "/v1/nodes?limit=1000");
    return items.map(({ node }) => node)
      .filter(({ node_id }) => /^node-\d+$/.test(node_id) && node_id !== machineName(cluster))
      .flatMap(({ spec }) => spec.client_addr?.replace(/^\[|\]?:\d+$/g, "") ?? []);
  } catch (error) {
    if (error instanceof ControlPlaneError) return null;
    throw error;
  }
}

/** An error message if a listed or `registered` machine reports this one as removed, or `null`. */
export async function whyRemoved(
  { cluster, directory }: Machine,
  signal: AbortSignal,
  registered: readonly string[] = [],
): Promise<string | null> {
  const ca = readFileOrNull(join(directory, "ca.pem")) ?? "";
  const listed = cluster.machines.filter(({ id }) => id !== cluster.id).map(({ host }) => host);
  const others = [...new Set([...listed, ...registered])];
  const reasons = await Promise.all(others.map(async (host) => {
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
