// A job has one id in today's client and that of 0.4.0, which ignores origins (spec/jobs.md §1).

import * as today from "@felix/client";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { freeUdpPort } from "../support/free_ports.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { installClient } from "./programs/released_client.ts";

Deno.test("a job keeps the id that its add returned, whichever client sees it", async () => {
  await using folder = await temporaryFolder();
  await installClient("f3f60c3", folder.path);
  const older: typeof today = await import(`file://${folder.path}/client/mod.ts`);
  const port = await freeUdpPort();
  await using broker = await DevBroker.start({ durable: true, launcher: true, port });
  const connect = ({ connect, configFromEnv }: typeof today) =>
    connect(configFromEnv({ FELIX_DEV_FILE: `${broker.state}/dev.json` }) as today.ConnectOptions);
  await using newClient = await connect(today);
  await using oldClient = await connect(older);

  const queue = newClient.queue("orders", { create: { shards: 2 } });
  const oldQueue = oldClient.queue("orders");
  const cancelled = await queue.add(0);
  assert(await oldQueue.job(cancelled.id).cancel());
  assertEquals(await oldQueue.job(`${cancelled.id}0`).info(), null);
  const ids: string[] = [];
  for (const each of [queue, oldQueue, queue]) ids.push((await each.add(0, { key: "k" })).id);
  assertMatch(ids.join(), /^\d@\d~\w+,\d@\d,\d@\d$/);

  await broker.restart();
  await using restarted = await connect(today);
  await using oldRestarted = await connect(older);
  const queues = [restarted, oldRestarted].map((client, at) =>
    client.queue("orders", { group: ["workers", "audit"][at]! })
  );
  for (const each of queues) {
    const listed = await Array.fromAsync(each.jobs("waiting"), ({ id }) => id);
    assertEquals(listed.filter((id) => id !== cancelled.id), ids);
    // So many waits share a request.
    const asked = Array.from({ length: 15 }, () => ids).flat();
    const results = Promise.all(asked.map((id) => each.job(id).result({ timeoutMs: 60_000 })));
    await using _ = each.work((job) => job.id);
    assertEquals(await results, asked);
  }
});
