// The contract of the API on the stores there are.

import { NOW } from "../auth/testing/token_lab.ts";
import { startGroup } from "../store/testing/group_fixture.ts";
import type { RaftStore } from "../store/raft_store.ts";
import { MemoryStore } from "../store/memory_store.ts";
import { TestApi } from "./testing/api_fixture.ts";
import { checkContract } from "./testing/contract_fixture.ts";

Deno.test("every route: no token, wrong audience, wrong right, missing, success", async () => {
  await checkContract(new MemoryStore(() => NOW * 1000), NOW * 1000);
});

/** The contract of the member that `isMeant`, in a group of `size`. */
async function checkGroup(size: number, isMeant: (store: RaftStore) => boolean): Promise<void> {
  const stores = await startGroup(size);
  try {
    // Each is an instance that answers the others when it leads.
    for (const store of stores) new TestApi(store);
    await checkContract(stores.find(isMeant)!, Date.now());
  } finally {
    await Promise.all(stores.map((store) => store.close()));
  }
}

Deno.test("every route of a member that follows, in a group of three", () =>
  checkGroup(3, ({ leads }) => !leads));

Deno.test("every route of a member that is alone", () => checkGroup(1, () => true));
