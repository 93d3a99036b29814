// Three control planes and two brokers as real processes, with default timing and default clients,
// for tests of control-plane failures. `ReplicatedCluster` is the one for failures of brokers.

import { connect } from "@felix/client";
import type { FelixClient } from "@felix/client";
import { provideBrokerCertificates, provideCertificates } from "../support/certificates.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { metricIn } from "../support/servers.ts";
import { ServerFailed, ServerProcess } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { LocalControlPlane } from "./local_control_plane.ts";

/** Tenant and namespace of every test. */
export const TENANT = "t1";
export const NAMESPACE = "ns";
const BROKERS = [0, 1];
/** The production default, instead of the one of `LocalControlPlane`. */
const EXPIRY = { FELIX_NODE_EXPIRY_TIMEOUT_MS: "15000" };

type Variables = Readonly<Record<string, string>>;

/** A running cluster; dispose of it with `await using`. */
export class Cluster implements AsyncDisposable {
  readonly #brokers: ServerProcess[] = [];

  private constructor(
    private readonly resources: AsyncDisposableStack,
    readonly controlPlane: LocalControlPlane,
    private readonly folder: string,
    private readonly ports: readonly number[],
    private readonly certificatesOf: (id: string) => Variables,
    /** File with the CA that clients trust. */
    readonly caFile: string,
  ) {}

  /** Starts it, `env` for its control planes, and waits until both brokers are members. */
  static async start(env: Variables = {}): Promise<Cluster> {
    await using resources = new AsyncDisposableStack();
    const { path } = resources.use(await temporaryFolder("felix-cluster-"));
    const { caFile, certFile, keyFile } = await provideCertificates(path);
    const internal = await provideBrokerCertificates(path, BROKERS.map((at) => `b${at}`));
    const tls = (id: string) => ({
      FELIX_TLS_CERT: certFile,
      FELIX_TLS_KEY: keyFile,
      ...internal(id),
    });
    const plane = resources.use(
      await LocalControlPlane.start({ FELIX_LOG: "warn", ...EXPIRY, ...env }, async () => {}),
    );
    const ports = await freePorts(2 * BROKERS.length);
    const cluster = new Cluster(resources.move(), plane, path, ports, tls, caFile);
    try {
      for (const at of BROKERS) cluster.startBroker(at);
      const started = async () => {
        const ended = cluster.#brokers.find(({ status }) => status !== null);
        const { items } = await cluster.ask("GET", "/v1/nodes?lifecycle=live");
        return ended ?? items.length === BROKERS.length;
      };
      const ended = await poll(started, { deadlineMs: 60_000, what: "two members" });
      if (ended !== true) throw new ServerFailed(`a broker ended: ${ended.stderr}${ended.stdout}`);
      const namespace = { namespace: NAMESPACE, display_name: "" };
      await cluster.ask("POST", `/v1/tenants/${TENANT}/namespaces`, namespace);
      return cluster;
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Client addresses of the given brokers; by default both. */
  addresses(...brokers: number[]): string[] {
    const wanted = brokers.length === 0 ? BROKERS : brokers;
    return wanted.map((at) => `127.0.0.1:${this.ports[at]}`);
  }

  /** One member of the control plane, with its current process id. */
  member(wanted: number): LocalControlPlane["members"][number] {
    return this.controlPlane.members.find(({ id }) => id === wanted)!;
  }

  /** Deletes the data of a member that has just exited, before its restart. */
  async wipe(id: number): Promise<void> {
    await Deno.remove(`${this.controlPlane.state}/member-${id}`, { recursive: true });
  }

  /** The streams that each control plane knows, sorted. */
  async streamsOfEach(): Promise<string[][]> {
    const init = { headers: { authorization: `Bearer ${await this.controlPlane.token()}` } };
    return await Promise.all(this.controlPlane.members.map(async ({ api }) => {
      const { items } = await (await fetch(`${api}/v1/streams/snapshot`, init)).json();
      return items.map(({ stream }: { readonly stream: string }) => stream).sort();
    }));
  }

  /** Whether all control planes respond with the same streams. */
  async agree(): Promise<boolean> {
    const [first, ...others] = (await this.streamsOfEach()).map(String);
    return others.every((other) => other === first);
  }

  /** Connects; the caller closes. */
  async connect(...brokers: number[]): Promise<FelixClient> {
    return await connect({
      addresses: this.addresses(...brokers),
      tenant: TENANT,
      namespace: NAMESPACE,
      token: await this.controlPlane.clientToken(),
      serverName: "localhost",
      tls: { caFile: this.caFile },
    });
  }

  /** Starts or restarts a broker with its existing data. */
  startBroker(at: number): void {
    this.#brokers[at] = new ServerProcess({
      module: "broker/main.ts",
      env: {
        ...this.certificatesOf(`b${at}`),
        FELIX_NODE_ID: `b${at}`,
        // As in earlier releases. The broker advertises its real internal address instead.
        FELIX_NODE_ADVERTISE_ADDR: this.addresses(at)[0]!,
        FELIX_INTERNAL_BIND: "127.0.0.1:0",
        FELIX_NODE_TOKEN_FILE: this.controlPlane.tokenFile,
        FELIX_CONTROLPLANE_URL: this.controlPlane.apis.join(","),
        FELIX_QUIC_BIND: this.addresses(at)[0]!,
        FELIX_BROKER_METRICS_BIND: `127.0.0.1:${this.ports[BROKERS.length + at]}`,
        FELIX_DURABLE_STORAGE_DIR: `${this.folder}/broker-${at}`,
      },
    });
  }

