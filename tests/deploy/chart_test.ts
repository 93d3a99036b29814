// Checks the chart as Helm renders it: three replicas of each server, and only known settings.

import { assertEquals, assertMatch, assertRejects, assertStringIncludes } from "@std/assert";
import { parseAllDocuments } from "yaml";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { succeed, testWith } from "./program.ts";

const CHART = new URL("deploy/chart", REPOSITORY_ROOT).pathname;

interface Container {
  readonly command: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
}

interface Resource {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string };
  readonly spec: {
    readonly replicas: number;
    readonly template: { readonly spec: { readonly containers: readonly Container[] } };
  };
}

/** The resources that `helm template` renders. */
async function render(...flags: readonly string[]): Promise<Resource[]> {
  const text = await succeed("helm", ["template", "--no-hooks", "felix", CHART, ...flags]);
  return parseAllDocuments(text).map((document) => {
    assertEquals(document.errors, []);
    const resource = document.toJS() as Resource;
    assertMatch(resource.apiVersion, /^(?:v1|apps\/v1|policy\/v1)$/);
    return resource;
  });
}

/** The environment variables of the servers in a StatefulSet. */
function variables(resources: readonly Resource[], name: string): Record<string, string> {
  const set = resources.find(({ kind, metadata }) =>
    kind === "StatefulSet" && metadata.name === name
  )!;
  assertEquals(set.spec.replicas, 3);
  const [{ env }] = set.spec.template.spec.containers as [Container];
  return Object.fromEntries(env!.map(({ name, value }) => [name, value]));
}

testWith("helm", "the chart passes helm lint", async () => {
  const output = await succeed("helm", ["lint", "--strict", CHART]);
  assertStringIncludes(output, "0 chart(s) failed");
});

testWith("helm", "the chart has three of each server, with settings that they know", async () => {
  const resources = await render("--set", "broker.env.FELIX_LOG=warn");
  const kinds = resources.map(({ kind }) => kind).sort();
  assertEquals(kinds, [
    ...["PodDisruptionBudget", "PodDisruptionBudget"],
    ...Array(5).fill("Service"),
    ...["StatefulSet", "StatefulSet"],
  ]);
  const pages = [
    "docs/reference/configuration.md",
    "docs/reference/control-plane.md",
    "raft/README.md",
  ];
  const known = pages.map((path) => Deno.readTextFileSync(new URL(path, REPOSITORY_ROOT))).join();
  const broker = variables(resources, "felix-broker");
  const controlPlane = variables(resources, "felix-controlplane");
  for (const name of Object.keys({ ...broker, ...controlPlane })) {
    assertStringIncludes(known, `\`${name}\``);
  }
  assertEquals(broker["FELIX_LOG"], "warn");
  assertEquals(broker["FELIX_READINESS_CATCH_UP_MS"], "1800000");
  assertEquals(controlPlane["FELIX_RAFT_PEERS"]?.split(",").length, 3);
  assertEquals(controlPlane["FELIX_RAFT_INITIAL_CLUSTER_STATE"], "existing");
  assertEquals(controlPlane["FELIX_BOOTSTRAP_ENABLED"], "false");
});

testWith("helm", "brokers get the shared fsync, unless the values differ", async () => {
  const modeOf = async (...flags: string[]) =>
    variables(await render(...flags), "felix-broker")["FELIX_DURABLE_FSYNC_MODE"];
  assertEquals([await modeOf(), await modeOf("--is-upgrade")], ["shared", "shared"]);
  assertEquals(await modeOf("--set", "broker.env.FELIX_DURABLE_FSYNC_MODE=none"), "none");
});

testWith("helm", "a first installation creates the Raft group and enables bootstrap", async () => {
  const controlPlane = variables(await render("--set", "found=true"), "felix-controlplane");
  assertEquals(controlPlane["FELIX_RAFT_INITIAL_CLUSTER_STATE"], "new");
  assertEquals(controlPlane["FELIX_BOOTSTRAP_ENABLED"], "true");
});

