// Sends a request to its shard's leader, following redirects, which do not count as failures. One
// attempt follows at most three and asks no broker twice; if a target is not ready, the request
// returns to the entry broker once (spec/client.md §12.4).

import type { NotLeaderMessage } from "@felix/wire";
import { parseAdvertisedAddress } from "../internal/address.ts";
import type { BrokerAddress } from "../internal/address.ts";
import { ConnectionError, NotLeaderError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { Broker } from "../connection/broker.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { Attempt } from "../connection/retrier.ts";
import type { Route } from "./route.ts";
import type { Routes } from "./routes.ts";

/** Redirects followed in one attempt. */
const MAX_HOPS = 3;

export interface LeaderContext {
  readonly core: ClientCore;
  readonly brokers: BrokerSet;
  readonly routes: Routes;
}

/** A response that names another broker as the shard's leader. */
export class Redirect {
  readonly message: NotLeaderMessage;
  constructor(message: NotLeaderMessage) {
    this.message = message;
  }
}

/** A request for the leader of a shard. */
export interface LeaderRequest<T> {
  /** Operation name in errors and hooks. */
  readonly operation: string;
  /** The target's name, including the shard. */
  readonly resource: string;
  readonly route: Route;
  readonly shard: number;
  /** The address that the shard was reported to have moved to; tried first. */
  readonly hint?: BrokerAddress | null;
  ask(broker: Broker): Promise<T | Redirect>;
}

/** Sends a request to a shard's leader: one attempt, including any redirects. */
export async function askLeader<T>(
  context: LeaderContext,
  request: LeaderRequest<T>,
  attempt: Attempt,
): Promise<T> {
  try {
    return await new Search(context, request).run(attempt);
  } catch (error) {
    context.routes.failed(request.route, error);
    throw error;
  }
}

/** One attempt of a request: follows redirects from the first broker to the shard's leader. */
class Search<T> {
  readonly #context: LeaderContext;
  readonly #request: LeaderRequest<T>;
  readonly #visited = new Set<Broker>();
  #hops = 0;
  #returned = false;

  constructor(context: LeaderContext, request: LeaderRequest<T>) {
    this.#context = context;
    this.#request = request;
  }

  async run(attempt: Attempt): Promise<T> {
    const { brokers, routes } = this.#context;
    const { route, shard, hint } = this.#request;
    let broker: Broker;
    const owner = hint ? brokers.broker(hint) : routes.ownerOf(route, shard);
    if (owner !== null) {
      broker = owner;
      attempt.forgetOwner = () => route.forget(shard, owner.address.text);
    } else broker = await brokers.reach();
    for (;;) {
      this.#visited.add(broker);
      const next = await this.#ask(broker);
      if ("answer" in next) return next.answer;
      broker = next.to;
    }
  }

  async #ask(broker: Broker): Promise<{ answer: T } | { to: Broker }> {
    try {
      const answer = await this.#request.ask(broker);
      return answer instanceof Redirect ? { to: this.#follow(broker, answer.message) } : { answer };
    } catch (error) {
      // If a redirect target cannot serve yet, go back to the entry broker, but only once.
      if (this.#hops === 0 || this.#returned || !isNotReady(error)) throw error;
      this.#returned = true;
      this.#request.route.forget(this.#request.shard, broker.address.text);
      return { to: await this.#context.brokers.reach() };
    }
  }

  #follow(from: Broker, message: NotLeaderMessage): Broker {
    const { core, brokers, routes } = this.#context;
    const { route, shard, operation, resource } = this.#request;
    const advertised = {
      nodeId: message.node_id,
      addr: message.addr ?? null,
      generation: message.generation,
    };
    // Forget this broker as the shard's leader even if its redirect has an older generation: the
    // stream may have been recreated.
    route.forget(shard, from.address.text);
    const known = route.owner(shard);
    const address = known !== undefined && known.generation > message.generation
      ? known.address
      : parseAdvertisedAddress(message.addr) ?? brokers.addressOfNode(message.node_id);
    const next = address === null ? null : brokers.broker(address);
    if (next?.isOutOfReach) throw next.outOfReachError();
    if (next === null || this.#visited.has(next) || this.#hops >= MAX_HOPS) {
      route.forget(shard);
      throw new NotLeaderError({
        message: next === null
          ? `the leader ${message.node_id} has no address`
          : "redirects did not reach the shard's leader",
        operation,
        resource,
        broker: from.address.text,
        ...advertised,
      });
    }
    this.#hops++;
    routes.learn(route, shard, advertised);
    core.counters.redirects++;
    core.hooks.call("onRedirect", {
      operation,
      resource,
      from: from.address.text,
      to: next.address.text,
      generation: message.generation,
    });
    return next;
  }
}

function isNotReady(error: unknown): boolean {
  return error instanceof ConnectionError ||
    (error instanceof FelixError && error.code === "shard_unavailable");
}
