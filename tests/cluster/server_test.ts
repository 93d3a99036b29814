// `felix cluster` and `felix server`, as docs/cluster.md describes them, on loopback addresses.

import { connect } from "@felix/client";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { foundAndReplace, Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";

Deno.test("a cluster set up as in docs/cluster.md loses no record if a machine dies", async () => {
  await using machines = await Machines.create();
  await foundAndReplace(machines);

  // `{ create: true }` needs the create permission only if the resource does not exist.
  const connectAs = (name: string) => connect({ credentials: `${machines.folder}/${name}.json` });
  await using shop = await connectAs("shop.credentials");
  await shop.stream("orders", { create: true }).publish("exists");
  const refused = await shop.stream("mail", { create: true }).publish("x").catch((error) => error);
  assertEquals(refused.code, "forbidden");
  await machines.shell.type(
    `felix --context prod/admin credential create app \\
       --allow stream.create,stream.publish,stream.subscribe:mail \\
       --allow cache.create,cache.read,cache.write:hits`,
  );
  await using app = await connectAs("app.credentials");
  const mail = app.queue<number, number>("mail", { create: true });
  mail.work(({ data }) => data + 1);
  assertEquals(await (await mail.add(1)).result(), 2);
  await poll(async () => (await machines.felix("node list --json")).includes("job_memory"), {
    everyMs: 500,
  });
  assertEquals(await app.counters("hits", { create: true }).add("home", 1), 1n);
  const asApp = (line: string) =>
    machines.shell.type(`felix --credentials app.credentials.json ${line}`);
  await asApp("queue create mail");
  for (const line of ["stream delete mail --yes", "cache delete hits --yes"]) {
    await assertRejects(() => asApp(line), Error, "does not allow");
  }
});

Deno.test("a one-machine cluster grows to three, keeps its data, bootstraps once", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  const felix = (line: string) => machines.felix(line);
  await machines.init([1]);
  await shell.type("cp -r prod/node-1 original");
  await machines.boot([1]);
  assertMatch(await machines.status(), /No faults found, but[^]*felix .*cluster add/);
  await poll(async () => assertMatch(await felix("node list --json"), /ca_expires_at/) ?? true, {
    everyMs: 500,
  });
  await felix("stream create orders");
  await felix("pub orders alone");
  await felix("setting update max_concurrent_shard_moves 2");
  await felix("bridge create east west");
  const withoutData = "felix server machines/1/prod/node-1 --data empty";
  await assertRejects(() => shell.type(withoutData), Error, "the cluster has started before");
  await assertRejects(() => shell.type("felix server original"), Error, "running already");
  assertMatch(await shell.type("felix server original --print-config"), /job_memory_bytes\W+\d+/i);

  await felix("credential create shop --allow stream.publish:orders");
  assertMatch(
    await felix("cluster add --hosts 127.0.0.2,127.0.0.3"),
    /lack the new machines: shop\.[^]*credential rotate NAME/,
  );
  await assertRejects(() => felix("cluster add --hosts 127.0.0.2"), Error, "--replace");
  // `--replace` revokes the machine's first secret and writes a new one to its directory.
  await felix("cluster add --hosts 127.0.0.2 --replace");
  await machines.boot([2, 3]);
  assertEquals((await machines.status()).match(/(leader|follower) +node-\d live/g)?.length, 3);
  assertMatch(await machines.status(), /credential_outdated[^]*credential rotate shop/);
  await felix("credential rotate shop");
  assertMatch(await shell.type("cat shop.credentials.json"), /https:\/\/127\.0\.0\.3/);
  assert(!(await machines.status()).includes("credential_outdated"));

  assertMatch(await felix("setting list"), /max_concurrent_shard_moves +2 +yes/);
  assertMatch(await felix("setting reset max_concurrent_shard_moves"), /stored +no/);
  assertMatch(await felix("bridge list"), /east +west/);
  await felix("bridge delete east west");

  await machines.kill(1);
  await machines.install(1, "original");
  machines.start(1);
  await poll(() => machines.log(1).includes("group_exists"), { what: "a group_exists error" });
  assert(!machines.log(1).includes("group_founded"));
  await machines.expectRecords(["alone"]);
  assertEquals(await machines.stop(1), 0);
});

Deno.test({
  name: "a server that always runs as root warns only once about its files' owner",
  // Only root can give a file away.
  ignore: Deno.uid() !== 0,
  async fn() {
    await using machines = await Machines.create();
    await machines.init([1]);
    await machines.install(1);
    await machines.shell.type("chown -R 1234:99 machines/1/prod/node-1");
    for (const warnings of [1, 0]) {
      machines.start(1);
      await machines.status();
      await machines.stop(1);
      assertEquals(machines.log(1).split("has another owner").length - 1, warnings);
    }
  },
});
