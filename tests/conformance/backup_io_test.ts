// `felix backup` against a standalone broker (spec/backup.md).

import type { FelixClient } from "@felix/client";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { done, fails, felixIn, MANIFEST } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { clockOf } from "../support/shard_backup.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const FELIX = new URL("felix.ts", REPOSITORY_ROOT).pathname;
const catalog = {
  tenants: [{
    id: "t1",
    namespaces: [{
      name: "default",
      streams: [
        { name: "orders", durable: true },
        { name: "spare", durable: true },
        { name: "mail", durable: true, shards: 2 },
        { name: "brief", durable: true, retention: { max_size_bytes: 512 * 1024 } },
      ],
      caches: [{ name: "profiles" }],
    }],
  }],
};

async function start(env = {}) {
  const broker = await DevBroker.start({ durable: true, catalog, env });
  return { broker, felix: felixIn(broker.state, { FELIX_DEV_FILE: `${broker.state}/dev.json` }) };
}

const restoresOn = ({ state }: DevBroker) =>
  [...Deno.readDirSync(`${state}/data/restoring`)].filter(({ name }) => name !== "shared-fsync");

const dataFiles = (folder: string) =>
  Array.from(Deno.readDirSync(`${folder}/data`), ({ name }) => `${folder}/data/${name}`);

Deno.test("a standalone broker is restored with its records, values and jobs", async () => {
  await using folder = await temporaryFolder();
  const old = await start();
  await using _old = old.broker;
  await using reader = await connectTo(old.broker);
  const large = "x".repeat(3 * 1024 * 1024);
  await reader.stream("orders").publish("first", { key: "ada", headers: { trace: "7" } });
  await reader.stream("orders").publish(large);
  await reader.cache("profiles").put("ada", "Ada");
  await reader.counters("profiles").add("visits", 3);
  await reader.queue("mail").add("later", { id: "timer", delayMs: 3_600_000 });
  await done(old.felix, `backup create ${folder.path}`);
  assertMatch(await fails(old.felix, 4, `backup restore ${folder.path}`), /is in use/);
  await done(old.felix, `backup restore ${folder.path} orders --as spare`);
  assertEquals((await reader.stream("spare").read()).records[0]!.text(), "first");
  assertMatch(
    await fails(old.felix, 1, `backup restore ${folder.path} mail --as other`),
    /other \(shards: 2, durable: true\) has to be in the broker's catalog/,
  );

  const next = await start();
  await using _next = next.broker;
  await done(next.felix, `backup restore ${folder.path}`);
  await using client = await connectTo(next.broker);
  await using events = await client.stream("orders").subscribe({ start: "earliest" });
  const [first, second] = [(await events.next())!, (await events.next())!];
  assertEquals([first.text(), first.header("trace"), second.text()], ["first", "7", large]);
  assertEquals(await client.cache("profiles").get("ada"), new TextEncoder().encode("Ada"));
  assertEquals(await client.counters("profiles").add("visits", 1), 4n);
  assertEquals((await client.queue("mail").job("timer").info())?.state, "delayed");

  await reader.stream("orders").publishBatch(["lost", "lost"]);
  // The restore wrote a generation start record at offset 2, so that readers of the old log notice
  // the restore. The next published record therefore gets offset 3.
  assertEquals((await client.stream("orders").publish("new")).offset, 3n);

  // Back up the old and the restored broker into the same folder. Their logs have diverged, so the
  // data must be copied again, and earlier backups must stay intact.
  await done(old.felix, `backup create ${folder.path}`);
  const { copied_bytes } = JSON.parse(
    await done(next.felix, `backup create ${folder.path} --json`),
  );
  assert(copied_bytes > large.length);
  for (const number of [1, 2, 3]) {
    await done(next.felix, `backup verify ${folder.path} --backup ${number}`);
  }
});

