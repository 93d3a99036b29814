// Test fixture: the API over two brokers and two placed streams, `a` (durable) and `m` (in memory).

import { streamOf } from "../../state/testing/machine_fixture.ts";
import { TestApi } from "./api_fixture.ts";

export interface PlacedApi {
  readonly api: TestApi;
  /** Tokens with `node.manage` and `node.view`. */
  readonly manager: string;
  readonly viewer: string;
  /** The broker that leads both streams. */
  readonly leader: string;
  readonly other: string;
}

const COPYING = ["replicated_streams", "replicated_caches"];

/** Opens the fixture with brokers that support `features`; brokers added later must too. */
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
    // Place all shards before the second broker registers, so that `n1` leads them all.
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
