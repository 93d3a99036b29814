// The procedures of docs/operations.md that machine_changes_test.ts does not run, with the page's
// commands, on `felix server` processes and under a load whose acks are checked.

import { assert, assertEquals, assertMatch } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { commandsOf, found, LONG_WAIT, underLoad } from "../support/clusters/operations_page.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";

function portsOf({ folder }: Machines): Record<string, number> {
  return JSON.parse(Deno.readTextFileSync(`${folder}/prod/admin/cluster.json`)).ports;
}

function shows(machines: Machines, command: string, pattern: RegExp) {
  return poll(async () => assertMatch(await machines.felix(command), pattern) ?? true, LONG_WAIT);
}

/** Retries moving `orders/0` to `node` until that node leads it. */
async function moveTo(machines: Machines, node: string, command = `shard move orders/0 ${node}`) {
  await poll(async () => {
    await machines.felix(`${command.trim()} || true`);
    return new RegExp(`orders/0 +stream +${node} `).test(await machines.felix("shard list"));
  }, LONG_WAIT);
}

/** Flips a byte of the first record of a stream on a stopped machine; resolves to the directory. */
async function damage({ shell }: Machines, id: number, stream: string) {
  const directory = (await shell.type(`ls -d machines/${id}/prod/*/data/broker/*_${stream}_*`))
    .trim();
  await shell.type(
    `segment=$(ls ${directory}/*.log | head -1)
     at=$(grep -abo 'record 0' $segment | head -1 | cut -d: -f1)
     printf X | dd of=$segment bs=1 seek=$at conv=notrunc status=none`,
  );
  return directory;
}

Deno.test("every section of docs/operations.md that has commands is run by a test", async () => {
  const read = (path: string) => Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
  const tests = await read("tests/cluster/operations_page_test.ts") +
    await read("tests/cluster/machine_changes_test.ts");
  const sections = (await read("docs/operations.md")).split("\n## ").slice(1);
  const headings = sections.filter((text) => text.includes("```sh"))
    .map((text) => text.split("\n")[0]!);
  assertEquals(headings.filter((heading) => !tests.includes(`commandsOf("${heading}")`)), []);
});

Deno.test("brokers are added, renamed and removed, and machines restart, under load", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  // Start on QUIC, like a cluster of an earlier release; the restarts below switch it to TCP.
  await shell.type("export FELIX_INTERNAL_TRANSPORT=quic");
  await found(machines);
  const ports = portsOf(machines);
  const [prepare, run] = await commandsOf("Add a broker");
  /** Starts `broker-ID` on machine `id`, with that machine's existing data directory. */
  const startBroker = async (id: number) => {
    const own = (code: string) =>
      code.replaceAll("broker-4", `broker-${id}`).replaceAll("127.0.0.4", `127.0.0.${id}`)
        .replaceAll(":8443", `:${ports.api}`).replaceAll(":5001", `:${ports.peer}`);
    await shell.type(`${own(prepare!)}mkdir -p machines/${id}; cp broker-${id}/* machines/${id}`);
    const at = (port: string) => `127.0.0.${id}:${ports[port]}`;
    const binds = `FELIX_QUIC_BIND=${at("client")} FELIX_INTERNAL_BIND=${at("peer")} ` +
      `FELIX_BROKER_METRICS_BIND=${at("brokerMetrics")}`;
    machines.start(id, `env -u FELIX_CONTEXT ${binds} ${own(run!)}`);
    await shows(machines, "node list", new RegExp(`broker-${id} +live`));
  };
  const records: string[] = [];
  await underLoad(machines, records, async () => {
    for (
      const heading of [
        commandsOf("Check health"),
        commandsOf("Change a setting for the whole cluster"),
      ]
    ) {
      await machines.status();
      for (const code of await heading) await shell.type(code);
    }
    await startBroker(4);
    await moveTo(machines, "broker-4");

    const [deregister, adopt] = await commandsOf("Give a data directory to another broker id");
    assertEquals(await machines.stop(4), 0);
    await shell.type(`${deregister}mkdir machines/5; mv machines/4/data machines/5`);
    await startBroker(5);
    await poll(() => shell.type(adopt!).then(() => true), LONG_WAIT);
    await moveTo(machines, "broker-5");

    const [drain, remove] = (await commandsOf("Remove a broker"))
      .map((code) => code.replaceAll("broker-4", "broker-5"));
    await shell.type(drain!);
    await poll(async () => !(await machines.felix("shard list")).includes("broker-5"), LONG_WAIT);
    assertEquals(await machines.stop(5), 0);
    await shell.type(remove!);

    const [move] = await commandsOf("Move a shard");
    await moveTo(machines, "node-3", move!.replace("felix ", ""));
    // The "Use TCP between brokers" procedure is a rolling restart with one extra variable.
    const [wait] = await commandsOf("Restart or upgrade");
    for (const id of [3, 1, 2]) {
      assertEquals(await machines.stop(id), 0);
      machines.start(id, `env FELIX_INTERNAL_TRANSPORT=tcp felix server prod/node-${id}`);
      await shell.type(wait!);
    }
    await poll(async () => {
      const page = await (await fetch(`http://127.0.0.3:${ports.brokerMetrics}/metrics`)).text();
      const [tcp, all] = ["tcp_connections", "connections"]
        .map((name) => new RegExp(`^felix_broker_peer_${name} (\\d+)`, "m").exec(page)![1]);
      return tcp === all && all !== "0";
    }, LONG_WAIT);
  });
  await machines.expectRecords(records);
});

