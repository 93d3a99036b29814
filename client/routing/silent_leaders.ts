// Leaves a dead leader before its connections time out (spec/client.md §12.3). Rule: silence alone
// fails no call. A broker is left only if it ignores a probe, and other brokers have named a new
// leader for every shard that this client knew it to lead.

import type { Broker } from "../connection/broker.ts";
import type { Queries } from "./queries.ts";
import type { Route } from "./route.ts";
import type { RouteTable } from "./route_table.ts";

/** A broker is probed once a request has waited this long in silence. */
const SILENCE_MS = 750;
/** How long the probe may take, and its round trips beyond that: a new stream and the query. */
const PROBE = { waitMs: 500, roundTrips: 4 };
/** At most this many streams and caches are looked up at a time for one silent broker. */
const MAX_SEARCHES = 32;

interface Silence {
  readonly probedMs: number;
  /** What the broker led when it was probed. */
  readonly led: readonly { readonly route: Route; readonly shards: readonly number[] }[];
}

/** Watches the brokers that owe a response and send nothing. */
export class SilentLeaders {
  readonly #routes: RouteTable;
  readonly #queries: Queries;
  readonly #search: (route: Route) => void;
  readonly #silences = new Map<Broker, Silence>();

  /** `search` asks other brokers for the leaders of a stream or cache. */
  constructor(routes: RouteTable, queries: Queries, search: (route: Route) => void) {
    this.#routes = routes;
    this.#queries = queries;
    this.#search = search;
  }

  /** Takes the next step for `broker`; call it periodically. */
  check(broker: Broker, nowMs: number): void {
    const silence = this.#silences.get(broker);
    // Anything that has arrived since the probe ends the silence, however late this check runs.
    const probingMs = nowMs - (silence?.probedMs ?? nowMs);
    if (!broker.isSilent(nowMs, Math.max(SILENCE_MS, probingMs))) {
      this.#silences.delete(broker);
      return;
    }
    if (silence === undefined) return this.#probe(broker, nowMs);
    const { text } = broker.address;
    const remaining = silence.led.filter(({ route, shards }) =>
      shards.some((shard) => (route.owner(shard)?.address.text ?? text) === text)
    );
    for (const { route } of remaining.slice(0, MAX_SEARCHES)) this.#search(route);
    const isReplaced = silence.led.length > 0 && remaining.length === 0;
    if (isReplaced && probingMs >= PROBE.waitMs + PROBE.roundTrips * broker.roundTripMs) {
      broker.abandon("the broker is silent, and its shards have new leaders");
    }
  }

  /** Sends a query that a broker answers at once, even while it waits for a disk or a quorum. */
  #probe(broker: Broker, nowMs: number): void {
    const led = this.#routes.values()
      .map((route) => ({ route, shards: route.shardsLedBy(broker.address.text) }))
      .filter(({ shards }) => shards.length > 0);
    this.#silences.set(broker, { probedMs: nowMs, led });
    if (led[0] === undefined) return;
    const { kind, namespace, name } = led[0].route;
    this.#queries.shardOwners(kind, namespace, name, broker).catch(() => undefined);
  }
}
