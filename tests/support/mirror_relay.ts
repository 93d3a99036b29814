// Runs and promotes a stream mirror within one cluster, through a client that the test has made,
// and renders a relay's metrics.

import type { FelixClient } from "@felix/client";
import { clusterOf } from "../../cli/mirror/client_cluster.ts";
import { SYSTEM_CLOCK } from "../../cli/mirror/cluster.ts";
import { promote } from "../../cli/mirror/promotion.ts";
import { Relay, type RelayOptions } from "../../cli/mirror/relay.ts";
import { NEW_SHARD, newState } from "../../cli/mirror/state.ts";
import { MirrorStoppedError } from "../../cli/mirror/stop.ts";
import { metricsPage } from "../../cli/mirror/watch.ts";

export { STATE_CACHE } from "../../cli/mirror/client_cluster.ts";

/** The streams of a relay, its log, and the options that differ from the command's defaults. */
export type RelaySettings =
  & Pick<RelayOptions, "sourceStream" | "targetStream" | "log">
  & Partial<RelayOptions>;

/** Runs a relay until it ends. Resolves to `ok`, or to the reason of a stop. */
export async function runRelay(client: FelixClient, settings: RelaySettings): Promise<string> {
  const relay = new Relay({
    source: clusterOf(client),
    target: clusterOf(client),
    subjects: [],
    without: [],
    keyToken: undefined,
    skipsGaps: false,
    isOnce: false,
    clock: SYSTEM_CLOCK,
    signal: new AbortController().signal,
    ...settings,
  });
  try {
    await relay.run();
    return "ok";
  } catch (error) {
    if (error instanceof MirrorStoppedError) return error.stop.reason;
    throw error;
  }
}

/** Promotes the mirror whose target is `name`. */
export async function promoteMirror(client: FelixClient, name: string): Promise<void> {
  await promote(clusterOf(client), name);
}

/** The metrics page of a stream mirror's relay whose shard has stopped. */
export function pageOfRelay(): string {
  const shards = { sourceShards: 1, shards: 1 };
  const definition = { source: "orders", ...shards, subjects: [], without: [], keyToken: 0 };
  const stopped = { ...NEW_SHARD, stopped: { reason: "gap", message: "" } };
  const state = { ...newState(definition, "1", [0]), shards: [stopped] };
  return metricsPage(new Map([["orders", { state, copiedRecords: 0 }]]), 0, 0);
}
