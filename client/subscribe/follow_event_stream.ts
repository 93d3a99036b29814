// Follows one shard's event streams for a subscription or a watch: reads one to its end, notes a
// move, and opens the next. It backs off while reopened streams keep ending without an event. The
// position to resume from is the follower's (spec/client.md §7, §9).

import { CallGuard } from "../call/call_guard.ts";
import { backoffDelayMs, type ResolvedPolicy } from "../call/retry_policy.ts";
import type { Link } from "../connection/connection.ts";
import type { EventStream } from "../connection/event_router.ts";
import { type BrokerAddress, parseAdvertisedAddress } from "../internal/address.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { Route } from "../routing/route.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { StreamEnd } from "./read_event_stream.ts";

/** A stream that has lasted this long was healthy, even if it had no event. */
const HEALTHY_MS = 10_000;

/** How an event stream is opened. */
export interface Opening {
  /** The address that the shard was reported to have moved to. */
  readonly hint: BrokerAddress | null;
  readonly guard: CallGuard;
  /** Retry policy; defaults to the client's. */
  readonly policy?: ResolvedPolicy;
}

export interface Follower<Open> {
  readonly ended: boolean;
  /** Set by the follower when it receives a new event. */
  hasProgressed: boolean;
  /** The guard of the reopening in progress, which the follower cancels when it is closed. */
  resuming: CallGuard | null;
  read(open: Open): Promise<StreamEnd>;
  /** Takes note of a stream's end, and returns whether to open another. */
  resumesAfter(end: StreamEnd): boolean;
  reopen(opening: Opening): Promise<Open>;
  /** No stream could be opened; `cause` is what interrupted the last one, if known. */
  lost(error: unknown, cause: unknown): void;
}

/** Reads `open` and its successors until the follower has ended. */
export async function followEventStream<Open extends { source: EventStream; link: Link }>(
  { core, routes }: LeaderContext,
  target: { operation: string; route: Route; shard: number; resumeDeadlineMs: number },
  open: Open,
  follower: Follower<Open>,
): Promise<void> {
  const { operation, route, shard, resumeDeadlineMs } = target;
  const resource = `${route.resource}/${shard}`;
  const policy = { ...core.settings.policy, attempts: Infinity, deadlineMs: Infinity };
  for (let rests = 0; !follower.ended; rests++) {
    const openedMs = monotonicMs();
    const end = await follower.read(open);
    open.link.subscriptionEnded();
    if (follower.ended) return;
    const cause = end.kind === "lost" ? end.cause : undefined;
    let hint: BrokerAddress | null = null;
    if (end.kind === "moved") {
      const { node_id: nodeId, addr, generation } = end.message;
      route.forget(shard);
      if (nodeId !== undefined) routes.learn(route, shard, { nodeId, addr, generation });
      core.hooks.call("onShardMoved", { resource, shard, addr: addr ?? null, generation });
      hint = parseAdvertisedAddress(addr);
    } else if (end.kind === "lost") {
      const fields = { operation, resource, broker: open.link.broker, reason: String(cause) };
      core.hooks.log("debug", "event stream lost", fields);
    }
    if (!follower.resumesAfter(end) || follower.ended) return;
    if (follower.hasProgressed || monotonicMs() - openedMs > HEALTHY_MS) rests = 0;
    follower.hasProgressed = false;
    const guard = follower.resuming = new CallGuard(operation, {}, resumeDeadlineMs);
    try {
      if (rests > 0) await guard.delay(backoffDelayMs(policy, rests - 1, core.random()));
      open = await follower.reopen({ hint, guard, policy });
      core.counters.subscribe.resumes++;
    } catch (error) {
      return follower.ended ? undefined : follower.lost(error, cause);
    } finally {
      follower.resuming = null;
      guard.dispose();
    }
  }
  open.source.stream.cancel();
  open.link.subscriptionEnded();
}