Deno.test("the guide's recovery steps fix copied data, damaged logs and lost brokers", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  await found(machines);
  const dataOf = (id: number) => `machines/${id}/prod/node-${id}/data`;
  const [mark] = await commandsOf("Restore copied data directories", "docs/backup.md");
  const putBack = (id: number, what: string) =>
    shell.type(
      `rm -rf ${dataOf(id)}/${what}; cp -a copy-${id}/${what} ${dataOf(id)}
       cd machines/${id}; ${mark!.replace("node-2", `node-${id}`)}`,
    );
  await machines.felix("stream create single --replication-factor 1");
  await shell.type(`printf 'record 0\\nrecord 1\\n' | felix pub single`);
  await machines.felix("placement pause");

  const records: string[] = [];
  let copied: string[] = [];
  await underLoad(machines, records, async () => {
    copied = [...records];
    // Ignore errors, because the broker creates and deletes files during the copy.
    for (const id of [1, 2, 3]) await shell.type(`cp -a ${dataOf(id)} copy-${id} || true`);
    await machines.felix("placement resume");
    await machines.kill(2);
    await putBack(2, "broker");
    machines.start(2);
    await poll(() => /in sync and votes again/.test(machines.log(2)), LONG_WAIT);
    await machines.statusWithSingleReplica();

    // Look up the shard's broker again: balancing may have moved it since placement was resumed.
    const shards = await machines.felix("shard list");
    const holder = Number(/single\/0 +stream +node-(\d)/.exec(shards)![1]);
    assertEquals(await machines.stop(holder), 0);
    await damage(machines, holder, "orders");
    const directory = await damage(machines, holder, "single");
    const [repair] = await commandsOf("A damaged log");
    const [preview, confirmed] = repair!.replaceAll("DIRECTORY", directory).split("\n");
    assertMatch(await shell.type(`${preview!} || true`), /\b0\b/);
    await shell.type(confirmed!);
    machines.start(holder);
    await shows(machines, "stream read single", /^record 1\n$/);
    await poll(() => /log_set_aside/.test(machines.log(holder)), LONG_WAIT);
    await machines.statusWithSingleReplica();
    await shell.type(`rm -r ${dataOf(holder)}/broker/set-aside/*_orders_*`);
  });
  await machines.expectRecords(records);

  // Restore every machine's metadata from its backup, but the broker data of machine 3 only.
  await Promise.all([1, 2, 3].map((id) => machines.kill(id)));
  for (const id of [1, 2, 3]) await putBack(id, "metadata");
  await putBack(3, "broker");
  await shell.type(`rm -r ${dataOf(1)}/broker ${dataOf(2)}/broker`);
  for (const id of [1, 2, 3]) machines.start(id);
  const [abandon] = await commandsOf("A broker is lost");
  const offered = abandon!.trim().replace("felix ", "felix --context prod/admin ")
    .replace("orders/0", "default/default/orders/0");
  await shows(machines, "placement replication --lacking", new RegExp(offered));
  await shell.type(`${abandon!.trim()} --yes`);
  assert(copied.length > 0);
  await underLoad(machines, [], () => Promise.resolve());
  await machines.expectRecords(copied);
});
