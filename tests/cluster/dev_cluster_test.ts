// Tests `deno task dev --cluster` as a user runs it: every address and token in its development
// file works, a killed broker fails over as docs/getting-started.md describes and rejoins, and no
// process is left after it stops.

import { AdminClient } from "@felix/client/admin";
import { assertEquals, assertExists, assertMatch } from "@std/assert";
import { connectToCluster, startDevCluster } from "../support/clusters/dev_cluster.ts";
import type { ClusterFile } from "../support/clusters/dev_cluster.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { installFelix, Shell, shellBlocks } from "../support/clusters/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

/**
 * Runs the failover commands of docs/getting-started.md in `folder`; returns the index of the
 * killed broker.
 */
async function tryFailover(folder: string, dev: ClusterFile): Promise<number> {
  const page = await Deno.readTextFile(new URL("docs/getting-started.md", REPOSITORY_ROOT));
  const block = shellBlocks(page).find(({ code }) => code.includes("kill -9 PID"));
  assertExists(block);
  const lines = block.code.trim().replaceAll("deno task felix", "felix").split("\n");
  const killAt = lines.findIndex((line) => line.startsWith("kill"));
  await installFelix(folder);
  const shell = new Shell(folder, folder);

  const before = await shell.type(lines.slice(0, killAt).join("\n"));
  assertMatch(before, /^\d+\n[^]*\bledger\b.*\bbroker-\d/);

  // Kill the leader of the record's shard, the worst case that the guide's steps allow.
  const felix = felixIn(folder);
  const record = JSON.parse(await done(felix, "sub ledger --from earliest --count 1 --json"));
  const { shards } = JSON.parse(await done(felix, "shard list ledger --json"));
  const { leader } = shards.find(({ shard }: { shard: number }) => shard === record.shard);
  const index = dev.brokers.findIndex(({ id }) => id === leader);
  await shell.type(lines[killAt]!.replace("PID", `${dev.brokers[index]!.pid}`));

  let after = "";
  for (const line of lines.slice(killAt + 1)) {
    // Retry, because the guide says to repeat a command that fails during the failover.
    after += await poll(() => shell.type(line), { deadlineMs: 60_000, what: line });
  }
  assertMatch(after, /^\d+\nhello\nstill here\nonline\n?$/);
  return index;
}

Deno.test("a development cluster serves clients, and stops when its launcher stops", async () => {
  await using folder = await temporaryFolder();
  const state = `${folder.path}/.felix`;
  await using dev = await startDevCluster(state);
  assertEquals(dev.controlplanes.length, 3);
  assertEquals(dev.brokers.map(({ id }) => id), ["broker-1", "broker-2", "broker-3"]);
  assertEquals(dev.brokers.map(({ addr }) => addr).join(","), dev.broker);
  assertEquals(dev.streams, ["events", "wide", "ledger"]);
  {
    await using client = await connectToCluster(dev);
    // Poll, because brokers learn of a new stream a moment after its creation.
    const width = async () => (await client.stream("wide").routing()).shards;
    assertEquals(await poll(width, { what: "the stream's shard count" }), 8);
    const shards = new Set<number | null>();
    for (let at = 0; at < 32; at++) {
      shards.add((await client.stream("wide").publish("x", { key: `k${at}` })).shard);
    }
    assertEquals(shards.size, 8);
    for (let shard = 0; shard < 4; shard++) {
      await poll(() => client.stream("ledger").read({ shard }), { what: "a leader of the ledger" });
    }
  }
  const felix = felixIn(folder.path);
  const { shards } = JSON.parse(await done(felix, "shard list ledger --json"));
  assertEquals(shards.length, 4);
  await poll(() => done(felix, "cluster status"), { what: "a healthy cluster", everyMs: 500 });
  assertMatch(await done(felix, "feature finalize --all"), /enabled already/);
  await done(felix, "feature finalize jump_hash_routing --yes");
  await done(felix, "stream create jump --shards 2 --key-mapping jumpHash");
  {
    await using client = await connectToCluster(dev);
    const routing = await poll(() => client.stream("jump").routing(), { what: "the new stream" });
    assertEquals(routing.mapping, "jumpHash");
  }

  const index = await tryFailover(folder.path, dev);
  const killed = dev.brokers[index];
  const isBack = () => {
    const { brokers }: ClusterFile = JSON.parse(Deno.readTextFileSync(`${state}/dev.json`));
    return brokers[index]!.pid === killed!.pid ? null : brokers;
  };
  const brokers = await poll(isBack, { deadlineMs: 90_000, what: "the broker's return" });
  assertEquals(brokers.with(index, killed!), dev.brokers);
  assertEquals({ ...brokers[index], pid: killed!.pid }, killed);
  const isReady = async () => {
    const response = await fetch(`${killed!.metrics}/ready`);
    await response.body?.cancel();
    return response.ok;
  };
  await poll(isReady, { deadlineMs: 60_000, what: "a broker that serves again" });

  assertEquals(await dev.launcher.stop(), 0, dev.launcher.stdout + dev.launcher.stderr);
  const answers = async () => {
    const response = await fetch(`${dev.controlplanes[0]}/v1/system/live`).catch(() => null);
    await response?.body?.cancel();
    return response === null;
  };
  await poll(answers, { what: "the end of the control planes" });
});

Deno.test("a development cluster started with --memory omits the stream `ledger`", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startDevCluster(folder.path, "--memory");
  assertEquals(dev.streams, ["events", "wide"]);
  await using client = await connectToCluster(dev);
  await poll(() => client.stream("events").publish("x"), { what: "a publish" });
  const token = (await Deno.readTextFile(dev.operatorTokenFile)).trim();
  const warnings: string[] = [];
  const onWarning = (text: string) => void warnings.push(text);
  using admin = new AdminClient({ url: dev.controlplanes, token, onWarning });
  const { replicationFactor } = await admin.caches.create({ name: "pages" });
  assertEquals([replicationFactor, warnings], [1, []], "its brokers cannot replicate");
});
