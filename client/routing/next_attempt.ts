// The one step after an attempt that was redirected or failed. Only this file forgets a shard's
// leader for that reason, counts hops and retries, and calls their hooks (spec/client.md §12.4,
// §12.5).

import type { NotLeaderMessage } from "@felix/wire";
import { decideRetry, type ResolvedPolicy, type RetryState } from "../call/retry_policy.ts";
import type { Broker } from "../connection/broker.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { ConnectionError, NotLeaderError, ShardUnavailableError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import { parseAdvertisedAddress } from "../internal/address.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { Route } from "./route.ts";
import type { Routes } from "./routes.ts";

/** Redirects followed in one attempt. */
const MAX_HOPS = 3;

/** Where an attempt was sent. */
export interface Target {
  readonly routes: Routes;
  readonly route: Route;
  /** The shard, if the attempt went to its cached leader; `null`: to the entry broker. */
  readonly ledShard: number | null;
  /** That leader's address; defaults to the broker that the error names. */
  readonly leader?: string | undefined;
  /** Whether brokers forward such a request, so that no redirect will name the leader. */
  readonly isForwarded?: boolean;
}

/** Fail the call, or try again: after a delay, or for `null` at once through the entry broker. */
export type Next = { readonly reject: FelixError } | { readonly afterMs: number | null };

/** Decides what follows a failed attempt; `target` is `null` for a request about no shard. */
export function nextAttempt(
  core: ClientCore,
  call: RetryState,
  target: Target | null,
  error: FelixError,
  policy: ResolvedPolicy = core.settings.policy,
): Next {
  const { operation, resource, attempts } = call;
  const nowMs = monotonicMs();
  const elapsedMs = nowMs - call.startedMs;
  call.lastError = error;
  if (error.code === "not_found") call.notFoundSinceMs ||= nowMs;
  const idempotent = call.effect !== "once";
  const decision = core.closed || (!idempotent && call.inDoubt > 0) ? null : decideRetry(
    {
      error,
      idempotent,
      retrySafe: call.retrySafe,
      viaOwner: target !== null && target.ledShard !== null,
      attempts,
      elapsedMs,
      remainingMs: call.deadlineMs - nowMs,
      notFoundMs: call.notFoundSinceMs === 0 ? 0 : nowMs - call.notFoundSinceMs,
    },
    policy,
    core.random(),
  );
  const isRetried = decision !== null && decision.kind !== "reject";
  if (target !== null) reroute(target, error, isRetried);
  if (!isRetried) {
    if (!(error instanceof ConnectionError) || attempts < 2) return { reject: error };
    // Create a new error, because all calls that waited for the same connection share the original.
    const total = `gave up after ${attempts} attempts in ${Math.round(elapsedMs)} ms`;
    const init = { ...error, message: `${error.message} (${total})`, attempts, cause: error.cause };
    return { reject: new ConnectionError(error.phase, init) };
  }
  const afterMs = decision.kind === "again" ? decision.delayMs : null;
  const delayMs = afterMs ?? 0;
  const { code, retry } = error;
  core.counters.retry(code);
  const about = { operation, ...resource !== undefined && { resource } };
  core.hooks.call("onRetry", { ...about, attempt: attempts, delayMs, error });
  const fields = { operation, attempt: attempts, delay_ms: Math.round(delayMs), code, retry };
  core.hooks.log("debug", "retrying", fields);
  return { afterMs };
}

/** Forgets a cached leader that did not serve a call, so that the next attempt or call skips it. */
export function reroute(target: Target, error: FelixError, isRetried: boolean): void {
  const { routes, route, ledShard, leader = error.broker } = target;
  routes.failed(route, error);
  if (!(isRetried || error.retryable) || error.detail?.reason === "tenant_quota") return;
  if (ledShard !== null) route.forget(ledShard, leader);
  else if (isRetried && target.isForwarded && error instanceof ShardUnavailableError) {
    route.askAgain();
  }
}

/**
 * The broker to which a redirect leads. `visited` holds the brokers that have redirected this
 * attempt, of which the last sent `message`.
 * @throws {NotLeaderError} the redirects are too many, go in a circle, or name no address
 * @throws {ConnectionError} the leader is out of reach
 */
export function nextHop(
  { core, brokers, routes }: { core: ClientCore; brokers: BrokerSet; routes: Routes },
  request: { operation: string; resource: string; route: Route; shard: number },
  visited: readonly Broker[],
  { node_id: nodeId, addr, generation }: Omit<NotLeaderMessage, "type">,
): Broker {
  const { route, shard, operation, resource } = request;
  const advertised = { nodeId, addr: addr ?? null, generation };
  const from = visited.at(-1)!.address.text;
  // Forget this broker as the shard's leader even if its redirect has an older generation: the
  // stream may have been recreated.
  route.forget(shard, from);
  const known = route.owner(shard);
  const address = known !== undefined && known.generation > generation
    ? known.address
    : parseAdvertisedAddress(addr) ?? brokers.addressOfNode(nodeId);
  const next = address === null ? null : brokers.broker(address);
  if (next?.isOutOfReach) throw next.outOfReachError();
  if (next === null || visited.includes(next) || visited.length > MAX_HOPS) {
    route.forget(shard);
    const message = next === null
      ? `the leader ${nodeId} has no address`
      : "redirects did not reach the shard's leader";
    const about = { operation, resource, broker: from, detail: { node_id: nodeId } };
    throw new NotLeaderError({ message, ...about, ...advertised });
  }
  routes.learn(route, shard, advertised);
  core.counters.redirects++;
  core.hooks.call("onRedirect", { operation, resource, from, to: next.address.text, generation });
  return next;
}
