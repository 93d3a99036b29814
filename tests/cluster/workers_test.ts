// Raises and lowers the worker count of three `felix server` nodes under load (spec/operations.md
// §16.5). Every acknowledged record must be read back.

import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { machineOf } from "@felix/service";
import { assert, assertEquals, assertMatch } from "@std/assert";
import { freePortRange } from "../support/free_ports.ts";
import { Machines } from "../support/clusters/machines.ts";
import { LONG_WAIT, underLoad } from "../support/clusters/operations_page.ts";
import { poll } from "../support/poll.ts";

const SOLO_SHARDS = 6;

Deno.test("no record is lost as workers are added, retired and removed", async () => {
  await using machines = await Machines.create();
  const port = await freePortRange(16);
  await machines.init([1, 2, 3], `--base-port ${port}`);
  await machines.boot([1, 2, 3]);
  await poll(() => machines.felix("stream create orders"), LONG_WAIT);
  await machines.felix("stream create wide --shards 4");
  await machines.felix(`stream create solo --shards ${SOLO_SHARDS} --replication-factor 1`);
  await machines.felix("setting update max_concurrent_shard_moves 4");
  using admin = new AdminClient(machines.admin);
  const shardsOf = (name: string) => Array.fromAsync(admin.shards.list({ name }));
  const nodes = async () =>
    (await Array.fromAsync(admin.nodes.list())).map(({ node }) => node.nodeId);
  const restart = async (id: number, workers: number): Promise<void> => {
    assertEquals(await machines.stop(id), 0);
    machines.start(id, `felix server prod/node-${id} --workers ${workers}`);
  };
  const moveTo = (name: string, node: string) =>
    poll(async () => {
      if ((await shardsOf(name))[0]!.leader === node) return true;
      await machines.felix(`shard move ${name}/0 ${node}`);
      return false;
    }, LONG_WAIT);
  const keys = Array.from({ length: 40 }, (_, at) => `key ${at}`);
  {
    await using client = await connect(machines.admin);
    for (const key of keys) await client.stream("solo").publish(key, { key });
  }

  {
    using _taken = Deno.listen({ hostname: "127.0.0.3", port: port + 11 });
    assertEquals(await machines.stop(3), 0);
    machines.start(3, "felix server prod/node-3 --workers 2");
    assertEquals(await machines.ended(3), 2);
    assertMatch(machines.log(3), new RegExp(`port ${port + 11} .* is in use: a worker needs it`));
    machines.start(3);
    await machines.statusWithSingleReplica();
  }

  const records: string[] = [];
  await underLoad(machines, records, async () => {
    for (const id of [1, 2]) {
      await restart(id, 2);
      await poll(() => machines.log(id).includes("worker-2 serves clients"), LONG_WAIT);
      await machines.statusWithSingleReplica();
    }
    await poll(async () => {
      const [wide, solo] = [await shardsOf("wide"), await shardsOf("solo")];
      assertEquals(await admin.placement.moves(), []);
      assertEquals(new Set(wide.map(({ leader }) => leader)).size, 4);
      for (const { leader, replicas } of wide) {
        assertEquals([leader, ...replicas].map(machineOf).sort(), ["node-1", "node-2", "node-3"]);
      }
      return solo.length === SOLO_SHARDS;
    }, LONG_WAIT);
    assertMatch(
      await machines.statusWithSingleReplica(),
      /node-1 live, 2 workers[^]*node-3 live +\d/,
    );
    const worker = "node-1.worker-2";
    for (const name of ["solo", "orders"]) await moveTo(name, worker);

    // Pause placement, so that the surplus worker cannot finish draining before the server is
    // killed.
    await machines.felix("placement pause");
    await restart(1, 1);
    await machines.status(/node-1\.worker-2 on 127\.0\.0\.1 is draining/);
    await machines.kill(1);
    machines.start(1);
    await machines.felix("placement resume");
    await poll(() => machines.log(1).includes(`${worker} is retired`), LONG_WAIT);
    assertEquals(await nodes(), ["node-1", "node-2", "node-2.worker-2", "node-3"]);
    const data = [...Deno.readDirSync(`${machines.folder}/machines/1/prod/node-1/data`)];
    assertMatch(`${data.map(({ name }) => name).sort()}`, /^broker,metadata,retired-broker-2-\d+$/);
    await machines.statusWithSingleReplica();

    await machines.felix("cluster remove node-2 --yes");
    assertEquals(await nodes(), ["node-1", "node-3"]);
  });
  await machines.felix("cluster add --hosts 127.0.0.4 --workers 3");
  await machines.felix("cluster add --hosts 127.0.0.5");
  const added = JSON.parse(await Deno.readTextFile(`${machines.folder}/prod/node-5/cluster.json`));
  assertEquals([added.peerTransport, added.machines.at(-1).workers], ["tcp", 3]);
  await machines.expectRecords(records);
  const solo = await machines.felix(`sub solo --from earliest --count ${keys.length}`);
  assertEquals(solo.trim().split("\n").sort(), keys.toSorted());
  const page = await (await fetch(`http://127.0.0.1:${port + 4}/metrics`)).text();
  assert(/^felix_broker_peer_tcp_connections [1-9]/m.test(page), "a new cluster uses TCP");

  // A retired worker's id can be reused, and cluster recovery preserves that worker's shards.
  await restart(1, 2);
  await moveTo("orders", "node-1.worker-2");
  for (const id of [1, 3]) await machines.kill(id);
  const recovery = await machines.shell.type("felix cluster recover machines/1/prod/node-1 --yes");
  assertMatch(recovery, /Removes permanently: node-3, node-4, node-5\n/);
  machines.start(1, "felix server prod/node-1 --workers 2");
  await machines.expectRecords(records);
});
