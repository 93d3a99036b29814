// Per-stream publish state: encoded names, route and per-shard publish queues. Publishes wait here,
// in order, until the route is known.

import { ByteWriter, encodeScope } from "@felix/wire";
import { Deque } from "../internal/deque.ts";
import type { Route } from "../routing/route.ts";

/** Per-stream publish state, generic over the call and queue types. */
export class StreamScope<Call, Queue> {
  readonly tenant: string;
  readonly namespace: string;
  readonly stream: string;
  /** The stream's qualified name, as `namespace/stream`. */
  readonly resource: string;
  /** The tenant, namespace and stream names, encoded for binary frames. */
  readonly bytes: Uint8Array;
  readonly route: Route;
  /** Publishes that wait for the lookup of the stream's shard count and leaders. */
  readonly starting: Deque<Call> = new Deque();
  /** Set once a broker could not store this stream's headers; stops the trace context header. */
  refusedHeaders = false;
  /** The shard count by which the calls in the queues were routed. */
  routedBy: number | null = null;
  /** How many publishes have begun, and how many of those have settled. */
  begun = 0;
  settled = 0;
  readonly #queues = new Map<number | null, Queue>();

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

  /** Returns the publish queue for `shard`, which is `null` if the shard is unknown. */
  queue(shard: number | null, make: () => Queue): Queue {
    let queue = this.#queues.get(shard);
    if (queue === undefined) this.#queues.set(shard, queue = make());
    return queue;
  }

  get queues(): MapIterator<Queue> {
    return this.#queues.values();
  }
}
