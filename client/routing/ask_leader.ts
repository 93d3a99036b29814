// Sends a request to its shard's leader, following redirects, which do not count as failures. One
// attempt follows at most three and asks no broker twice; if a target is not ready, the request
// returns to the entry broker once (spec/client.md §12.4).

import type { NotLeaderMessage } from "@felix/wire";
import type { Call, CallWork } from "../call/call.ts";
import type { BrokerAddress } from "../internal/address.ts";
import { ConnectionError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { Broker } from "../connection/broker.ts";
import type { ClientCore } from "../connection/client_core.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import { asFelixError, type Attempt } from "../connection/retrier.ts";
import { nextAttempt, nextHop, type Target } from "./next_attempt.ts";
import type { Route } from "./route.ts";
import type { Routes } from "./routes.ts";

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
  call?: Call,
): Promise<T> {
  const { brokers, routes } = context;
  const { route, shard, hint } = request;
  const owner = hint ? brokers.broker(hint) : routes.ownerOf(route, shard);
  attempt.target = { routes, route, ledShard: owner && shard, leader: owner?.address.text };
  const visited: Broker[] = [];
  let hasReturned = false;
  for (let broker = owner ?? await brokers.reach();;) {
    visited.push(broker);
    try {
      const answer = await request.ask(broker);
      if (!(answer instanceof Redirect)) return answer;
      broker = nextHop(context, request, visited, answer.message);
    } catch (error) {
      // If a redirect target cannot serve yet, go back to the entry broker, but only once.
      const mayReturn = visited.length > 1 && !hasReturned && call?.maySend !== false;
      if (!mayReturn || !isNotReady(error)) throw error;
      hasReturned = true;
      route.forget(shard, broker.address.text);
      broker = await brokers.reach();
    }
  }
}

/**
 * Makes attempts at a shard's leader until `call` settles, which must remove it from `core.calls`.
 * `first` is the result of an attempt that the sender has already made. With `hasWaited`, it has
 * waited for earlier calls since, which have already backed off and looked for the leader.
 */
export function sendToLeader<T>(
  context: LeaderContext,
  call: Call<CallWork, T>,
  request: LeaderRequest<T>,
  first?: { readonly broker: Broker; readonly result: unknown; readonly hasWaited?: boolean },
): void {
  if (call.isDone) return;
  const { core, routes } = context;
  const { route, shard } = request;
  const failed = (target: Target | null, thrown: unknown, hasWaited = false): void => {
    if (call.isDone) return;
    const next = nextAttempt(core, call, target, asFelixError(thrown, call.operation));
    if ("reject" in next) call.fail(next.reject);
    else call.later(hasWaited ? 0 : next.afterMs, () => send(request, ++call.attempts));
  };
  const send = (to: LeaderRequest<T>, attempts: number): void => {
    // After a blocked event loop, a retry may run before the sweep that would have ended it.
    call.expire(core.clock.now());
    if (call.isDone) return;
    const attempt: Attempt = { attempts, target: null };
    askLeader(context, to, attempt, call)
      .then((answer) => call.succeed(answer), (thrown) => failed(attempt.target, thrown));
  };
  core.calls.add(call);
  if (first === undefined) return send(request, ++call.attempts);
  const { broker, result } = first;
  if (first.hasWaited && result instanceof ConnectionError) return failed(null, result, true);
  const ledShard = routes.ownerOf(route, shard) === broker ? shard : null;
  const target = { routes, route, ledShard, leader: broker.address.text };
  if (!(result instanceof Redirect)) return failed(target, result);
  try {
    const { address: hint } = nextHop(context, request, [broker], result.message);
    send({ ...request, hint }, call.attempts);
  } catch (error) {
    failed(target, error);
  }
}

function isNotReady(error: unknown): boolean {
  return error instanceof ConnectionError ||
    (error instanceof FelixError && error.code === "shard_unavailable");
}
