// The client of 0.5.0 lists and works jobs with priorities outside 0 to 7 (spec/jobs.md §6).

import * as today from "@felix/client";
import { assertEquals } from "@std/assert";
import { poll } from "../support/poll.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { installClient } from "./programs/released_client.ts";

Deno.test("an older client sees the nearest priority, and gets the jobs in order", async () => {
  await using folder = await temporaryFolder();
  await installClient("9c3673e", folder.path);
  const older: typeof today = await import(`file://${folder.path}/client/mod.ts`);
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const connect = ({ connect, configFromEnv }: typeof today) =>
    connect(configFromEnv({ FELIX_DEV_FILE: `${broker.state}/dev.json` }) as today.ConnectOptions);
  await using newClient = await connect(today);
  await using oldClient = await connect(older);

  const jobs = [-70_000, -1, 3, 70_000].map((priority) => ({ data: priority, priority }));
  await newClient.queue("orders", { create: { shards: 1 } }).addMany(jobs);
  const queue = oldClient.queue("orders");
  assertEquals(await Array.fromAsync(queue.jobs("waiting"), (job) => job.priority), [0, 0, 3, 7]);
  const seen: unknown[] = [];
  await using _worker = queue.work(({ data }) => void seen.push(data), { concurrency: 1 });
  await poll(() => seen.length === jobs.length);
  assertEquals(seen, [70_000, 3, -1, -70_000]);
});
