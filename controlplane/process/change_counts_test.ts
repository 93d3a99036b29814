// Metadata changes are counted once, by the leader.

import { assertEquals } from "@std/assert";
import { MemoryStore } from "../store/memory_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { specOf } from "../state/testing/machine_fixture.ts";
import { countChanges } from "./change_counts.ts";

Deno.test("the leader counts changes and broker lifecycle transitions", async () => {
  const store = new MemoryStore(() => 1_000_000);
  const { state } = store;
  const watch = (listener: () => void) => store.watch(listener);
  const follower = { leads: false, state, watch } as MetadataStore;
  const counted: string[] = [];
  const into = (counts: string[]) => ({
    changed: (kind: string, op: string) => void counts.push(`${kind} ${op}`),
    registered: (outcome: string) => void counts.push(outcome),
    moved: (from: string, to: string) => void counts.push(`${from}>${to}`),
  });
  const register = () =>
    store.write({
      op: "register_node",
      node_id: "n1",
      features: [],
      spec: specOf("10.0.0.1:5001"),
    }) as Promise<{ status: { incarnation: number } }>;
  await register();
  countChanges(store, into(counted));
  const elsewhere: string[] = [];
  countChanges(follower, into(elsewhere));
  const { status: { incarnation } } = await register();
  await store.write({ op: "expire_nodes", nodes: [{ node_id: "n1", incarnation }] });
  await store.write({ op: "set_moves_paused", paused: true });
  assertEquals(counted, ["node updated", "restart", "node updated", "live>down"]);
  assertEquals(elsewhere, []);
});
