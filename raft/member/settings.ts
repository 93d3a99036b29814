// What a member has to know to start. Times are in milliseconds.

import type { Disk } from "@felix/storage";
import type { Member } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { Timing } from "../core/timing.ts";
import type { StateMachine } from "../machine/state_machine.ts";
import type { PeerTls } from "../peers/peer_link.ts";
import type { SnapshotPolicy } from "../snapshot/snapshot_builder.ts";
import type { InitialState } from "./formation.ts";

/** How a member runs. */
export interface MemberSettings {
  readonly memberId: MemberId;
  readonly clusterId: string;
  /** For this member alone; made if it is missing. */
  readonly directory: string;
  /** Everyone at the founding, this member included; later the addresses that hold. */
  readonly members: readonly Member[];
  /** Of the peer listener. */
  readonly hostname: string;
  /** 0 takes any port that is free. */
  readonly port: number;
  /** 32 characters or more; `null` for a throwaway group without one. */
  readonly token: string | null;
  readonly tls: PeerTls | null;
  readonly initialState: InitialState;
  /** A majority of empty members is not enough to found the group (spec/raft.md §10.2). */
  readonly foundsWithAll?: boolean;
  /** The member asks the leader to add and promote it (spec/raft.md §10.5). */
  readonly joins?: boolean;
  readonly timing: Timing;
  readonly snapshots: SnapshotPolicy;
  /** A write that cannot be committed fails after this. */
  readonly writeTimeoutMs: number;
  /** A member that lags by more entries is not ready. */
  readonly readyMaxLag: number;
}

/** What a member is given. */
export interface MemberOptions {
  readonly settings: MemberSettings;
  readonly machine: StateMachine;
  readonly disk: Disk;
  /** Something worth a line in the log. */
  readonly tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  /**
   * What this program answers as the leader, for `RaftMember.askLeader`. Not part of the log: what
   * it knows ends with its leading.
   */
  readonly answer?: (question: Uint8Array) => Promise<Uint8Array>;
  /** The time that this member, as leader, gives to commands; default: the wall clock. */
  readonly wallMs?: () => number;
  /** Whether member `id` was removed permanently, so that it is not added again without force. */
  readonly isRemoved?: (id: MemberId) => boolean;
  /** The member cannot go on: the process has to end, and to start anew. */
  readonly failed: (error: unknown) => void;
}