Deno.test("a restore has the output of jobs, and the final runs that were still due", async () => {
  await using folder = await temporaryFolder();
  const [old, next] = [await start(), await start()];
  await using _old = old.broker;
  await using _next = next.broker;
  const ends: string[] = [];
  const work = (client: FelixClient) =>
    client.queue<string>("mail").work((job) => job.output.pipe([job.data, "!"]), {
      onEnd: (job, { state }) => ends.push(`${job.data} ${state}`),
    });
  await using before = await connectTo(old.broker);
  const mail = before.queue<string>("mail");
  const worker = work(before);
  const billed = await mail.add("billed", { key: "ada" });
  await poll(() => ends.length === 1);
  await worker.stop();
  await (await mail.add("due", { key: "ada" })).cancel();
  await done(old.felix, `backup create ${folder.path}`);
  await done(next.felix, `backup restore ${folder.path}`);

  await using after = await connectTo(next.broker);
  const items = await Array.fromAsync(after.queue("mail").job(billed.id).output());
  assertEquals(items.map((item) => "data" in item ? item.data : item.type), ["billed", "!", "end"]);
  await using _ = work(after);
  await after.queue("mail").add("new", { key: "ada" });
  await poll(() => ends.includes("new completed") && ends.includes("due cancelled"));
  assertEquals(ends.sort(), ["billed completed", "due cancelled", "new completed"]);
});

Deno.test("a damaged backup fails verification and is not restored", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await done(felix, "pub orders hello");
  await done(felix, `backup create ${folder.path}`);
  const [file] = dataFiles(folder.path);
  const bytes = Deno.readFileSync(file!);
  Deno.writeFileSync(file!, bytes.with(-1, 0));
  assertMatch(await fails(felix, 1, `backup verify ${folder.path}`), /records fails its checksum/);
  const restore = `backup restore ${folder.path} orders --as spare`;
  assertMatch((await felix(restore)).err, /fails its checksum/);
  assertEquals(await done(felix, "stream read spare"), "");
  await poll(() => restoresOn(broker).length === 0);

  Deno.removeSync(file!);
  assertMatch(await fails(felix, 1, restore), /of stream t1\/default\/orders is missing/);
  await done(felix, `backup create ${folder.path}`);
  await done(felix, restore);
  assertEquals(await done(felix, "stream read spare"), "hello\n");

  const manifest = `${folder.path}/backup-000002.json`;
  const text = Deno.readTextFileSync(manifest);
  Deno.writeTextFileSync(manifest, text.replace('"next":1', '"next":2'));
  assertMatch(await fails(felix, 1, `backup verify ${folder.path}`), /000002.json is damaged/);
  Deno.writeTextFileSync(manifest, text.replace('"format":1', '"format":2'));
  assertMatch(await fails(felix, 1, `backup verify ${folder.path}`), /use a newer release/);
  assertMatch(await fails(felix, 2, `backup create ${broker.state}`), /holds other files/);
});

Deno.test("backups follow retention, and pruning old ones frees their data", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start({ FELIX_DURABLE_RETENTION_INTERVAL_SECONDS: "1" });
  await using _ = broker;
  await using client = await connectTo(broker);
  const brief = client.stream("brief");
  const oldest = async (stream = brief) => (await stream.read()).records[0]!.offset;
  const publish = async (records: number) => {
    const before = await oldest().catch(() => 0n);
    for (let at = 0; at < records; at++) await brief.publish("x".repeat(32 * 1024));
    await poll(async () => await oldest() > before);
  };
  await publish(20);
  await done(felix, `backup create ${folder.path}`);
  await publish(4);
  const before = await oldest();
  await done(felix, `backup create ${folder.path}`);
  assertEquals(dataFiles(folder.path).length, 1);
  await done(felix, `backup restore ${folder.path} brief --as spare`);
  const restored = await oldest(client.stream("spare"));
  assert(restored >= before && restored <= await oldest(), "it begins where the stream did");

  const [first] = dataFiles(folder.path);
  await publish(40);
  await poll(async () => await oldest() > 24n);
  await done(felix, `backup create ${folder.path} --keep 1`);
  assert(!dataFiles(folder.path).includes(first!));
  assertMatch(await done(felix, `backup list ${folder.path}`), /STATE\n +3 .*complete\n$/);
  await done(felix, `backup verify ${folder.path}`);
});

