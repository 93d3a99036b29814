// Tests what keeps a job from running later: its expiry, the cancel of a resumed job, and the nonce
// of a replacement (spec/jobs.md §3, §4).

import { assertEquals } from "@std/assert";
import { NO_BLOCK } from "../../stream/record_batch.ts";
import { RESUMED_MS } from "../group/group.ts";
import { clientBlockOf, termsIn, withTerms } from "../journal/job_terms.ts";
import { GroupWorld, settled } from "../testing/group_fixture.ts";
import { add, claim, job, keyed } from "../testing/job_fixture.ts";
import type { AddedJob } from "./add_jobs.ts";

const NO_OWNER = new Uint8Array(0);

function expiring(expiresMs: number, isFromTick = false) {
  return job("x", { block: withTerms(NO_BLOCK, { expiresMs, isFromTick, owner: NO_OWNER }) });
}

async function stateOf(world: GroupWorld, offset: number): Promise<string> {
  return (await world.group().refreshJobs().statusOf(offset)).state;
}

/** Parks job 0 with a step for a second, and claims it again. */
async function resume(world: GroupWorld) {
  const first = { offset: 0, attempts: 1, token: (await claim(world, 1)).token };
  await world.groups.jobs.saveSteps(world.group(), first, { steps: [Uint8Array.of(1)] });
  await world.group().park(first, { delayMs: 1000, wakes: 1 });
  await world.time.pass(1000);
  const { got, token } = await claim(world, 1);
  assertEquals(got, "0=x#1");
  return { ...first, token };
}

Deno.test("terms are stored beside a job's key, and hidden from clients", () => {
  const terms = { expiresMs: 2 ** 47, isFromTick: false, owner: Uint8Array.of(1, 2) };
  for (const block of [NO_BLOCK, keyed("x", "k").block]) {
    const stored = withTerms(block, terms);
    assertEquals([termsIn(block), termsIn(stored), clientBlockOf(stored)], [null, terms, block]);
  }
});

Deno.test("an expired job is cancelled instead of delivered, also after a crash", async () => {
  const world = await GroupWorld.open();
  await add(world, expiring(world.wallMs + 1000), expiring(world.wallMs + 1001), job("plain"));
  await world.time.pass(1000);
  await world.crash();
  assertEquals((await claim(world, 1)).got, "1=x#1");
  await world.group().committed();
  await world.crash();
  const { state, attempts, reason, result } = await world.group().refreshJobs().statusOf(0);
  assertEquals([state, attempts, result], ["cancelled", 0, undefined]);
  assertEquals(reason, "it was not started before it expired");
  world.group().verify();
});

Deno.test("an expiry ends retries and frees the key, but not a running attempt", async () => {
  const world = await GroupWorld.open();
  await world.groups.configure("workers", { key_concurrency: 1 });
  const terms = { expiresMs: world.wallMs + 500, isFromTick: false, owner: NO_OWNER };
  const first = job("0", { block: withTerms(keyed("0", "a").block, terms) });
  await add(world, first, keyed("1", "a"), expiring(terms.expiresMs));
  const { token } = await claim(world, 3);
  await world.group().nack({ offset: 0, attempts: 1, token }, 1000);
  await world.time.pass(1000);
  await world.groups.queries.get(world.group(), 2);
  await world.group().ack({ offset: 2, attempts: 1, token });
  assertEquals((await claim(world, 3)).got, "1#1");
  assertEquals([await stateOf(world, 0), await stateOf(world, 2)], ["cancelled", "completed"]);
});

Deno.test("without a worker, a lookup or a wait finds that a job has expired", async () => {
  const world = await GroupWorld.open();
  await add(world, expiring(world.wallMs + 100), expiring(world.wallMs + 100));
  const { queries } = world.groups;
  const waited = queries.wait(world.group(), 0, 200, new AbortController().signal);
  await world.time.pass(200);
  assertEquals((await waited)?.state, "cancelled");
  assertEquals((await queries.get(world.group(), 1))?.state, "cancelled");
});

Deno.test("a schedule's job expires after its tick", async () => {
  const world = await GroupWorld.open();
  await world.groups.jobs.putSchedule("s", { every_ms: 1000 }, expiring(600, true), "workers");
  await world.time.pass(2500);
  assertEquals((await claim(world, 9)).got, "1=x#1");
});

Deno.test("a job that has stored a step does not expire", async () => {
  const world = await GroupWorld.open();
  await add(world, expiring(world.wallMs + 500));
  await resume(world);
});

Deno.test("an untrusted clock neither delivers nor cancels a job that seems expired", async () => {
  const world = await GroupWorld.open();
  await add(world, expiring(world.wallMs + 60_000));
  [world.isClockTrusted, world.wallOffsetMs] = [false, world.wallOffsetMs + 3_600_000];
  assertEquals((await claim(world, 1)).got, "");
  [world.isClockTrusted, world.wallOffsetMs] = [true, world.wallOffsetMs - 3_600_000];
  await world.time.pass(1000);
  assertEquals((await claim(world, 1)).got, "0=x#1");
});

Deno.test("a cancel takes a resumed job when it parks again, but not if it runs on", async () => {
  for (const ending of ["parks", "completes", "runs"]) {
    const world = await GroupWorld.open();
    await add(world, job("x"));
    const delivery = await resume(world);
    const cancelled = world.groups.actions.cancel(world.group(), 0);
    await settled();
    if (ending === "parks") await world.group().park(delivery, { delayMs: 1000, wakes: 1 });
    else if (ending === "completes") await world.group().ack(delivery);
    else await world.time.pass(RESUMED_MS);
    assertEquals(await cancelled, ending === "parks", ending);
    const states = { parks: "cancelled", completes: "completed", runs: "active" };
    assertEquals(await stateOf(world, 0), states[ending as keyof typeof states]);
  }
});

Deno.test("a replacement that is repeated with its nonce adds nothing", async () => {
  const world = await GroupWorld.open();
  const replace = async (nonce: number) => {
    const fields = { id: "a", replace: true, dueMs: world.wallMs + 100, dedupeMs: 60_000, nonce };
    const [{ offset, isDuplicate }] = await add(world, job("x", fields)) as [AddedJob];
    return `${offset} ${isDuplicate}`;
  };
  assertEquals([await replace(1), await replace(1)], ["null false", "null true"]);
  await world.time.pass(100);
  assertEquals([await replace(1), await replace(2)], ["0 true", "null false"]);
  assertEquals([await replace(3), await replace(2)], ["null false", "null true"]);
  await world.time.pass(2000);
  await world.crash();
  assertEquals([await replace(1), await replace(3)], ["0 true", "1 true"]);
  await world.time.pass(2000);
  assertEquals(world.log.tail, 2);
});

Deno.test("a list passes over waiting jobs, and continues after any job", async () => {
  const world = await GroupWorld.open();
  await add(world, ...Array.from({ length: 300 }, () => job("x")));
  await world.groups.actions.cancel(world.group(), 5);
  const { queries } = world.groups;
  const { items, skipped } = await queries.list(world.group(), "waiting", undefined, false, 250);
  assertEquals([skipped, items[0]!.offset], [250, 251]);
  assertEquals(
    (await queries.list(world.group(), "waiting", items[3]!.next)).items[0]!.offset,
    255,
  );
});
