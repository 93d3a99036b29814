// The API over a cluster with two brokers and streams that have their places: `a` is durable, `m`
// in memory. Used by tests only.

import { streamOf } from "../../state/testing/machine_fixture.ts";
import { TestApi } from "./api_fixture.ts";

/** What a test begins with. */
export interface PlacedApi {
  readonly api: TestApi;
  /** A token that may manage nodes, and one that may look. */
  readonly manager: string;
  readonly viewer: string;
  /** The broker that leads both streams. */
  readonly leader: string;
  readonly other: string;
}

const COPYING = ["replicated_streams", "replicated_caches"];

/** Opens it; `features`: what its brokers can do, which all later ones have to. */
export async function placedApi(features: readonly string[] = COPYING): Promise<PlacedApi> {
  const api = await TestApi.open();
  const { store } = api;
  await store.write({
    op: "create_namespace",
    namespace: { tenant_id: "t1", namespace: "ns", display_name: "" },
  });
  const streams = [streamOf("a"), streamOf("m", { durable: false })];
  await store.write({ op: "create_resources", streams, caches: [] });
  const manager = await api.token("ops", "node.manage:cluster:*");
  for (const at of [1, 2]) {
    const node = { node_id: `n${at}`, advertise_addr: `10.0.0.${at}:5001`, region: "local" };
    await api.ask("POST /v1/nodes", manager, { ...node, features, store_id: `disk ${at}` });
    // The second broker finds everything placed.
    if (at === 1) await api.placement.pass();
  }
  return {
    api,
    manager,
    viewer: await api.token("ops", "node.view:cluster:*"),
    leader: "n1",
    other: "n2",
  };
}