Deno.test("a backup obeys its rate limit, and a second one is refused meanwhile", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await using client = await connectTo(broker);
  for (let at = 0; at < 6; at++) await client.stream("orders").publish("x".repeat(512 * 1024));
  const startedMs = performance.now();
  const slow = done(felix, `backup create ${folder.path} --mib-per-second 1`);
  await poll(() => dataFiles(folder.path).length > 0);
  assertMatch(await fails(felix, 1, `backup create ${folder.path}`), /another backup/);
  await slow;
  assert(performance.now() - startedMs > 2500);
  const token = await broker.mintToken(["stream.subscribe:*", "rbac.policy.manage:*"]);
  assertMatch(await fails(felix, 4, `backup create ${folder.path} --token ${token}`), /permission/);
});

Deno.test("a restore that needs more disk space than is free is refused up front", async () => {
  await using folder = await temporaryFolder();
  const old = await start();
  await using _old = old.broker;
  await done(old.felix, "pub orders first");
  await done(old.felix, `backup create ${folder.path}`);
  const full = await start({ FELIX_DURABLE_RESERVE_BYTES: `${2 ** 40}` });
  await using _full = full.broker;
  const { err } = await full.felix(`backup restore ${folder.path} orders`);
  assertMatch(err, /orders needs \d+ bytes, and the broker has 0 to spare/);
  assertEquals(await full.broker.metric("felix_storage_full_total"), 0);
});

Deno.test("backing up an emptied broker is refused, so older backups are not pruned", async () => {
  await using folder = await temporaryFolder();
  const [old, empty] = [await start(), await start()];
  await using _old = old.broker;
  await using _empty = empty.broker;
  await done(old.felix, "pub orders first");
  await done(old.felix, `backup create ${folder.path}`);
  const again = `backup create ${folder.path} --keep 1`;
  assertMatch(await fails(empty.felix, 1, again), /another cluster or an emptied one/);
  await done(empty.felix, `backup restore ${folder.path}`);
  assertMatch(await done(empty.felix, again), /^Wrote backup 2 /);
});

Deno.test("damage to an older backup is reported, and does not affect newer backups", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await done(felix, "pub orders first");
  for (const _ of [1, 2]) await done(felix, `backup create ${folder.path}`);
  await Deno.writeTextFile(`${folder.path}/backup-000001.json`, "{");
  for (const file of dataFiles(folder.path)) await Deno.remove(file);
  await done(felix, `backup create ${folder.path}`);
  const { out, err } = await felix(`backup list ${folder.path}`);
  assertMatch(out + err, / 2 .* damaged\n +3 .* complete\n.*manifest of backup 1 is damaged/m);
});

Deno.test("a damaged manifest of the newest backup does not stop the next one", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  for (const text of ["first", "second"]) {
    await done(felix, `pub orders ${text}`);
    await done(felix, `backup create ${folder.path}`);
  }
  await Deno.writeTextFile(`${folder.path}/backup-000002.json`, "{");
  const { out, err } = await felix(`backup create ${folder.path} --keep 1`);
  assertMatch(err, /manifest of backup 2 is damaged/);
  assertMatch(out, /^Wrote backup 3 /);
  await done(felix, `backup restore ${folder.path} orders --as spare`);
  assertEquals(await done(felix, "stream read spare"), "first\nsecond\n");
});

