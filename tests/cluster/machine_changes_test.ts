// Removing a machine, recovering a cluster and regaining access, with the commands of
// docs/operations.md, on `felix server` processes and under a load whose acks are checked.

import { AdminClient } from "@felix/client/admin";
import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import {
  commandsOf,
  expectMembers,
  found,
  LONG_WAIT,
  underLoad,
} from "../support/clusters/operations_page.ts";
import { poll } from "../support/poll.ts";

/** Starts a removed machine, which must refuse to run. */
async function expectFenced(machines: Machines, id: number): Promise<void> {
  machines.start(id);
  await poll(() => /was removed from the cluster[^]*stopped/.test(machines.log(id)), LONG_WAIT);
  assert(!machines.log(id).includes("started the"));
  assertEquals(await machines.ended(id), 2);
}

/** Asks the Raft leader to add a member, as a member with an empty disk does. */
function addMember({ folder, shell }: Machines, id: number): Promise<string> {
  const { clusterId, ports: { raft } } = JSON.parse(
    Deno.readTextFileSync(`${folder}/prod/admin/cluster.json`),
  );
  const peers = [1, 2, 4].map((id) => `${id}=127.0.0.${id}:${raft}`);
  return shell.type(
    `cd prod/node-${id}; FELIX_RAFT_CLUSTER_ID=${clusterId} FELIX_RAFT_PEERS=${peers} \\
       FELIX_RAFT_PEER_TOKEN_FILE=peer.token FELIX_RAFT_TLS_CA=ca.pem \\
       FELIX_RAFT_TLS_CERT=cert.pem FELIX_RAFT_TLS_KEY=key.pem \\
       felix raft add ${id}=127.0.0.${id}:${raft}`,
  );
}

Deno.test("running, dead and never-started machines are removed under load", async () => {
  await using machines = await Machines.create();
  await found(machines, "--zones a,b,c");
  const [add, remove] = await commandsOf("Remove a machine");
  const records: string[] = [];
  await underLoad(machines, records, async () => {
    await machines.shell.type(`${add!.trim()} --zones c`);
    await machines.boot([4]);
    await poll(async () => /zone +c/.test(await machines.felix("node show node-4")), LONG_WAIT);
    await machines.shell.type(remove!);
    assertEquals(await machines.ended(3), 2);
    await machines.shell.type(remove!);
    await expectMembers(machines, [1, 2, 4]);

    await machines.felix("cluster add --hosts 127.0.0.5");
    await machines.felix("cluster remove --hosts 127.0.0.5 --yes");
    await machines.install(5);
    await expectFenced(machines, 5);
    await assertRejects(() => addMember(machines, 5), Error, "removed_member");
    assertMatch(await machines.felix("cluster add --hosts 127.0.0.5"), /node-6/);

    await machines.kill(4);
    using admin = new AdminClient(machines.admin);
    // Ask to remove another member right after the kill. That must be refused: the killed member's
    // earlier responses must not count towards the quorum.
    const verdict = () =>
      admin.members.remove(2, { dryRun: true })
        .then(() => "accepted", ({ message }) => /lose its quorum/.test(message) && "refused");
    assertEquals(await poll(verdict, LONG_WAIT), "refused");
    await assertRejects(() => machines.felix("cluster remove node-2 --yes"), Error, "quorum");
    await machines.felix("cluster remove node-4 --yes");
    await expectMembers(machines, [1, 2]);
    // Remove the Raft leader itself, from a control plane of two members.
    const { leader } = await admin.consensus();
    await machines.felix(`cluster remove node-${leader} --yes`);
    await expectMembers(machines, [3 - leader]);
    const names = (await machines.felix("credential list")).match(/^node-\d/gm);
    assertEquals<unknown>(names, [`node-${3 - leader}`, "node-6"]);
  });
  await machines.expectRecords(records);
});

Deno.test("a cluster that lost its majority is recovered from one surviving machine", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  const onFirst = (code: string): Promise<string> =>
    shell.type(`cd machines/1\n${code.replaceAll("/var/lib/felix", "prod/node-1")}`);
  await found(machines);
  const [recover, grow, keep, replace] = await commandsOf("Recover from the loss of a majority");
  const [preview, confirmed] = recover!.split("\n");
  const records: string[] = [];
  await underLoad(machines, records, async () => {
    // Save another member's metadata, which the shard move below makes stale.
    await shell.type("cp -a machines/3/prod/node-3/data/metadata old-metadata");
    await assertRejects(() => onFirst(confirmed!), Error, "stop felix server first");
    await poll(async () => {
      await machines.felix("shard move orders/0 node-3 || true");
      return /orders\/0 +stream +node-3/.test(await machines.felix("shard list"));
    }, LONG_WAIT);
  });
  await poll(
    async () => (await machines.felix("shard list")).match(/in sync/g)?.length === 2,
    LONG_WAIT,
  );
  await expectMembers(machines, [1, 2, 3], records.length);
  await Promise.all([1, 2, 3].map((id) => machines.kill(id)));
  await shell.type("cp -a machines backup; cp -a prod old-prod");

  assertMatch(await onFirst(preview!), /node-2, node-3[^]*orders\/0.*follower[^]*Nothing was/);
  await shell.type("cmp {backup,machines}/1/prod/node-1/cluster.json");
  await onFirst(confirmed!);
  machines.start(1);
  await machines.expectRecords(records);
  await expectFenced(machines, 2);
  const asOldMember = "felix cluster create-admin machines/2/prod/node-2 old";
  await assertRejects(() => shell.type(asOldMember), Error, "no leader answered");
  const restored = [...records];
  await underLoad(machines, records, async () => {
    assertMatch(await shell.type(grow!), /node-4[^]*node-5/);
    await machines.boot([4, 5]);
    await expectMembers(machines, [1, 4, 5]);
    await machines.kill(1);
  });
  await machines.expectRecords(records);

  await Promise.all([4, 5].map((id) => machines.kill(id)));
  await shell.type(
    `rm -r machines prod; cp -a backup machines; mv old-prod prod
     rm -r machines/[12]/prod/*/data/metadata
     mv old-metadata machines/1/prod/node-1/data/metadata`,
  );
  await onFirst(keep!);
  machines.start(1);
  await poll(() => shell.type(replace!), LONG_WAIT);
  await shell.type("cp -r prod/node-2 machines/2/prod");
  machines.start(2);
  await underLoad(machines, restored, async () => {
    await expectMembers(machines, [1, 2]);
    using admin = new AdminClient(machines.admin);
    await assertRejects(() => admin.credentials.delete("admin"), Error, "last administrator");
    const [create, remove] = (await commandsOf("Regain access"))[0]!.split("\n");
    await onFirst(create!);
    // Swap in the new credentials. The background clients reread this file once their own
    // credential is deleted.
    await shell.type(
      `cp prod/admin/credentials.json lost.json
       cp machines/1/rescue.credentials.json prod/admin/credentials.json`,
    );
    await onFirst(remove!);
    const withLost = () => shell.type("felix --credentials lost.json credential list");
    await assertRejects(withLost, Error, "not valid");
  });
  await machines.expectRecords(restored);
});
