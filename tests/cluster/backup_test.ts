// The commands of docs/backup.md against `felix server`.

import { connect } from "@felix/client";
import type { FelixClient, HandlerJob } from "@felix/client";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";

const DEADLINE_MS = 120_000;
const LONG_TIMEOUTS = {
  reconnect: { attempts: 1000, deadlineMs: DEADLINE_MS },
  requestTimeoutMs: DEADLINE_MS,
};
const page = await Deno.readTextFile(new URL("docs/backup.md", REPOSITORY_ROOT));
const [backUp, restoreOne, restoreAll] = shellBlocks(page).map(({ code }) => code);

async function recordsOf(client: FelixClient, stream: string) {
  const texts = new Map<bigint, string>();
  for (let from = 0n;;) {
    const { records, next } = await client.stream(stream).read({ from });
    for (const record of records) texts.set(record.offset, record.text());
    if (next === from) return texts;
    from = next;
  }
}

Deno.test("a backup under load and through a failover restores into another cluster", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  const felix = (line: string) => machines.felix(line);
  const credentials = `${machines.folder}/app.credentials.json`;
  await machines.launch([1, 2, 3]);
  await felix("stream create orders");
  await felix("setting update max_concurrent_shard_moves 2");
  await felix(`credential create app --allow 'stream.manage,stream.publish,stream.subscribe:*' \\
    --allow 'cache.manage,cache.read,cache.write:*'`);

  const acked = new Map<bigint, string>();
  const ackedBefore = new Map<bigint, string>();
  let waitingRef: string;
  {
    await using app = await connect({ credentials, ...LONG_TIMEOUTS });
    const producer = await app.stream("orders").producer();
    const publish = async () => {
      const text = `order ${acked.size} `.padEnd(16_384, "x");
      acked.set((await producer.publish(text)).offset!, text);
    };
    while (acked.size < 400) await publish();
    await app.cache("sessions", { create: true }).put("ada", "signed in");
    await app.counters("sessions").add("visits", 7);
    const mail = app.queue<string, string>("mail", { create: true });
    const worker = mail.work(({ data }) => `sent ${data}`);
    await (await mail.add("welcome", { id: "done" })).result();
    await worker.stop();
    waitingRef = (await (await mail.add("waiting")).info())!.ref!;
    await mail.add("later", { id: "timer", delayMs: 3_600_000 });
    await mail.schedule("digest", { cron: "0 8 1 1 *" }, "digest");
    for (const entry of acked) ackedBefore.set(...entry);

    let isLoading = true;
    const load = (async () => {
      while (isLoading) await publish().then(() => new Promise((done) => setTimeout(done, 50)));
    })();
    load.catch(() => {});
    const leader = /orders\/0 .*?node-(\d)/.exec(await felix("shard list"));
    const backup = felix("backup create backups --mib-per-second 1");
    const copied = () => shell.type("du -sk backups/data | cut -f1").then(Number);
    await poll(async () => await copied() > 1000, { what: "pages", deadlineMs: DEADLINE_MS });
    assert(await copied() < 6000, "the leader dies in the middle of its shard");
    await machines.kill(Number(leader![1]));
    assertMatch(await backup, /^Wrote backup 1 of .* \(2 streams, 1 cache, /);
    isLoading = false;
    await load;

    const second = JSON.parse(await felix("backup create backups --json"));
    assert(second.copied_bytes < second.bytes - 6_000_000, "only new records are copied");
    assertMatch(await shell.type(backUp!), /copied 0 B[^]*Verified backup 3/);
    assertMatch(await shell.type(restoreOne!), /complete\nRestored stream .*orders-old from/);
    await assertRejects(() => felix("backup restore backups orders"), Error, "name only those");
    await assertRejects(() => felix("backup restore backups"), Error, "nothing was restored");
    await assertRejects(
      () => shell.type(`felix backup create other --credentials ${credentials}`),
      Error,
      "need the permission rbac.policy.manage",
    );
    await felix("backup restore backups orders --backup 1 --as orders-first");
    assertEquals(await recordsOf(app, "orders-old"), acked);
    // A second restore under the same name takes over, and the first fails with an error saying so.
    const slow = assertRejects(
      () => felix("backup restore backups orders --as twice --mib-per-second 1"),
      Error,
      "another restore has taken it over",
    );
    const status = () => felix("cluster status || true");
    await poll(async () => /restore_unfinished.*\n.*same arguments/.test(await status()), {
      what: "the first restore",
      deadlineMs: DEADLINE_MS,
    });
    await felix("backup restore backups orders --as twice");
    await slow;
    assertEquals(await recordsOf(app, "twice"), acked);
    const first = await recordsOf(app, "orders-first");
    for (const [offset, text] of ackedBefore) assertEquals(first.get(offset), text);
  }

  await machines.killAll();
  await shell.type("rm -r prod machines");
  await machines.launch([1, 2]);
  await assertRejects(() => felix("backup create backups"), Error, "another cluster");
  const overtaken = assertRejects(() => felix("backup restore backups --mib-per-second 1"));
  await poll(async () => /restore_unfinished/.test(await felix("cluster status || true")), {
    what: "the slow restore",
    deadlineMs: DEADLINE_MS,
  });
  for (const line of ["backup create backups --keep 1", "backup create elsewhere"]) {
    await assertRejects(() => felix(line), Error, "is unfinished");
  }
  assertMatch(await shell.type(restoreAll!), /^Restored backup 3 /);
  await overtaken;
  assertMatch(await shell.type(restoreAll!), /sent 0 B/);
  await felix("credential delete app --yes");
  const question = "Bring back credential default/app? Confirm with --yes";
  await assertRejects(() => shell.type(restoreAll!), Error, question);
  assertEquals(/^app /m.test(await felix("credential list")), false);
  await felix("backup restore backups --yes");
  assertEquals(JSON.parse(await felix("cluster status --json || true")).can_stop_machine, false);
  assertMatch(await felix("setting list"), /max_concurrent_shard_moves +2 +yes/);
  assertEquals((await felix("credential list")).match(/^\S+/gm), [
    "NAME",
    "admin",
    "app",
    "node-1",
    "node-2",
  ]);
  const jsonOf = async (path: string) => JSON.parse(await Deno.readTextFile(path));
  const { ca, controlPlanes, brokers } = await jsonOf(machines.admin.credentials);
  const updated = { ...await jsonOf(credentials), ca, controlPlanes, brokers };
  await using app = await connect({ credentials: updated, ...LONG_TIMEOUTS });
  assertEquals(await recordsOf(app, "orders"), acked);
  assert((await app.stream("orders").publish("new")).offset! > [...acked.keys()].at(-1)!);
  assertEquals(new TextDecoder().decode((await app.cache("sessions").get("ada"))!), "signed in");
  assertEquals(await app.counters("sessions").add("visits", 1), 8n);
  const mail = app.queue<string, string>("mail", { create: true });
  assertEquals(await mail.job("done").result(), "sent welcome");
  assertEquals((await mail.job("timer").info())?.state, "delayed");
  assertEquals((await mail.schedules()).map(({ name }) => name), ["digest"]);
  assertEquals((await mail.job(waitingRef).info())?.data, "waiting");
  const ran: string[] = [];
  mail.work(({ data }) => String(ran.push(data)));
  await (await mail.add("new")).result();
  assertEquals(ran.sort(), ["new", "waiting"]);
  assertMatch(await felix("backup create backups"), /^Wrote backup 4 /);
});

