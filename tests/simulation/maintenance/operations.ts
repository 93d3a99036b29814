// The routine operations of docs/operations.md and docs/permissions.md on the simulated cluster.
// Each resolves when an operator would go on to the next step.

import type { ConnectOptions, FelixClient } from "@felix/client";
import { credentialTokens } from "@felix/client/internal";
import { poll, sleep } from "../../support/poll.ts";
import type { SimulatedBroker } from "../cluster/broker.ts";
import type { SimulatedCluster } from "../cluster/cluster.ts";
import { CONTROL_PLANE_URL, TENANT } from "../cluster/control_plane.ts";
import { SimulatedProcess } from "../cluster/scheduler.ts";
import { until } from "./answer.ts";

/** The time from a broker's exit until its next process runs. */
const DOWN_MS = 500;
const CREDENTIALS = `/v1/tenants/${TENANT}/credentials`;
/** The time that an operator allows for a new secret to reach the programs. */
const GRACE_SECONDS = 10;

export async function restart(cluster: SimulatedCluster, broker: SimulatedBroker): Promise<void> {
  await broker.stop();
  await sleep(DOWN_MS);
  broker.start();
  await until(async () => broker.isReady && await cluster.problem() === null, 100);
}

/** Moves the shards of these streams and caches to their next brokers, all at once. */
export async function move(cluster: SimulatedCluster, names: readonly string[]): Promise<void> {
  const ids = cluster.brokers.map(({ id }) => id);
  const shards = (await cluster.assignments()).filter(({ stream }) => names.includes(stream));
  await Promise.all(shards.map(({ tenant_id, namespace, stream, shard, kind, leader }) => {
    const destination = ids[(ids.indexOf(leader) + 1) % ids.length];
    const body = { tenant_id, namespace, stream, shard, kind, destination };
    // A move is refused until the leader's report has the destination in sync.
    return poll(() => cluster.plane.ask("POST", "/v1/shard-moves", body), { everyMs: 100 });
  }));
  await until(async () => await cluster.problem() === null, 100);
}

/** Drains a broker until it leads nothing, and takes it back into service. */
export async function drain(cluster: SimulatedCluster, { id }: SimulatedBroker): Promise<void> {
  await cluster.plane.ask("POST", `/v1/nodes/${id}/drain`);
  await until(async () => (await cluster.assignments()).every(({ leader }) => leader !== id), 100);
  await cluster.plane.ask("PATCH", `/v1/nodes/${id}`, { lifecycle: "live" });
  await until(async () => await cluster.problem() === null, 100);
}

/** The credential with which the programs connect. */
export class Credential {
  readonly #cluster: SimulatedCluster;
  /** The programs read this object again, as they would a file. */
  readonly #file = {
    name: "shop",
    tenant: TENANT,
    secret: "",
    controlPlanes: [CONTROL_PLANE_URL],
    brokers: [],
  };

  private constructor(cluster: SimulatedCluster) {
    this.#cluster = cluster;
  }

  static async create(cluster: SimulatedCluster): Promise<Credential> {
    const credential = new Credential(cluster);
    const all = `${TENANT}/*/*`;
    const permissions = [
      ...["publish", "subscribe", "manage"].map((action) => `stream.${action}:stream:${all}`),
      ...["read", "write", "manage"].map((action) => `cache.${action}:cache:${all}`),
    ];
    await credential.#store(CREDENTIALS, { name: credential.#file.name, permissions });
    return credential;
  }

  connect(options: Partial<ConnectOptions> = {}): Promise<FelixClient> {
    const { fetch } = this.#cluster.plane;
    const token = credentialTokens(this.#file, "felix-controlplane", fetch);
    return this.#cluster.connect({
      token: credentialTokens(this.#file, "felix-broker", fetch),
      controlPlane: { url: CONTROL_PLANE_URL, token, fetch },
      ...options,
    });
  }

  /** Replaces the secret. The old one's tokens are revoked some seconds after `GRACE_SECONDS`. */
  rotate(): Promise<void> {
    const path = `${CREDENTIALS}/${this.#file.name}/rotate`;
    return this.#store(path, { grace_seconds: GRACE_SECONDS });
  }

  /** Resolves when a broker ends the tokens of today's secret, as a process near to it sees it. */
  async revocation(stream: string): Promise<void> {
    const { scheduler, plane } = this.#cluster;
    const token = await credentialTokens(this.#file, "felix-broker", plane.fetch).token();
    await new Promise<void>((resolve) => {
      new SimulatedProcess(scheduler, "near", "198.51.100.1").after(0, async () => {
        await using client = await this.#cluster.connect({ token });
        const events = await client.stream(stream).subscribe({ subjects: ["never"] });
        await events.next().catch(() => null);
        resolve();
      });
    });
  }

  async #store(path: string, body: object): Promise<void> {
    const { secret } = await this.#cluster.plane.ask<{ secret: string }>("POST", path, body);
    this.#file.secret = secret;
  }
}
