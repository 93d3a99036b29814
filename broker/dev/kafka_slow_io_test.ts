// Tests the Kafka features of `felix dev` and `felix server`: topic administration as the anonymous
// client, the hidden cache of groups, and its backup.

import { KAFKA_GROUPS } from "@felix/service";
import { assert, assertEquals, assertRejects, assertStringIncludes } from "@std/assert";
import { topicAdminOf } from "../kafka/topic_admin.ts";
import { connectToCluster, startDevCluster } from "../../tests/support/clusters/dev_cluster.ts";
import type { ClusterFile } from "../../tests/support/clusters/dev_cluster.ts";
import { Machines } from "../../tests/support/clusters/machines.ts";
import { done, felixIn } from "../../tests/support/felix_command.ts";
import { freePortRange } from "../../tests/support/free_ports.ts";
import { poll } from "../../tests/support/poll.ts";
import { ServerProcess } from "../../tests/support/server_process.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";

const TOPIC = {
  tenant: "t1",
  namespace: "default",
  name: "_connect.".padEnd(249, "x"),
  shards: 1,
  replicationFactor: null,
  maxAgeMs: null,
  maxBytes: undefined,
  isCompact: true,
  configs: { "segment.ms": "5" },
};

const tokenIn = (path: string) => Deno.readTextFileSync(path).trim();

async function read(dev: ClusterFile, path: string) {
  const headers = { authorization: `Bearer ${tokenIn(dev.operatorTokenFile)}` };
  return await (await fetch(dev.controlplanes[0] + path, { headers })).json();
}

function adminOf(dev: ClusterFile) {
  const settings = { nodeId: null, controlplaneUrl: null, catalogFile: null };
  return topicAdminOf({ ...settings, devInfo: JSON.stringify(dev) }, fetch);
}

/**
 * Creates a topic and publishes to it, and checks that Felix clients cannot reach the hidden cache
 * of Kafka groups.
 */
async function useTopic(dev: ClusterFile): Promise<void> {
  const token = tokenIn(dev.tokenFile);
  assertEquals((await adminOf(dev).create("abc", TOPIC)).kind, "forbidden");
  assertEquals(await adminOf(dev).create(token, TOPIC), { kind: "done", message: "" });
  assertEquals((await adminOf(dev).create(token, TOPIC)).kind, "exists");
  const stream = await read(dev, `/v1/tenants/t1/namespaces/default/streams/${TOPIC.name}`);
  assertEquals([stream.cleanup_policy, stream.kafka_configs], ["compact", TOPIC.configs]);
  await using client = await connectToCluster(dev);
  await poll(() => client.stream(TOPIC.name).publish("one"), { what: "a leader" });
  await using hidden = await connectToCluster(dev, KAFKA_GROUPS.namespace);
  await assertRejects(() => hidden.cache(KAFKA_GROUPS.cache).put("key", "value"));
  await assertRejects(() => hidden.cache(KAFKA_GROUPS.cache).get("key"));
}

Deno.test("the token of felix dev --kafka can create and delete Kafka topics", async () => {
  await using folder = await temporaryFolder();
  const state = `${folder.path}/.felix`;
  const port = await freePortRange(1);
  await using launcher = new ServerProcess({
    module: "broker/dev/dev.ts",
    args: ["--port", "0", "--metrics-port", "0", "--state", state, "--kafka-port", `${port}`],
  });
  await poll(() => launcher.stdout.includes(`kcat -b 127.0.0.1:${port} -L`), {
    what: "the greeting",
    deadlineMs: 60_000,
  });
  const dev: ClusterFile = JSON.parse(Deno.readTextFileSync(`${state}/dev.json`));
  await useTopic(dev);
  const felix = felixIn(folder.path);
  const limited = new ServerProcess({
    module: "broker/dev/dev.ts",
    args: ["token", "--state", state, "--perm", "stream.manage:stream:t1/default/other"],
  });
  await poll(() => limited.status !== null && limited.stdout.endsWith("\n"), { what: "a token" });
  await limited[Symbol.asyncDispose]();
  assertEquals((await adminOf(dev).delete(limited.stdout.trim(), TOPIC)).kind, "forbidden");

  await done(felix, `backup create ${folder.path}/backups`);
  const listed = await done(felix, `backup list ${folder.path}/backups --backup 1`);
  assertStringIncludes(listed, KAFKA_GROUPS.cache);
  assertEquals((await adminOf(dev).delete(tokenIn(dev.tokenFile), TOPIC)).kind, "done");
  assertEquals((await adminOf(dev).delete(tokenIn(dev.tokenFile), TOPIC)).kind, "missing");
});

