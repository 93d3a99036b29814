// Asks several brokers for the shard leaders of a stream or cache. A partitioned broker keeps
// giving stale answers, so the newest generation wins (spec/client.md §12.3).

import type { Broker } from "../connection/broker.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { ShardOwner } from "../types.ts";
import type { Queries } from "./queries.ts";
import type { Route } from "./route.ts";

/** Brokers asked in addition to the entry broker. */
const OTHER_BROKERS = 2;
/** Minimum time between two searches for one route. */
const INTERVAL_MS = 200;

/** Asks several brokers for the shard leaders of one stream or cache. */
export class LeaderSearch {
  /** Brokers with a query in flight; they are not queried again until they respond. */
  readonly #pending = new Set<Broker>();
  #startedMs = -Infinity;

  constructor(
    readonly context: { core: ClientCore; brokers: BrokerSet; queries: Queries },
    readonly route: Route,
    readonly onOwner: (owner: ShardOwner) => void,
  ) {}

  /** Asks brokers for the shard leaders in the background, unless a search has just started. */
  start(): void {
    const { core, brokers } = this.context;
    if (core.closed || monotonicMs() - this.#startedMs < INTERVAL_MS) return;
    this.#startedMs = monotonicMs();
    const others = brokers.others().filter((broker) => !this.#pending.has(broker));
    if (others.length === 0) return;
    const healthy = others.filter(({ suspect }) => !suspect);
    const { entry } = brokers;
    const entryView = entry.connected ? this.#ask(entry) : [];
    for (const broker of (healthy.length > 0 ? healthy : others).slice(0, OTHER_BROKERS)) {
      void Promise.all([this.#ask(broker), entryView]).then(([view, known]) => {
        const isNewer = known.some(({ generation }, at) =>
          generation < (view[at]?.generation ?? 0)
        );
        if (isNewer && brokers.entry === entry) brokers.useAsEntry(broker);
      });
    }
  }

  async #ask(broker: Broker): Promise<readonly ShardOwner[]> {
    if (this.#pending.has(broker)) return [];
    const { core, queries } = this.context;
    const { kind, namespace, name } = this.route;
    this.#pending.add(broker);
    try {
      const ask = () => queries.shardOwners(kind, namespace, name, broker);
      const query = [broker.address.text, core.settings.tenant, kind, namespace, name];
      const owners = await (core.sharing?.owners(JSON.stringify(query), ask) ?? ask());
      if (kind === "cache" && owners.length > 0) this.route.shardCount = owners.length;
      for (const owner of owners) this.onOwner(owner);
      return owners;
    } catch (error) {
      const fields = { broker: broker.address.text, reason: String(error) };
      core.hooks.log("debug", "look-up failed", fields);
      return [];
    } finally {
      this.#pending.delete(broker);
    }
  }
}
