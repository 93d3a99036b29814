// JetStream in the failover benchmark: three replicas that fsync every write. It gets its better
// case: the client is connected to a server that stays up, and consumers have short heartbeats.

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Kvm } from "@nats-io/kv";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { freePortRange } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import { Child } from "../child.ts";
import { bystanderOf, type Event, SERVERS, type Start, WAIT } from "./contender.ts";

const CONSUME = { expires: 2000, idle_heartbeat: 1000 };
/** The Raft groups of the streams and consumers. */
const GROUPS = ["events", "bystander", "jobs", "KV_cache", "events.reader", "jobs.worker"];

/** Three servers, each with three ports from `port` on: clients, routes and monitoring. */
class Servers implements AsyncDisposable {
  readonly #running = new Map<number, Child>();

  constructor(readonly program: string, readonly folder: string, readonly port: number) {}

  address(id: number, offset = 0): string {
    return `127.0.0.${id}:${this.port + offset}`;
  }

  start(id: number): void {
    const config = `
      server_name: n${id}
      listen: "${this.address(id)}"
      http: "${this.address(id, 2)}"
      lame_duck_grace_period: 1s
      jetstream { store_dir: "${this.folder}/${id}", sync_interval: always }
      cluster {
        name: failover
        listen: "${this.address(id, 1)}"
        routes: ${JSON.stringify(SERVERS.map((each) => `nats://${this.address(each, 1)}`))}
      }
      accounts {
        APP { jetstream: enabled, users: [{ user: app, password: app }] }
        SYSTEM { users: [{ user: system, password: system }] }
      }
      system_account: SYSTEM
      no_auth_user: app`;
    const file = `${this.folder}/${id}.conf`;
    Deno.writeTextFileSync(file, config);
    this.#running.set(id, new Child({ command: this.program, args: ["-c", file], quiet: true }));
  }

  process(id: number): Child {
    return this.#running.get(id)!;
  }

  async ready(id: number): Promise<void> {
    const isReady = async () =>
      (await this.#page<{ status: string }>(id, "healthz")).status === "ok";
    await poll(isReady, { ...WAIT, what: `NATS server ${id}` });
  }

  async leadsMetaGroup(id: number): Promise<boolean> {
    const page = await this.#page<{ meta_cluster: { leader?: string } }>(id, "jsz");
    return page.meta_cluster.leader === `n${id}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.values().map((server) => server.terminate("SIGKILL")));
  }

  async #page<Page>(id: number, path: string): Promise<Page> {
    const response = await fetch(`http://${this.address(id, 2)}/${path}`);
    return await response.json();
  }
}

async function createGroups(client: NatsConnection): Promise<void> {
  const manager = await jetstreamManager(client, { checkAPI: false });
  for (const name of ["events", "bystander", "jobs"]) {
    const retention = name === "jobs" ? "workqueue" : "limits";
    await poll(() => manager.streams.add({ name, num_replicas: SERVERS.length, retention }), WAIT);
  }
  await manager.consumers.add("events", { durable_name: "reader", ack_policy: "none" });
  await manager.consumers.add("jobs", { durable_name: "worker", ack_policy: "explicit" });
  const cache = await new Kvm(client).create("cache", { replicas: SERVERS.length });
  await cache.put("read", "value");
}

/** A request that moves the leader of a Raft group to server `to`. */
interface Move {
  readonly subject: string;
  readonly to: number;
}

const MOVE_META = "$JS.API.META.LEADER.STEPDOWN";

async function neededMoves(
  servers: Servers,
  client: NatsConnection,
  event: Event,
): Promise<Move[]> {
  const moves: Move[] = [];
  for (const name of GROUPS) {
    const api = `$JS.API.${name.includes(".") ? "CONSUMER" : "STREAM"}`;
    const to = name === "bystander" ? bystanderOf(event) : event.victim;
    const info = await client.request(`${api}.INFO.${name}`);
    const { leader } = info.json<{ cluster: { leader?: string } }>().cluster;
    if (leader !== `n${to}`) moves.push({ subject: `${api}.LEADER.STEPDOWN.${name}`, to });
  }
  if (!await servers.leadsMetaGroup(event.control)) {
    moves.push({ subject: MOVE_META, to: event.control });
  }
  return moves;
}

async function moveLeaders(servers: Servers, client: NatsConnection, event: Event): Promise<void> {
  const system = await connect({ servers: servers.address(1), user: "system", pass: "system" });
  await poll(async () => {
    const moves = await neededMoves(servers, client, event);
    for (const { subject, to } of moves) {
      const account = subject === MOVE_META ? system : client;
      await account.request(subject, JSON.stringify({ placement: { preferred: `n${to}` } }));
    }
    return moves.length === 0;
  }, { ...WAIT, what: "JetStream's leaders" }).finally(() => system.close());
}

/** JetStream, whose server is `program`. */
export function jetStreamFrom(program: string): Start {
  return async (event, onArrival, resources) => {
    const { victim } = event;
    const { path } = resources.use(await temporaryFolder("felix-failover-"));
    const servers = resources.use(new Servers(program, path, await freePortRange(3)));
    for (const id of SERVERS) servers.start(id);
    for (const id of SERVERS) await servers.ready(id);
    const client = await connect({ servers: servers.address(bystanderOf(event)) });
    resources.defer(() => client.close());
    await createGroups(client);
    await moveLeaders(servers, client, event);

    const streams = jetstream(client);
    const cache = await new Kvm(client).open("cache");
    const reader = await streams.consumers.get("events", "reader");
    const worker = await streams.consumers.get("jobs", "worker");
    const records = await reader.consume({
      ...CONSUME,
      callback: (record) => onArrival("subscriber", Number(record.string())),
    });
    resources.defer(() => records.stop());
    const jobs = await worker.consume({
      ...CONSUME,
      callback(job) {
        onArrival("job", Number(job.string()));
        job.ack();
      },
    });
    resources.defer(() => jobs.stop());
    let puts = 0;
    return {
      calls: {
        publish: () => streams.publish("events", `${performance.now()}`),
        get: () => cache.get("read"),
        put: () => cache.put(`key${puts++}`, "value"),
        job: () => streams.publish("jobs", `${performance.now()}`),
        bystander: () => streams.publish("bystander", "0"),
        async "new client"() {
          const fresh = await connect({ servers: SERVERS.map((id) => servers.address(id)) });
          await jetstream(fresh).publish("bystander", "0").finally(() => void fresh.close());
        },
      },
      isArranged: async () => (await neededMoves(servers, client, event)).length === 0,
      suspend: () => Deno.kill(servers.process(victim).pid, "SIGSTOP"),
      kill: () => servers.process(victim).terminate("SIGKILL"),
      async terminate() {
        // This signal starts the lame duck mode, which is JetStream's graceful shutdown.
        await servers.process(victim).terminate("SIGUSR2");
        servers.start(victim);
        await servers.ready(victim);
      },
    };
  };
}
