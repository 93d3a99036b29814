// Runs the API contract against each kind of store.

import { NOW } from "../auth/testing/token_lab.ts";
import { startGroup } from "../store/testing/group_fixture.ts";
import type { RaftStore } from "../store/raft_store.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { checkContract } from "./testing/contract_fixture.ts";

Deno.test("every route checks token, audience and permission, and serves valid calls", async () => {
  await checkContract(new MemoryStore(() => NOW * 1000), NOW * 1000);
});

/** Checks the contract on the member selected by `isMeant`, in a group of `size`. */
async function checkGroup(size: number, isMeant: (store: RaftStore) => boolean): Promise<void> {
  const stores = await startGroup(size);
  try {
    // Every member needs an API, to serve forwarded requests if it leads.
    for (const store of stores) new TestApi(store);
    await checkContract(stores.find(isMeant)!, Date.now());
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
}

Deno.test("every route works on a follower in a Raft group of three", () =>
  checkGroup(3, ({ leads }) => !leads));

Deno.test("every route works in a Raft group of one member", () => checkGroup(1, () => true));
