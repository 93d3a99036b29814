// One sequence's dealings with one server. Rule: a step draws only from `random`, which both
// servers' sessions seed alike, and reports to `seen` only what must be equal on both.

import { API_VERSIONS } from "@felix/kafka";
import type { ApiName, DecodedResponse, PartialRequest } from "@felix/kafka";
import { Random } from "../../simulation/random.ts";
import { poll, within } from "../../support/poll.ts";
import { KafkaClient, KafkaClosed } from "../client.ts";
import type { Server } from "./servers.ts";

/** Sends some requests. A step that finds the connection closed ends there. */
export type Step = (session: Session) => Promise<unknown>;

/** A member of the sequence's group. It has its own connection, because JoinGroup blocks one. */
export interface Member {
  readonly client: KafkaClient;
  readonly groupInstanceId: string | null;
  memberId: string;
  generationId: number;
}

export const PARTITIONS = 2;
const STEP_MS = 30_000;

/** Response fields that name a server or explain an error in words. */
const LOCAL = /^(errorMessage|throttleTimeMs|host|port|clusterId|recordErrors|sessionLifetimeMs)$/;
/** Fields whose values a server makes up: only whether one is given is compared. */
const MADE_UP = /^(topicId|memberId|leader|producerId|logAppendTimeMs)$/;
/** Fields that tell the elements of a list apart, since their order is free. */
const KEYS = ["name", "topic", "groupId", "key", "resourceName", "partitionIndex", "index"];

export class Session implements AsyncDisposable {
  random: Random = new Random(0);
  /** What the current step has observed, by `REQUEST.field`. */
  seen: Map<string, string> = new Map();
  /** The requests and the unusual values that the current step has chosen. */
  choices: string[] = [];
  topicId: Uint8Array = new Uint8Array(16);
  /** The offset after each partition's last acknowledged record. */
  ends: number[] = [];
  /** Whether the topic's records expire after a second. */
  isExpiring = false;
  producer = { producerId: -1, producerEpoch: 0, sequences: [0, 0] };
  members: Member[] = [];
  readonly #clients: KafkaClient[] = [];
  #client: KafkaClient | null = null;

  /** `name` is that of the sequence's topic and of its group. */
  constructor(readonly server: Server, readonly name: string, readonly startMs: number) {}

  async run(step: Step, seed: number): Promise<void> {
    [this.random, this.seen, this.choices] = [new Random(seed), new Map(), []];
    try {
      await within(step(this), "the step", STEP_MS);
    } catch (error) {
      // Any other failure names its server, so that it counts even if it happens on both.
      const failure = `failed at ${this.server.address}: ${error}`;
      this.seen.set("end", error instanceof KafkaClosed ? "closed" : failure);
    }
  }

  /** Opens a connection, which is closed with the session. */
  async connect(address: string = this.server.address): Promise<KafkaClient> {
    this.#clients.push(await KafkaClient.connect(address));
    return this.#clients.at(-1)!;
  }

  /** The usual connection, reopened if the server has closed it. */
  async client(): Promise<KafkaClient> {
    return this.#client?.isClosed === false ? this.#client : this.#client = await this.connect();
  }

  /** Any version that we advertise, from `min` on. */
  version(api: ApiName, min = 0): number {
    const { minVersion, maxVersion } = API_VERSIONS.find(({ name }) => name === api)!;
    const first = Math.max(min, minVersion);
    const version = first + this.random.below(maxVersion - first + 1);
    this.choices.push(`${api} v${version}`);
    return version;
  }

  /** `usual`, in half of the calls overridden by one of the `unusual` variants. */
  vary<Values extends object>(usual: Values, unusual: Record<string, Partial<Values>>): Values {
    if (this.random.chance(0.5)) return usual;
    const [name, values] = this.random.pick(Object.entries(unusual));
    this.choices.push(name);
    return { ...usual, ...values };
  }

  /** Sends a request without observing the response. */
  async send<Api extends ApiName>(
    api: Api,
    body: PartialRequest<Api>,
    version: number = this.version(api),
  ): Promise<DecodedResponse<Api>> {
    return await (await this.client()).ask(api, body, version);
  }

  /** Sends a request and observes the whole response. */
  async ask<Api extends ApiName>(
    api: Api,
    body: PartialRequest<Api>,
    version: number = this.version(api),
  ): Promise<DecodedResponse<Api>> {
    const response = await this.send(api, body, version);
    this.see(api, response);
    return response;
  }

  /** Observes a value, field by field. Of a structure with an error, only the code counts. */
  see(path: string, value: unknown): void {
    if (value instanceof Uint8Array) value = value.toHex();
    if (typeof value !== "object" || value === null) {
      const text = JSON.stringify(value ?? null).replaceAll(this.name, "NAME");
      return void this.seen.set(path, text);
    }
    if (Array.isArray(value)) {
      const keyOf = (item: Record<string, unknown>) => KEYS.map((key) => item?.[key]).join();
      const items = value.toSorted((a, b) => keyOf(a) < keyOf(b) ? -1 : +(keyOf(a) > keyOf(b)));
      this.see(`${path}.length`, items.length);
      return items.forEach((item, at) => this.see(`${path}.${at}`, item));
    }
    const { errorCode } = value as { errorCode?: number };
    if (errorCode !== undefined) this.see(`${path}.errorCode`, errorCode);
    for (const [field, each] of errorCode ? [] : Object.entries(value)) {
      const isGiven = each instanceof Uint8Array ? each.some(Boolean) : each !== "" && each !== -1;
      if (!LOCAL.test(field)) this.see(`${path}.${field}`, MADE_UP.test(field) ? isGiven : each);
    }
  }

  /** Waits for something that a server does in the background. */
  async until(what: string, isDone: (client: KafkaClient) => Promise<boolean>): Promise<void> {
    await poll(async () => isDone(await this.client()), { what, deadlineMs: STEP_MS - 1000 });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client[Symbol.asyncDispose]()));
  }
}
