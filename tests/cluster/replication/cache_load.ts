// A cache client that records every failed call, wrong result and missed watch event.

import { FelixError } from "@felix/client/errors";
import { poll } from "../../support/poll.ts";
import type { Connector } from "./load.ts";

/** Runs puts, gets and counter increments sequentially on one cache. */
export class CacheLoad {
  readonly failed: string[] = [];
  calls = 0;
  isOver = false;
  readonly done: Promise<void>;

  constructor(readonly cluster: Connector, readonly cache: string) {
    this.done = this.#run();
  }

  async flows(more = 50): Promise<void> {
    const wanted = this.calls + more;
    await poll(() => this.calls > wanted, { what: `${more} more calls to ${this.cache}` });
  }

  async #run(): Promise<void> {
    await using client = await this.cluster.connect();
    const cache = client.cache(this.cache);
    const changes: string[] = [];
    await using watch = await cache.watch({ key: "now" });
    const watching = (async () => {
      for await (const item of watch) {
        if (item.type === "change") changes.push(new TextDecoder().decode(item.value!));
      }
    })().catch((error) => this.failed.push(`the watch ended: ${error}`));
    let count = 0;
    for (; !this.isOver; count++) {
      try {
        await cache.put("now", `${count}`);
        this.calls++;
        const found = await cache.getText("now");
        if (found !== `${count}`) this.failed.push(`read ${found}, not ${count}`);
        const sum = await client.counters(this.cache).add("calls", 1);
        if (sum !== BigInt(count + 1)) this.failed.push(`the sum is ${sum}, not ${count + 1}`);
      } catch (error) {
        if (!(error instanceof FelixError)) throw error;
        this.failed.push(`${error.code}: ${error.message}`);
      }
    }
    await poll(() => changes.at(-1) === `${count - 1}`, { what: "the last change" });
    await watch.close();
    await watching;
    const missed = changes.filter((text, at) => text !== `${at}`);
    if (missed.length > 0) this.failed.push(`changes are missing before ${missed[0]}`);
  }
}