Deno.test("a job's handle survives a restore, unless the backup lacks its job", async () => {
  await using machines = await Machines.create();
  const { credentials } = machines.admin;
  const work = (client: FelixClient) =>
    client.queue("orders").work(async (job: HandlerJob) => {
      const invoices = client.queue("invoices");
      const first = await job.step("first", () => invoices.add("first"));
      const named = await job.step("named", () => invoices.add("named", { id: "named" }));
      await job.waitFor("approval");
      const sent = await named.send("note", 1);
      const seen = [(await named.info())?.data, sent, await named.cancel()];
      await using _worker = invoices.work(({ data }) => data);
      return [...seen, await first.result()];
    });
  await machines.launch([1, 2]);
  {
    await using client = await connect({ credentials, ...LONG_TIMEOUTS });
    await client.queue("invoices", { create: true }).counts();
    const orders = client.queue("orders", { create: true });
    await orders.add(null, { id: "order", attempts: 1 });
    await using _worker = work(client);
    await poll(async () => (await orders.counts()).parked === 1, { deadlineMs: DEADLINE_MS });
  }
  await machines.felix("backup create backups");
  await using client = await connect({ credentials, ...LONG_TIMEOUTS });
  const lost = await client.queue("invoices").add("after the backup");
  await machines.felix("stream delete invoices --yes");
  await machines.felix("backup restore backups invoices");
  await poll(() => client.queue("invoices").add("at the same offset"));
  assertEquals(await lost.info(), null);

  await using _worker = work(client);
  const order = client.queue("orders").job("order");
  await order.send("approval", true);
  assertEquals(await order.result({ timeoutMs: DEADLINE_MS }), ["named", "stored", true, "first"]);
});
