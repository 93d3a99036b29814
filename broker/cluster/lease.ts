// How long this broker may believe that it is a member (spec/controlplane.md §10). Rule: a lease
// begins when the accepted heartbeat was sent, not when its answer came, and every doubt about the
// time shortens it.

/** A moment on both clocks, in milliseconds. */
export interface Instant {
  /** Never goes back, and may stand still while the host sleeps. */
  readonly monotonicMs: number;
  /** Goes on while the host sleeps, and may be set. */
  readonly wallMs: number;
}

/**
 * Milliseconds between two moments, by the clock that saw more of them: a host that slept has to
 * find its leases lapsed.
 */
export function elapsedMs(from: Instant, to: Instant): number {
  return Math.max(to.monotonicMs - from.monotonicMs, to.wallMs - from.wallMs);
}

/** The part of the control plane's window in which a broker counts itself a member. */
export function usableLeaseMs(expiryTimeoutMs: number): number {
  return expiryTimeoutMs - expiryTimeoutMs / 4;
}

/** An answered heartbeat of the current registration. */
export interface HeartbeatAnswer {
  readonly lifecycle: string;
  readonly expiryTimeoutMs: number;
}

/** What an answer means: go on, register again, or stay out for good. */
export type Membership = "member" | "register" | "stay_out";

/** The lease of one broker. It starts invalid. */
export class Lease {
  #sent: Instant | null = null;
  #usableMs = 0;
  #surrendered: Instant | null = null;

  /** Takes an answer to a heartbeat that was sent at `sent` and came at `now`. */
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

  /** How long it is good for after a heartbeat, in milliseconds; 0 before the first. */
  get usableMs(): number {
    return this.#usableMs;
  }

  /** Whether the broker is a member at this moment. */
  isValid(now: Instant): boolean {
    return this.remainingMs(now) > 0;
  }

  /** How long it stays one without another heartbeat. */
  remainingMs(now: Instant): number {
    return this.#sent === null ? 0 : Math.max(0, this.#usableMs - elapsedMs(this.#sent, now));
  }

  /** Gives the lease up at once; answers to what was sent before do not bring it back. */
  surrender(now: Instant): void {
    this.#sent = null;
    this.#surrendered = now;
  }
}
