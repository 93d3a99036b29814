// Renewing certificates and replacing the CA with the commands of docs/certificates.md, on
// `felix server` processes and under a load whose acks are checked.

import { connect } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { issueCertificate } from "@felix/transport/certificates";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { LONG_WAIT, publishDuring } from "../support/clusters/operations_page.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";

const IDS = [1, 2, 3];
/** A fake `ssh 10.0.0.N sudo -u felix COMMAND...` that works on the local folder of machine N. */
const SSH = `#!/bin/bash
id="\${1:7}"
shift 4
exec "\${@/#\\/var\\/lib\\/felix/machines/$id/prod/node-$id}"
`;

/** Starts three machines, and leaves the first one with a certificate that has expired. */
async function foundAndExpire(machines: Machines): Promise<void> {
  const { folder } = machines;
  await Deno.writeTextFile(`${folder}/ssh`, SSH, { mode: 0o755 });
  await machines.init(IDS);
  const read = (name: string): string => Deno.readTextFileSync(`${folder}/prod/admin/${name}`);
  const expired = await issueCertificate({ cert: read("ca.pem"), key: read("ca_key.pem") }, {
    names: ["node-1", "127.0.0.1"],
    validUntil: new Date(Date.now() - 1000),
  });
  await Deno.writeTextFile(`${folder}/prod/node-1/cert.pem`, expired.cert);
  await Deno.writeTextFile(`${folder}/prod/node-1/key.pem`, expired.key);
  // Start the machine with the expired certificate on QUIC: over TCP, its peers would verify that
  // certificate when it connects to them.
  await machines.boot([1], "FELIX_INTERNAL_TRANSPORT=quic");
  await machines.boot([2, 3], "FELIX_INTERNAL_TRANSPORT=tcp");
  await poll(() => IDS.every((id) => machines.log(id).includes('"serving"')), LONG_WAIT);
  assertMatch(machines.log(1), /a certificate has (ended|expired)/);
}

/** Reloads certificates immediately; otherwise the servers reread the files every 30 seconds. */
function reload(machines: Machines): void {
  for (const id of IDS) machines.signal(id, "SIGHUP");
}

Deno.test("expired certificates are renewed, and the CA is replaced under load", async () => {
  await using machines = await Machines.create();
  const { shell } = machines;
  const felix = (line: string): Promise<string> => machines.felix(line);
  const page = await Deno.readTextFile(new URL("docs/certificates.md", REPOSITORY_ROOT));
  const [renew, add, change, drop, update] = shellBlocks(page).map(({ code }) => code);
  await foundAndExpire(machines);
  await shell.type(renew!);
  reload(machines);
  await poll(() => IDS.every((id) => machines.log(id).includes("serves clients")), LONG_WAIT);
  await poll(() => felix("stream create orders"), LONG_WAIT);
  await felix("credential create shop --allow stream.publish,stream.subscribe:orders");
  await shell.type("cp {shop,late}.credentials.json");

  const { deadlineMs } = LONG_WAIT;
  const credentials = `${machines.folder}/shop.credentials.json`;
  await using client = await connect({
    credentials,
    reconnect: { attempts: 1000, deadlineMs },
    requestTimeoutMs: deadlineMs,
  });
  using admin = new AdminClient(machines.admin);
  const records: string[] = [];
  const replaceCa = async (): Promise<void> => {
    const [shard] = await Array.fromAsync(admin.shards.list({ name: "orders" }));
    const id = Number(shard!.leader!.slice(-1));
    const { brokers } = JSON.parse(await Deno.readTextFile(credentials));
    await using idle = await connect({
      credentials,
      addresses: [brokers[id - 1]],
      discovery: false,
    });
    await shell.type(add!);
    reload(machines);
    await shell.type(change!);
    reload(machines);
    await shell.type(drop!);
    reload(machines);
    // Restart this server, so that its clients, followers and Raft peers must all reconnect.
    assertEquals(await machines.stop(id), 0);
    machines.start(id, `env FELIX_INTERNAL_TRANSPORT=tcp felix server prod/node-${id}`);
    await poll(() => machines.log(id).includes("serves clients"), LONG_WAIT);
    await poll(() => idle.stream("orders").read(), LONG_WAIT);
    const end = records.length;
    await poll(async () => {
      const [shard] = await Array.fromAsync(admin.shards.list({ name: "orders" }));
      return shard!.copies!.filter(({ durableOffset = -1 }) => durableOffset > end).length === 3;
    }, LONG_WAIT);
  };
  await publishDuring(client, records, replaceCa);
  await machines.expectRecords(records);

  const late = "felix --credentials late.credentials.json sub orders --from earliest --count 1";
  await assertRejects(() => shell.type(late), Error, "no control plane gave a token");
  await shell.type(update!);
  assertEquals(await shell.type(late), "record 0\n");
});
