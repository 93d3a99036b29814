// Felix in the failover benchmark: three machines of `felix server`, as `felix cluster init` sets
// them up. Server N leads the stream sN, the cache cN and the queue qN, so balancing is at rest.

import type { ClusterFile } from "@felix/broker/launch";
import { connect } from "@felix/client";
import { AdminClient, type ShardAssignment } from "@felix/client/admin";
import { Machines } from "../../support/clusters/machines.ts";
import { raftCommand } from "../../support/clusters/raft_command.ts";
import { poll } from "../../support/poll.ts";
import { metricIn } from "../../support/servers.ts";
import { bystanderOf, SERVERS, type Start, WAIT } from "./contender.ts";

const SHARDS_PER_SERVER = 3;

function clusterFileOf({ folder }: Machines): ClusterFile {
  return JSON.parse(Deno.readTextFileSync(`${folder}/prod/node-1/cluster.json`));
}

async function leadsControlPlane(machines: Machines, id: number): Promise<boolean> {
  const { ports } = clusterFileOf(machines);
  const page = await fetch(`http://127.0.0.${id}:${ports.controlPlaneMetrics}/metrics`);
  return metricIn(await page.text(), "felix_meta_raft_is_leader") === 1;
}

async function moveControlPlane(machines: Machines, id: number): Promise<void> {
  const { clusterId, ports } = clusterFileOf(machines);
  const directory = `${machines.folder}/prod/node-${id}`;
  const environment = {
    FELIX_RAFT_CLUSTER_ID: clusterId,
    FELIX_RAFT_PEERS: SERVERS.map((each) => `${each}=127.0.0.${each}:${ports.raft}`).join(),
    FELIX_RAFT_PEER_TOKEN_FILE: `${directory}/peer.token`,
    FELIX_RAFT_TLS_CERT: `${directory}/cert.pem`,
    FELIX_RAFT_TLS_KEY: `${directory}/key.pem`,
    FELIX_RAFT_TLS_CA: `${directory}/ca.pem`,
  };
  await poll(async () => {
    if (await leadsControlPlane(machines, id)) return true;
    await raftCommand(environment, ["transfer", `${id}`]);
    return false;
  }, { ...WAIT, what: "the control plane's leader" });
}

const homeOf = ({ name }: ShardAssignment): string => `node-${name.at(-1)}`;

async function misplaced(admin: AdminClient): Promise<ShardAssignment[]> {
  const shards = await Array.fromAsync(admin.shards.list());
  return shards.filter((shard) => shard.leader !== homeOf(shard) || shard.successor !== undefined);
}

async function moveLeaders(admin: AdminClient): Promise<void> {
  await admin.placement.pause();
  await poll(async () => {
    const away = await misplaced(admin);
    for (const each of away.filter(({ successor }) => successor === undefined)) {
      await admin.shards.move({ name: each.name, kind: each.kind, shard: 0 }, homeOf(each));
    }
    return away.length === 0;
  }, { ...WAIT, what: "the shards' leaders" });
  await admin.placement.resume();
}

async function createShards(machines: Machines): Promise<void> {
  await using client = await connect(machines.admin);
  const options = { create: { shards: 1 } };
  await Promise.all(SERVERS.flatMap((id) => [
    client.stream(`s${id}`, options).publish("0"),
    client.cache(`c${id}`, options).put("read", "value"),
    client.queue(`q${id}`, options).counts(),
  ]));
}

/** Felix with clients that use `transport`. */
export function felixOver(transport: "quic" | "tcp"): Start {
  return async (event, onArrival, resources) => {
    const { victim, control } = event;
    const machines = resources.use(await Machines.create({}));
    await machines.launch(SERVERS);
    const admin = resources.use(new AdminClient(machines.admin));
    await createShards(machines);
    await moveLeaders(admin);
    await moveControlPlane(machines, control);

    const options = { ...machines.admin, transport };
    const client = resources.use(await connect(options));
    const stream = client.stream(`s${victim}`);
    const cache = client.cache(`c${victim}`);
    const queue = client.queue<number, void>(`q${victim}`);
    const bystander = `s${bystanderOf(event)}`;
    // A subscription that fails shows as a column that does not recover.
    Array.fromAsync(
      await stream.subscribe(),
      (record) => onArrival("subscriber", Number(record.text())),
    )
      .catch(() => undefined);
    queue.work((job) => onArrival("job", job.data), { concurrency: 8 });
    let puts = 0;
    return {
      calls: {
        publish: () => stream.publish(`${performance.now()}`),
        get: () => cache.get("read"),
        put: () => cache.put(`key${puts++}`, "value"),
        job: () => queue.add(performance.now()),
        bystander: () => client.stream(bystander).publish("0"),
        async "new client"() {
          const fresh = await connect(options);
          await fresh.stream(bystander).publish("0").finally(() => void fresh.close());
        },
      },
      isArranged: async () =>
        (await misplaced(admin)).length === 0 && await leadsControlPlane(machines, control),
      suspend: () => machines.pids(victim).forEach((pid) => Deno.kill(pid, "SIGSTOP")),
      kill: () => machines.kill(victim),
      async terminate() {
        await machines.stop(victim);
        machines.start(victim);
        await poll(async () => {
          const shards = await Array.fromAsync(admin.shards.list());
          return shards.filter(({ leader }) => leader === `node-${victim}`).length >=
            SHARDS_PER_SERVER;
        }, { ...WAIT, what: "the return of the leaders" });
      },
    };
  };
}