testWith("helm", "large numbers, false and 0 in a values file arrive as written", async () => {
  await using folder = await temporaryFolder();
  const values = {
    found: true,
    controlplane: { env: { FELIX_BOOTSTRAP_ENABLED: false } },
    broker: { env: { FELIX_CACHE_MEMORY_BYTES: 536870912, FELIX_READINESS_CATCH_UP_MS: 0 } },
  };
  await Deno.writeTextFile(`${folder.path}/values.yaml`, JSON.stringify(values));
  const resources = await render("--values", `${folder.path}/values.yaml`);
  const broker = variables(resources, "felix-broker");
  assertEquals(broker["FELIX_CACHE_MEMORY_BYTES"], "536870912");
  assertEquals(broker["FELIX_READINESS_CATCH_UP_MS"], "0");
  assertEquals(variables(resources, "felix-controlplane")["FELIX_BOOTSTRAP_ENABLED"], "false");
});

testWith("helm", "values reused from a release without `server` render the same pods", async () => {
  assertEquals(await render("--set", "server=null"), await render());
});

testWith("helm", "every worker is probed, and a retiring one keeps its ports", async () => {
  const values = "server.enabled=true,server.workers=2,server.previousWorkers=3";
  const resources = await render("--set", values);
  const textOf = (kind: string, name: string) =>
    JSON.stringify(resources.find((one) => one.kind === kind && one.metadata.name === name));
  const ports = textOf("Service", "felix-node-1").match(/(?<="port":)50\d\d/g);
  assertEquals([...new Set(ports)], ["5000", "5001", "5010", "5011", "5020", "5021"]);
  const kafka = textOf("Service", "felix-node-1").match(/(?<="port":)90\d\d/g);
  assertEquals([...kafka!], ["9092", "9093", "9094"]);
  assertStringIncludes(textOf("StatefulSet", "felix-server"), "--workers 2");
  assertStringIncludes(textOf("StatefulSet", "felix-server"), "[8080,8081,8090]");
});

testWith(
  "helm",
  "broker.kafka starts the listener, and adds its port to each Service",
  async () => {
    assertEquals(JSON.stringify(await render()).includes("9092"), false);
    const resources = await render("--set", "broker.kafka=true");
    assertEquals(variables(resources, "felix-broker")["FELIX_KAFKA_LISTEN"], "0.0.0.0:9092");
    for (const { kind, metadata, spec } of resources) {
      if (kind !== "Service" || !metadata.name.startsWith("felix-broker")) continue;
      assertStringIncludes(JSON.stringify(spec), '"port":9092');
    }
  },
);

/** The container of the hook that checks an upgrade; `undefined` if there is none. */
async function upgradeCheck(chart: string, values: string) {
  const text = await succeed("helm", ["template", "--is-upgrade", "felix", chart, "--set", values]);
  const job = parseAllDocuments(text).map((one) => one.toJS()).find(({ kind }) => kind === "Job");
  if (job === undefined) return undefined;
  assertEquals(job.metadata.annotations["helm.sh/hook"], "pre-upgrade");
  return job.spec.template.spec.containers[0] as { command: string[]; args: string[] };
}

testWith("helm", "an installation, which is what Argo CD renders, has no hook", async () => {
  assertEquals((await succeed("helm", ["template", "felix", CHART])).match(/helm.sh\/hook/), null);
});

