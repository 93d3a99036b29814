// NATS JetStream as a contender: three servers and a file-backed stream of three replicas. Clients
// and servers use TLS, as with Felix. The fsync policy is always set explicitly.

import { jetstreamManager } from "@nats-io/jetstream";
import type { JetStreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { provideCertificates } from "../../support/certificates.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child, ChildFailed } from "../child.ts";
import { makeStream } from "../load/jetstream_load.ts";
import { findProgram } from "../load/peer_servers.ts";
import type { Contender } from "./contender.ts";

const SERVERS = ["n0", "n1", "n2"];

/** Builds the Go load generator in a temporary folder. Returns its path, or `null` without Go. */
export async function buildGoLoad(resources: AsyncDisposableStack): Promise<string | null> {
  const go = findProgram("go");
  if (go === null) return null;
  const program = `${resources.use(await temporaryFolder("felix-copies-")).path}/load`;
  const cwd = new URL("../load/jetstream_go", import.meta.url);
  const { success, stderr } = await new Deno.Command(go, { args: ["build", "-o", program], cwd })
    .output();
  if (!success) throw new ChildFailed(`go build: ${new TextDecoder().decode(stderr)}`);
  return program;
}

/**
 * Starts the servers from `program`; disposing `resources` stops them. With `always`, they fsync
 * every write. They are measured with the JavaScript client, and also with `goLoad` if given.
 */
export async function startJetStream(
  program: string,
  always: boolean,
  goLoad: string | null,
  resources: AsyncDisposableStack,
): Promise<Contender[]> {
  const { path } = resources.use(await temporaryFolder("felix-copies-"));
  const files = await provideCertificates(path);
  const ports = await freePorts(2 * SERVERS.length);
  const clusterPorts = ports.splice(SERVERS.length);
  const routes = clusterPorts.map((port) => `nats-route://127.0.0.1:${port}`);
  const tls = `cert_file: "${files.certFile}", key_file: "${files.keyFile}"`;
  const sync = always ? "always" : '"2m"';
  const servers: Child[] = [];
  for (const [at, name] of SERVERS.entries()) {
    const config = `
      server_name: ${name}
      listen: "127.0.0.1:${ports[at]}"
      tls { ${tls} }
      jetstream { store_dir: "${path}/${name}", sync_interval: ${sync} }
      cluster {
        name: copies
        listen: "127.0.0.1:${clusterPorts[at]}"
        routes: ${JSON.stringify(routes)}
        tls { ${tls}, ca_file: "${files.caFile}" }
      }`;
    await Deno.writeTextFile(`${path}/${name}.conf`, config);
    const args = ["-c", `${path}/${name}.conf`];
    const server = new Child({ command: program, args, quiet: true });
    resources.defer(() => server.terminate());
    servers.push(server);
  }
  const { caFile } = files;
  const address = { servers: `127.0.0.1:${ports[0]}`, tls: { caFile } };
  const connection = await poll(() => connect(address), { what: "NATS" });
  resources.defer(() => connection.close());
  const manager = await jetstreamManager(connection, { checkAPI: false });
  const make = () => makeStream(manager, { num_replicas: SERVERS.length, allow_atomic: true });
  const stream = await poll(make, { what: "a stream of JetStream" });
  const leader = () => poll(() => leaderOf(manager, stream), { what: "a leader with followers" });
  await leader();
  const contender: Contender = {
    name: always ? "jetstream, synced" : "jetstream",
    durability: always
      ? "fsynced by two servers of three (sync_interval: always)"
      : "written by two servers of three, fsynced within two minutes (sync_interval: 2m)",
    load: "load/jetstream_load.ts",
    async target() {
      return { hostname: "127.0.0.1", port: ports[await leader()]!, caFile, stream };
    },
    leader: async () => servers[await leader()]!.pid,
  };
  if (goLoad === null) return [contender];
  // Use atomic batches only with fsync, which a batch shares. Without fsync, single publishes are
  // faster.
  const load = { command: goLoad, args: always ? ["atomic"] : [] };
  return [contender, { ...contender, name: `${contender.name}, Go`, load }];
}

/** The server that leads the stream; `null` until there is one and its replicas are in sync. */
async function leaderOf(manager: JetStreamManager, stream: string): Promise<number | null> {
  const { cluster } = await manager.streams.info(stream);
  const isWhole = cluster?.replicas?.every(({ current }) => current) ?? false;
  return isWhole && cluster?.leader !== undefined ? SERVERS.indexOf(cluster.leader) : null;
}
