// The mirrors that the benchmark compares. Each has a fresh source with a backlog and a fresh
// target, uses TLS between them, and reaches the source only through a link with the row's delay.

import type { FelixClient } from "@felix/client";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { randomBytes } from "node:crypto";
import { connectTo } from "../../support/dev_client.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";
import { DevBroker } from "../../support/servers.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { relayed } from "../distance/relayed.ts";
import { keepInFlight, times } from "../load/in_flight.ts";
import { makeStream, SUBJECT } from "../load/jetstream_load.ts";
import { findProgram } from "../load/peer_servers.ts";
import { makeCertificates } from "../session.ts";

export interface Workload {
  readonly recordBytes: number;
  /** The backlog; a multiple of `BATCH_RECORDS`. */
  readonly records: number;
  readonly shards: number;
  readonly roundTripMs: number;
  /** Felix's transport; a link with a delay carries only TCP. */
  readonly transport: "quic" | "tcp";
}

/** A mirror that has begun to copy the backlog. */
export interface Mirror {
  /** The process that copies. */
  readonly pid: number;
  /** The number of records in the target. */
  count(): Promise<number>;
}

/** Starts a mirror, which `resources` stops; `null` if the system cannot run the workload. */
type Start = (resources: AsyncDisposableStack, workload: Workload) => Promise<Mirror | null>;

const BATCH_RECORDS = 128;
const BATCHES_IN_FLIGHT = 8;
const STREAM = "orders";

export const SYSTEMS: Readonly<Record<string, Start>> = {
  "Felix (fsync)": (resources, workload) => startFelix(resources, workload, "on_commit"),
  "Felix (periodic)": (resources, workload) => startFelix(resources, workload, "periodic"),
  "JetStream (fsync)": (resources, workload) => startJetStream(resources, workload, "always"),
  "JetStream (2 min)": (resources, workload) => startJetStream(resources, workload, '"2m"'),
};

function batchOf({ recordBytes }: Workload): Uint8Array[] {
  return Array.from({ length: BATCH_RECORDS }, () => randomBytes(recordBytes));
}

async function sourcePort(resources: AsyncDisposableStack, port: number, roundTripMs: number) {
  return roundTripMs === 0 ? port : await relayed(resources, port, roundTripMs);
}

function contextOf(broker: DevBroker, port: number): string {
  return `[contexts.source]
brokers = "127.0.0.1:${port}"
tenant = "${broker.tenant}"
token = "${broker.token}"
ca-file = "${broker.caFile}"
`;
}

async function fill(client: FelixClient, workload: Workload): Promise<void> {
  const batch = batchOf(workload);
  let key = 0;
  const publish = () => client.stream(STREAM).publishBatch(batch, { key: `${key++}` });
  await keepInFlight(BATCHES_IN_FLIGHT, times(workload.records / BATCH_RECORDS), publish);
}

async function startFelix(
  resources: AsyncDisposableStack,
  workload: Workload,
  fsyncMode: string,
): Promise<Mirror> {
  const { shards, roundTripMs, transport } = workload;
  const streams = [{ name: STREAM, durable: true, shards }];
  const caches = [{ name: "felix-mirrors" }];
  const catalog = { tenants: [{ id: "t1", namespaces: [{ name: "default", streams, caches }] }] };
  const env = { FELIX_DURABLE_FSYNC_MODE: fsyncMode };
  const source = resources.use(await DevBroker.start({ durable: true, catalog }));
  const target = resources.use(await DevBroker.start({ durable: true, catalog, env }));
  {
    await using producer = await connectTo(source, { transport: "tcp" });
    await fill(producer, workload);
  }
  const contexts = `${target.state}/contexts.toml`;
  const port = await sourcePort(resources, source.port, roundTripMs);
  await Deno.writeTextFile(contexts, contextOf(source, port));
  const felix = new URL("felix.ts", REPOSITORY_ROOT).pathname;
  const command = ["mirror", "run", STREAM, "--source", "source", "--transport", transport];
  const relay = new Child({
    command: Deno.execPath(),
    args: ["run", "-A", "--quiet", felix, ...command],
    env: { FELIX_DEV_FILE: `${target.state}/dev.json`, FELIX_CLI_CONFIG: contexts },
    quiet: true,
  });
  resources.defer(() => relay.terminate());
  return { pid: relay.pid, count: () => target.metric("felix_tenant_published_messages_total") };
}

async function startJetStream(
  resources: AsyncDisposableStack,
  workload: Workload,
  syncInterval: string,
): Promise<Mirror | null> {
  const program = findProgram("nats-server");
  if (program === null || workload.shards > 1) return null;
  const { path } = resources.use(await temporaryFolder("felix-bench-"));
  const { caFile, certFile, keyFile } = await makeCertificates(path);
  const tls = `tls { cert_file: "${certFile}", key_file: "${keyFile}" }`;
  const start = async (domain: string, sync: string, leafNodes: string) => {
    const [port] = await freePorts(1);
    const config = `
      server_name: ${domain}
      listen: "127.0.0.1:${port}"
      ${tls}
      jetstream { domain: ${domain}, store_dir: "${path}/${domain}", sync_interval: ${sync} }
      leafnodes { ${leafNodes} }`;
    await Deno.writeTextFile(`${path}/${domain}.conf`, config);
    const args = ["-c", `${path}/${domain}.conf`];
    const server = new Child({ command: program, args, quiet: true });
    resources.defer(() => server.terminate());
    const options = { servers: `127.0.0.1:${port}`, tls: { caFile } };
    const connection = await poll(() => connect(options), { what: "NATS" });
    resources.defer(() => connection.close());
    return { pid: server.pid, connection, manager: await jetstreamManager(connection) };
  };

  const [leafPort = 0] = await freePorts(1);
  const listener = `listen: "127.0.0.1:${leafPort}", compression: off, ${tls}`;
  const source = await start("source", '"2m"', listener);
  const name = await makeStream(source.manager);
  const batch = batchOf(workload);
  for (let at = 0; at < workload.records / BATCH_RECORDS; at++) {
    for (const payload of batch.slice(1)) source.connection.publish(SUBJECT, payload);
    await source.connection.request(SUBJECT, batch[0], { timeout: 60_000 });
  }

  const url = `tls://127.0.0.1:${await sourcePort(resources, leafPort, workload.roundTripMs)}`;
  const remote = `{ url: "${url}", compression: off, tls { ca_file: "${caFile}" } }`;
  const { pid, connection, manager } = await start("target", syncInterval, `remotes: [${remote}]`);
  await poll(() => jetstreamManager(connection, { domain: "source" }), { what: "the leaf node" });
  await manager.streams.add({ name, mirror: { name, domain: "source" } });
  return { pid, count: async () => (await manager.streams.info(name)).state.messages };
}
