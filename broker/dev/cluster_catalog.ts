// The streams and caches of a development cluster, made through its control plane.

import { ClusterFailed } from "./cluster_broker.ts";
import { builtInCatalog, NAMESPACE, TENANT } from "./state.ts";

const POLL_MS = 50;

/** Replicated on every broker; a write is acknowledged once two of them have it. */
const REPLICATED = { consistency: "Quorum", replication_factor: 3 };
const LEDGER = { name: "ledger", shards: 4, ...REPLICATED };
/** The name of the built-in cache that is replicated. */
const REPLICATED_CACHE = "sessions";

/** Waits for `brokers` live brokers, creates the missing resources, and returns all names. */
export async function createCatalog(
  url: string,
  token: string,
  brokers: number,
  durable: boolean,
): Promise<{ readonly streams: readonly string[]; readonly caches: readonly string[] }> {
  const headers = { authorization: `Bearer ${token}`, "content-type": "application/json" };
  const post = async (path: string, body: object): Promise<void> => {
    const response = await fetch(`${url}/v1/tenants/${TENANT}/namespaces${path}`, {
      method: "POST",
      headers,
      body: JSON.stringify(body),
    });
    const text = await response.text();
    // 409: it already exists, possibly with settings that were changed since.
    if (!response.ok && response.status !== 409) {
      throw new ClusterFailed(`the control plane refused ${path}: ${text}`);
    }
  };
  for (let live = 0; live < brokers;) {
    const response = await fetch(`${url}/v1/nodes?lifecycle=live`, { headers });
    live = (await response.json()).items.length;
    if (live < brokers) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  const { streams: builtIn, caches } = builtInCatalog(durable);
  const alone = { consistency: "Leader", replication_factor: 1 };
  const streams = [
    ...builtIn.map(({ name, shards }) => ({ name, shards, ...alone })),
    // Only durable streams can be replicated.
    ...(durable ? [LEDGER] : []),
  ];
  await post("", { namespace: NAMESPACE, display_name: "" });
  for (const { name, ...settings } of streams) {
    await post(`/${NAMESPACE}/streams`, {
      stream: name,
      kind: "Stream",
      ...settings,
      delivery: "AtLeastOnce",
      durable,
    });
  }
  for (const { name, shards } of caches) {
    const replication = durable && name === REPLICATED_CACHE ? REPLICATED : {};
    await post(`/${NAMESPACE}/caches`, { cache: name, shards, ...replication });
  }
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name);
  return { streams: names(streams), caches: names(caches) };
}
