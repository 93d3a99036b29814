// `deno task dev --cluster`: a local cluster of three control planes and three brokers, each in its
// own process. It has the development broker's streams and caches, plus a stream replicated on
// every broker.

import { serveLocalConsole } from "@felix/console";
import { onSignals, Supervisor } from "@felix/service";
import { ensureDevelopmentCertificates } from "@felix/transport/certificates";
import { join } from "@std/path";
import { brokerArguments, configDirectories, fsyncSettings, listenerSettings } from "./child.ts";
import { ClusterFailed, keepBroker } from "./cluster_broker.ts";
import type { BrokerPlan, RunningBroker } from "./cluster_broker.ts";
import { createCatalog } from "./cluster_catalog.ts";
import { certifyBrokers } from "./cluster_certificates.ts";
import { removeIfThere, replaceFile } from "../process/files.ts";
import { heapVariables } from "../memory/heap_size.ts";
import { programArguments } from "../process/program.ts";
import type { DevOptions } from "./dev_arguments.ts";
import { felixCommand, nextLinkLine } from "./greeting.ts";
import { kafkaControlPlaneSettings, kafkaSettings, kafkaSnippet } from "./kafka.ts";
import { NAMESPACE, TENANT } from "./state.ts";

const BROKERS = ["broker-1", "broker-2", "broker-3"];

/** The file that the control planes write once they are serving. */
export interface ControlPlaneFile {
  readonly members: readonly { readonly api: string }[];
  readonly tokenFile: string;
  readonly clientTokenFile: string;
}

