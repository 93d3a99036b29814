// The metadata as the rest of the control plane uses it: read here and now, changed by commands.
// Rule: what `write` answered is applied here, so whoever wrote reads his own writes.

import type { MemberStatus } from "@felix/raft";
import type { CertifiedListener } from "@felix/service";
import type { Command } from "../state/command.ts";
import type { Metadata } from "../state/metadata.ts";

export interface MetadataStore {
  /** What has been applied here; may lag behind other members. Another object after a restore. */
  readonly state: Metadata;
  /** Whether this instance may decide for all: it leads, or it is alone. */
  readonly leads: boolean;
  /** Another number each time that this instance may have begun to lead. */
  readonly reign: number;
  /** What this instance answers as the leader; whoever knows sets it. */
  answerAsLeader: ((question: Uint8Array) => Promise<Uint8Array>) | null;
  /** The time that commands get while this instance leads; the wall clock until it is set. */
  wallMs: () => number;
  /** Has the leader answer; `StoreUnavailable` when nobody leads or answers. */
  askLeader(question: Uint8Array): Promise<Uint8Array>;
  /** Why this instance must not be asked yet; `null` when it may. */
  readonly notReady: string | null;
  /** Whether this instance is not ready although another one leads; absent: never. */
  readonly isBehind?: boolean;
  /** What an operator wants to know of the consensus; `null`: there is none. */
  readonly consensus: MemberStatus | null;
  /** Id of the Raft group; absent: there is none. */
  readonly clusterId?: string;
  /** As the leader, takes a member out of the group, if it is in it; `StoreUnavailable`. */
  removeMember?(id: number): Promise<void>;
  /** Numbers of the consensus as Prometheus text. */
  readonly metrics: string;
  /**
   * Has a command carried out. Rejects with `CommandRefused` when it changes nothing, and with
   * `StoreUnavailable` when nobody knows whether it will.
   */
  write(command: Command): Promise<unknown>;
  /** Waits until everything that was written before is applied here; `StoreUnavailable`. */
  barrier(): Promise<void>;
  /**
   * Has `listener` called after every command that was applied here, and after a restore; it must
   * not throw. The answer ends it.
   */
  watch(listener: () => void): () => void;
  /** Where the group is shown a certificate; absent: nowhere. */
  readonly certified?: CertifiedListener;
  /** Ends it. */
  close(): Promise<void>;
}

/** There was no majority in time. A write may have been carried out, or may be yet. */
export class StoreUnavailable extends Error {
  override readonly name = "StoreUnavailable";
  readonly code = "unavailable";
}
