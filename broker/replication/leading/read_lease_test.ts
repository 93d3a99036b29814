// The leader's read lease, and a follower's grants, on clocks that the test sets.

import { assert, assertEquals } from "@std/assert";
import type { AskReplica } from "../environment.ts";
import { LeaseGrants } from "../lease_grants.ts";
import { EMPTY_LOG } from "../messages.ts";
import { GRANT_MS, LEASE_MS, ReadLease, RENEW_MS } from "./read_lease.ts";
import { SHARD, TestDrivers } from "../testing/driver_fixture.ts";

const CACHE = { ...SHARD, kind: "cache" } as const;
const FENCE = { kind: "fence" } as const;
const granting: AskReplica = () => Promise.resolve({ ...EMPTY_LOG, isLeaseGranted: true });

function newLease() {
  const state = { nowMs: 0, wallMs: 0, renewals: 0 };
  const lease = new ReadLease({ nowMs: () => state.nowMs, wallMs: () => state.wallMs }, () => {
    state.renewals++;
    return new Promise(() => {});
  });
  assert(!lease.covers());
  return { lease, state };
}

Deno.test("a read lease expires before the followers' grants, despite 10 % clock drift", () => {
  assert(LEASE_MS / 0.9 < GRANT_MS / 1.1);
});

Deno.test("a read lease needs grants from a majority, not merely replies", async () => {
  const { lease } = newLease();
  const ask = lease.requesting(
    (node, request) => node === "older" ? Promise.resolve(EMPTY_LOG) : granting(node, request),
    2,
  );
  await ask("b", FENCE);
  await ask("older", FENCE);
  assert(!lease.covers());
  await ask("c", FENCE);
  assert(lease.covers());
});

for (const clock of ["nowMs", "wallMs"] as const) {
  Deno.test(`a read lease starts at its request and expires by the ${clock} clock`, async () => {
    const { lease, state } = newLease();
    const ask = lease.requesting(granting, 1);
    state[clock] = RENEW_MS - 1;
    await ask("b", FENCE);
    assertEquals([lease.covers(), state.renewals], [true, 0]);
    state[clock] = LEASE_MS - 1;
    assertEquals([lease.covers(), lease.covers(), state.renewals], [true, true, 1]);
    state[clock] = LEASE_MS;
    assert(!lease.covers());
  });
}

for (const end of ["reset", "release"] as const) {
  Deno.test(`a ${end} ends a lease, and a grant in flight does not restore it`, async () => {
    const { lease, state } = newLease();
    const first = lease.requesting(granting, 1);
    lease.covers();
    state.nowMs++;
    const late = lease.requesting(granting, 1);
    await first("b", FENCE);
    lease[end]();
    assert(!lease.covers());
    await late("b", FENCE);
    assert(!lease.covers());
  });
}

Deno.test("a leader requests a read lease only when a read needs one", () => {
  const lease = new ReadLease({ nowMs: () => 0, wallMs: () => 0 }, () => Promise.resolve());
  assertEquals([lease.requesting(granting, 1), lease.release()], [granting, false]);
});

Deno.test("a follower's lease grant blocks other candidates until expiry or release", async () => {
  let nowMs = 0;
  const grants = new LeaseGrants(() => nowMs, () => () => {});
  assertEquals([grants.blocks(CACHE, "a"), grants.blocks(SHARD, "a")], [true, false]);
  nowMs = GRANT_MS;
  grants.grant(CACHE, { node: "a", generation: 2 });
  assertEquals([grants.blocks(CACHE, "a"), grants.blocks(CACHE, "b")], [false, true]);
  assert(grants.blocks({ ...CACHE, incarnation: 6 }, "b"));
  grants.release(CACHE, { node: "a", generation: 1 });
  grants.release(CACHE, { node: "b", generation: 3 });
  grants.sweep();
  assert(grants.blocks(CACHE, "b"));
  const waiting = grants.waitOut(CACHE, "b");
  grants.release(CACHE, { node: "a", generation: 2 });
  assert(await waiting);

  grants.grant(CACHE, { node: "a", generation: 3 });
  const interrupted = grants.waitOut(CACHE, "b");
  grants.stop();
  assert(!await interrupted);
  nowMs += GRANT_MS;
  assert(!grants.blocks(CACHE, "b"));
});

Deno.test("a read lease ends on a new generation or a vote for another leader", async () => {
  let nowMs = 0;
  const drivers = new TestDrivers();
  drivers.clocks = { nowMs: () => nowMs, wallMs: () => 0 };
  const [a] = await Promise.all(["a", "b", "c"].map((node) => drivers.start(node)));
  nowMs = GRANT_MS;
  await drivers.assign({}, CACHE);
  const leader = a!.driver.replicaOf(CACHE)!.leader!;
  const acquire = async (): Promise<void> => {
    assert(!leader.holdsReadLease());
    await leader.confirm();
    assert(leader.holdsReadLease());
  };
  await acquire();
  await drivers.assign({ generation: 2 }, CACHE);
  await acquire();
  const vote = a!.driver.answer({ node: "b", generation: 3 }, CACHE, FENCE, "cache");
  assert(!leader.holdsReadLease());
  assertEquals((await vote).kind, "fenced");
});
