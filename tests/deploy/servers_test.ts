// The Compose cluster, the unit and the chart reach a working cluster with the commands of
// docs/deployment.md. Their containers run as processes, with paths below a temporary folder and
// the default ports on loopback addresses of their own.

import { assert, assertEquals, assertMatch, assertRejects } from "@std/assert";
import { randomInt } from "node:crypto";
import { existsSync } from "node:fs";
import { parse, parseAllDocuments } from "yaml";
import { launchWithStandby, mirrorBlock, Relay } from "../cluster/standby.ts";
import { freePorts } from "../support/free_ports.ts";
import { Machines } from "../support/clusters/machines.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { installFelix, shellBlocks } from "../support/clusters/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { forwardTcp, forwardUdp } from "./forwarder.ts";
import { succeed, testWith } from "./program.ts";

const WAIT = { everyMs: 500, deadlineMs: 120_000 };
const IDS = [1, 2, 3];

type Variables = Readonly<Record<string, string>>;

function read(path: string): string {
  return Deno.readTextFileSync(new URL(path, REPOSITORY_ROOT));
}

/** The lines of the shell block in docs/deployment.md that contains `text`. */
function documented(text: string): string[] {
  const { code } = shellBlocks(read("docs/deployment.md")).find(({ code }) => code.includes(text))!;
  return code.replace(/ +#.*/g, "").trim().split("\n");
}

/** A shell command that runs `words` with the variables `env`. */
function command(words: readonly string[], env: Variables): string {
  return ["env", ...Object.entries(env).map((pair) => pair.join("=")), ...words]
    .map((word) => `'${word.replaceAll("'", `'\\''`)}'`).join(" ");
}

/** The variables that the image felix-broker sets, with its volume at `volume`. */
function imageVariables(volume: string): Variables {
  const [, name, value] = /AS broker\nENV (\w+)=(.+)/.exec(read("deploy/Dockerfile"))!;
  return { [name!]: value!.replace("/var/lib/felix", volume) };
}

/** Prepares the machines in `folder`. Returns them and their address prefix, such as `127.4.9.`. */
async function prepare(folder: string): Promise<{ machines: Machines; subnet: string }> {
  for (const name of ["bin", ...IDS.map((id) => `machines/${id}`)]) {
    await Deno.mkdir(`${folder}/${name}`, { recursive: true });
  }
  await installFelix(`${folder}/bin`);
  const subnet = `127.${randomInt(1, 255)}.${randomInt(256)}.`;
  return { machines: new Machines(folder, `${folder}/bin`), subnet };
}

async function expectDrain(machines: Machines, id: number): Promise<void> {
  assertEquals(await machines.stop(id), 0, machines.log(id));
  assertMatch(machines.log(id), /"broker stopped"[^]*server: stopped\n$/);
}

interface ComposeService {
  readonly command: readonly string[];
  readonly entrypoint: readonly string[];
  readonly environment: Variables;
  readonly healthcheck: { readonly test: readonly string[] };
  readonly networks: { readonly felix: { readonly ipv4_address: string } };
  readonly restart: string;
  readonly volumes: readonly [string];
}

Deno.test("the Compose cluster becomes healthy, stores a record and drains", async () => {
  await using folder = await temporaryFolder();
  const prepared = await prepare(folder.path);
  await using machines = prepared.machines;
  const local = (text: string) => text.replaceAll("10.0.0.", prepared.subnet);
  const file = parse(local(read("deploy/compose.cluster.yaml")), { merge: true });
  const { felix, ...nodes } = file.services as Record<string, ComposeService>;
  const up = async () => {
    const checks = Object.values(nodes).map((node, at) => {
      assertEquals(node.restart, "unless-stopped");
      assertEquals(node.environment["FELIX_READINESS_CATCH_UP_MS"], "1800000");
      assertEquals(node.environment["NODE_IP"], node.networks.felix.ipv4_address);
      const [source, target] = node.volumes[0].split(":");
      const words = node.command.map((word) => word.replace(target!, `${folder.path}/${source}`));
      machines.start(
        at + 1,
        command(words, { ...imageVariables(`${folder.path}/${source}`), ...node.environment }),
      );
      return command(node.healthcheck.test.slice(1), node.environment);
    });
    for (const check of checks) await poll(() => machines.shell.type(check), WAIT);
  };
  const [source, target] = felix!.volumes[0].split(":");
  assertMatch(read("deploy/Dockerfile"), new RegExp(`^WORKDIR ${target}$`, "m"));
  const run = `cd ${source}; ${felix!.entrypoint.join(" ")}`;
  for (const line of documented("COMPOSE_FILE=compose.cluster.yaml").map(local)) {
    if (line === "docker compose up --detach --wait") await up();
    else if (line !== "docker compose build") {
      await machines.shell.type(line.replace("docker compose run --rm felix", run));
    }
  }
  await machines.expectRecords(["hello"]);
  await expectDrain(machines, 1);
});

Deno.test("a server run as its systemd unit says keeps a record across a restart", async () => {
  await using folder = await temporaryFolder();
  const prepared = await prepare(folder.path);
  await using machines = prepared.machines;
  const local = (text: string) => text.replaceAll(/\/var\/(lib|cache)\//g, `${folder.path}/$1-`);
  const unit = local(read("deploy/felix-server.service"));
  const values = (key: string) =>
    [...unit.matchAll(new RegExp(`^${key}=(.*)$`, "gm"))].flatMap(([, text]) => text!.split(" "));
  assertEquals(["KillMode", "Restart", "RestartPreventExitStatus"].map(values), [["mixed"], [
    "always",
  ], []]);
  // Drop the unit's DENO_DIR: unlike a bundled installation, these sources need the dependencies in
  // the usual cache.
  const { DENO_DIR: _, ...env } = Object.fromEntries(
    values("Environment").map((pair) => pair.split("=")),
  );
  assertEquals(env["FELIX_READINESS_CATCH_UP_MS"], "1800000");
  await machines.shell.type(`felix cluster init --hosts ${prepared.subnet}1 --out prod`);
  await machines.shell.type(local(documented("useradd").find((line) => line.startsWith("mv "))!));
  const start = async () => {
    machines.start(1, command(values("ExecStart"), env));
    await poll(() => machines.log(1).includes("serves clients at"), WAIT);
  };
  await start();
  await machines.shell.type("felix --context prod/admin stream create orders");
  await machines.shell.type("felix --context prod/admin pub orders hello");
  await expectDrain(machines, 1);
  await start();
  await machines.expectRecords(["hello"]);
});

Deno.test("a relay run as its systemd unit says copies, and ends after a promotion", async () => {
  await using machines = await Machines.create();
  const { shell, folder } = machines;
  await launchWithStandby(machines);
  await machines.felix("stream create orders --shards 2");
  await shell.type(await mirrorBlock("credential create relay"));
  const [port] = await freePorts(1);
  const local = (text: string) =>
    text.replaceAll("/etc/", `${folder}/etc/`).replace("9470", `${port}`);
  const steps = documented("felix-mirror.service").filter((line) => /^(mkdir|mv|echo) /.test(line));
  await shell.type(local(steps.join("\n")));
  const unit = local(read("deploy/felix-mirror.service"));
  const value = (key: string) => new RegExp(`^${key}=(.*)$`, "m").exec(unit)?.[1] ?? "";
  assertEquals(value("Restart"), "on-failure");
  const settings = `export "$(cat ${value("EnvironmentFile")})" ${value("Environment")}`;
  const start = () =>
    new Relay(machines, `unset FELIX_CLI_CONFIG; ${settings}`, value("ExecStart"));
  const copy = async (relay: Relay, record: string) => {
    await machines.felix(`pub orders ${record}`);
    await relay.untilMetric(port, 'felix_mirror_copied_records_total{stream="orders"} 1');
  };
  await using first = start();
  await copy(first, "hello");
  assertEquals(await first.stop(), 0, first.log);
  await using second = start();
  await copy(second, "again");
  await shell.type(await mirrorBlock("mirror promote orders"));
  assertEquals(await second.ended(), 0, second.log);
  const copies = "felix --context standby/admin sub orders --from earliest --count 2";
  assertEquals(await shell.type(`${copies} | sort`), "again\nhello\n");
});

interface Pod {
  readonly terminationGracePeriodSeconds: number;
  readonly containers: readonly [{
    readonly command: readonly string[];
    readonly env: readonly {
      readonly name: string;
      readonly value?: string;
      readonly valueFrom?: { readonly fieldRef: { readonly fieldPath: string } };
    }[];
    readonly readinessProbe: { readonly exec: { readonly command: readonly string[] } };
  }];
  readonly volumes: readonly {
    readonly projected?: {
      readonly defaultMode: number;
      readonly sources: readonly {
        readonly secret: {
          readonly name: string;
          readonly items: readonly { readonly key: string; readonly path: string }[];
        };
      }[];
    };
  }[];
}

/** Writes the pod's projected Secrets from `folder/secrets` to `folder/etc`. */
function mountSecrets(pod: Pod, folder: string): void {
  const { defaultMode: mode, sources } = pod.volumes.find(({ projected }) => projected)!.projected!;
  for (const { secret: { name, items } } of sources) {
    for (const { key, path } of items) {
      Deno.mkdirSync(`${folder}/etc/${path.split("/")[0]}`, { recursive: true });
      const content = Deno.readFileSync(`${folder}/secrets/${name}/${key}`);
      Deno.writeFileSync(`${folder}/etc/${path}`, content, { mode });
    }
  }
}

testWith("helm", "the chart's servers store a record behind Services, and restart", async () => {
  await using folder = await temporaryFolder();
  using network = new DisposableStack();
  const prepared = await prepare(folder.path);
  await using machines = prepared.machines;
  const { shell } = machines;
  const serviceIp = (name: string) => name.replaceAll("felix-node-", `${prepared.subnet}1`);
  const podIp = (id: number) => `${prepared.subnet}${id}`;
  const [init, secrets, install] = documented("server.enabled=true");
  await shell.type(serviceIp(init!));
  await shell.type(
    `mkdir secrets; kubectl() { cp -r "\${5#--from-file=}" "secrets/$4"; }; ${secrets}`,
  );
  const [, , release, chart, ...flags] = install!.split(" ");
  const path = new URL(chart!, REPOSITORY_ROOT).pathname;
  const rendered = await succeed("helm", ["template", "--no-hooks", release!, path, ...flags]);
  const resources = parseAllDocuments(rendered).map((document) => document.toJS());
  const sets = resources.filter((resource) => resource.kind === "StatefulSet");
  assertEquals(sets.map(({ metadata, spec }) => [metadata.name, spec.replicas]), [[
    "felix-server",
    3,
  ]]);
  const pod: Pod = sets[0].spec.template.spec;
  assertEquals(pod.terminationGracePeriodSeconds, 60);
  mountSecrets(pod, folder.path);
  for (const id of IDS) {
    const name = `felix-node-${id}`;
    const { spec } = resources.find((resource) => resource.metadata.name === name);
    assertEquals(Object.values(spec.selector), [`felix-server-${id - 1}`]);
    assert(spec.publishNotReadyAddresses);
    for (const { port, protocol } of spec.ports) {
      (protocol === "UDP" ? forwardUdp : forwardTcp)(network, serviceIp(name), podIp(id), port);
    }
  }

  const [container] = pod.containers;
  const volume = (id: number) => `${folder.path}/machines/${id}`;
  const inPod = (id: number, words: readonly string[]) => {
    const env = Object.fromEntries(
      container.env.map((
        { name, value, valueFrom },
      ) => [name, valueFrom?.fieldRef.fieldPath === "status.podIP" ? podIp(id) : value!]),
    );
    assertEquals(env["FELIX_READINESS_CATCH_UP_MS"], "1800000");
    const local = (word: string) =>
      word.replaceAll("/etc/felix", `${folder.path}/etc`).replaceAll("/var/lib/felix", volume(id));
    return command(words.map(local), {
      ...imageVariables(volume(id)),
      ...env,
      HOSTNAME: `felix-server-${id - 1}`,
    });
  };
  const ready = (id: number) =>
    poll(() => shell.type(inPod(id, container.readinessProbe.exec.command)), WAIT);
  for (const id of IDS) machines.start(id, inPod(id, container.command));
  for (const id of IDS) await ready(id);
  await shell.type(
    documented("kubectl cp").join("\n").replaceAll("/tmp/", "./")
      .replace(/kubectl (exec \S+ -- )?|felix-server-0:/g, ""),
  );

  await expectDrain(machines, 1);
  await assertRejects(() => shell.type(inPod(1, container.readinessProbe.exec.command)));
  await shell.type("felix --context prod/admin pub orders again");
  machines.start(1, inPod(1, container.command));
  await poll(() => machines.log(1).includes("started the controlplane"), WAIT);
  assert(!existsSync(`${volume(1)}/founding.json`), "a restart may not found a cluster");
  await ready(1);
  assertMatch(machines.log(1), /replicas are in sync/);
  await machines.expectRecords(["hello", "again"]);
});