/** The launcher's standard output and error. */
export interface ClusterOutput {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** Runs until a stop request; resolves to the exit code. @throws {ClusterFailed} */
export async function runCluster(options: DevOptions, output: ClusterOutput): Promise<number> {
  const processes = new Supervisor();
  const ignore = onSignals({ SIGINT: () => processes.stop(), SIGTERM: () => processes.stop() });
  const devFile = join(options.state, "dev.json");
  // A file left by a killed run would list processes that no longer exist.
  removeIfThere(devFile);
  try {
    await startCluster(options, output, devFile, processes);
    return await processes.ended;
  } catch (error) {
    if (!processes.stopping.aborted) throw error;
    const code = await processes.ended;
    if (code !== 0) output.err(`dev: ${error instanceof Error ? error.message : error}\n`);
    return code;
  } finally {
    processes.stop();
    await processes.ended;
    ignore();
    removeIfThere(devFile);
  }
}

/** Resolves once every process is serving and `devFile` lists them. @throws {ClusterFailed} */
async function startCluster(
  options: DevOptions,
  { out, err }: ClusterOutput,
  devFile: string,
  processes: Supervisor,
): Promise<void> {
  const planes = await startControlPlanes(options, processes);
  const { caFile, plans } = await planBrokers(options, planes);
  const brokers = new Map<string, RunningBroker>();
  let described: object | null = null;
  const describe = (): void => {
    if (described === null) return;
    const file = { ...described, brokers: [...brokers.values()], pid: Deno.pid };
    replaceFile(devFile, `${JSON.stringify(file, null, 2)}\n`, 0o644);
  };
  const watch = {
    print: (line: string) => err(`dev: ${line}\n`),
    isBack(broker: RunningBroker) {
      brokers.set(broker.id, broker);
      describe();
    },
  };
  const heap = heapVariables(Deno.env.toObject());
  const running = await Promise.all(
    plans.map((plan) => keepBroker({ ...plan, env: { ...plan.env, ...heap } }, processes, watch)),
  );
  for (const broker of running) brokers.set(broker.id, broker);
  const token = (await Deno.readTextFile(planes.tokenFile)).trim();
  const controlplanes = planes.members.map((member) => member.api);
  const site = await serveConsole(planes, caFile, out);
  const description = {
    broker: running.map(({ addr }) => addr).join(","),
    metrics: running[0]!.metrics,
    controlplanes,
    console: site.address,
    caFile,
    webSocket: running.flatMap(({ webSocket }) => webSocket ?? []).join(",") || undefined,
    kafka: running.flatMap(({ kafka }) => kafka ?? []).join(",") || undefined,
    tokenFile: planes.clientTokenFile,
    operatorTokenFile: planes.tokenFile,
    tenant: TENANT,
    namespace: NAMESPACE,
    ...await createCatalog(controlplanes, token, BROKERS.length, !options.memory),
  };
  described = description;
  describe();
  out(greeting(description, devFile, site.link()));
}

/** Serves the console until this process ends; `out` prints each new sign-in link. */
export async function serveConsole(
  planes: ControlPlaneFile,
  caFile: string,
  out: ClusterOutput["out"],
): Promise<ReturnType<typeof serveLocalConsole>> {
  const tokenFiles = {
    "felix-broker": planes.clientTokenFile,
    "felix-controlplane": planes.tokenFile,
  };
  return serveLocalConsole({
    controlPlanes: planes.members.map(({ api }) => api),
    caCerts: [await Deno.readTextFile(caFile)],
    namespace: NAMESPACE,
    token: async (audience) => (await Deno.readTextFile(tokenFiles[audience])).trim(),
    onLink: (link) => out(nextLinkLine(link)),
  });
}

/**
 * Starts the control planes in the directory where `felix` looks for them.
 * @throws {ClusterFailed} if they exit
 */
async function startControlPlanes(
  { state: directory, kafkaPort, memory }: DevOptions,
  processes: Supervisor,
): Promise<ControlPlaneFile> {
  const state = join(directory, "controlplane");
  const file = join(state, "controlplane.json");
  removeIfThere(file);
  const main = programArguments("controlplane");
  const permissions = ["net", "read", "write", "env", "run"].map((what) => `--allow-${what}`);
  const child = processes.start(
    ["run", "--quiet", "--no-prompt", ...permissions, ...main, "--peers", "--state", state],
    {
      FELIX_LOG: "warn",
      FELIX_AUDIT_LOG_FILE: join(state, "audit.log"),
      // Brokers without a data directory cannot replicate.
      ...memory && { FELIX_DEFAULT_REPLICATION_FACTOR: "1" },
      ...kafkaPort !== undefined && kafkaControlPlaneSettings(BROKERS.length),
    },
  );
  // The cluster cannot place shards without the control planes, so stop everything if they exit.
  void child.status.then(({ code }) => processes.stop(code));
  const planes = await child.read<ControlPlaneFile>(file);
  if (planes !== null) return planes;
  throw new ClusterFailed("the control planes did not start; see their log");
}

/** Plans the broker processes, and returns the CA file that clients must trust. */
export async function planBrokers(
  { state, port, metricsPort, memory, kafkaPort }: Pick<
    DevOptions,
    "state" | "port" | "metricsPort" | "memory" | "kafkaPort"
  >,
  { members, tokenFile, clientTokenFile }: ControlPlaneFile,
): Promise<{ readonly caFile: string; readonly plans: readonly BrokerPlan[] }> {
  const directory = join(state, "cluster");
  await Deno.mkdir(directory, { recursive: true, mode: 0o700 });
  const { caFile, certFile, keyFile } = await ensureDevelopmentCertificates(state, []);
  // In-memory data is not replicated, so no peer certificates are needed.
  const internal = memory ? null : await certifyBrokers(join(directory, "certificates"), BROKERS);
  const readable = [state, ...configDirectories(Deno.env.toObject())];
  const portOf = (first: number, at: number) => first === 0 ? 0 : first + at;
  const anonymous = kafkaPort === undefined
    ? ""
    : (await Deno.readTextFile(clientTokenFile)).trim();
  const plans = BROKERS.map((id, at): BrokerPlan => {
    const own = portOf(port ?? 5000, at);
    const file = join(directory, `${id}.json`);
    const env = {
      FELIX_NODE_ID: id,
      // The broker replaces this port with the one that it actually binds.
      FELIX_NODE_ADVERTISE_ADDR: `127.0.0.1:${own || at + 1}`,
      FELIX_NODE_TOKEN_FILE: tokenFile,
      FELIX_CONTROLPLANE_URL: members.map(({ api }) => api).join(","),
      FELIX_QUIC_BIND: `127.0.0.1:${own}`,
      FELIX_BROKER_METRICS_BIND: `127.0.0.1:${portOf(metricsPort ?? 8080, at)}`,
      FELIX_INTERNAL_BIND: "127.0.0.1:0",
      FELIX_INTERNAL_TRANSPORT: Deno.env.get("FELIX_INTERNAL_TRANSPORT") || "tcp",
      FELIX_DURABLE_STORAGE_DIR: memory ? "" : join(directory, id),
      FELIX_TLS_CERT: certFile,
      FELIX_TLS_KEY: keyFile,
      FELIX_DEV_FILE: file,
      ...listenerSettings(Deno.env.toObject()),
      ...fsyncSettings(state, Deno.env.toObject()),
      ...kafkaPort !== undefined &&
        kafkaSettings(portOf(kafkaPort, at), anonymous, Deno.env.toObject()),
      ...internal?.get(id),
    };
    return { id, args: brokerArguments(readable, [state]), env, file };
  });
  return { caFile, plans };
}

function greeting(
  { broker, kafka, controlplanes, streams, caches }: {
    readonly broker: string;
    readonly kafka: string | undefined;
    readonly controlplanes: readonly string[];
    readonly streams: readonly string[];
    readonly caches: readonly string[];
  },
  devFile: string,
  consoleLink: string,
): string {
  const felix = felixCommand();
  return `
Felix cluster for development

  console         ${consoleLink}
  brokers         ${broker}
${kafka === undefined ? "" : `  Kafka           ${kafka}\n`}  control planes  ${
    controlplanes.join(", ")
  }
  streams         ${streams.join(", ")}
  caches          ${caches.join(", ")}
  dev file        ${devFile}

List the brokers and shards, then publish and receive:

  ${felix} node list
  ${felix} shard list
  ${felix} pub wide hello --key 7
  ${felix} sub wide --from earliest

${kafkaSnippet(kafka)}A broker that you kill is restarted after 10 s; the dev file has its pid.

Stop with Ctrl-C.

`;
}
