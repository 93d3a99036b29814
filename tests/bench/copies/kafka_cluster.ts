// Kafka as a contender: three brokers that are also the controllers, and topics of one partition.
// Clients and replicas use TLS, as with Felix. Broker 0 is assigned as the leader of every topic.

import { provideCertificates } from "../../support/certificates.ts";
import { freePorts } from "../../support/free_ports.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child, ChildFailed } from "../child.ts";
import { findProgram } from "../load/peer_servers.ts";
import type { Contender } from "./contender.ts";

const LIBRARIES = new URL("../../../.peers/kafka/libs", import.meta.url).pathname;
const LOAD = new URL("../load/KafkaLoad.java", import.meta.url).pathname;
const BROKERS = [0, 1, 2];
const TOPICS = [
  {
    name: "kafka",
    replicas: BROKERS,
    fsync: false,
    durability: "written by all three, never fsynced",
  },
  {
    name: "kafka, synced",
    replicas: BROKERS,
    fsync: true,
    durability: "fsynced by all three",
  },
  { name: "kafka, one copy", replicas: [0], fsync: true, durability: "fsynced by the broker" },
];

/**
 * Starts the brokers, owned by `resources`. `advertise` gives the port that clients are to use in
 * place of a broker's own. Returns `null` if Kafka or Java is missing.
 */
export async function startKafkaBrokers(
  resources: AsyncDisposableStack,
  ids: readonly number[] = BROKERS,
  advertise = (port: number) => Promise.resolve(port),
) {
  const command = findProgram("java");
  if (command === null || await Deno.stat(LIBRARIES).catch(() => null) === null) return null;
  const java = (...args: string[]): string[] => ["-Xmx1g", "-cp", `${LIBRARIES}/*`, ...args];
  const { path } = resources.use(await temporaryFolder("felix-copies-"));
  const { caFile, certFile, keyFile } = await provideCertificates(path);
  const keyStore = await Promise.all([keyFile, certFile].map((file) => Deno.readTextFile(file)));
  await Deno.writeTextFile(`${path}/keystore.pem`, keyStore.join("\n"), { mode: 0o600 });
  const ports = await freePorts(2 * ids.length);
  const controllerPorts = ports.splice(ids.length);
  const voters = ids.map((id) => `${id}@127.0.0.1:${controllerPorts[id]}`);
  const brokers: Child[] = [];
  for (const id of ids) {
    const file = `${path}/${id}.properties`;
    const settings = `
      process.roles=broker,controller
      node.id=${id}
      controller.quorum.voters=${voters}
      controller.listener.names=CONTROLLER
      listeners=SSL://127.0.0.1:${ports[id]},CONTROLLER://127.0.0.1:${controllerPorts[id]}
      advertised.listeners=SSL://127.0.0.1:${await advertise(ports[id]!)}
      offsets.topic.replication.factor=${ids.length}
      listener.security.protocol.map=SSL:SSL,CONTROLLER:PLAINTEXT
      inter.broker.listener.name=SSL
      ssl.keystore.type=PEM
      ssl.keystore.location=${path}/keystore.pem
      ssl.truststore.type=PEM
      ssl.truststore.location=${caFile}
      broker.session.timeout.ms=120000
      log.dirs=${path}/${id}`;
    await Deno.writeTextFile(file, settings);
    const format = java("kafka.tools.StorageTool", "format", "-t", "felix-bench-cluster-00", "-c");
    const { success, stderr } = await new Deno.Command(command, { args: [...format, file] })
      .output();
    if (!success) throw new ChildFailed(`Kafka's format: ${new TextDecoder().decode(stderr)}`);
    const broker = new Child({ command, args: java("kafka.Kafka", file), quiet: true });
    resources.defer(() => broker.terminate("SIGKILL"));
    brokers.push(broker);
  }
  return { command, java, caFile, ports, brokers };
}

/** Starts the brokers. Returns no contenders if Kafka or Java is missing. */
export async function startKafka(resources: AsyncDisposableStack): Promise<Contender[]> {
  const started = await startKafkaBrokers(resources);
  if (started === null) return [];
  const { command, java, caFile, ports, brokers } = started;
  return TOPICS.map(({ name, replicas, fsync, durability }, at) => {
    const topic = [`topic-${at}`, `${replicas}`, fsync ? "fsync" : "default"];
    const args = java(LOAD, `127.0.0.1:${ports[0]}`, caFile, ...topic);
    return {
      name,
      durability: `${durability} (acks=all${fsync ? ", flush.messages=1" : ""})`,
      load: { command, args, quiet: true },
      target: () => Promise.resolve({ hostname: "127.0.0.1", port: ports[0]! }),
      leader: () => Promise.resolve(brokers[0]!.pid),
    };
  });
}
