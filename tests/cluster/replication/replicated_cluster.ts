// A control plane and brokers, by default three, as separate processes, with the timing of
// spec/cluster-tests.md §2.1. Use it with `await using`: disposal kills every process by its id,
// even frozen ones. Brokers connect over TCP, as those of a new cluster do.

import { connect } from "@felix/client";
import type { ConnectOptions, FelixClient } from "@felix/client";
import { provideBrokerCertificates, provideCertificates } from "../../support/certificates.ts";
import { freePorts } from "../../support/free_ports.ts";
import { poll } from "../../support/poll.ts";
import { ServerFailed } from "../../support/server_process.ts";
import { temporaryFolder } from "../../support/temporary_folder.ts";
import type { TemporaryFolder } from "../../support/temporary_folder.ts";
import { LocalControlPlane } from "../local_control_plane.ts";
import { ClusterBroker } from "./cluster_broker.ts";
import type { BrokerPlan } from "./cluster_broker.ts";
import { type ClusterSettings, type Timing, TIMINGS } from "./timing.ts";

const TENANT = "t1";
const FRESH: ClusterOrigin = { namespace: "ns", ids: ["b0", "b1", "b2"] };
/** Maximum follower lag, in records, at which the cluster still counts as fully replicated. */
const FEW_RECORDS = 50;

/** Three control planes and two brokers on default settings, for faults of the control plane. */
export const CONTROL_GROUP = { ids: ["b0", "b1"], hasControlGroup: true, hasDefaults: true };

export interface ClusterOrigin {
  /** Namespace of the test's streams. */
  readonly namespace: string;
  readonly ids: readonly string[];
  /** Environment variables of the control plane and the brokers, on top of the test timing. */
  readonly settings?: ClusterSettings;
  /** Whether traffic between brokers can be delayed, which needs one proxy per broker. */
  readonly canBeSlow?: boolean;
  /** Whether the control plane has three members, so that one may be down. */
  readonly hasControlGroup?: boolean;
  /** If set, servers and clients use default timeouts, and API calls retry during an election. */
  readonly hasDefaults?: boolean;
  /** For faults that only a timeout detects, in tests that allow a needless failover. */
  readonly hasShortTimeouts?: boolean;
  /** A checkout of the release to start with; restarted processes run this checkout. */
  readonly root?: string;
  /** Clients are given only the first broker's address, as if no other were reachable. */
  readonly hasOneEntry?: boolean;
  /**
   * Callbacks that fill the data directories with the files of an old release that had no
   * replication. The brokers then start without peer certificates, as that release did.
   */
  readonly stored?: {
    readonly controlPlane: (directory: string) => Promise<void>;
    /** Fills `directory` with one data directory per broker, named after its id. */
    readonly brokers: (directory: string) => Promise<void>;
  };
}

/** A shard assignment as the control plane lists it. */
export interface Assignment {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly kind: "stream" | "cache";
  readonly stream: string;
  readonly shard: number;
  readonly leader: string;
  readonly replicas: readonly string[];
  readonly generation: number;
  readonly state: string;
  readonly successor?: string;
  readonly joining?: string;
  readonly stores?: Readonly<Record<string, string>>;
  readonly copies?: readonly { readonly node_id: string; readonly durable_offset: number }[];
}

/** A shard's replica counts as the control plane lists them. */
export interface Copies {
  readonly stream: string;
  readonly shard: number;
  readonly desired_replicas: number;
  readonly current_replicas: number;
  readonly unavailable?: true;
  readonly halted?: readonly { readonly node_id: string; readonly reason: string }[];
}

export class ReplicatedCluster implements AsyncDisposable {
  readonly #resources: AsyncDisposableStack;
  readonly #plane: LocalControlPlane;
  readonly #caFile: string;
  readonly #namespace: string;
  readonly #timing: Timing;
  /** All brokers, running or not. */
  readonly brokers: readonly ClusterBroker[];

  private constructor(
    resources: AsyncDisposableStack,
    plane: LocalControlPlane,
    caFile: string,
    origin: ClusterOrigin,
    brokers: readonly ClusterBroker[],
  ) {
    this.#timing = timingOf(origin);
    this.#resources = resources;
    this.#plane = plane;
    this.#caFile = caFile;
    this.#namespace = origin.namespace;
    this.brokers = brokers;
  }

