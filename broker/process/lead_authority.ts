// Whether shards that only their leader acknowledges are served on while the control plane is not
// heard (spec/replication.md §9.3): another broker may have been named. Rule: as long as a majority
// of the copies obeys this one, nobody else leads.

import type { ShardReplica } from "../replication/mod.ts";

/** As much of a replica as can be stopped. */
export type StoppableReplica = Pick<ShardReplica, "leads" | "confirm" | "suspend">;

/** What a broker knows of its own membership. */
export interface KnownLease {
  readonly isValid: boolean;
  readonly usableMs: number;
}

interface Hearing {
  /** When those were last asked who then obeyed. */
  heardMs: number;
  isAsking: boolean;
}

/** Decides over the shards that one broker leads. */
export class LeadAuthority {
  readonly #isStrict: boolean;
  /** There was no lease when it last looked. */
  #isInDoubt = false;
  readonly #hearings = new WeakMap<StoppableReplica, Hearing>();

  /** `isStrict`: without a lease such a shard is not served, whoever obeys. */
  constructor(isStrict: boolean) {
    this.#isStrict = isStrict;
  }

  /** Goes by how things are now; to be called several times in a quarter of a lease. */
  look(replicas: Iterable<StoppableReplica>, lease: KnownLease, nowMs: number): void {
    if (lease.isValid && !this.#isInDoubt) return;
    this.#isInDoubt = !lease.isValid;
    for (const replica of replicas) {
      // Who follows by now may lead again: the lease ends its doubt as well.
      if (replica.leads === null && !lease.isValid) continue;
      if (lease.isValid) this.#hearings.delete(replica);
      else this.#ask(replica, nowMs);
      const { heardMs = nowMs } = this.#hearings.get(replica) ?? {};
      const isSilent = nowMs - heardMs > lease.usableMs / 4;
      replica.suspend(!lease.isValid && (this.#isStrict || isSilent));
    }
  }

  #ask(replica: StoppableReplica, nowMs: number): void {
    const hearing = this.#hearings.get(replica) ?? { heardMs: nowMs, isAsking: false };
    this.#hearings.set(replica, hearing);
    if (hearing.isAsking) return;
    hearing.isAsking = true;
    const end = (heardMs: number) => {
      hearing.heardMs = heardMs;
      hearing.isAsking = false;
    };
    replica.confirm().then(() => end(nowMs), () => end(hearing.heardMs));
  }
}
