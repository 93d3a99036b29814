// Reaches into a client, for tests of what its public interface cannot bring about.

import type { FelixClient, QueueHandle } from "@felix/client";
import type { JobContent } from "@felix/wire";
import { Client } from "../../client/client.ts";
import type { Link } from "../../client/connection/connection.ts";
import type { FelixQueue } from "../../client/jobs/queue_handle.ts";

export type { Backend } from "../../client/adapters/bullmq/backend.ts";

/** The client's connections to its entry broker. */
export function linksOf(client: FelixClient): Link[] {
  return Client.brokersOf(client).entry.links;
}

/** Adds a job to shard 0 without the client's checks. */
export async function addUnchecked(queue: QueueHandle, job: JobContent): Promise<void> {
  const { jobs, scope } = await (queue as FelixQueue<unknown, unknown>).link();
  await jobs.add(scope, [{ job, to: 0 }], "queue.add", {});
}