  /** Starts the cluster and waits until all brokers have joined. */
  static async start(origin: Partial<ClusterOrigin> = {}): Promise<ReplicatedCluster> {
    const options = { ...FRESH, ...origin };
    const { namespace, ids, stored, settings = {} } = options;
    const timing = timingOf(origin);
    const { canBeSlow = false, hasOneEntry = false, hasControlGroup = false } = origin;
    const beginGroup = hasControlGroup ? () => Promise.resolve() : undefined;
    await using resources = new AsyncDisposableStack();
    const folder = resources.use(await temporaryFolder("felix-copies-"));
    await stored?.brokers(folder.path);
    const plane = resources.use(
      await LocalControlPlane.start(
        { ...timing.controlPlane, ...settings.controlPlane },
        stored?.controlPlane ?? beginGroup,
        origin.root,
      ),
    );
    const { caFile, certFile, keyFile } = await provideCertificates(folder.path);
    const env = {
      // The earliest releases do not have this setting.
      ...origin.root === undefined && { FELIX_INTERNAL_TRANSPORT: "tcp" },
      ...timing.brokers,
      ...settings.brokers,
      FELIX_TLS_CERT: certFile,
      FELIX_TLS_KEY: keyFile,
      FELIX_NODE_TOKEN_FILE: plane.tokenFile,
    };
    const plans = await planBrokers(ids, folder, plane.apis, env);
    const entry = hasOneEntry
      ? { FELIX_CLIENT_ADVERTISE_ADDR: `127.0.0.1:${plans[0]!.ports[0]}` }
      : {};
    const brokers = plans.map((plan) =>
      resources.use(new ClusterBroker({ ...plan, env: { ...plan.env, ...entry }, canBeSlow }))
    );
    for (const broker of brokers) {
      broker.start({ isCertified: stored === undefined, root: origin.root });
    }
    const cluster = new ReplicatedCluster(resources.move(), plane, caFile, options, brokers);
    try {
      await cluster.settled();
      if (stored === undefined) {
        const made = { namespace, display_name: "" };
        await cluster.ask("POST", `/v1/tenants/${TENANT}/namespaces`, made);
      }
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Connects a client, which the caller must close. */
  connect(options: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    const { caFile, ...access } = this.access;
    return connect({
      ...access,
      token: () => this.#plane.clientToken(),
      serverName: "localhost",
      tls: { caFile },
      ...this.#timing.clients,
      ...options,
    });
  }

  /** Connection details for clients. */
  get access() {
    const addresses = this.brokers.map(({ address }) => address);
    return { addresses, tenant: TENANT, namespace: this.#namespace, caFile: this.#caFile };
  }

  /** The folder in which `felix` finds the control plane. */
  get directory(): string {
    return this.#plane.directory;
  }

  clientToken(): Promise<string> {
    return this.#plane.clientToken();
  }

  /** Creates a durable stream with `copies` replicas, and waits until it is served. */
  async createStream(stream: string, shards = 1, copies = this.brokers.length): Promise<void> {
    await this.requestStream(stream, shards, copies);
    const isPlaced = async () => (await this.assignments(stream)).length === shards;
    await poll(isPlaced, { what: `leaders of ${stream}` });
    await this.settled();
  }

  /** Creates the stream without waiting for it to be served. */
  async requestStream(stream: string, shards: number, copies = this.brokers.length): Promise<void> {
    await this.ask("POST", `/v1/tenants/${TENANT}/namespaces/${this.#namespace}/streams`, {
      stream,
      kind: "Stream",
      shards,
      consistency: copies === 1 ? "Leader" : "Quorum",
      delivery: "AtLeastOnce",
      durable: true,
      replication_factor: copies,
    });
  }

  /** Creates a one-shard cache with `copies` replicas, and waits until it is served. */
  async createCache(cache: string, copies = this.brokers.length): Promise<void> {
    await this.ask("POST", `/v1/tenants/${TENANT}/namespaces/${this.#namespace}/caches`, {
      cache,
      shards: 1,
      consistency: copies === 1 ? "Leader" : "Quorum",
      replication_factor: copies,
    });
    const isPlaced = async () => (await this.assignments(cache)).length === 1;
    await poll(isPlaced, { what: `a leader of ${cache}` });
    await this.settled();
  }

  /** Waits until every broker knows the leaders of a stream or cache. */
  async knownEverywhere(kind: "stream" | "cache", name: string, shards: number): Promise<void> {
    for (const { id, address } of this.brokers) {
      await using client = await this.connect({ addresses: address });
      const isKnown = async () => {
        const owners = await client.shardOwners(kind, name);
        return owners.length === shards && owners.every(({ nodeId }) => Boolean(nodeId));
      };
      await poll(isKnown, { what: `${kind} ${name} at ${id}` });
    }
  }

  /** Moves shard 0 of a stream or cache to `destination`, once no other move is running. */
  async move(name: string, destination: string): Promise<void> {
    await this.settled();
    const [assignment] = await this.assignments(name);
    const { tenant_id, namespace, stream, shard, kind } = assignment!;
    const key = { tenant_id, namespace, stream, shard, kind };
    // The control plane refuses the move until the leader has reported its replica state.
    await poll(() => this.ask("POST", "/v1/shard-moves", { ...key, destination }));
  }

  async assignments(stream: string): Promise<Assignment[]> {
    const { items } = await this.ask("GET", "/v1/shard-assignments?limit=1000");
    return items.filter((item: Assignment) => item.stream === stream);
  }

  /** The replica counts of every shard. */
  async copies(): Promise<Copies[]> {
    return (await this.ask("GET", "/v1/placement/replication")).items;
  }

  async leaderOf(stream: string, shard = 0): Promise<ClusterBroker> {
    const assignment = (await this.assignments(stream)).find((item) => item.shard === shard)!;
    return this.brokers.find(({ id }) => id === assignment.leader)!;
  }

  async followersOf(stream: string, shard = 0): Promise<ClusterBroker[]> {
    const leader = await this.leaderOf(stream, shard);
    return this.brokers.filter((broker) => broker !== leader);
  }

  /** Ids of the brokers that the control plane considers live. */
  async members(): Promise<string[]> {
    const { items } = await this.ask("GET", "/v1/nodes?lifecycle=live");
    return items.map(({ node }: { readonly node: { readonly node_id: string } }) => node.node_id);
  }

  get controlPlane(): LocalControlPlane {
    return this.#plane;
  }

  /** Ends every fault: restarts killed brokers, unfreezes frozen ones and restores links. */
  async heal(): Promise<void> {
    this.#plane.resume();
    for (const broker of this.brokers) {
      broker.resume();
      broker.reachControlPlane();
      broker.slowDown(0);
      await broker.cutOffFrom();
      await broker.failOnDisk();
      if (!broker.isRunning) broker.start();
    }
  }

  /** Waits until every broker is back and every shard has a leader and all its replicas. */
  async settled(): Promise<void> {
    const ended = this.brokers.find(({ isRunning }) => !isRunning);
    if (ended !== undefined) throw new ServerFailed(`${ended.id} has ended: ${ended.output}`);
    let lacking: string | null = null;
    const isSettled = async () => (lacking = await this.#lacking()) === null;
    try {
      await poll(isSettled, { deadlineMs: 60_000, everyMs: 100, what: "a settled cluster" });
    } catch (error) {
      throw new ServerFailed(`${lacking}\n${await this.describe()}`, { cause: error });
    }
  }

  /** The assignments and the brokers' last output, for failure messages. */
  async describe(): Promise<string> {
    this.#plane.resume();
    const copies = (await this.copies()).map((shard) => JSON.stringify(shard));
    const outputs = this.brokers.map(({ id, output }) => `--- ${id}\n${output}`);
    return [...copies, ...outputs].join("\n");
  }

  /** Describes a down broker, moving shard or missing replica; `null` if the cluster is healthy. */
  async #lacking(): Promise<string | null> {
    const members = await this.members();
    const away = this.brokers.find(({ id }) => !members.includes(id));
    if (away !== undefined) return `${away.id} is no member`;
    const { items } = await this.ask("GET", "/v1/shard-assignments?limit=1000");
    const moving = items.find(({ state, successor, joining }: Assignment) =>
      state === "draining" || successor !== undefined || joining !== undefined
    );
    if (moving !== undefined) return `a shard moves: ${JSON.stringify(moving)}`;
    for (const shard of await this.copies()) {
      const isShort = shard.current_replicas < shard.desired_replicas;
      const isWhole = shard.unavailable === undefined && shard.halted === undefined && !isShort;
      if (!isWhole) return `a shard is under-replicated: ${JSON.stringify(shard)}`;
    }
    for (const broker of this.brokers) {
      if (!await broker.isReady()) return `${broker.id} is not ready`;
      const lag = await broker.metric("felix_broker_replication_lag_records");
      if (lag > FEW_RECORDS) return `a follower of ${broker.id} lacks ${lag} records`;
    }
    return null;
  }

  /** Sends an API request to the control plane and returns the parsed response. */
  // deno-lint-ignore no-explicit-any -- tests look into bodies of every shape
  async ask(method: string, path: string, body?: object): Promise<any> {
    const send = (api: string) => this.#plane.send(api, method, path, body);
    const sendToEach = async () => {
      for (const api of this.#plane.apis) {
        const answer = await send(api).catch(() => null);
        if (answer !== null && answer.status < 500) return answer;
      }
    };
    const { status, text } = this.#timing === TIMINGS.production
      ? await poll(sendToEach, { what: `${method} ${path}` })
      : await send(await this.#plane.reachableApi());
    if (status >= 300) throw new ServerFailed(`${method} ${path}: ${status} ${text}`);
    return text === "" ? null : JSON.parse(text);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#resources.disposeAsync();
  }
}

function timingOf({ hasDefaults, hasShortTimeouts }: Partial<ClusterOrigin>): Timing {
  return TIMINGS[hasDefaults ? "production" : hasShortTimeouts ? "short" : "generous"];
}

/** Allocates each broker's ports, directory and certificate. */
async function planBrokers(
  ids: readonly string[],
  { path }: TemporaryFolder,
  controlPlane: readonly string[],
  env: Readonly<Record<string, string>>,
): Promise<Omit<BrokerPlan, "canBeSlow">[]> {
  const certificateOf = await provideBrokerCertificates(path, ids);
  const ports = await freePorts(4 * ids.length);
  return ids.map((id, at) => ({
    id,
    ports: [ports[4 * at]!, ports[4 * at + 1]!, ports[4 * at + 2]!, ports[4 * at + 3]!] as const,
    directory: `${path}/${id}`,
    partitionFile: `${path}/${id}.cut-off`,
    controlPlanePorts: controlPlane.map((api) => Number(new URL(api).port)),
    env,
    dialsFrom: `127.0.1.${at + 1}`,
    certificate: certificateOf(id),
  }));
}
