// The list of revoked credentials: its size limit, restores, and snapshots for older members.

import { assert, assertEquals } from "@std/assert";
import { credentialId } from "../auth/credential.ts";
import { Metadata } from "./metadata.ts";
import { applyRestore } from "./commands/restore_commands.ts";
import { MAX_REVOCATIONS, revoke } from "./revocations.ts";
import { restoreMetadata, saveMetadata } from "./snapshot.ts";

const credential = (tenant_id: string, name: string) => ({
  tenant_id,
  name,
  permissions: [],
  secret_hash: "",
  created_by: "test",
  created_at_millis: 1,
});
const isRevoked = (state: Metadata, tenant: string, name: string) =>
  state.revocations.has(credentialId(credential(tenant, name)));
const saved = (state: Metadata) => new Blob([...saveMetadata(state)] as BlobPart[]);

Deno.test("a full revocation list evicts the oldest entry of the tenant with the most", () => {
  const state = new Metadata();
  revoke(state, [credential("quiet", "a")], 6);
  revoke(state, Array.from({ length: MAX_REVOCATIONS }, (_, at) => credential("busy", `${at}`)), 6);
  assertEquals(state.revocations.size, MAX_REVOCATIONS);
  assert(isRevoked(state, "quiet", "a") && isRevoked(state, "busy", "1"));
  assert(!isRevoked(state, "busy", "0"));
});

Deno.test("a snapshot includes revocations only from metadata level 6 on", async () => {
  const [state, restored] = [new Metadata(), new Metadata()];
  revoke(state, [credential("t1", "a")], 5);
  assert(!(await saved(state).text()).includes("revocation"));
  revoke(state, [credential("t1", "a")], 6);
  restoreMetadata(restored, await saved(state).bytes());
  assertEquals([isRevoked(restored, "t1", "a"), restored.revocationFeed.nextSeq], [true, 1]);
});

Deno.test("a credential that is restored after its deletion is not revoked", () => {
  const state = new Metadata();
  state.tenants.set("t1", { tenant_id: "t1", display_name: "t1" });
  revoke(state, [credential("t1", "a")], 6);
  const entries = [{ type: "credential" as const, ...credential("t1", "a") }];
  applyRestore(state, { op: "restore_entries", entries }, { nowMs: 2, level: 6 });
  const ids = [...state.credentials.values()].map(credentialId);
  assertEquals(ids.map((id) => state.revocations.has(id)), [false]);
});
