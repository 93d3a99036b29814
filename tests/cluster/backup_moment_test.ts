// Backups that a follower takes of three busy servers, one of which dies, are restored one after
// another. In each, every workflow must end with all of its effects (spec/backup.md §3.1).

import { connect } from "@felix/client";
import type { FelixClient, WorkflowJob } from "@felix/client";
import { assert, assertEquals } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";

const BACKUPS = 20;
const WAIT = { everyMs: 100, deadlineMs: 120_000 };
const LONG_TIMEOUTS = {
  reconnect: { attempts: 1000, deadlineMs: WAIT.deadlineMs },
  requestTimeoutMs: WAIT.deadlineMs,
};
const QUEUES = ["orders", "shipping", "mail"];
const STREAMS = ["payments", "events"];

/** Runs the shop's workers until the result is disposed. */
function runShop(client: FelixClient): AsyncDisposable {
  const options = { concurrency: 32, visibilityMs: 2000 };
  const publish = async (stream: string, text: string) => {
    await client.stream(stream).publish(JSON.stringify(text), { key: text });
  };
  const workers = new AsyncDisposableStack();
  workers.use(
    client.queue<string>("orders").work(async (job: WorkflowJob<string>) => {
      const order = job.data;
      await job.step("charge", () => publish("payments", order));
      await job.children("labels", client.queue("shipping"), [`${order}/a`, `${order}/b`]);
      await job.sleep("cooling off", 100);
      await job.step("status", async () => void await client.cache("status").put(order, "sent"));
      await publish("events", order);
    }, options),
  );
  workers.use(client.queue<string>("shipping").work(({ data }) => put(client, data), options));
  workers.use(client.queue<string>("mail").work(({ data }) => put(client, data), options));
  workers.use(
    client.queue<string>("events", { group: "mailer" }).work(async ({ data }) => {
      await client.queue("mail").add(`${data}/mail`, { attempts: 100 });
    }, options),
  );
  return workers;
}

async function put(client: FelixClient, key: string): Promise<void> {
  await client.cache("status").put(key, "done");
}

async function textsOf(client: FelixClient, name: string): Promise<Set<string>> {
  const texts = new Set<string>();
  for (const shard of [0, 1, 2]) {
    const { records } = await client.stream(name).read({ shard, maxRecords: 10_000 });
    for (const record of records) texts.add(JSON.parse(record.text()));
  }
  return texts;
}

/** Lets the restored workflows end, and checks their effects. Returns how many there are. */
async function checkShop(client: FelixClient, added: number): Promise<number> {
  const orders = client.queue("orders");
  const all = Array.from({ length: added }, (_, at) => `order-${at}`);
  const infos = await Promise.all(all.map((id) => orders.job(id).info()));
  const restored = all.filter((_, at) => infos[at] !== null);
  assertEquals(restored, all.slice(0, restored.length), "each order was added after the last");
  await using _shop = runShop(client);
  await Promise.all(restored.map((id) => orders.job(id).result({ timeoutMs: WAIT.deadlineMs })));
  for (const stream of STREAMS) assertEquals(await textsOf(client, stream), new Set(restored));
  const keys = restored.flatMap((id) => [id, `${id}/a`, `${id}/b`, `${id}/mail`]);
  await poll(async () => {
    const values = await Promise.all(keys.map((key) => client.cache("status").get(key)));
    assertEquals(keys.filter((_, at) => values[at] === null), []);
    return true;
  }, WAIT);
  return restored.length;
}

/** Follows a busy cluster, and copies its backups to `moment-N`. Returns the number of orders. */
async function takeBackups(machines: Machines): Promise<number> {
  const { shell, folder } = machines;
  await machines.launch([1, 2, 3]);
  await using client = await connect({ ...machines.admin, ...LONG_TIMEOUTS });
  const create = { shards: 3, retentionMs: 3_600_000 };
  for (const name of QUEUES) await client.queue(name, { create }).counts();
  for (const name of STREAMS) await machines.felix(`stream create ${name} --shards 3`);
  await machines.felix("cache create status --shards 3");
  await using _shop = runShop(client);
  let added = 0;
  let isAdding = true;
  const adding = (async () => {
    for (; isAdding; added++) {
      const id = `order-${added}`;
      await client.queue("orders").add(id, { id, attempts: 100 });
      await new Promise((resolve) => setTimeout(resolve, 100));
    }
  })();
  adding.catch(() => {});
  const follow = "felix --context prod/admin backup create backups --follow --keep 2";
  await using _follower = shell.leave(`exec ${follow} --interval-ms 500`, `${folder}/log`);
  try {
    await poll(() => added > 5, WAIT);
    for (let taken = 0, last = 0; taken < BACKUPS; taken++) {
      if (taken === BACKUPS / 2) await machines.kill(3);
      last = await poll(async () => {
        const copy = `moment-${taken}`;
        await shell.type(`rm -rf ${copy}; flock backups/lock cp -r backups ${copy}`);
        const name = await shell.type(`ls ${copy}/backup-*.json | tail -1`);
        const { content } = JSON.parse(await Deno.readTextFile(`${folder}/${name.trim()}`));
        const isWhole = content.outdated.length === 0 && content.skewed === undefined;
        return isWhole && content.number > last && content.number as number;
      }, WAIT);
    }
  } finally {
    isAdding = false;
    await adding;
  }
  return added;
}

Deno.test("every workflow of a restored backup ends with all of its effects", async (t) => {
  await using machines = await Machines.create();
  const added = await takeBackups(machines);
  const counts: number[] = [];
  for (let at = 0; at < BACKUPS; at++) {
    await t.step(`backup ${at + 1}`, async () => {
      await machines.killAll();
      await machines.shell.type("rm -r prod machines");
      await machines.launch([1]);
      await machines.felix(`backup restore moment-${at}`);
      await using client = await connect({ ...machines.admin, ...LONG_TIMEOUTS });
      counts.push(await checkShop(client, added));
    });
  }
  assert(counts.at(-1)! > counts[0]!, "the backups were taken under load");
});
