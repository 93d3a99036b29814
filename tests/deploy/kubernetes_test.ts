// A real API server accepts the chart, its upgrades from earlier releases, and the procedures of
// docs/deployment.md. Each step has its own namespace. Commands that need a running container are
// left to servers_test.ts.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { unpack } from "../compatibility/programs/released_client.ts";
import { installFelix, shellBlocks } from "../support/clusters/shell_page.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { Kubernetes, WAIT } from "./kubernetes.ts";
import { testWith } from "./program.ts";

const GUIDE = Deno.readTextFileSync(new URL("docs/deployment.md", REPOSITORY_ROOT));
const RELEASED = "d3f800c";
const UPGRADE = "helm upgrade felix deploy/chart --reuse-values";
const CONTAINER = ".spec.template.spec.containers[0]";
const MODE_AND_LIMIT = `{${CONTAINER}.env[?(@.name=="FELIX_DURABLE_FSYNC_MODE")].value} ` +
  `{${CONTAINER}.resources.limits.memory}`;
/** The kinds that the chart creates, and ConfigMaps, in which Helm can store its releases. */
const OWN_KINDS = "services,statefulsets.apps,jobs.batch,poddisruptionbudgets.policy,configmaps";

/** A port that a user has added to a Service. */
const OWN_PORT = { name: "own", port: 7000 };
const STORAGE_CLASS = {
  apiVersion: "storage.k8s.io/v1",
  kind: "StorageClass",
  metadata: {
    name: "growing",
    annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
  },
  provisioner: "kubernetes.io/no-provisioner",
  allowVolumeExpansion: true,
};

/** The shell block of the guide that contains `text`. */
function documented(text: string): string {
  const block = shellBlocks(GUIDE).find(({ code }) => code.includes(text));
  assert(block, `the guide has no block with ${text}`);
  return block.code;
}

/** The release `felix` in the current namespace. */
class Release {
  /** Runs commands in the folder of the cluster, where `helm` has this release's flags. */
  readonly type: (commands: string) => Promise<string>;

  constructor(cluster: Kubernetes, helmFlags: string) {
    const helm = `helm() { command helm "$@" --disable-openapi-validation ${helmFlags}; }`;
    this.type = (commands) => cluster.type(`PATH=$PWD:$PATH; ${helm}\n${commands}`);
  }

  async install(commit: string, values: string): Promise<void> {
    await this.type(`helm install felix ${commit}/deploy/chart --set ${values} --wait`);
  }

  get(objects: string, path: string): Promise<string> {
    return this.type(`kubectl get ${objects} -o 'jsonpath=${path}'`);
  }

  /** The ports of a Service or a StatefulSet, each as `name:number/protocol`. */
  async ports(object: string): Promise<string[]> {
    const list = object.startsWith("service/") ? ".spec.ports" : `${CONTAINER}.ports`;
    const path = `{range ${list}[*]}{.name}:{.port}{.containerPort}/{.protocol} {end}`;
    return (await this.get(object, path)).trim().split(" ");
  }

  /** Expects `upgrade` to print commands, and runs them. They may replace no pod. */
  async followAdvice(upgrade: string, set: string): Promise<void> {
    await this.awaitRollout(set);
    const pods = await this.podIds();
    const { message } = await assertRejects(() => this.type(upgrade), Error);
    const commands = message.match(/^kubectl patch .*/gm);
    assert(commands, message);
    await this.type(commands.join("\n"));
    await this.type(`kubectl rollout status statefulset/${set} --timeout 180s`);
    assertEquals(await this.podIds(), pods);
  }

  /** The ids of the StatefulSets' pods, which change when a pod is replaced. */
  podIds(): Promise<string> {
    return this.get("pods -l statefulset.kubernetes.io/pod-name", "{.items[*].metadata.uid}");
  }

  /** Waits until all three pods are ready, and of the newest template. */
  async awaitRollout(set: string): Promise<void> {
    const path = "{.metadata.generation}={.status.observedGeneration} " +
      "{.status.updatedReplicas} {.status.readyReplicas}";
    await poll(async () => {
      assertMatch(await this.get(`statefulset/${set}`, path), /^(\d+)=\1 3 3$/);
      return true;
    }, WAIT);
  }
}

