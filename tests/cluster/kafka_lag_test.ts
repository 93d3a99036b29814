// Kafka groups as an operator sees them: in the command, the metrics, quotas and backups.

import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { askAnywhere, commitAnywhere, produceAnywhere } from "../kafka/any_broker.ts";
import { bytes, KafkaClient } from "../kafka/client.ts";
import { connectToCluster, startKafkaDev } from "../support/clusters/dev_cluster.ts";
import { freeKafkaPorts, Machines } from "../support/clusters/machines.ts";
import { done, fails, felixIn } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const ODD_NAME = 'a "b"\\\n\x1b[31m';
const SLOWLY = { everyMs: 500, deadlineMs: 120_000 };

interface Listed {
  readonly group: string;
  readonly lag: number | null;
  readonly partitions: readonly { topic: string; committed: number; end: number | null }[];
}

const groupsIn = (json: string): Listed[] => JSON.parse(json).groups;
const lagsIn = (json: string) => groupsIn(json).map(({ group, lag }) => [group, lag]);

Deno.test("felix dev --kafka reports its Kafka consumer groups", async (test) => {
  await using folder = await temporaryFolder();
  const state = `${folder.path}/.felix`;
  await using dev = await startKafkaDev(state, { FELIX_TENANT_MAX_STORED_BYTES: "100000" });
  const felix = felixIn(folder.path);
  const brokers = [dev.kafka];
  const metrics = async () => await (await fetch(`${dev.metrics}/metrics`)).text();
  await using kafka = await KafkaClient.connect(dev.kafka);
  await done(felix, "stream create sales --shards 2");
  await done(felix, "stream create audit");
  await produceAnywhere(brokers, "sales", 10);
  await produceAnywhere(brokers, "sales", 5, 1);
  await produceAnywhere(brokers, "audit", 3);
  await commitAnywhere(brokers, "billing", "sales", 4);
  await commitAnywhere(brokers, "billing", "sales", 99, 1);
  await commitAnywhere(brokers, "billing", "audit", 1);
  await commitAnywhere(brokers, ODD_NAME, "sales", 9);
  await kafka.ask("JoinGroup", {
    groupId: "new",
    sessionTimeoutMs: 600_000,
    rebalanceTimeoutMs: 600_000,
    protocolType: "consumer",
    protocols: [{ name: "range", metadata: bytes("") }],
  }, 3);

  await test.step("the CLI lists the Kafka groups as text", async () => {
    assertEquals((await done(felix, "kafka group list")).split("\n"), [
      "KAFKA_GROUP       STATE                MEMBERS  LAG  TOPICS",
      'a "b"\\\\n\\x1b[31m  Empty                      0    1  sales',
      "billing           Empty                      0    8  audit,sales",
      "new               CompletingRebalance        1    -  -",
      "",
    ]);
    assertMatch(await done(felix, "kafka group show billing"), /sales +0 +4 +10 +6\n.* 99 +5 +0\n/);
    assertStringIncludes(await fails(felix, 5, "kafka group show other"), "no Kafka group other");
    assertMatch(
      await done(felix, "group list audit"),
      /^GROUP .*\n\nKAFKA_GROUP.*\nbilling .* 2\n$/,
    );
    const partitions = [{ topic: "audit", partition: 0, committed: 1, end: 3, lag: 2 }];
    assertEquals(JSON.parse(await done(felix, "group list audit --json")), {
      groups: [],
      kafka_groups: [{ group: "billing", state: "Empty", members: 0, lag: 2, partitions }],
    });
    assertEquals(lagsIn(await done(felix, "kafka group list --json --namespace other")), []);
  });

  await test.step("only groups that the token may read are listed", async () => {
    const lagsWith = async (permission: string) => {
      await using token = new ServerProcess({
        module: "broker/dev/dev.ts",
        args: ["token", "--state", state, "--perm", permission],
      });
      await poll(() => token.status !== null && token.stdout.endsWith("\n"), SLOWLY);
      const tokenFile = `${folder.path}/token`;
      await Deno.writeTextFile(tokenFile, token.stdout);
      await using client = await connectToCluster({ ...dev, tokenFile });
      return (await client.kafkaGroups()).groups.map(({ name, lag }) => [name, lag]);
    };
    assertEquals(await lagsWith("group.read:group:t1/default/audit/billing"), [["billing", 2n]]);
    assertEquals(await lagsWith("stream.publish:stream:t1/default/*"), []);
  });

  await test.step("the metrics include the Kafka groups", async () => {
    const lines = (await metrics()).split("\n");
    const sales = 'topic="t1/default/sales",partition="0"';
    const expected = [
      'felix_kafka_requests_total{api="JoinGroup"} 1',
      'felix_kafka_group_members{group="t1/default/new"} 1',
      `felix_kafka_group_committed_offset{group="t1/default/a \\"b\\"\\\\\\n\x1b[31m",${sales}} 9`,
      `felix_kafka_partition_end_offset{${sales}} 10`,
    ];
    assertEquals(expected.filter((line) => !lines.includes(line)), []);
  });

  await test.step("Kafka group lists are paged, and offsets use no storage quota", async () => {
    const names = Array.from({ length: 300 }, (_, at) => `${at}`.padStart(1000, "z"));
    const codes = await Promise.all(names.map((name) => kafka.commit(name, "audit", 0)));
    assertEquals(new Set(codes), new Set([0]));
    const lags = lagsIn(await done(felix, "kafka group list --json"));
    assertEquals(lags.slice(3), names.sort().map((name) => [name, 3]));
    const stored = async () =>
      Number(/^felix_tenant_stored_bytes.* (\d+)$/m.exec(await metrics())![1]);
    const before = await stored();
    await produceAnywhere(brokers, "audit", 1);
    await poll(async () => await stored() > before, { what: "a new measurement" });
    assert(await stored() < 100_000);
  });
});

