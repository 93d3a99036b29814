// Detects that a group was deleted while a worker consumes it. The group would restart at the
// oldest record, and the worker would process everything again. The leader that deleted the group
// reports it. Otherwise deletion is inferred when a broker that reported a position now reports
// none; a rewound group still has one. A different broker may never have received a new group's
// first position, so its answer proves nothing.

import { AuthError, UnsupportedError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { Offset } from "../../types.ts";
import type { HeldClaim } from "../claim_types.ts";

/** The least interval between two background requests for a group's position. */
const POLL_MS = 1000;

/** A group's position, as reported by a broker. */
export interface ReportedPosition {
  /** The group's offset in the shard; `null` if the group has not started or was deleted. */
  readonly position: Offset | null;
  readonly broker: string;
}

interface SeenShard {
  /** The group's position in this shard as a broker reported it; `null` until one has. */
  position: Offset | null;
  /** The broker that reported the group's position in this shard. */
  broker: string;
  /** Highest offset that the worker has received from this shard. */
  newest: Offset;
  lookedMs: number;
}

/** Checks the poll results of one worker for signs that its group was deleted. */
export class RemovalWatch {
  readonly #group: string;
  readonly #positionOf: (shard: number) => Promise<ReportedPosition>;
  readonly #shards = new Map<number, SeenShard>();

  /** `positionOf` fetches the group's position in a shard. */
  constructor(group: string, positionOf: (shard: number) => Promise<ReportedPosition>) {
    this.#group = group;
    this.#positionOf = positionOf;
  }

  /**
   * Polls a shard with `run` and returns the claims.
   * @throws {FelixError} `group_removed`; the claims were released
   */
  async poll(
    shard: number,
    run: () => Promise<readonly HeldClaim[]>,
  ): Promise<readonly HeldClaim[]> {
    let seen = this.#shards.get(shard);
    if (seen === undefined) {
      seen = { position: null, broker: "", newest: -1n, lookedMs: -Infinity };
      this.#shards.set(shard, seen);
    }
    const { newest } = seen;
    const claims = await run().catch((error) => {
      const isRemoved = error instanceof FelixError && error.detail?.reason === "group_removed";
      throw isRemoved ? this.#removed(shard) : error;
    });
    for (const { offset } of claims) if (offset > seen.newest) seen.newest = offset;
    if (seen.position === null) this.#lookLater(shard, seen);
    else if (claims.some((claim) => isBehind(claim, seen.position!, newest))) {
      await this.#check(shard, seen, claims);
    } else if (claims[0]?.isOrdered) this.#lookLater(shard, seen);
    return claims;
  }

  /**
   * Asks the broker in the background for the group's position: until a new group has one, and for
   * as long as an ordered group delivers, since only the position shows that one starting again.
   */
  #lookLater(shard: number, seen: SeenShard): void {
    const nowMs = monotonicMs();
    if (seen.newest < 0n || nowMs - seen.lookedMs < POLL_MS) return;
    seen.lookedMs = nowMs;
    this.#positionOf(shard).then((reported) => {
      if (seen.position === null || reported.position !== null) Object.assign(seen, reported);
    }, () => undefined);
  }

  async #check(shard: number, seen: SeenShard, claims: readonly HeldClaim[]): Promise<void> {
    try {
      const reported = await this.#positionOf(shard);
      if (reported.position === null && reported.broker === seen.broker) throw this.#removed(shard);
      Object.assign(seen, reported);
      seen.newest = claims.reduce((newest, { offset }) => offset > newest ? offset : newest, -1n);
    } catch (error) {
      // If the client lacks the permission, or the broker the support, to check for deletion, keep
      // consuming.
      const isRefused = error instanceof AuthError && !error.retryable;
      if (isRefused || error instanceof UnsupportedError) return;
      for (const claim of claims) claim.release().catch(() => undefined);
      throw error;
    }
  }

  #removed(shard: number): FelixError {
    return new FelixError("group_removed", {
      message: `the group ${this.#group} was deleted while this worker was running; ` +
        "a new worker would start at the oldest record",
      operation: "group.consume",
      resource: `${this.#group}/${shard}`,
    });
  }
}

/**
 * Whether a claimed record suggests that its group was deleted and restarted from the beginning:
 * the record was already finished, or its first delivery comes after newer records.
 */
function isBehind(claim: HeldClaim, position: Offset, newest: Offset): boolean {
  const { offset, attempts, isLimited, isOrdered, hasSteps } = claim;
  // In a group with keys, priorities or an order by subject, out-of-order delivery is normal, and
  // does not suggest that the group was deleted and started again. The same holds for a job that
  // resumes.
  const mayComeLate = isLimited || isOrdered || hasSteps;
  return offset < position || (attempts === 1 && offset <= newest && !mayComeLate);
}
