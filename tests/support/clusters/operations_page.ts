// The commands of docs/operations.md, and a cluster of `felix server` under load to run them on.

import { connect, type FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { assertEquals } from "@std/assert";
import { freeBasePort } from "./machines.ts";
import type { Machines } from "./machines.ts";
import { poll } from "../poll.ts";
import { REPOSITORY_ROOT } from "../repository.ts";
import { shellBlocks } from "./shell_page.ts";

/** Polling options with the deadline for one procedure. */
export const LONG_WAIT = { everyMs: 300, deadlineMs: 120_000 };

/** The shell blocks of one section of the page, with loopback addresses and the test's user. */
export async function commandsOf(heading: string, path = "docs/operations.md"): Promise<string[]> {
  const page = await Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
  const section = page.slice(2).split("\n## ").find((text) => text.startsWith(`${heading}\n`))!;
  const local = section.replaceAll("10.0.0.", "127.0.0.").replaceAll("sudo -u felix ", "");
  return shellBlocks(local).map(({ code }) => code);
}

/** Starts three machines with the stream `orders`. */
export async function found(machines: Machines, flags = ""): Promise<void> {
  await machines.init([1, 2, 3], `${flags} --base-port ${await freeBasePort()}`);
  await machines.shell.type((await commandsOf("Running a cluster"))[0]!);
  await machines.boot([1, 2, 3]);
  await poll(() => machines.felix("stream create orders"), LONG_WAIT);
}

/** Publishes to `orders` before, during and after `work`; adds acked records to `records`. */
export async function underLoad(
  machines: Machines,
  records: string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const { deadlineMs } = LONG_WAIT;
  const timeouts = { reconnect: { attempts: 1000, deadlineMs }, requestTimeoutMs: deadlineMs };
  await using client = await poll(
    () => connect({ ...machines.admin, ...timeouts }),
    LONG_WAIT,
  );
  await publishDuring(client, records, work);
}

/** Publishes to `orders` with `client` before, during and after `work`, like `underLoad`. */
export async function publishDuring(
  client: FelixClient,
  records: string[],
  work: () => Promise<unknown>,
): Promise<void> {
  const producer = await client.stream("orders").producer();
  const publish = async (): Promise<void> => {
    const record = `record ${records.length}`;
    await producer.publish(record);
    records.push(record);
  };
  await publish();
  let isWorking = true;
  const load = async (): Promise<void> => {
    while (isWorking) await publish().then(() => new Promise((done) => setTimeout(done, 25)));
  };
  const outcomes = await Promise.allSettled([work().finally(() => isWorking = false), load()]);
  for (const outcome of outcomes) if (outcome.status === "rejected") throw outcome.reason;
  await publish();
}

/** Waits until exactly the machines `ids` are voters and hold `orders`, durable up to `end`. */
export async function expectMembers(
  machines: Machines,
  ids: readonly number[],
  end = 0,
): Promise<void> {
  using admin = new AdminClient(machines.admin);
  await poll(async () => {
    const { voters, learners } = await admin.consensus();
    assertEquals([...voters, ...learners].map(({ id }) => id), ids);
    assertEquals(learners, []);
    const [shard] = await Array.fromAsync(admin.shards.list({ name: "orders" }));
    const inSync = shard!.copies!.filter(({ durableOffset = -1 }) => durableOffset >= end);
    assertEquals(inSync.map(({ nodeId }) => nodeId).sort(), ids.map((id) => `node-${id}`));
    assertEquals(await admin.placement.moves(), []);
    return true;
  }, LONG_WAIT);
}
