// docs/removing-data.md against real servers: removed data leaves their files and a new backup.

import { connect, type FelixClient } from "@felix/client";
import { assertEquals } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";
import { connectTo } from "../support/dev_client.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";

const SETTING = "FELIX_DURABLE_ERASE_WITHIN_SECONDS";
const DEADLINE_MS = 120_000;
const KEPT = ["KEPT_COUNTER", "KEPT_JOB", "KEPT_RECORD", "KEPT_VALUE"];

/** The marks in the files below a folder, which may be changing. */
async function marksIn(folder: string): Promise<string[]> {
  const args = ["-rhoaE", "(GONE|KEPT)_(COUNTER|JOB|RECORD|VALUE|KEY|RESULT|OUTPUT|BILL)", folder];
  const { stdout } = await new Deno.Command("grep", { args, stderr: "null" }).output();
  return [...new Set(new TextDecoder().decode(stdout).split("\n").filter(Boolean))].sort();
}

function onlyKeptIn(folder: string): Promise<boolean> {
  const hasOnlyKept = async () => {
    assertEquals(await marksIn(folder), KEPT);
    return true;
  };
  return poll(hasOnlyKept, { everyMs: 500, deadlineMs: DEADLINE_MS });
}

/** Stores marked data. The returned function removes the marks that begin with `GONE`. */
async function store(client: FelixClient): Promise<() => Promise<void>> {
  const orders = client.stream("orders");
  const sessions = client.cache("sessions");
  const counters = client.counters("sessions");
  const mail = client.queue("mail");
  await orders.publish("GONE_RECORD");
  await orders.publish("KEPT_RECORD");
  await sessions.put("GONE_KEY", "GONE_VALUE");
  await sessions.put("changed", "GONE_VALUE");
  await counters.add("GONE_COUNTER", 1);
  await counters.add("KEPT_COUNTER", 7);
  await mail.configure({ retentionMs: 1000 });
  await mail.add("KEPT_JOB", { delayMs: 86_400_000 });
  await mail.add("GONE_JOB");
  await mail.add("GONE_JOB", { delayMs: 100 });
  return async () => {
    let bills = 0;
    await using _worker = mail.work((job) => {
      job.output.write("GONE_OUTPUT");
      return "GONE_RESULT";
    }, { onEnd: (job) => job.step("bill", () => "GONE_BILL").then(() => bills++) });
    await poll(() => bills >= 2, { deadlineMs: DEADLINE_MS });
    const { records, next } = await orders.read();
    await orders.trim(records[1]!.offset, { expectedOffset: next });
    await sessions.delete("GONE_KEY");
    await sessions.put("changed", "KEPT_VALUE");
    await sessions.put("brief", "GONE_VALUE", { ttlMs: 500 });
    await counters.delete("GONE_COUNTER");
  };
}

async function textsOf(client: FelixClient, stream: string): Promise<string[]> {
  const { records } = await client.stream(stream).read({ last: 10 });
  return records.map((record) => record.text());
}

async function assertKept(client: FelixClient): Promise<void> {
  assertEquals(await textsOf(client, "orders"), ["KEPT_RECORD"]);
  assertEquals(await client.cache("sessions").getText("changed"), "KEPT_VALUE");
  assertEquals(await client.counters("sessions").get("KEPT_COUNTER"), 7n);
  assertEquals((await client.queue("mail").counts()).delayed, 1);
}

Deno.test("a broker with two workers erases after a restart, without any request", async () => {
  const streams = ["orders", "mail"].map((name) => ({ name, durable: true }));
  const namespaces = [{ name: "default", streams, caches: [{ name: "sessions", shards: 4 }] }];
  await using broker = await DevBroker.start({
    durable: true,
    catalog: { tenants: [{ id: "t1", namespaces }] },
    env: { [SETTING]: "10", FELIX_BROKER_WORKERS: "2" },
  });
  {
    await using client = await connectTo(broker);
    await (await store(client))();
  }
  await broker.kill();
  await broker.restart();
  await onlyKeptIn(broker.state);
  assertEquals(await broker.metric("felix_storage_erase_overdue_seconds"), 0);
  await using client = await connectTo(broker);
  await assertKept(client);
});

Deno.test("three servers erase, also one that was away, and a new backup is clean", async () => {
  await using machines = await Machines.create();
  const env = `${SETTING}=10`;
  await machines.launch([1, 2, 3], { env });
  for (const line of ["stream create orders", "stream create mail", "cache create sessions"]) {
    await machines.felix(line);
  }
  const reconnect = { attempts: 1000, deadlineMs: DEADLINE_MS };
  await using client = await connect({
    ...machines.admin,
    reconnect,
    requestTimeoutMs: DEADLINE_MS,
  });
  const remove = await store(client);
  await machines.status();
  await machines.stop(3);
  await remove();
  for (const id of [1, 2]) await onlyKeptIn(`${machines.folder}/machines/${id}`);
  assertEquals((await marksIn(`${machines.folder}/machines/3`)).includes("GONE_VALUE"), true);
  machines.start(3, `env ${env} felix server prod/node-3`);
  await onlyKeptIn(`${machines.folder}/machines/3`);
  await machines.status();
  await machines.felix("backup create backups");
  assertEquals(await marksIn(`${machines.folder}/backups`), KEPT);
  await assertKept(client);

  const orders = client.stream("orders");
  for (const id of [7, 8]) await orders.publish(`of ${id}`, { subject: `orders.${id}.paid` });
  const page = await Deno.readTextFile(new URL("docs/removing-data.md", REPOSITORY_ROOT));
  const copy = shellBlocks(page).at(-1)!.code;
  await machines.shell.type(copy.replaceAll("felix ", "felix --context prod/admin "));
  assertEquals(await textsOf(client, "orders-2"), ["KEPT_RECORD", "of 8"]);
});
