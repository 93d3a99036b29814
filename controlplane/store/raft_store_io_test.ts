// Concurrent requests to several members of a Raft group.

import { assertEquals } from "@std/assert";
import type { Rotation } from "../auth/token_state.ts";
import { createRefreshCredential, newFamilyId } from "../auth/refresh_secret.ts";
import { createSigningKey } from "../auth/signing_keys.ts";
import { startGroup } from "./testing/group_fixture.ts";
import type { RaftStore } from "./raft_store.ts";

const seconds = Math.floor(Date.now() / 1000);
const times = { issued_at_secs: seconds, expires_at_secs: seconds + 3600 };

/** Starts a login, then has two members redeem the same refresh token concurrently. */
async function race(
  [one, two]: readonly [RaftStore, RaftStore],
  reuse_grace_secs: number,
): Promise<string[]> {
  const family_id = newFamilyId("p");
  const { tokenId: token_id, secretHash: secret_hash } = createRefreshCredential(family_id);
  const names = { tenant_id: "t1", principal_id: "p", groups: [], narrowing: null };
  const token = { ...names, family_id, token_id, secret_hash, ...times };
  await one.write({ op: "insert_refresh_token", token });
  const outcomes = await Promise.all([one, two].map(async (store) => {
    const next = createRefreshCredential(family_id);
    const { outcome } = await store.write({
      op: "rotate_refresh_token",
      tenant_id: "t1",
      token_id,
      secret_hash,
      reuse_grace_secs,
      replacement: { token_id: next.tokenId, secret_hash: next.secretHash, ...times },
    }) as Rotation;
    return outcome;
  }));
  return outcomes.sort();
}

Deno.test("a refresh token sent to two members at once is redeemed once", async () => {
  const stores = await startGroup(3);
  try {
    const [one, two] = stores.filter(({ leads }) => !leads) as [RaftStore, RaftStore];
    const tenant = { tenant_id: "t1", display_name: "" };
    await one.write({ op: "create_tenant", tenant, signing_key: createSigningKey() });
    assertEquals(await race([one, two], 0), ["replayed", "rotated"]);
    assertEquals(await race([one, two], 30), ["rotated", "rotated"], "an answer may be lost");
    await two.barrier();
    assertEquals(two.state.refreshTokens.size, 1);
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
});

Deno.test("commands are timestamped by the injected cluster clock, not the local one", async () => {
  const [store] = await startGroup(1) as [RaftStore];
  try {
    const clusterMs = Date.now() + 3_600_000;
    store.wallMs = () => clusterMs;
    const capacity = { max_shards: null, weight: 1 };
    const spec = { advertise_addr: "10.0.0.1:1", region: "local", labels: {}, capacity };
    await store.write({ op: "register_node", node_id: "n1", features: [], spec });
    assertEquals(store.state.nodes.get("n1")?.status.registered_at_millis, clusterMs);
  } finally {
    await store.close();
  }
});
