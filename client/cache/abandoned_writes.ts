// Remembers the writes that are still underway although their callers have given up, so that a
// later call on the same key of the same cache does not overtake them (spec/client.md §9).

import type { CacheCall, CacheRequest, SendingStream } from "./cache_call.ts";

/**
 * Among this many outstanding requests, a broker may not have read the latest yet. It is half of
 * the number at which a broker stops reading a stream.
 */
const UNREAD_REQUESTS = 128;

/** Whether a call's request or response has yet to cross the link. */
export function isUnderway(call: CacheCall): boolean {
  return !call.isDone || call.work.stream?.owes(call) === true;
}

function mayBeUnread(call: CacheCall): boolean {
  const { outstanding, isOnStandIn } = call.work.stream!;
  // On a publish connection, an upload may hold the request back.
  return (isOnStandIn || outstanding >= UNREAD_REQUESTS) && isUnderway(call);
}

function isSameCache(one: CacheRequest, other: CacheRequest): boolean {
  return one.scope.route === other.scope.route;
}

/** Calls by key, with the one that was sent last for each cache and stream. */
type ByKey = Map<string, CacheCall[]>;

function add(byKey: ByKey, call: CacheCall): void {
  const { work } = call;
  const calls = byKey.get(work.key) ?? [];
  byKey.set(work.key, calls);
  const at = calls.findIndex((each) =>
    each.work.stream === work.stream && isSameCache(each.work, work)
  );
  // Calls with different timeouts are not abandoned in the order in which they were sent.
  if (at >= 0 && calls[at]!.requestId > call.requestId) return;
  if (at >= 0) calls.splice(at, 1);
  calls.push(call);
}

function keepOnly(byKey: ByKey, isKept: (call: CacheCall) => boolean): void {
  for (const [key, calls] of byKey) {
    const kept = calls.filter(isKept);
    if (kept.length > 0) byKey.set(key, kept);
    else byKey.delete(key);
  }
}

export class AbandonedWrites {
  readonly #writes: ByKey = new Map();
  /** Later calls do not join the stream of a touch: there they would all be late. */
  readonly #unreadTouches: ByKey = new Map();

  /** Notes a write that has failed for its caller and may still take effect. */
  add(call: CacheCall): void {
    if (call.work.kind !== "touch") add(this.#writes, call);
    else if (mayBeUnread(call)) add(this.#unreadTouches, call);
  }

  /** The stream of the latest abandoned write, other than a touch, on the key of `request`. */
  streamOf(request: CacheRequest): SendingStream | undefined {
    const writes = this.#writes.get(request.key);
    return writes?.findLast(({ work }) => isSameCache(work, request))?.work.stream ?? undefined;
  }

  /** Whether an abandoned touch could overwrite the TTL of a value that is sent on `stream` now. */
  wouldPassTouch({ work }: CacheCall, stream: SendingStream): boolean {
    if (this.#unreadTouches.size === 0 || work.value === null) return false;
    const touches = this.#unreadTouches.get(work.key) ?? [];
    return touches.some((touch) => {
      const ahead = touch.work.stream!;
      const isBeside = ahead !== stream && ahead.broker === stream.broker;
      return isBeside && isSameCache(touch.work, work) && mayBeUnread(touch);
    });
  }

  /** Forgets the writes that can no longer be overtaken. */
  sweep(): void {
    keepOnly(this.#writes, isUnderway);
    keepOnly(this.#unreadTouches, mayBeUnread);
  }
}
