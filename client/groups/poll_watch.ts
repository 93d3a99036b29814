// Watches the polls in flight. A poll that is overdue marks its connection as suspect, seconds
// before QUIC would time out. One short poll is enough to watch a connection, so the polls of
// further idle workers wait much longer, and become overdue together with it.

import type { Channel } from "../connection/channel.ts";

/** Minimum and maximum time beyond a poll's wait after which the poll is overdue. */
const OVERDUE_MS = { least: 1000, most: 8000 };
/** The number of short polls on a connection from which further polls are extended. */
const SHORT_POLLS = 4;
/** The wait of an extended poll. */
export const EXTENDED_WAIT_MS = 25_000;

/** A poll in flight. */
export interface WatchedPoll {
  readonly channel: Channel;
  /** When the broker's wait for records ends. */
  waitedMs: number;
  /** Whether its wait is short enough to reveal a dead connection for the extended polls. */
  readonly isShort: boolean;
  /** Only of an extended poll: whether a new poll would still go the same way. */
  isCurrent?: (() => boolean) | undefined;
  overdue: (() => void) | undefined;
  /** Called periodically while a large frame arrives, which may be or delay the poll's response. */
  moving?: ((nowMs: number) => void) | undefined;
}

interface ConnectionPolls {
  /** Each with the time beyond its wait after which it is overdue. */
  readonly polls: Map<WatchedPoll, number>;
  short: number;
  /** When the extended polls were last checked. */
  checkedMs: number;
}

export class PollWatch {
  /** `sweep` checks them periodically, because a timer would add a tenth to a poll's cost. */
  readonly #byConnection = new Map<Channel["carrier"], ConnectionPolls>();
  /**
   * Time beyond its wait until a poll is overdue. It grows on late responses and shrinks on timely
   * ones, so that a slow broker is not mistaken for a dead one.
   */
  #toleranceMs = OVERDUE_MS.least;
  /** The overdue polls, whose download may resume. */
  readonly #overdue = new Set<WatchedPoll>();

  /** Whether enough short polls watch the connection of `channel` for another to be extended. */
  mayExtend({ carrier }: Channel): boolean {
    return (this.#byConnection.get(carrier)?.short ?? 0) >= SHORT_POLLS;
  }

  /** Watches `poll` until `answer` has settled. */
  async during<Answer>(poll: WatchedPoll, answer: Promise<Answer>): Promise<Answer> {
    const { carrier } = poll.channel;
    let own = this.#byConnection.get(carrier);
    if (own === undefined) {
      this.#byConnection.set(carrier, own = { polls: new Map(), short: 0, checkedMs: 0 });
    }
    own.polls.set(poll, this.#toleranceMs);
    if (poll.isShort) own.short++;
    try {
      const found = await answer;
      const toleranceMs = this.#toleranceMs * (own.polls.has(poll) ? 0.9 : 2);
      this.#toleranceMs = Math.min(OVERDUE_MS.most, Math.max(OVERDUE_MS.least, toleranceMs));
      return found;
    } finally {
      remove(own, poll);
      if (this.#overdue.size > 0) this.#overdue.delete(poll);
      // In V8, a busy map retains deleted keys until a full GC. These would retain the records.
      poll.moving = poll.isCurrent = poll.overdue = undefined;
    }
  }

  sweep(nowMs: number): void {
    for (const poll of this.#overdue) reportProgress(poll, nowMs);
    for (const [carrier, own] of this.#byConnection) {
      let isSuspect = false;
      own.polls.forEach((toleranceMs, poll) => {
        reportProgress(poll, nowMs);
        if (poll.waitedMs > nowMs) return;
        if (poll.channel.stallsAtMs(poll.waitedMs, toleranceMs) > nowMs) return;
        isSuspect = true;
        this.#overdue.add(poll);
        giveUp(own, poll);
      });
      if (isSuspect || nowMs - own.checkedMs >= OVERDUE_MS.least / 2) {
        checkExtended(own, isSuspect, nowMs);
      }
      if (own.polls.size === 0) this.#byConnection.delete(carrier);
    }
  }
}

/** Ends the waits that no longer go the right way, and one more if no short poll is left. */
function checkExtended(own: ConnectionPolls, isSuspect: boolean, nowMs: number): void {
  let isWatched = own.short > 0;
  own.checkedMs = nowMs;
  for (const poll of own.polls.keys()) {
    if (poll.isCurrent === undefined || (!isSuspect && isWatched && poll.isCurrent())) continue;
    // The broker answers at once when the stream's sending side closes.
    void poll.channel.finish();
    poll.isCurrent = undefined;
    poll.waitedMs = nowMs;
    isWatched = true;
    if (isSuspect) giveUp(own, poll);
  }
}

function reportProgress({ channel, moving }: WatchedPoll, nowMs: number): void {
  if (nowMs - channel.carrier.router.progress.partMs < OVERDUE_MS.least) moving?.(nowMs);
}

function giveUp(own: ConnectionPolls, poll: WatchedPoll): void {
  remove(own, poll);
  poll.channel.distrust();
  poll.overdue?.();
}

function remove(own: ConnectionPolls, poll: WatchedPoll): void {
  if (own.polls.delete(poll) && poll.isShort) own.short--;
}
