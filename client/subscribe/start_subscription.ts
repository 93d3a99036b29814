// Opens a subscription at a start position, or at another one when that cannot be read and the
// application allows it (`onCursorError`, spec/client.md §7.3).

import type { BrokerAddress } from "../internal/address.ts";
import type { CallGuard } from "../call/call_guard.ts";
import { CursorError } from "../errors/classes.ts";
import type { ResolvedPolicy } from "../call/retry_policy.ts";
import type { Route } from "../routing/route.ts";
import type { StartPosition } from "../types.ts";
import type { EventOrigin } from "./event.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import { openSubscription } from "./open_subscription.ts";
import type { OpenSubscription } from "./open_subscription.ts";
import { subscribeMessage } from "./subscribe_message.ts";
import type { ShardOptions } from "./subscribe_options.ts";

export interface StartRequest {
  readonly origin: EventOrigin;
  readonly route: Route;
  readonly options: ShardOptions;
  readonly start: StartPosition;
  /** Id of the log that the offset in `start` belongs to; empty if unknown. */
  readonly logId: string;
  /** The address that the shard was reported to have moved to; tried first. */
  readonly hint: BrokerAddress | null;
  readonly guard: CallGuard;
  /** Retry policy; defaults to the client's. */
  readonly policy?: ResolvedPolicy;
  /** Called when `onCursorError` changes the start position. */
  readonly moved: (error: CursorError) => void;
}

/** Opens a subscription. @throws {FelixError} as `openSubscription` does */
export async function startSubscription(
  context: LeaderContext,
  request: StartRequest,
): Promise<OpenSubscription> {
  const { guard, options, origin } = request;
  const open = (start: StartPosition): Promise<OpenSubscription> =>
    openSubscription(context, {
      message: { ...subscribeMessage(context, origin, start, options), log_id: request.logId },
      route: request.route,
      shard: options.shard,
      hint: request.hint,
      guard,
      ...(request.policy === undefined ? {} : { policy: request.policy }),
    });
  // Connect first, because the request's form depends on the entry broker's features. Ignore a
  // failure here: `open` reports it.
  await guard.wait(context.brokers.reach().then(() => undefined, () => undefined));
  try {
    return await open(request.start);
  } catch (error) {
    const { onCursorError } = options;
    if (!(error instanceof CursorError) || onCursorError === "throw") throw error;
    context.core.hooks.log("warn", "start moved", {
      stream: origin.stream,
      shard: options.shard,
      offset: error.requested,
      reason: error.code,
    });
    request.moved(error);
    return await open(onCursorError === "nearest" ? error.available : onCursorError);
  }
}
