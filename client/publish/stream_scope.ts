// One stream as publishes see it: its encoded name, its route, and its lanes. Publishes that must
// wait for the route wait here, in order.

import { ByteWriter, encodeScope } from "@felix/wire";
import { Deque } from "../internal/deque.ts";
import type { Route } from "../routing/route.ts";

/** One stream as publishes see it; `Call` and `Lane` are what it holds for them. */
export class StreamScope<Call, Lane> {
  readonly tenant: string;
  readonly namespace: string;
  readonly stream: string;
  /** `namespace/stream`. */
  readonly resource: string;
  /** Encoded names. */
  readonly bytes: Uint8Array;
  readonly route: Route;
  /** Calls that wait for the route. */
  readonly starting: Deque<Call> = new Deque();
  /** A broker that reads headers could not keep them: none are added unasked any more. */
  refusedHeaders = false;
  readonly #lanes = new Map<number, Lane>();

  /** Nothing published yet. */
  constructor(tenant: string, route: Route) {
    this.tenant = tenant;
    this.namespace = route.namespace;
    this.stream = route.name;
    this.resource = route.resource;
    const out = new ByteWriter(64);
    encodeScope(out, tenant, route.namespace, route.name);
    this.bytes = out.take();
    this.route = route;
  }

  /** The lane of a shard (`null`: unknown) and turn (0 unless publishes go round robin). */
  lane(shard: number | null, turn: number, make: () => Lane): Lane {
    const key = ((shard ?? -1) + 1) * 256 + turn;
    let lane = this.#lanes.get(key);
    if (lane === undefined) this.#lanes.set(key, lane = make());
    return lane;
  }

  /** All lanes. */
  get lanes(): IterableIterator<Lane> {
    return this.#lanes.values();
  }
}