/** The two pairs of TCP and UDP ports of a worker, which is counted from 1. */
function pairsOf(worker: number): string[] {
  const suffix = worker === 1 ? "" : `-${worker}`;
  return ["clients", "brokers"].flatMap((name, at) => {
    const port = 4990 + 10 * worker + at;
    return [`${name}${suffix}:${port}/UDP`, `${name}-tcp${suffix}:${port}/TCP`];
  });
}

/** Expects the ports of `workers` workers on the pods and on both kinds of Service. */
async function expectWorkers(release: Release, kind: string, workers: number): Promise<void> {
  await release.awaitRollout(`felix-${kind}`);
  const expected = Array.from({ length: workers }, (_, at) => pairsOf(at + 1)).flat();
  const own = kind === "server" ? "felix-node-3" : "felix-broker-2";
  for (const object of [`statefulset/felix-${kind}`, `service/felix-${kind}`, `service/${own}`]) {
    const ports = await release.ports(object);
    assertEquals(ports.filter((port) => /:50\d\d/.test(port)), expected, object);
  }
}

async function installsServers(release: Release): Promise<void> {
  await release.type(documented("server.enabled=true"));
  await expectWorkers(release, "server", 1);
  const pods = await release.podIds();
  await release.type(documented("--cascade=orphan"));
  await release.awaitRollout("felix-server");
  const limit = `{${CONTAINER}.resources.limits.memory}`;
  assertEquals(await release.get("statefulset/felix-server", limit), "1280Mi");
  const sizes = await release.get("pvc", "{.items[*].spec.resources.requests.storage}");
  assertEquals(sizes, "50Gi 50Gi 50Gi");
  assertEquals(await release.podIds(), pods);

  await release.type("kubectl rollout restart statefulset/felix-server");
  await release.awaitRollout("felix-server");
  const restarted = await release.podIds();
  assertEquals(pods.split(" ").filter((id) => restarted.includes(id)), []);
}

async function installsBrokers(release: Release): Promise<void> {
  await release.type(documented("found=true").replace(/^kubectl port-forward.*/m, ""));
  await release.type("touch felix-broker-{0,1,2}.token{,.refresh}");
  await release.type(documented("found=false"));
  await release.awaitRollout("felix-controlplane");
  await release.type(documented("--cascade=orphan").replaceAll("server", "broker"));
  assertEquals(await release.get("statefulset/felix-broker", MODE_AND_LIMIT), "shared 1Gi");
  await release.type(`${UPGRADE} --set broker.kafka=true`);
  assertEquals(await release.get("statefulset/felix-broker", MODE_AND_LIMIT), "shared 1Gi");
  assertEquals(await release.ports("service/felix-broker-0"), [...pairsOf(1), "kafka:9092/TCP"]);
}

async function upgradesRelease(release: Release, kind: string): Promise<void> {
  const values = `server.enabled=${kind === "server"},server.workers=4`;
  await release.install(RELEASED, `${values},${kind}.resources.limits.memory=2Gi`);
  const set = `statefulset/felix-${kind}`;
  const objects = [set, ...(await release.type("kubectl get services -o name")).trim().split("\n")];
  const allPorts = () => Promise.all(objects.map((object) => release.ports(object)));
  const ports = await allPorts();
  const memory = `${kind}.resources.requests.memory=3Gi`;
  await release.type(`helm upgrade felix deploy/chart --set ${values},${memory}`);
  assertEquals(await release.get(set, `{${CONTAINER}.resources.limits.memory}`), "3Gi");
  await release.awaitRollout(`felix-${kind}`);
  assertEquals(await allPorts(), ports);
}

async function changesWorkers(release: Release, isClientSide: boolean): Promise<void> {
  await release.install(RELEASED, "server.enabled=true");
  const ports = await release.ports("statefulset/felix-server");
  const own = JSON.stringify([{ op: "add", path: "/spec/ports/-", value: OWN_PORT }]);
  await release.type(`kubectl patch service felix-node-1 --type json -p '${own}'`);
  const raise = documented("server.workers=2");
  if (isClientSide) await release.followAdvice(raise, "felix-server");
  await release.type(raise);
  await expectWorkers(release, "server", 2);
  await release.type(documented("server.previousWorkers=2"));
  await expectWorkers(release, "server", 2);
  await release.type(documented("server.previousWorkers=1"));
  await expectWorkers(release, "server", 1);
  assertEquals(await release.ports("statefulset/felix-server"), ports);
  assert((await release.ports("service/felix-node-1")).includes("own:7000/TCP"));
}

