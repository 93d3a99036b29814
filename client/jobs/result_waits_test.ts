// Which waits for results share a request.

import type { JobEntry } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { ResultWaits, type WaitLink } from "./result_waits.ts";

const COMPLETED: JobEntry = { state: "completed", priority: 0, attempts: 1 };
const turn = () => new Promise((resolve) => setTimeout(resolve));

function fixture() {
  const requests: { offsets: number[]; end(...indexes: number[]): void }[] = [];
  const link = {
    scope: { route: { namespace: "default", name: "jobs" }, group: "workers" },
    waitForOne: (_: number, { offset }: { offset: bigint }) =>
      new Promise((resolve) =>
        requests.push({ offsets: [Number(offset)], end: () => resolve({ jobs: [COMPLETED] }) })
      ),
    waitForAny: (_: number, { offsets }: { offsets: bigint[] }) =>
      new Promise((resolve) =>
        requests.push({
          offsets: offsets.map(Number),
          end: (...ended) => resolve({ ended, jobs: ended.map(() => COMPLETED), unknown: [] }),
        })
      ),
  } as unknown as WaitLink;
  const waits = new ResultWaits();
  const wait = (offset: number, signal = new AbortController().signal) =>
    waits.wait(link, 0, { offset: BigInt(offset) }, signal);
  return { requests, wait, sent: () => requests.map(({ offsets }) => offsets) };
}

Deno.test("waits of one turn share a request, which a later wait leaves alone", async () => {
  const { requests, wait, sent } = fixture();
  const first = [wait(0), wait(1), wait(2)];
  await turn();
  void wait(3);
  await turn();
  assertEquals(sent(), [[0, 1, 2], [3]]);
  requests[0]!.end(0, 1, 2);
  assertEquals(await Promise.all(first), [COMPLETED, COMPLETED, COMPLETED]);
});

Deno.test("jobs that outlast a shared request are awaited alone, unless cancelled", async () => {
  const { requests, wait, sent } = fixture();
  const cancel = new AbortController();
  const waits = [wait(0), wait(1), wait(2, cancel.signal), wait(3)];
  await turn();
  cancel.abort();
  requests[0]!.end(1);
  assertEquals(await waits[1], COMPLETED);
  await turn();
  assertEquals(sent(), [[0, 1, 2, 3], [0], [3]]);
  requests[2]!.end();
  assertEquals(await waits[3], COMPLETED);
});

Deno.test("many jobs that outlast a shared request share the next one", async () => {
  const { requests, wait, sent } = fixture();
  const offsets = Array.from({ length: 100 }, (_, offset) => offset);
  for (const offset of offsets) void wait(offset);
  await turn();
  requests[0]!.end(0);
  await turn();
  assertEquals(sent(), [offsets, offsets.slice(1)]);
});
