// Notices that a group was removed while a worker works on it. The group then begins anew at the
// oldest record, and the worker would handle everything once more. The leader that deleted it says
// so; with any other it is inferred: only a group that had a position and has none was removed; one
// that was set back has one. Another broker may not have the first position of a young group: what
// it says is no sign of a removal.

import { AuthError, UnsupportedError } from "../../errors/classes.ts";
import { FelixError } from "../../errors/felix_error.ts";
import { monotonicMs } from "../../runtime/runtime.ts";
import type { Offset } from "../../types.ts";
import type { HeldClaim } from "../claim_types.ts";

/** Milliseconds between two looks at whether a new group has a position yet. */
const LOOK_MS = 1000;

/** Where a group is, as a broker said. */
export interface ReportedPosition {
  /** `null` = it has not begun, or was removed. */
  readonly position: Offset | null;
  readonly broker: string;
}

interface SeenShard {
  /** A position that the group had; `null` = none yet. */
  position: Offset | null;
  /** Who said so. */
  broker: string;
  /** The newest record that came. */
  newest: Offset;
  lookedMs: number;
}

/** Looks at what the polls of one worker bring. */
export class RemovalWatch {
  readonly #group: string;
  readonly #positionOf: (shard: number) => Promise<ReportedPosition>;
  readonly #shards = new Map<number, SeenShard>();

  /** `positionOf` asks where the group is. */
  constructor(group: string, positionOf: (shard: number) => Promise<ReportedPosition>) {
    this.#group = group;
    this.#positionOf = positionOf;
  }

  /**
   * Polls a shard and passes on what comes.
   * @throws {FelixError} `group_removed`; what came was given back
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
      await this.#look(shard, seen, claims);
    }
    return claims;
  }

  /** Finds out, without keeping anybody waiting, whether the group has begun. */
  #lookLater(shard: number, seen: SeenShard): void {
    const nowMs = monotonicMs();
    if (seen.newest < 0n || nowMs - seen.lookedMs < LOOK_MS) return;
    seen.lookedMs = nowMs;
    this.#positionOf(shard).then((told) => {
      if (seen.position === null) Object.assign(seen, told);
    }, () => undefined);
  }

  async #look(shard: number, seen: SeenShard, claims: readonly HeldClaim[]): Promise<void> {
    try {
      const told = await this.#positionOf(shard);
      if (told.position === null && told.broker === seen.broker) throw this.#removed(shard);
      Object.assign(seen, told);
      seen.newest = claims.reduce((most, { offset }) => offset > most ? offset : most, -1n);
    } catch (error) {
      // Who may not ask, or cannot, works on.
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

/** Whether a record comes that was finished, or comes for the first time behind newer ones. */
function isBehind(claim: HeldClaim, position: Offset, newest: Offset): boolean {
  const { offset, attempts, isLimited } = claim;
  // Keys and priorities change the order.
  return offset < position || (attempts === 1 && offset <= newest && !isLimited);
}
