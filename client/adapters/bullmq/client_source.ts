// The client of a backend. Rule: a client that the backend has connected is closed with its last
// queue, so that the process can end, and a failed connect is tried again by the next call.

import type { FelixClient } from "../../client_types.ts";
import { ClosedError } from "../../errors/classes.ts";
import type { Holder } from "../../call/accepted_calls.ts";

type Given = Pick<FelixClient, "queue">;
type Own = Pick<FelixClient, "queue" | "close">;

export class ClientSource {
  /** What the client waits for when it closes; set once one of its queues is open. */
  holders: Set<Holder> | undefined;
  readonly #source: Promise<Given> | (() => Promise<Own>);
  readonly #isUsed: () => boolean;
  #own: Promise<Own> | undefined;

  constructor(source: Given | PromiseLike<Given> | (() => Promise<Own>), isUsed: () => boolean) {
    this.#source = typeof source === "function" ? source : Promise.resolve(source);
    this.#isUsed = isUsed;
  }

  async get(): Promise<Given> {
    if (typeof this.#source !== "function") return await this.#source;
    if (!this.#isUsed()) {
      throw new ClosedError({ message: "the queue is closed", operation: "bullmq" });
    }
    const own = this.#own ??= this.#source();
    try {
      return await own;
    } catch (error) {
      if (this.#own === own) this.#own = undefined;
      throw error;
    }
  }

  async closeIfUnused(): Promise<void> {
    if (this.#isUsed()) return;
    const own = this.#own;
    this.#own = undefined;
    await own?.then((client) => client.close(), () => {});
  }
}
