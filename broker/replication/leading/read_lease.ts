// The leader's side of a read lease (spec/replication.md §9.6): while it is valid, no other broker
// can commit, so a cache read needs no leadership round. Rules: a lease is measured from when its
// request was sent; it ends with its generation; once released it is never used again.

import type { AskReplica, Clocks } from "../environment.ts";

/** How long a follower honours a grant after the request arrives. Part of the protocol. */
export const GRANT_MS = 500;
/** How long the leader uses a read lease; safe while every clock is within 10 % of real time. */
export const LEASE_MS = 400;
/** A read renews the lease in the background once the lease is this old. */
export const RENEW_MS = 150;

/** The read lease of one leadership. Only reads request and renew it, so it has no timer. */
export class ReadLease {
  readonly #clocks: Clocks;
  readonly #runRound: () => Promise<void>;
  /** When the newest lease request that a majority granted was sent, on both clocks. */
  #sentMs = -Infinity;
  #sentWallMs = -Infinity;
  /** When a lease was last requested, whether or not it was granted. */
  #requestedMs = -Infinity;
  /** Incremented by `reset`, so that grants to earlier requests are ignored. */
  #resets = 0;
  #isWanted = false;
  #isRenewing = false;
  #isReleased = false;

  /**
   * `runRound` asks the followers to confirm the leadership. It must wrap its requests with
   * `requesting`, which adds the lease request.
   */
  constructor(clocks: Clocks, runRound: () => Promise<void>) {
    this.#clocks = clocks;
    this.#runRound = runRound;
  }

  /** Whether the lease covers a read just made. If not, the next leadership check requests one. */
  covers(): boolean {
    if (this.#isReleased) return false;
    const { nowMs, wallMs } = this.#clocks;
    // Take the larger age by the two clocks, because the monotonic clock may stand still while the
    // host is suspended.
    const ageMs = Math.max(nowMs() - this.#sentMs, wallMs() - this.#sentWallMs);
    if (ageMs >= LEASE_MS) {
      this.#isWanted = true;
      return false;
    }
    if (ageMs >= RENEW_MS && !this.#isRenewing) this.#renew();
    return true;
  }

  /**
   * Wraps `ask` so that a leadership check also requests the read lease, if a read has found no
   * valid lease. The lease is valid once `needed` followers grant it.
   */
  requesting(ask: AskReplica, needed: number): AskReplica {
    if (!this.#isWanted || this.#isReleased) return ask;
    this.#isWanted = false;
    const sentMs = this.#requestedMs = this.#clocks.nowMs();
    const sentWallMs = this.#clocks.wallMs();
    const resets = this.#resets;
    let grants = 0;
    return async (node) => {
      const answer = await ask(node, { kind: "fence", lease: "request" });
      const isGranted = answer?.kind === "fenced" && answer.isLeaseGranted === true;
      if (isGranted && ++grants === needed && resets === this.#resets && sentMs > this.#sentMs) {
        this.#sentMs = sentMs;
        this.#sentWallMs = sentWallMs;
      }
      return answer;
    };
  }

  /** Ends the current lease and ignores pending grants, because the voters may have changed. */
  reset(): void {
    this.#resets++;
    this.#sentMs = -Infinity;
  }

  /** Gives the lease up permanently; returns whether followers may still be honouring a grant. */
  release(): boolean {
    if (this.#isReleased) return false;
    this.#isReleased = true;
    // Allow twice the grant's duration, because a follower's grant starts when the request arrives,
    // which may be much later than it was sent.
    return this.#clocks.nowMs() - this.#requestedMs < 2 * GRANT_MS;
  }

  #renew(): void {
    this.#isWanted = this.#isRenewing = true;
    // Ignore a rejection: a leadership confirmation fails only when the leadership has ended.
    this.#runRound().then(() => this.#isRenewing = false, () => {});
  }
}