Deno.test("a cluster restore brings back Kafka topics and the Kafka group store", async () => {
  await using folder = await temporaryFolder();
  const state = `${folder.path}/.felix`;
  const port = await freePortRange(3);
  await using dev = await startDevCluster(state, "--kafka-port", `${port}`);
  const felix = felixIn(folder.path);
  const { items } = await read(dev, "/v1/nodes");
  const nodes: { spec: { kafka_addr: string }; status: { kafka_id: number } }[] = items
    .map(({ node }: { node: unknown }) => node);
  assertEquals(nodes.map(({ spec }) => spec.kafka_addr).join(), dev.kafka);
  assertEquals(dev.kafka, [0, 1, 2].map((at) => `127.0.0.1:${port + at}`).join());
  assertEquals(nodes.map(({ status }) => status.kafka_id).sort(), [1, 2, 3]);
  await useTopic(dev);
  const changed = await adminOf(dev).update(tokenIn(dev.tokenFile), TOPIC, { maxMessageBytes: 9 });
  assertEquals(changed.kind, "done");
  {
    await using client = await connectToCluster(dev);
    await client.stream(TOPIC.name).publish(new Uint8Array(2e6));
  }
  await poll(async () => JSON.stringify(await read(dev, "/v1/nodes")).includes(TOPIC.name), {
    what: "a heartbeat with the size of the compact topic",
  });

  const backups = `${folder.path}/backups`;
  await done(felix, `backup create ${backups}`);
  type Listed = Record<string, unknown>;
  const metadata = async () => {
    const { streams, caches }: Record<string, Listed[]> = await read(dev, "/v1/backup");
    const groups = caches!.find(({ cache }) => cache === KAFKA_GROUPS.cache)!;
    const topic = streams!.find(({ stream }) => stream === TOPIC.name)!;
    return { all: [...streams!, ...caches!].filter((each) => each !== groups), groups, topic };
  };
  const before = await metadata();
  assertEquals([before.groups["replication_factor"], before.groups["consistency"]], [3, "Quorum"]);
  for (const { stream, cache } of before.all) {
    await done(felix, `${stream ? "stream" : "cache"} delete ${stream ?? cache} --yes`);
  }
  await done(felix, `backup restore ${backups}`);
  const after = await metadata();
  assert(after.groups["restored_from"] !== undefined);
  assertEquals(after.topic["original_incarnation"], before.topic["incarnation"]);
  assertEquals(after.topic["cleanup_policy"], "compact");
  assertEquals(after.topic["kafka_max_message_bytes"], 9);
  assertEquals(after.topic["kafka_configs"], TOPIC.configs);
});

Deno.test("cluster add --kafka enables Kafka listeners on existing workers", async () => {
  await using machines = await Machines.create();
  const felix = (line: string) => machines.felix(line);
  const port = await freePortRange(16);
  await machines.launch([1], { flags: `--base-port ${port} --workers 2` });
  assert(!(await felix("shard list")).includes(KAFKA_GROUPS.cache));

  assertStringIncludes(await felix("cluster add --kafka"), `ports ${port + 6} to ${port + 7}`);
  assertEquals(await machines.stop(1), 0);
  await machines.shell.type("cp prod/node-1/cluster.json machines/1/prod/node-1/");
  machines.start(1);
  await poll(async () => {
    const nodes = await felix("node list --json");
    const shards = await felix("shard list");
    return [6, 7].every((at) => nodes.includes(`127.0.0.1:${port + at}`)) &&
      shards.includes(`${KAFKA_GROUPS.cache}/15`);
  }, { what: "the listeners and the hidden cache", everyMs: 500, deadlineMs: 60_000 });
  await machines.status();
  const read = (path: string) => JSON.parse(Deno.readTextFileSync(`${machines.folder}/${path}`));
  const saved = JSON.stringify(read("machines/1/prod/node-1/data/broker/cluster.json"));
  assertStringIncludes(saved, read("prod/admin/cluster.json").clusterId);
});
