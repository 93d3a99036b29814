// The alerts explain themselves, and alerts and dashboard query only metrics that a cluster or a
// stream mirror reports.

import { assertEquals } from "@std/assert";
import { parse, stringify } from "yaml";
import {
  type ClusterFile,
  connectToCluster,
  startDevCluster,
} from "../support/clusters/dev_cluster.ts";
import { askAnywhere, commitAnywhere } from "../kafka/any_broker.ts";
import { KafkaClient, keyedBatchOf } from "../kafka/client.ts";
import { freePortRange } from "../support/free_ports.ts";
import { pageOfRelay } from "../support/mirror_relay.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { faultsOf, samplesOf } from "./expressions.ts";
import { succeed, testWith } from "./program.ts";

interface Rule {
  /** One of `alert` and `record` is present. */
  readonly alert?: string;
  readonly record?: string;
  readonly expr: string;
  readonly for?: string;
  readonly annotations?: { readonly summary?: string; readonly description?: string };
}

const ALERTS = new URL("deploy/alerts.yml", REPOSITORY_ROOT);

function rules(): Rule[] {
  const { groups } = parse(Deno.readTextFileSync(ALERTS)) as { groups: { rules: Rule[] }[] };
  return groups.flatMap(({ rules }) => rules);
}

const alerts = () => rules().filter(({ alert }) => alert !== undefined);

interface Panel {
  readonly targets?: readonly { readonly expr: string; readonly legendFormat: string }[];
}

/** Lists the errors in the dashboard's expressions and legends. */
async function faultsOfDashboard(samples: ReturnType<typeof samplesOf>): Promise<string[]> {
  const text = await Deno.readTextFile(new URL("deploy/dashboard.json", REPOSITORY_ROOT));
  const { panels } = JSON.parse(text) as { panels: Panel[] };
  const targets = panels.flatMap(({ targets = [] }) => targets);
  assertEquals(targets.length > 20, true);
  return targets.flatMap(({ expr, legendFormat }) => {
    const shown = [...legendFormat.matchAll(/{{(\w+)}}/g)].map(([, label]) => label!);
    return faultsOf(expr, samples, shown);
  });
}

/** The concatenated metrics pages of the brokers and the control plane leader. */
async function pagesOfCluster(state: string, brokers: ClusterFile["brokers"]): Promise<string> {
  const read = async (base: string) => await (await fetch(`${base}/metrics`)).text();
  const file = await Deno.readTextFile(`${state}/controlplane/members.json`);
  const { members } = JSON.parse(file) as { members: { metrics: number }[] };
  const leader = await poll(async () => {
    const planes = members.map(({ metrics }) => read(`http://127.0.0.1:${metrics}`));
    return (await Promise.all(planes)).find((page) => /^felix_meta_raft_is_leader 1$/m.test(page));
  }, { what: "a control plane that leads" });
  return (await Promise.all(brokers.map(({ metrics }) => read(metrics)))).join("") + leader;
}

Deno.test("every alert has a summary and an action, and is evaluated per cluster", () => {
  assertEquals(alerts().length > 8, true);
  for (const { alert, expr, annotations } of rules()) {
    assertEquals([!!annotations?.summary, !!annotations?.description], [!!alert, !!alert], alert);
    const joins = expr.match(/\b(sum|count|max|min|avg|on)\b[^)]*/g) ?? [];
    assertEquals(joins.filter((join) => !join.includes("(cluster, namespace")), [], alert);
  }
});

Deno.test("alerts and dashboard query only metrics that a cluster reports", async () => {
  await using folder = await temporaryFolder();
  await using dev = await startDevCluster(
    folder.path,
    "--kafka-port",
    `${await freePortRange(3)}`,
  );
  {
    // A shard exports job metrics only after it has had a job.
    await using client = await connectToCluster(dev);
    await poll(() =>
      client.stream("events").publish("later", { delayMs: 600_000 }).then(() => true)
    );
    await client.queue("events").add("now");
    await client.group("events", "views", { ordered: true }).seek("earliest");
    const brokers = dev.kafka!.split(",");
    await commitAnywhere(brokers, "billing", "events", 0);
    // A compact stream exports its size from 1 MiB on.
    await using kafka = await KafkaClient.connect(brokers[0]!);
    const configs = [{ name: "cleanup.policy", value: "compact" }];
    const topics = [{ name: "state", numPartitions: 1, replicationFactor: -1, configs }];
    await kafka.ask("CreateTopics", { topics });
    await askAnywhere(brokers, (each) => each.produce("state", keyedBatchOf("x".repeat(2e6))));
  }
  // A new cluster is still rebalancing, and no broker reports a shard while it moves.
  await poll(async () => {
    const samples = samplesOf(await pagesOfCluster(folder.path, dev.brokers) + pageOfRelay());
    // Add a sample for the lag metric, which a Prometheus recording rule derives from the committed
    // offsets, with their labels.
    const committed = samples.find(({ name }) => name === "felix_kafka_group_committed_offset");
    if (committed) samples.push({ name: "felix_kafka_group_lag", labels: committed.labels });
    assertEquals(rules().flatMap(({ expr }) => faultsOf(expr, samples)), []);
    assertEquals(await faultsOfDashboard(samples), []);
    return true;
  }, { what: "a sample for every query", everyMs: 500 });
  assertEquals(await dev.launcher.stop(), 0);
});

testWith("promtool", "promtool accepts the alert rules", async () => {
  const output = await succeed("promtool", ["check", "rules", ALERTS.pathname]);
  assertEquals(output.includes(`${rules().length} rules found`), true, output);
});

testWith("promtool", "alerts fire when they should, and only then", async () => {
  // Strip the annotations, which promtool would compare too; these cases test only timing and
  // labels.
  await using folder = await temporaryFolder();
  const bare = rules().map(({ annotations: _, ...rule }) => rule);
  const groups = [{ name: "felix", rules: bare }];
  await Deno.writeTextFile(`${folder.path}/alerts.yml`, stringify({ groups }));
  await Deno.copyFile(`${import.meta.dirname}/alerts_cases.yml`, `${folder.path}/cases.yml`);
  await succeed("promtool", ["test", "rules", `${folder.path}/cases.yml`]);
});

testWith("promtool", "alerts name the server or the finding, and the command", async () => {
  await succeed("promtool", ["test", "rules", `${import.meta.dirname}/alerts_annotations.yml`]);
});
