// A member's startup settings. Times are in milliseconds.

import type { Disk } from "@felix/storage";
import type { Member } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { Timing } from "../core/timing.ts";
import type { StateMachine } from "../machine/state_machine.ts";
import type { PeerTls } from "../peers/peer_link.ts";
import type { SnapshotPolicy } from "../snapshot/snapshot_builder.ts";
import type { InitialState } from "./formation.ts";

/** The configuration of one member. */
export interface MemberSettings {
  readonly memberId: MemberId;
  readonly clusterId: string;
  /** This member's own data directory; created if missing. */
  readonly directory: string;
  /**
   * The initial members, including this one. Their addresses also override those in the Raft log.
   */
  readonly members: readonly Member[];
  /** Bind address of the peer listener. */
  readonly hostname: string;
  /** Port of the peer listener; 0 picks a free one. */
  readonly port: number;
  /** A second address to listen on, if it is free. With it, `port` may be unavailable. */
  readonly fallback?: { readonly hostname: string; readonly port: number } | undefined;
  /** The shared peer token, 32 characters or more; `null` for a throwaway group without one. */
  readonly token: string | null;
  readonly tls: PeerTls | null;
  readonly initialState: InitialState;
  /** Creating the group requires all members, not just a majority (spec/raft.md §10.2). */
  readonly foundsWithAll?: boolean;
  /** Whether this member asks an existing group's leader to add it (spec/raft.md §10.5). */
  readonly joins?: boolean;
  readonly timing: Timing;
  readonly snapshots: SnapshotPolicy;
  /** A write that cannot be committed fails after this many milliseconds. */
  readonly writeTimeoutMs: number;
  /** Maximum apply lag, in entries, at which a member still reports ready. */
  readonly readyMaxLag: number;
}

/** The settings and dependencies of a member. */
export interface MemberOptions {
  readonly settings: MemberSettings;
  readonly machine: StateMachine;
  readonly disk: Disk;
  /** Logs an event. */
  readonly tell: (event: string, details: Readonly<Record<string, unknown>>) => void;
  /**
   * Handles `RaftMember.askLeader` requests while this member leads. They bypass the log, so any
   * state behind them is lost with leadership.
   */
  readonly answer?: (question: Uint8Array) => Promise<Uint8Array>;
  /** The clock that timestamps commands while this member leads; default: the wall clock. */
  readonly wallMs?: () => number;
  /** Whether member `id` was removed permanently, so that it is not added again without force. */
  readonly isRemoved?: (id: MemberId) => boolean;
  /** Called on a fatal error; the process must exit and restart. */
  readonly failed: (error: unknown) => void;
}
