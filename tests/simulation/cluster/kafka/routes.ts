// How a simulated Kafka client finds a partition's leader and a group's coordinator.

import { ErrorCode } from "@felix/kafka";
import { TransportError } from "@felix/transport";
import { type KafkaClient, KafkaClosed } from "../../../kafka/client.ts";
import { PollTimeout, sleep, within } from "../../../support/poll.ts";
import { NAMESPACE, type SimulatedCluster } from "../cluster.ts";
import { TENANT } from "../control_plane.ts";
import { currentProcess } from "../scheduler.ts";
import { dialOver } from "./sockets.ts";

export const TOPIC = "topic";
export const PARTITIONS = 2;
export const GROUP = "consumers";

/** Timeout of a Kafka request; longer than a group rebalance. */
const REQUEST_MS = 12_000;
const BACKOFF_MS = 200;

/** Errors after which real clients refresh their metadata and retry. */
const RETRIABLE: readonly number[] = [
  ErrorCode.COORDINATOR_NOT_AVAILABLE,
  ErrorCode.KAFKA_STORAGE_ERROR,
  ErrorCode.LEADER_NOT_AVAILABLE,
  ErrorCode.NOT_COORDINATOR,
  ErrorCode.NOT_ENOUGH_REPLICAS,
  ErrorCode.NOT_LEADER_OR_FOLLOWER,
  ErrorCode.REQUEST_TIMED_OUT,
  ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
];

class Retry extends Error {}

/** Throws unless the code is 0: a retriable code is retried, and any other fails the run. */
export function check(errorCode: number, what: string): void {
  if (errorCode === ErrorCode.NONE) return;
  const message = `${what}: error ${errorCode}`;
  throw RETRIABLE.includes(errorCode) ? new Retry(message) : new Error(message);
}

/** Connects to one broker, and authenticates with `token`, by default a new one. */
export async function login(
  cluster: SimulatedCluster,
  host: string,
  port: number,
  token?: string,
): Promise<KafkaClient> {
  const { plane, profile, scheduler } = cluster;
  token ??= await plane.userToken(NAMESPACE, profile.tokenSeconds).catch(() => "");
  const client = await dialOver(scheduler.network.transport(currentProcess()!), host, port);
  // Retry a refused login: a broker whose clock is wrong refuses a valid token.
  const { errorCode } = await client.login(`${TENANT}/${NAMESPACE}`, token);
  if (errorCode !== ErrorCode.NONE) throw new Retry("the token was refused");
  return client;
}

/** One client's connection to the leader of a partition, or to the coordinator. */
export class Route {
  /** Why the last attempt failed. */
  lastError = "";
  #client: KafkaClient | null = null;

  constructor(
    readonly cluster: SimulatedCluster,
    readonly target: number | "coordinator",
    readonly token?: string,
  ) {}

  /** Runs `work` once; resolves to `null` after a failure that a client would retry. */
  async attempt<Result>(work: (client: KafkaClient) => Promise<Result>): Promise<Result | null> {
    try {
      this.#client ??= await within(this.#connect(), "a connection", REQUEST_MS);
      return await within(work(this.#client), "a response", REQUEST_MS);
    } catch (error) {
      if (
        ![Retry, KafkaClosed, PollTimeout, TransportError].some((kind) => error instanceof kind)
      ) throw error;
      this.lastError = `${error}`;
      this.close();
      await sleep(BACKOFF_MS);
      return null;
    }
  }

  close(): void {
    this.#client?.close();
    this.#client = null;
  }

  async #connect(): Promise<KafkaClient> {
    const { brokers, scheduler } = this.cluster;
    const { process, kafkaPort } = scheduler.random.pick(brokers);
    const bootstrap = await login(this.cluster, process.address, kafkaPort, this.token);
    const { host, port } = await this.#addressOf(bootstrap).finally(() => bootstrap.close());
    return await login(this.cluster, host, port, this.token);
  }

  async #addressOf(client: KafkaClient): Promise<{ host: string; port: number }> {
    if (this.target === "coordinator") {
      const { errorCode, host, port } = await client.ask("FindCoordinator", { key: GROUP }, 3);
      check(errorCode, "FindCoordinator");
      return { host, port };
    }
    const { brokers, topics: [topic] } = await client.ask("Metadata", {
      topics: [{ name: TOPIC }],
    });
    check(topic!.errorCode, "Metadata");
    const { errorCode, leaderId } = topic!.partitions[this.target]!;
    check(errorCode, "Metadata");
    return brokers.find(({ nodeId }) => nodeId === leaderId)!;
  }
}