testWith("helm", "the upgrade check asks every running pod, and can be turned off", async () => {
  const probes = async (chart: string, values: string) =>
    (await upgradeCheck(chart, values))?.args.slice(1);
  const pods = (kind: string, ...ports: number[]) =>
    [0, 1, 2].flatMap((at) => ports.map((port) => `felix-${kind}-${at}.felix-${kind}:${port}`));
  const separate = [...pods("broker", 8080), ...pods("controlplane", 8081)];
  assertEquals(await probes(CHART, "found=false"), separate);
  assertEquals(await probes(CHART, "checkBeforeUpgrade=null"), separate, "with --reuse-values");
  assertEquals(await probes(CHART, "checkBeforeUpgrade=false"), undefined);

  await using folder = await temporaryFolder();
  const chart = `${folder.path}/chart`;
  await succeed("cp", ["-r", CHART, chart]);
  const file = `${chart}/templates/upgrade_check.yaml`;
  const template = await Deno.readTextFile(file);
  await Deno.writeTextFile(file, template.replace(/\(lookup .*?\)/, "$$.Values.running"));
  const growing = "server.enabled=true,server.replicas=5,running.spec.replicas=3";
  assertEquals(await probes(chart, growing), pods("server", 8080, 8081));
});

testWith("helm", "the upgrade check waits for a pod, and names one that stays down", async () => {
  const { command: [, ...words] } = (await upgradeCheck(CHART, "server.enabled=true"))!;
  let refusals = 0;
  const listen = { hostname: "127.0.0.1", port: 0, onListen() {} };
  await using ready = Deno.serve(listen, () => new Response("ok"));
  await using late = Deno.serve(
    listen,
    () => new Response("", { status: refusals++ < 2 ? 503 : 200 }),
  );
  const probes = [ready, late].map(({ addr }) => `127.0.0.1:${addr.port}`);
  const check = (seconds: string) => succeed(Deno.execPath(), [...words, seconds, ...probes]);
  await assertRejects(() => check("0"), Error, `Not ready: ${probes[1]}.`);
  await check("120");
});

testWith("helm", "every pod gets the pull secret, the pool and the annotations", async () => {
  const values = "imagePullSecrets[0].name=my-secret,nodeSelector.pool=my-pool," +
    "tolerations[0].key=my-taint,podAnnotations.my-note=true";
  for (const [isServer, pods] of [[true, 2], [false, 3]] as const) {
    const flags = ["--is-upgrade", "--set", `server.enabled=${isServer},${values}`];
    const text = await succeed("helm", ["template", "felix", CHART, ...flags]);
    for (const part of ["my-secret", "my-pool", "my-taint", '"my-note": "true"', "io/zone"]) {
      assertEquals(text.split(part).length - 1, pods, part);
    }
  }
});

testWith("helm", "a server's memory limit is its request, unless the values differ", async () => {
  const limitWith = async (value: string) => {
    const text = JSON.stringify(await render("--set", `server.enabled=true,${value}`));
    return /"limits":\{"memory":"(\w+)"/.exec(text)?.[1];
  };
  assertEquals(await limitWith("server.resources.requests.memory=8Gi"), "8Gi");
  assertEquals(await limitWith("server.resources.limits.memory=3Gi"), "3Gi");
  assertEquals(await limitWith("limitMemory=false"), undefined);
  // `helm upgrade --reuse-values` passes the default of the chart of 0.11.0.
  assertEquals(await limitWith("limitMemory=null,server.resources.requests.memory=8Gi"), "8Gi");
});

testWith("helm", "pods prefer different nodes, whether or not those have zones", async () => {
  const preferred = "preferredDuringSchedulingIgnoredDuringExecution";
  const own = `affinity.podAntiAffinity.${preferred}[0].podAffinityTerm.topologyKey=rack`;
  const sets = (await render("--set", own)).filter(({ kind }) => kind === "StatefulSet");
  const keysOf = (rules: unknown) => JSON.stringify(rules).match(/(?<="topologyKey":")[^"]+/g);
  assertEquals(sets.length, 2);
  for (const set of sets) {
    const pod: Record<string, unknown> = set.spec.template.spec;
    assertEquals(keysOf(pod.topologySpreadConstraints), ["kubernetes.io/hostname"]);
    assertEquals(keysOf(pod.affinity), ["rack", "topology.kubernetes.io/zone"]);
    assertEquals(JSON.stringify(pod).match(/required|DoNotSchedule/), null);
  }
});
