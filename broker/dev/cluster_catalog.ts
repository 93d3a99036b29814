// The streams and caches of a development cluster, made through its control plane.

import { ClusterFailed } from "./cluster_broker.ts";
import { builtInCatalog, NAMESPACE, TENANT } from "./state.ts";

const POLL_MS = 50;
const TIMEOUT_MS = 15_000;

/** Replicated on every broker; a write is acknowledged once two of them have it. */
const REPLICATED = { consistency: "Quorum", replication_factor: 3 };
const LEDGER = { name: "ledger", shards: 4, ...REPLICATED };
const ALONE = { consistency: "Leader", replication_factor: 1 };
/** The built-in cache whose display name records who has created the catalog. */
const MARKED_CACHE = "sessions";
/** Its display name while the catalog has one replica, because a single broker has created it. */
const UNREPLICATED = "sessions of one broker";

/**
 * Waits for `brokers` live brokers, creates the missing resources, and returns all names. With
 * fewer than three brokers, nothing is replicated. @throws {ClusterFailed}
 */
export async function createCatalog(
  urls: readonly string[],
  token: string,
  brokers: number,
  durable: boolean,
): Promise<{ readonly streams: readonly string[]; readonly caches: readonly string[] }> {
  const ask = (method: string, path: string, body?: object) =>
    askControlPlane(urls, token, method, path, body);
  /** A resource that exists keeps its settings. */
  const create = async (path: string, name: string, body: object): Promise<void> => {
    if ((await ask("GET", `${path}/${name}`)).ok) return;
    const { ok, status, text } = await ask("POST", path, body);
    if (ok || status === 409) return;
    throw new ClusterFailed(`the control plane refused ${path}: ${text}`);
  };
  for (let live = 0; live < brokers;) {
    live = JSON.parse((await ask("GET", "/v1/nodes?lifecycle=live")).text).items.length;
    if (live < brokers) await new Promise((resolve) => setTimeout(resolve, POLL_MS));
  }
  // Only durable streams can be replicated.
  const replicates = durable && brokers >= REPLICATED.replication_factor;
  const { streams: builtIn, caches } = builtInCatalog(durable);
  const replicas = replicates ? REPLICATED : ALONE;
  const streams = [
    ...builtIn.map(({ name, shards }) => ({ name, shards, ...replicas })),
    ...(replicates ? [LEDGER] : []),
  ];
  const namespaces = `/v1/tenants/${TENANT}/namespaces`;
  const root = `${namespaces}/${NAMESPACE}`;
  await create(namespaces, NAMESPACE, { namespace: NAMESPACE, display_name: "" });
  for (const { name, ...settings } of streams) {
    const body = { stream: name, kind: "Stream", ...settings, delivery: "AtLeastOnce", durable };
    await create(`${root}/streams`, name, body);
  }
  for (const { name, shards } of caches) {
    const mark = name === MARKED_CACHE && !replicates && { display_name: UNREPLICATED };
    await create(`${root}/caches`, name, { cache: name, shards, ...replicas, ...mark });
  }
  const cache = `${root}/caches/${MARKED_CACHE}`;
  if (replicates && JSON.parse((await ask("GET", cache)).text).display_name === UNREPLICATED) {
    const paths = [
      ...builtIn.map(({ name }) => `${root}/streams/${name}`),
      ...caches.map(({ name }) => `${root}/caches/${name}`),
    ].filter((path) => path !== cache);
    for (const path of paths) await ask("PATCH", path, REPLICATED);
    await ask("PATCH", cache, { ...REPLICATED, display_name: MARKED_CACHE });
  }
  const names = (list: readonly { readonly name: string }[]) => list.map(({ name }) => name);
  return { streams: names(streams), caches: names(caches) };
}

/** Sends a request to the first member that responds. @throws {ClusterFailed} if none does */
export async function askControlPlane(
  urls: readonly string[],
  token: string,
  method: string,
  path: string,
  body?: object,
): Promise<{ readonly ok: boolean; readonly status: number; readonly text: string }> {
  let cause: unknown;
  for (const url of urls) {
    try {
      const response = await fetch(url + path, {
        method,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
        body: body === undefined ? null : JSON.stringify(body),
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      return { ok: response.ok, status: response.status, text: await response.text() };
    } catch (error) {
      cause = error;
    }
  }
  const message = "the control plane does not respond: check that `deno task controlplane` runs";
  throw new ClusterFailed(message, { cause });
}
