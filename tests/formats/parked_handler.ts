// The handler with which releases parked the jobs in `parked-jobs.tar.gz`. Like that archive, its
// calls never change.

import type { HandlerJob, QueueHandle } from "@felix/client";

export const DELAY_MS = 600_000;

/** Where a job parks. Release 0.3.0 has only the first two. */
export type Place = "children" | "sleep" | "wait" | "backoff";

export class Declined extends Error {
  override name = "Declined";
}

/** The queues of children: `parts` had a worker under the release, and `later` had none. */
export type Children = Record<"parts" | "later", QueueHandle<number, number>>;

/** The handler of children. */
export function negate({ data }: { data: number }): number {
  if (data === 0) throw new Error("the child fails");
  return -data;
}

/** Runs one job, and calls `ran` in each step's function, whose result is that of `ran`. */
export async function handle(
  job: HandlerJob<Place>,
  { parts, later }: Children,
  ran: (step: string) => string,
): Promise<unknown[]> {
  const step = (name: string) => job.step(name, () => ran(name));
  const reserved = await step("reserve");
  const decline = () => Promise.reject(new Declined(ran("card")));
  const paid = await job.step("card", decline, { attempts: 1 })
    .catch((error) => error instanceof Declined ? step("invoice") : Promise.reject(error));
  const broken = await job.children("broken", parts, [0], { attempts: 1 })
    .catch(({ message }) => message.includes("the child fails"));
  const negated = await job.children("negate", job.data === "children" ? later : parts, [1, 2]);
  const waits = {
    children: () => null,
    sleep: () => job.sleep("nap", DELAY_MS).then(() => null),
    wait: async () => [
      await job.waitFor("early", { timeoutMs: DELAY_MS }),
      await job.waitFor("approval", { timeoutMs: DELAY_MS }),
    ],
    backoff: () =>
      job.step("flaky", ({ attempt }) => {
        ran("flaky");
        return attempt > 1 ? attempt : Promise.reject(new Error("not yet"));
      }, { attempts: 2, backoff: { baseMs: DELAY_MS, maxMs: DELAY_MS } }),
  };
  return [reserved, paid, broken, negated, await waits[job.data](), await step("ship")];
}
