// The broker's membership lease (spec/controlplane.md §10). Rules: a lease starts when the accepted
// heartbeat was sent, not when its response arrived; uncertainty about time only shortens it.

/** A point in time, read from both the monotonic and the wall clock, in milliseconds. */
export interface Instant {
  /** Monotonic clock reading: never goes back, and may stand still while the host sleeps. */
  readonly monotonicMs: number;
  /** Wall clock reading: advances while the host sleeps, and jumps when the clock is set. */
  readonly wallMs: number;
}

/** The larger of both clocks' elapsed times, so that leases lapse while a host sleeps. */
export function elapsedMs(from: Instant, to: Instant): number {
  return Math.max(to.monotonicMs - from.monotonicMs, to.wallMs - from.wallMs);
}

/** How long a broker relies on its lease: three quarters of the control plane's expiry timeout. */
export function usableLeaseMs(expiryTimeoutMs: number): number {
  return expiryTimeoutMs - expiryTimeoutMs / 4;
}

/** The control plane's response to a heartbeat of the current registration. */
export interface HeartbeatAnswer {
  readonly lifecycle: string;
  readonly expiryTimeoutMs: number;
}

/** What the broker does after a response: continue, register again, or leave permanently. */
export type Membership = "member" | "register" | "stay_out";

/** The lease of one broker. It starts invalid. */
export class Lease {
  #sent: Instant | null = null;
  #usableMs = 0;
  #surrendered: Instant | null = null;

  /** Applies the response to a heartbeat that was sent at `sent` and answered at `now`. */
  answer(sent: Instant, now: Instant, { lifecycle, expiryTimeoutMs }: HeartbeatAnswer): Membership {
    if (lifecycle !== "live" && lifecycle !== "draining") {
      this.surrender(now);
      return lifecycle === "left" ? "stay_out" : "register";
    }
    const isLate = [this.#sent, this.#surrendered].some((known) =>
      known !== null && sent.monotonicMs <= known.monotonicMs
    );
    if (!isLate) {
      this.#sent = sent;
      this.#usableMs = usableLeaseMs(expiryTimeoutMs);
    }
    return "member";
  }

  /** Length of the lease after a heartbeat, in milliseconds; 0 before the first. */
  get usableMs(): number {
    return this.#usableMs;
  }

  /** Whether the broker's lease from the control plane is still valid at `now`. */
  isValid(now: Instant): boolean {
    return this.remainingMs(now) > 0;
  }

  /** Milliseconds until the lease expires, unless another heartbeat renews it. */
  remainingMs(now: Instant): number {
    return this.#sent === null ? 0 : Math.max(0, this.#usableMs - elapsedMs(this.#sent, now));
  }

  /** Ends the lease now. Responses to earlier heartbeats cannot restore it. */
  surrender(now: Instant): void {
    this.#sent = null;
    this.#surrendered = now;
  }
}
