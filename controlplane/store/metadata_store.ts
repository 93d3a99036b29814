// The control plane's interface to the metadata: local reads, and writes as commands. `write`
// resolves after the command is applied locally, so callers read their own writes.

import type { MemberStatus } from "@felix/raft";
import type { CertifiedListener } from "@felix/service";
import type { Command } from "../state/command.ts";
import type { Metadata } from "../state/metadata.ts";

export interface MetadataStore {
  /** The locally applied state, which may lag. A restore replaces the object. */
  readonly state: Metadata;
  /** Whether this instance is the leader; always true without Raft. */
  readonly leads: boolean;
  /** Identifies a leadership period; changes whenever this instance may have become leader. */
  readonly reign: number;
  /** Handles `askLeader` requests while this instance leads; set by `LeaderRequests`. */
  answerAsLeader: ((question: Uint8Array) => Promise<Uint8Array>) | null;
  /** The clock that timestamps commands while this instance leads; by default the wall clock. */
  wallMs: () => number;
  /** Sends a request to the leader; `StoreUnavailable` if there is none or it is silent. */
  askLeader(question: Uint8Array): Promise<Uint8Array>;
  /** Why this instance is not ready; `null` if it is. */
  readonly notReady: string | null;
  /** Whether this instance hears from a Raft leader but is not ready; absent means false. */
  readonly isBehind?: boolean;
  /** This member's Raft status; `null` without Raft. */
  readonly consensus: MemberStatus | null;
  /** Id of the Raft group; absent: there is none. */
  readonly clusterId?: string;
  /** On the leader, removes a member from the group, if present. Throws `StoreUnavailable`. */
  removeMember?(id: number): Promise<void>;
  /** Raft metrics in Prometheus format. */
  readonly metrics: string;
  /**
   * Commits and applies a command. Rejects with `CommandRefused` if it was refused, or with
   * `StoreUnavailable` if the outcome is unknown.
   */
  write(command: Command): Promise<unknown>;
  /** Waits until all earlier writes are applied locally. Throws `StoreUnavailable`. */
  barrier(): Promise<void>;
  /**
   * Calls `listener`, which must not throw, after every applied command and restore. Returns an
   * unsubscribe function.
   */
  watch(listener: () => void): () => void;
  /** The Raft peer listener, for certificate reloads; absent without peer TLS. */
  readonly certified?: CertifiedListener;
  close(): Promise<void>;
}

/** No quorum responded in time. A write may have been applied, or may still be. */
export class StoreUnavailable extends Error {
  override readonly name = "StoreUnavailable";
  readonly code = "unavailable";
}

/** Whether `store.barrier()` completes within `timeoutMs`. @throws {StoreUnavailable} */
export async function barrierWithin(
  store: Pick<MetadataStore, "barrier">,
  timeoutMs: number,
): Promise<boolean> {
  const late = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => late.resolve(false), timeoutMs);
  try {
    return await Promise.race([store.barrier().then(() => true), late.promise]);
  } finally {
    clearTimeout(timer);
  }
}