Deno.test("another process's backup is not pruned until that process is killed", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await using client = await connectTo(broker);
  for (let at = 0; at < 30; at++) await client.stream("orders").publish("x".repeat(2 ** 20));
  const slowly = (line: string) =>
    new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", `--config=${MANIFEST}`, FELIX, ...line.split(" "), "--mib-per-second=1"],
      env: { FELIX_DEV_FILE: `${broker.state}/dev.json`, FELIX_CLI_CONFIG: `${folder.path}/none` },
      stdout: "null",
      stderr: "null",
    }).spawn();
  const kill = (child: Deno.ChildProcess) => (child.kill("SIGKILL"), child.status);
  const prune = `backup prune ${folder.path} --keep 1`;

  await using writer = slowly(`backup create ${folder.path}`);
  await poll(() => dataFiles(folder.path).length > 0, { deadlineMs: 60_000 });
  await kill(writer);
  for (const _ of [1, 2]) await done(felix, `backup create ${folder.path}`);
  assertEquals(dataFiles(folder.path).length, 1, "the killed command's data is deleted");

  await using reader = slowly(`backup restore ${folder.path} orders --backup 1 --as spare`);
  await poll(() => restoresOn(broker).length > 0, { deadlineMs: 60_000 });
  assertMatch(await done(felix, prune), /^Deleted 0 backups.*\nBackup 1 stays: it is in use/);
  assertMatch(await done(felix, `backup create ${folder.path} --keep 1`), /Backup 1 stays/);
  await kill(reader);
  assertMatch(await done(felix, prune), /^Deleted 1 backup and/);
  await done(felix, `backup verify ${folder.path}`);
});

Deno.test("trimmed records leave the directory, and the others still restore", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await using client = await connectTo(broker);
  const orders = client.stream("orders");
  await (await orders.producer()).publish("private, from a producer");
  await orders.publish("private, with a key", { key: "ada" });
  await orders.publish("kept");
  await done(felix, `backup create ${folder.path}`);
  await orders.trim(2n, { expectedOffset: 3n });
  await done(felix, `backup create ${folder.path} --keep 1`);
  assert(dataFiles(folder.path).every((file) => !Deno.readTextFileSync(file).includes("private")));
  await done(felix, `backup restore ${folder.path} orders --as spare`);
  assertEquals(await done(felix, "stream read spare"), "kept\n");
});

Deno.test("a restored stream has the ids of its backup, and no later ones", async () => {
  await using folder = await temporaryFolder();
  const { broker, felix } = await start();
  await using _ = broker;
  await using client = await connectTo(broker);
  const isDuplicate = async (stream: string, id: string) =>
    (await client.stream(stream).publish(id, { id, dedupeMs: 600_000 })).duplicate;
  await isDuplicate("orders", "before");
  await done(felix, `backup create ${folder.path}`);
  await isDuplicate("orders", "after");
  await done(felix, `backup restore ${folder.path} orders --as spare`);
  assertEquals(await isDuplicate("spare", "before"), true);
  assertEquals(await isDuplicate("spare", "after"), false);
});

Deno.test("a standalone broker gets every stream but the damaged one", async () => {
  await using folder = await temporaryFolder();
  const [old, next] = [await start(), await start()];
  await using _old = old.broker;
  await using _next = next.broker;
  for (const line of ["orders kept", "mail intact --shard 0", "mail flipped --shard 1"]) {
    await done(old.felix, `pub ${line}`);
  }
  await done(old.felix, `backup create ${folder.path}`);
  const file = dataFiles(folder.path).find((at) => Deno.readTextFileSync(at).endsWith("flipped"))!;
  Deno.writeFileSync(file, Deno.readFileSync(file).with(-1, 0));
  for (const flag of [" --dry-run", ""]) {
    assertEquals(await done(next.felix, "stream read orders"), "");
    const { code, out } = await next.felix(`backup restore ${folder.path} --json${flag}`);
    const missing = JSON.parse(out).missing.map(({ name }: { name: string }) => name);
    assertEquals([code, missing], [1, ["stream t1/default/mail"]]);
  }
  assertEquals(await done(next.felix, "stream read orders"), "kept\n");

  const { err } = await old.felix(`backup create ${folder.path} --recheck`);
  assertMatch(err, /fails its checksum: copying its records again/);
  await done(next.felix, `backup restore ${folder.path} mail`);
});

