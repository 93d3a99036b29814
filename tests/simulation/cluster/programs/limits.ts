// Fills the brokers' disks and job memory while generated programs run, and frees them again.

import type { QueueHandle } from "@felix/client";
import { FelixError } from "@felix/client/errors";
import { poll, sleep } from "../../../support/poll.ts";
import type { SimulatedCluster } from "../cluster.ts";

/** What other programs leave free of a full volume: less than the broker's reserve. */
const FREE_BYTES = 1536 * 1024;
/** The sizes of the schedules that fill the job memory, down to less than a job's steps need. */
const BALLAST_BYTES = [60_000, 8000, 1000, 1];

/** Whether `error` is, or was caused by, a refusal for a full disk or full job memory. */
export function isLimit(error: unknown): boolean {
  if (!(error instanceof FelixError)) return false;
  const reason = error.detail?.reason;
  return reason === "disk_full" || reason === "job_memory" || isLimit(error.cause);
}

/** Repeats a request for new work for as long as a limit refuses it. */
export async function whenAccepted<Result>(request: () => Promise<Result>): Promise<Result> {
  for (;; await sleep(500)) {
    try {
      return await request();
    } catch (error) {
      if (!isLimit(error)) throw error;
    }
  }
}

/** Reaches each limit in turn until `endMs`, at least once, for less or more than a claim lasts. */
export async function reachLimits(
  cluster: SimulatedCluster,
  queues: readonly QueueHandle[],
  endMs: number,
): Promise<void> {
  const { random } = cluster.scheduler;
  const limits = [() => fillMemory(queues), () => fillDisks(cluster, queues[0]!)];
  if (random.chance(0.5)) limits.reverse();
  do {
    for (const fill of limits) {
      await sleep(random.between(2000, 5000));
      const free = await fill();
      await sleep(random.pick([2000, 9000]));
      await free();
    }
  } while (performance.now() < endMs);
}

/** Resolves, once the disks refuse a job, to a function that frees them. */
async function fillDisks({ brokers }: SimulatedCluster, queue: QueueHandle) {
  const add = () => {
    // Each time, because a compaction may have freed space since.
    for (const { volume } of brokers) {
      const usedBytes = volume.disk.paths().reduce((sum, at) => sum + volume.disk.fileSize(at)!, 0);
      volume.otherBytes = volume.sizeBytes! - usedBytes - FREE_BYTES;
    }
    return queue.add(0, { delayMs: 2 ** 31 }).then(() => false, isLimit);
  };
  await poll(add, { everyMs: 500, what: "a full disk" });
  return () => brokers.forEach(({ volume }) => volume.otherBytes = 0);
}

/** Adds schedules until each queue refuses them. Resolves to a function that removes them. */
async function fillMemory(queues: readonly QueueHandle[]) {
  const added: [QueueHandle, string][] = [];
  for (const bytes of BALLAST_BYTES) {
    await Promise.all(queues.map(async (queue) => {
      try {
        for (;;) {
          const name = `ballast ${added.length}`;
          added.push([queue, name]);
          await queue.schedule(name, { everyMs: 2 ** 31 }, "x".repeat(bytes));
        }
      } catch (error) {
        if (!isLimit(error)) throw error;
      }
    }));
  }
  return () => Promise.all(added.map(([queue, name]) => queue.unschedule(name)));
}
