// What a shard's replica is made of, and what it says of itself.

import type { SegmentLog } from "@felix/storage";
import type { CopyPace } from "./copy_pace.ts";
import type { AskReplica, Later } from "./environment.ts";
import type { FollowerState } from "./lead_log.ts";
import type { Leadership } from "./messages.ts";

/** Why a write was not acknowledged; `isWritten`: it may be kept all the same. */
export class NotLeadingError extends Error {
  override readonly name = "NotLeadingError";

  constructor(readonly isWritten: boolean) {
    super(
      isWritten ? "this broker leads the shard no more" : "this broker does not lead the shard",
    );
  }
}

/** What a replica needs. */
export interface ReplicaSetup {
  readonly self: string;
  readonly log: SegmentLog;
  /** Whether an append is acknowledged only when it is on the device. */
  readonly isSynced: boolean;
  /** Whether what is removed from the begin of the log is there again behind it. */
  readonly isCompacted?: boolean;
  /** How copies are made that no majority needs now. */
  readonly pace: CopyPace;
  readonly askAs: (leader: Leadership) => AskReplica;
  readonly later: Later;
  /** What `lead` says, or whether it can lead, may be something else now. */
  readonly onChange?: () => void;
  /** `isServing` is something else now. */
  readonly onServing?: () => void;
  /** Holds up whoever appends to the log, until the answer is called. */
  readonly pause?: () => () => void;
}

/** A leadership, as its shard is reported. */
export interface LeadState {
  readonly generation: number;
  readonly isDraining: boolean;
  /** It takes no writes any more, and has kept all that it took. */
  readonly isQuiesced: boolean;
  /** One past the last record that is as safe here as the fsync mode promises. */
  readonly kept: number;
  /** One past the last record that a majority holds; 0: none. */
  readonly mark: number;
  readonly followers: readonly FollowerState[];
}