async function recoversFromDuplicate(release: Release): Promise<void> {
  await release.install(RELEASED, "server.enabled=true,server.workers=5");
  const lower = `${UPGRADE} --set server.workers=4`;
  await assertRejects(() => release.type(lower), Error, "Duplicate value");
  const ask = `${lower} --set printPortCommands=true`;
  await release.followAdvice(ask, "felix-server");
  await assertRejects(() => release.type(ask), Error, "The ports need no commands");
  await release.type(lower);
  await expectWorkers(release, "server", 4);
}

async function upgradesAfterFailure(release: Release): Promise<void> {
  await release.install(RELEASED, "found=false");
  const own = { spec: { ports: [OWN_PORT] } };
  await release.type(`kubectl patch service felix-broker -p '${JSON.stringify(own)}'`);
  const invalid = `${UPGRADE} --set broker.resources.requests.cpu=lots`;
  for (const kafka of [false, true]) {
    await assertRejects(() => release.type(invalid), Error, "quantities must match");
    await release.type(`helm upgrade felix deploy/chart --set broker.kafka=${kafka}`);
  }
  assertEquals(await release.ports("service/felix-broker-0"), [...pairsOf(1), "kafka:9092/TCP"]);
}

async function needsOnlyOwnKinds(release: Release): Promise<void> {
  await release.type(`kubectl create role deployer --verb '*' --resource ${OWN_KINDS}
    kubectl create rolebinding deployer --role deployer --user deployer`);
  const deploy = (commands: string) =>
    release.type(`export HELM_DRIVER=configmap HELM_KUBEASUSER=deployer\n${commands}`);
  await assertRejects(() => release.type("kubectl get pods --as deployer"), Error, "Forbidden");
  await deploy(`helm install felix ${RELEASED}/deploy/chart`);
  await release.awaitRollout("felix-broker");
  await deploy(`${UPGRADE} --set broker.kafka=true`);
  await deploy(documented("--cascade=orphan").replaceAll("server", "broker"));
  assertEquals(await release.get("statefulset/felix-broker", MODE_AND_LIMIT), "shared 1Gi");
}

testWith("kube-apiserver", "the chart in a Kubernetes API server", async (test) => {
  await using folder = await temporaryFolder();
  await installFelix(folder.path);
  await Deno.symlink(new URL("deploy", REPOSITORY_ROOT), `${folder.path}/deploy`);
  await unpack(RELEASED, ["deploy/chart"], `${folder.path}/${RELEASED}`);
  await using cluster = new Kubernetes(folder.path);
  await cluster.start();
  await cluster.type(`kubectl create -f - <<< '${JSON.stringify(STORAGE_CLASS)}'`);

  // Helm 3 applies on the client's side, and Helm 4 by default on the server's.
  const isHelm3 = (await cluster.type("helm version --short")).startsWith("v3");
  const byDefault = new Release(cluster, "");
  const clientSide = isHelm3 ? byDefault : new Release(cluster, "--server-side=false");
  const steps: Record<string, () => Promise<void>> = {
    "servers are installed, enlarged and restarted": () => installsServers(byDefault),
    "brokers keep their fsync mode and memory limit": () => installsBrokers(byDefault),
    "servers of 0.11.0 keep their ports, and get a valid limit": () =>
      upgradesRelease(clientSide, "server"),
    "brokers of 0.11.0 keep their ports, and get a valid limit": () =>
      upgradesRelease(byDefault, "broker"),
    "one worker, two, and one, on the client's side": () => changesWorkers(clientSide, true),
    "the printed commands mend a failed upgrade": () => recoversFromDuplicate(clientSide),
    "a failed upgrade does not stop the next": () => upgradesAfterFailure(clientSide),
    "upgrades need no access to pods or Secrets": () => needsOnlyOwnKinds(byDefault),
  };
  if (!isHelm3) {
    steps["one worker, two, and one, on the server's side"] = () =>
      changesWorkers(byDefault, false);
  }
  for (const [at, [name, run]] of Object.entries(steps).entries()) {
    await cluster.type(`kubectl create namespace step-${at}
      kubectl config set-context --current --namespace step-${at}`);
    await test.step(name, run);
  }
});
