// Publishes with the published Python client, alongside a test's main load. After several failures
// the client is recreated with a fresh token, as an application would do.

import { base64, PublishedClientError, PythonDriver } from "../../interop/python_driver.ts";
import { within } from "../../support/poll.ts";
import type { Classifier, Publish } from "./load.ts";
import type { ReplicatedCluster } from "./replicated_cluster.ts";

const FAILURES = 3;
const CALL_MS = 60_000;

export class PublishedClient implements AsyncDisposable {
  readonly #driver: PythonDriver;
  readonly #cluster: ReplicatedCluster;
  readonly #stream: string;
  #connections = 0;
  #failures = FAILURES;

  /** `python` is an interpreter that has the published client installed. */
  constructor(python: string, cluster: ReplicatedCluster, stream: string) {
    this.#driver = new PythonDriver(python);
    this.#cluster = cluster;
    this.#stream = stream;
  }

  /** Publishes one record; the client does not report the shard. */
  readonly publish: Publish = async ([value], key) => {
    try {
      const client = await this.#connected();
      const { tenant, namespace } = this.#cluster.access;
      const scope = [tenant, namespace, this.#stream];
      const record = { client, scope, payload: base64(value!), key: base64(key) };
      await within(this.#driver.call("publish", record), "a publish", CALL_MS);
      this.#failures = 0;
      return null;
    } catch (error) {
      this.#failures++;
      throw error;
    }
  };

  /** Classifies a failed publish as `fail` (nothing written) or `unknown`, by its retry hint. */
  readonly classify: Classifier = (error) => {
    const retry = error instanceof PublishedClientError ? error.retry : null;
    return ["retry", "retry_after", "redirect"].includes(retry ?? "") ? "fail" : "unknown";
  };

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#driver[Symbol.asyncDispose]();
  }

  /** Returns the name of a connected Python client, reconnecting after repeated failures. */
  async #connected(): Promise<string> {
    if (this.#failures < FAILURES) return `c${this.#connections}`;
    const { addresses, tenant, caFile } = this.#cluster.access;
    const address = addresses[this.#connections % addresses.length];
    const client = `c${++this.#connections}`;
    const token = await this.#cluster.clientToken();
    await this.#driver.call("connect", { client, address, tenant, token, ca_file: caFile });
    return client;
  }
}