/** Starts a cluster; returns a runner for `felix` commands and the Kafka broker addresses. */
async function found(machines: Machines, ids: readonly number[]) {
  const { flags, kafkaPort } = await freeKafkaPorts();
  await machines.launch(ids, { flags });
  const felix = (line: string) => machines.felix(line);
  const name = `app${ids.length}`;
  await felix(`credential create ${name} --allow 'stream.publish,stream.subscribe:*'`);
  const file = JSON.parse(await Deno.readTextFile(`${machines.folder}/${name}.credentials.json`));
  const brokers = ids.map((id) => async () => {
    const client = await KafkaClient.connect(`127.0.0.${id}:${kafkaPort}`, file.ca);
    await client.login(file.tenant, `${name}:${file.secret}`);
    return client;
  });
  return { felix, brokers };
}

Deno.test("Kafka group lag is computed across three servers and survives a restore", async () => {
  await using machines = await Machines.create();
  const { felix, brokers } = await found(machines, [1, 2, 3]);
  await felix("stream create sales --shards 3");
  const groups = ["a", "b", "c", "d", "e", "f"];
  for (const partition of [0, 1, 2]) {
    const end = await produceAnywhere(brokers, "sales", 10, partition);
    for (const [at, group] of groups.entries()) {
      await commitAnywhere(brokers, group, "sales", end - at, partition);
    }
  }
  await felix("stream create again");
  await commitAnywhere(brokers, "a", "again", await produceAnywhere(brokers, "again", 9));
  await felix("stream delete again --yes");
  await felix("stream create again");
  await machines.status();
  const end = await produceAnywhere(brokers, "again", 4);
  await commitAnywhere(brokers, "b", "again", end - 1);
  const before = await felix("kafka group list --json");
  assertEquals(lagsIn(before), [["a", 0], ["b", 4], ["c", 6], ["d", 9], ["e", 12], ["f", 15]]);

  await felix("backup create backups");
  // Check that the Kafka groups' shards were backed up first; a manifest lists shards in the order
  // in which they were copied.
  const manifest = await machines.shell.type("cat $(grep -rl started_at backups)");
  const copied = Object.keys(JSON.parse(manifest).content.shards);
  assertEquals(copied.findLastIndex((id) => id.includes("kafka-groups")), 15);

  // After a broker dies, its groups reappear and the new leaders report the same end offsets.
  await machines.kill(3);
  await poll(async () => await felix("kafka group list --json") === before, SLOWLY);

  for (const id of [1, 2]) await machines.kill(id);
  await machines.shell.type("rm -r prod");
  const restored = await found(machines, [1]);
  await restored.felix("backup restore backups");
  await poll(async () => await restored.felix("kafka group list --json") === before, SLOWLY);
  const committed = async (group: string) =>
    (await askAnywhere(restored.brokers, (client) => client.committed(group, "again"))).offset;
  assertEquals([await committed("a"), await committed("b")], [-1, end - 1]);
});