Deno.test("workflows finish although their queues were copied at different moments", async (t) => {
  await using folder = await temporaryFolder();
  const parents = (client: FelixClient, queue = "orders") =>
    client.queue(queue).work((job) => job.children("send", client.queue("mail"), [1, 2, 3]));
  const waiting = async (client: FelixClient) =>
    (await Array.fromAsync(client.queue("mail").jobs("waiting"))).map(({ id }) => id).sort();
  const parked = (client: FelixClient) =>
    poll(async () => (await client.queue("orders").job("order").info())?.state === "parked");
  const old = await start();
  await using _old = old.broker;
  await using original = await connectTo(old.broker);
  await original.queue("orders").add(null, { id: "order" });
  await done(old.felix, `backup create ${folder.path}`);
  const worker = parents(original);
  await parked(original);
  await worker.stop();
  await done(old.felix, `backup create ${folder.path}`);
  const ids = await waiting(original);

  for (const [orders, mail] of [[1, 2], [2, 1]]) {
    await t.step(`parents of backup ${orders}, children of backup ${mail}`, async () => {
      const { broker, felix } = await start();
      await using _ = broker;
      await done(felix, `backup restore ${folder.path} orders --backup ${orders}`);
      await done(felix, `backup restore ${folder.path} mail --backup ${mail}`);
      await using client = await connectTo(broker);
      parents(client);
      await parked(client);
      await poll(async () => (await waiting(client)).length > 0, { deadlineMs: 60_000 });
      const ran: string[] = [];
      client.queue("mail").work(({ id, data }) => (ran.push(id), data));
      const result = await client.queue("orders").job("order").result({ timeoutMs: 60_000 });
      assertEquals([result, ran.sort()], [[1, 2, 3], ids]);
    });
  }
  await t.step("cancelling a parent's copy leaves the original's children alone", async () => {
    await done(old.felix, `backup restore ${folder.path} orders --as spare`);
    assertEquals(await original.queue("spare").job("order").cancel(), true);
    assertEquals(await waiting(original), ids);
  });
  await t.step("a seek gives the parent new children", async () => {
    await original.stream("orders").group("workers").seek("earliest");
    parents(original);
    await poll(async () => (await waiting(original)).length === 6);
  });
});

Deno.test("restoring a cache that has had locks warns that their fences start lower", async () => {
  await using folder = await temporaryFolder();
  const [old, next] = [await start(), await start()];
  await using _old = old.broker, _next = next.broker;
  await using client = await connectTo(old.broker);
  await client.cache("profiles").withLock("import", () => {});
  await done(old.felix, `backup create ${folder.path}`);
  const { code, err } = await next.felix(`backup restore ${folder.path}`);
  assertEquals([code, err.match(/\w+ has had locks/g)], [0, ["profiles has had locks"]]);
});

Deno.test("a snapshot states the broker's time, and for how long it has been steady", async () => {
  const startedMs = performance.now();
  await using broker = (await start()).broker;
  await using client = await connectTo(broker);
  const names = { tenant_id: "t1", namespace: "default", name: "orders" };
  const clock = () => clockOf(client, { kind: "stream", ...names, shard: 0 });
  const askedMs = Date.now();
  const { nowMs, steadyMs } = await clock();
  assert(askedMs - 1000 < nowMs && nowMs < Date.now() + 1000, `${nowMs} after ${askedMs}`);
  assert(steadyMs <= performance.now() - startedMs);
  await poll(async () => (await clock()).steadyMs > steadyMs);
});