  /** One metric of a broker. */
  async metric(at: number, name: string): Promise<number> {
    return metricIn(await (await fetch(this.#metricsOf(at))).text(), name);
  }

  /** The metrics pages of all brokers and control planes. */
  metricPages(): Promise<string[]> {
    const pages = [
      ...BROKERS.map((at) => this.#metricsOf(at)),
      ...this.controlPlane.members.map(({ metrics }) => `${metrics}/metrics`),
    ];
    return Promise.all(pages.map(async (url) => await (await fetch(url)).text()));
  }

  #metricsOf(at: number): string {
    return `http://127.0.0.1:${this.ports[BROKERS.length + at]}/metrics`;
  }

  /** Ends a broker and starts it again; `meanwhile` runs while it is stopped. */
  async restartBroker(
    at: number,
    meanwhile: (directory: string) => Promise<void> = () => Promise.resolve(),
    readiness = "ok",
  ): Promise<void> {
    await this.#brokers[at]!.stop();
    await meanwhile(`${this.folder}/broker-${at}`);
    this.startBroker(at);
    const probe = `http://127.0.0.1:${this.ports[BROKERS.length + at]}/ready`;
    const isReady = async () => (await (await fetch(probe)).text()).includes(readiness);
    await poll(isReady, { deadlineMs: 60_000, what: `broker ${at} ${readiness}` });
  }

  /** Sends a request to the control planes in turn until one responds. */
  // deno-lint-ignore no-explicit-any -- tests look into bodies of every shape
  async ask(method: string, path: string, body?: object): Promise<any> {
    const init = {
      method,
      headers: {
        authorization: `Bearer ${await this.controlPlane.token()}`,
        "content-type": "application/json",
      },
      ...(body === undefined ? {} : { body: JSON.stringify(body) }),
    };
    const first = async () => {
      for (const api of this.controlPlane.apis) {
        const response = await fetch(api + path, init).catch(() => null);
        if (response === null) continue;
        const answer = await response.json();
        if (response.status < 500) return { isOk: response.ok, answer };
      }
    };
    const { isOk, answer } = await poll(first, { what: `${method} ${path}` });
    if (!isOk) throw new Error(`${method} ${path}: ${JSON.stringify(answer)}`);
    return answer;
  }

  /** Creates a stream and waits until both brokers know its shard leaders. */
  async createStream(stream: string, shards: number, durable = true): Promise<void> {
    await this.ask("POST", `/v1/tenants/${TENANT}/namespaces/${NAMESPACE}/streams`, {
      stream,
      kind: "Stream",
      shards,
      consistency: "Leader",
      delivery: "AtLeastOnce",
      durable,
    });
    await this.#known("stream", stream, shards);
  }

  /** Creates a cache and waits until both brokers know its shard leaders. */
  async createCache(cache: string, shards: number): Promise<void> {
    const path = `/v1/tenants/${TENANT}/namespaces/${NAMESPACE}/caches`;
    await this.ask("POST", path, { cache, shards });
    await this.#known("cache", cache, shards);
  }

  async #known(kind: "stream" | "cache", name: string, shards: number): Promise<void> {
    for (const at of BROKERS) {
      await using client = await this.connect(at);
      const isKnown = async () => {
        const owners = await client.shardOwners(kind, name);
        return owners.length === shards && owners.every(({ nodeId }) => Boolean(nodeId));
      };
      await poll(isKnown, { what: `${kind} ${name} at broker ${at}` });
    }
  }

  /** The broker that serves each shard, by its id. */
  async leadersOf(stream: string): Promise<string[]> {
    const { items } = await this.ask("GET", "/v1/shard-assignments");
    return items.filter((item: { readonly stream: string }) => item.stream === stream)
      .map(({ leader }: { readonly leader: string }) => leader);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.controlPlane.stop();
    for (const broker of this.#brokers) await broker.kill();
    await this.resources.disposeAsync();
  }
}
