// The coordinator's state machine for one group in Kafka's classic protocol, with static members
// (KIP-345). The caller passes in the time. Responses and snapshot writes use callbacks, which run
// only after a transition is complete, so a callback may safely call back into the group.

import { ErrorCode } from "../errors.ts";
import type { Request, Response } from "../messages/apis.ts";
import {
  copyProtocols,
  type JoinResponder,
  type Member,
  memberBytes,
  sameProtocols,
  selectProtocol,
  sessionDeadlineMs,
  subscribedTopics,
  type SyncResponder,
} from "./member.ts";
import type { GroupSnapshot, MemberSnapshot } from "./stored.ts";

/** The bounds and timing of one group. */
export interface GroupLimits {
  /**
   * Maximum number of members. Up to as many additional member ids may be issued but still unused.
   */
  readonly maxMembers: number;
  /** Maximum total bytes of names, metadata and assignments. */
  readonly maxBytes: number;
  /** The shortest session timeout that a member may request. */
  readonly minSessionTimeoutMs: number;
  /** The longest session timeout that a member may request. */
  readonly maxSessionTimeoutMs: number;
  /** How long the first rebalance of an empty group waits after each new member. */
  readonly initialRebalanceDelayMs: number;
}

/** The limits and services that a group needs from its coordinator. */
export interface GroupOptions {
  readonly limits: GroupLimits;
  /** Returns an id that was never used, starting with `prefix`. */
  readonly newMemberId: (prefix: string) => string;
  /**
   * Stores snapshots in the order of the calls. `done` must be called, with 0 once the snapshot is
   * committed, or with the error code that the waiting members should receive.
   */
  readonly store: (
    snapshot: GroupSnapshot,
    done: (errorCode: number, nowMs: number) => void,
  ) => void;
}

/** The sender of a JoinGroup request. */
export interface JoiningClient {
  /** The version of the request. */
  readonly version: number;
  /** The client id from the request header. */
  readonly clientId: string;
  /** The client's address, for DescribeGroups. */
  readonly clientHost: string;
}

/** A group's state, by the names that Kafka reports. */
export type GroupState = "Empty" | "PreparingRebalance" | "CompletingRebalance" | "Stable";

/** An element of a DescribeGroups response, without the group's id. */
export type GroupDescription = Omit<
  NonNullable<Response<"DescribeGroups">["groups"]>[number],
  "groupId"
>;

type Phase =
  | { readonly state: "Empty" }
  | {
    readonly state: "PreparingRebalance";
    /**
     * Deadline for members to rejoin before they are removed; `Infinity` if only static members,
     * which are not removed, have yet to rejoin.
     */
    deadlineMs: number;
    /** When the initial wait for more members ends; null unless the group was empty. */
    delayEndMs: number | null;
  }
  | {
    readonly state: "CompletingRebalance";
    /** Deadline for members to send SyncGroup before they are removed. */
    deadlineMs: number;
    /** Whether the group leader's assignment has arrived. Only the first one is accepted (K4). */
    isStoring: boolean;
  }
  | { readonly state: "Stable"; deadlineMs: number };

const NO_BYTES = new Uint8Array(0);
const MAX_PROTOCOLS = 64;
const MAX_ID_PREFIX_LENGTH = 255;
/**
 * How far a member's generation may be ahead of the restored snapshot's and still be trusted. The
 * bound keeps a bogus value from overflowing the generation id.
 */
const MAX_UNSTORED_GENERATIONS = 10_000;
const MEMBER_ID_REQUIRED_VERSION = 4;
const SKIP_ASSIGNMENT_VERSION = 9;
const BATCH_LEAVE_VERSION = 3;

/** One consumer group. Call {@linkcode tick} at {@linkcode nextDeadlineMs}. */
export class ConsumerGroup {
  readonly #options: GroupOptions;
  /** Members by id. All of them have at least one protocol in common. */
  readonly #members = new Map<string, Member>();
  /** The static members, by instance id. */
  readonly #instances = new Map<string, Member>();
  /** Ids issued with MEMBER_ID_REQUIRED and not yet used, with their expiry; oldest first. */
  readonly #pending = new Map<string, number>();
  /** Callbacks that run, in order, when the current transition is complete. */
  readonly #effects: (() => void)[] = [];
  #phase: Phase = { state: "Empty" };
  #generationId = 0;
  /**
   * The highest group generation that a member has reported since the group was restored from a
   * snapshot; `null` once a new generation has started.
   */
  #seenGenerationId: number | null = null;
  #protocolType = "";
  #protocolName: string | null = null;
  #leaderId: string | null = null;
  /** The error code returned for every request after `close`. */
  #closedCode: number | null = null;

  /** Creates an empty group, or restores one. The sessions of restored members start at `nowMs`. */
  constructor(options: GroupOptions, snapshot: GroupSnapshot | undefined, nowMs: number) {
    this.#options = options;
    if (snapshot === undefined) return;
    this.#generationId = this.#seenGenerationId = snapshot.generationId;
    this.#protocolType = snapshot.protocolType;
    this.#protocolName = snapshot.protocolName;
    this.#leaderId = snapshot.leaderId;
    for (const stored of snapshot.members) {
      const protocols = copyProtocols(stored.protocols);
      const assignment = new Uint8Array(stored.assignment);
      this.#add({ ...stored, protocols, assignment }, nowMs).isConfirmed = false;
    }
    if (this.#members.size > 0) this.#phase = { state: "Stable", deadlineMs: Infinity };
  }

  get state(): GroupState {
    return this.#phase.state;
  }

  /** The group's protocol type, such as `consumer`; empty if no member ever joined. */
  get protocolType(): string {
    return this.#protocolType;
  }

  /** The number of members, excluding ids that were issued but not yet used. */
  get memberCount(): number {
    return this.#members.size;
  }

  /** Total bytes of the members' names, metadata and assignments, which `maxBytes` limits. */
  get sizeBytes(): number {
    return this.#stored().reduce((sum, stored) => sum + memberBytes(stored), 0);
  }

  /**
   * When {@linkcode tick} is next due, or `Infinity`. Any method call or store completion may
   * change it.
   */
  get nextDeadlineMs(): number {
    if (this.#closedCode !== null) return Infinity;
    const phase = this.#phase;
    let nextMs = phase.state === "Empty" ? Infinity : phase.deadlineMs;
    if (phase.state === "PreparingRebalance") nextMs = Math.min(nextMs, phase.delayEndMs ?? nextMs);
    for (const expiryMs of this.#pending.values()) nextMs = Math.min(nextMs, expiryMs);
    for (const member of this.#members.values()) {
      nextMs = Math.min(nextMs, sessionDeadlineMs(member));
    }
    return nextMs;
  }

  /** Handles JoinGroup. `respond` is called exactly once, now or later. */
  join(
    body: Request<"JoinGroup">,
    client: JoiningClient,
    nowMs: number,
    respond: JoinResponder,
  ): void {
    const errorCode = this.#closedCode ?? this.#join(body, client, nowMs, respond);
    if (errorCode !== ErrorCode.NONE) {
      this.#effects.push(() => respond({ errorCode, protocolName: null, memberId: body.memberId }));
    }
    this.#settle(nowMs);
  }

  /** Handles SyncGroup. `respond` is called exactly once, now or later. */
  sync(body: Request<"SyncGroup">, nowMs: number, respond: SyncResponder): void {
    const errorCode = this.#closedCode ?? this.#sync(body, nowMs, respond);
    if (errorCode !== ErrorCode.NONE) this.#effects.push(() => respond({ errorCode }));
    this.#settle(nowMs);
  }

  /** Handles Heartbeat and returns its error code. */
  heartbeat(body: Request<"Heartbeat">, nowMs: number): number {
    const member = this.#current(body.generationId, body.memberId, body.groupInstanceId, nowMs);
    const isPreparing = this.state === "PreparingRebalance";
    this.#flush();
    if (typeof member === "number") return member;
    return isPreparing ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  /**
   * Returns 0 if the sender may commit offsets, else the error code. A client that is not a member
   * sends generation -1, and may commit only while the group is empty.
   */
  checkCommit(
    generationId: number,
    memberId: string,
    groupInstanceId: string | null,
    nowMs: number,
  ): number {
    if (generationId < 0 && this.state === "Empty") return this.#closedCode ?? ErrorCode.NONE;
    const member = this.#current(generationId, memberId, groupInstanceId, nowMs);
    const isCompleting = this.state === "CompletingRebalance";
    this.#flush();
    if (typeof member === "number") return member;
    return isCompleting ? ErrorCode.REBALANCE_IN_PROGRESS : ErrorCode.NONE;
  }

  /** Handles LeaveGroup. From version 3, a static member can be removed by instance id alone. */
  leave(body: Request<"LeaveGroup">, version: number, nowMs: number): Response<"LeaveGroup"> {
    if (this.#closedCode !== null) return { errorCode: this.#closedCode };
    const response = version < BATCH_LEAVE_VERSION
      ? { errorCode: this.#leave(body.memberId, null, nowMs) }
      : {
        errorCode: ErrorCode.NONE,
        members: body.members.map(({ memberId, groupInstanceId }) => ({
          memberId,
          groupInstanceId,
          errorCode: this.#leave(memberId, groupInstanceId, nowMs),
        })),
      };
    this.#settle(nowMs);
    return response;
  }

  /** Describes the group. Protocol, metadata and assignments are shown only while it is stable. */
  describe(): GroupDescription {
    const isStable = this.state === "Stable";
    return {
      errorCode: ErrorCode.NONE,
      groupState: this.state,
      protocolType: this.#protocolType,
      protocolData: isStable ? this.#protocolName! : "",
      members: this.#stored().map((stored) => ({
        memberId: stored.memberId,
        groupInstanceId: stored.groupInstanceId,
        clientId: stored.clientId,
        clientHost: stored.clientHost,
        memberMetadata: isStable ? this.#metadata(stored) : NO_BYTES,
        memberAssignment: isStable ? stored.assignment : NO_BYTES,
      })),
    };
  }

  /** The topics that the members, if they are consumers, subscribe to; `null` if unknown. */
  subscriptions(): Set<string> | null {
    const all = this.#stored().flatMap(({ protocols }) => protocols)
      .map(({ metadata }) => subscribedTopics(metadata));
    return all.every((topics) => topics !== null) ? new Set(all.flat()) : null;
  }

  /** Applies every timeout that is due at `nowMs`. */
  tick(nowMs: number): void {
    if (this.#closedCode !== null) return;
    for (const [memberId, expiryMs] of this.#pending) {
      if (expiryMs <= nowMs) this.#pending.delete(memberId);
    }
    const phase = this.#phase;
    const isSyncOver = (phase.state === "CompletingRebalance" || phase.state === "Stable") &&
      phase.deadlineMs <= nowMs;
    if (isSyncOver) phase.deadlineMs = Infinity;
    for (const member of this.#members.values()) {
      if (sessionDeadlineMs(member) <= nowMs || (isSyncOver && !member.hasSynced)) {
        this.#remove(member, nowMs);
      }
    }
    this.#settle(nowMs);
  }

  /** Fails all waiting and later requests with `errorCode`, which must not be 0. Stores nothing. */
  close(errorCode: number): void {
    this.#closedCode ??= errorCode;
    for (const member of this.#members.values()) this.#refuseWaiters(member, errorCode);
    this.#flush();
  }

  /** Processes JoinGroup. Returns an error code, or 0 if `respond` gets the response. */
  #join(
    body: Request<"JoinGroup">,
    client: JoiningClient,
    nowMs: number,
    respond: JoinResponder,
  ): number {
    const { limits } = this.#options;
    const { memberId, groupInstanceId, sessionTimeoutMs } = body;
    if (
      sessionTimeoutMs < limits.minSessionTimeoutMs || sessionTimeoutMs > limits.maxSessionTimeoutMs
    ) {
      return ErrorCode.INVALID_SESSION_TIMEOUT;
    }
    const isNewId = memberId === "" || (groupInstanceId === null && this.#pending.has(memberId));
    const known = isNewId
      ? this.#instance(groupInstanceId)
      : this.#identify(memberId, groupInstanceId);
    if (typeof known === "number") return known;
    if (!this.#acceptsProtocols(body, known)) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    if (known === undefined && this.#members.size >= limits.maxMembers) {
      return ErrorCode.GROUP_MAX_SIZE_REACHED;
    }

    const prefix = (groupInstanceId ?? client.clientId).slice(0, MAX_ID_PREFIX_LENGTH);
    const stored: MemberSnapshot = {
      memberId: memberId || this.#options.newMemberId(prefix.toWellFormed()),
      groupInstanceId: known?.stored.groupInstanceId ?? groupInstanceId,
      clientId: client.clientId,
      clientHost: client.clientHost,
      sessionTimeoutMs,
      rebalanceTimeoutMs: body.rebalanceTimeoutMs < 0 ? sessionTimeoutMs : body.rebalanceTimeoutMs,
      protocols: body.protocols,
      assignment: known?.stored.assignment ?? NO_BYTES,
    };
    const growthBytes = memberBytes(stored) - (known ? memberBytes(known.stored) : 0);
    if (growthBytes > 0 && this.sizeBytes + growthBytes > limits.maxBytes) {
      return ErrorCode.GROUP_MAX_SIZE_REACHED;
    }
    if (
      memberId === "" && groupInstanceId === null && client.version >= MEMBER_ID_REQUIRED_VERSION
    ) {
      this.#handOutId(stored.memberId, nowMs + sessionTimeoutMs, respond);
      return ErrorCode.NONE;
    }

    const owned = { ...stored, protocols: copyProtocols(body.protocols) };
    if (known === undefined) {
      this.#pending.delete(memberId);
      this.#protocolType = body.protocolType;
      this.#add(owned, nowMs).joinWaiter = respond;
      this.#rebalance(nowMs);
      this.#extendInitialDelay(nowMs);
    } else if (isNewId) this.#replace(known, owned, client.version, nowMs, respond);
    else this.#rejoin(known, owned, nowMs, respond);

    const phase = this.#phase;
    if (phase.state === "PreparingRebalance" && phase.deadlineMs === Infinity) {
      phase.deadlineMs = nowMs + this.#rebalanceTimeoutMs();
    }
    return ErrorCode.NONE;
  }

  #acceptsProtocols(body: Request<"JoinGroup">, known: Member | undefined): boolean {
    if (body.protocolType === "" || body.protocols.length > MAX_PROTOCOLS) return false;
    if (this.#members.size > 0 && body.protocolType !== this.#protocolType) return false;
    return selectProtocol([body, ...this.#stored().filter((other) => other !== known?.stored)]) !==
      null;
  }

  /**
   * Issues a member id that the client must rejoin with, so that retries add no members (KIP-394).
   */
  #handOutId(memberId: string, expiryMs: number, respond: JoinResponder): void {
    // At the limit, evict the oldest unused member id: its client just asks again, whereas an error
    // would be fatal to the new client.
    if (this.#pending.size >= this.#options.limits.maxMembers) {
      this.#pending.delete(this.#pending.keys().next().value!);
    }
    this.#pending.set(memberId, expiryMs);
    this.#effects.push(() =>
      respond({ errorCode: ErrorCode.MEMBER_ID_REQUIRED, protocolName: null, memberId })
    );
  }

  #extendInitialDelay(nowMs: number): void {
    const phase = this.#phase;
    if (phase.state !== "PreparingRebalance" || phase.delayEndMs === null) return;
    phase.delayEndMs = nowMs + this.#options.limits.initialRebalanceDelayMs;
  }

  #rejoin(member: Member, stored: MemberSnapshot, nowMs: number, respond: JoinResponder): void {
    const isUnchanged = sameProtocols(member.stored.protocols, stored.protocols);
    this.#refuseJoin(member, ErrorCode.REBALANCE_IN_PROGRESS);
    member.stored = stored;
    member.joinWaiter = respond;
    // An unchanged rejoin is a retry after a lost response, and needs no rebalance. The exception
    // is a stable group's leader, which rejoins to reassign, for example when a topic appears.
    const isRetry = this.state === "CompletingRebalance" ||
      (this.state === "Stable" && stored.memberId !== this.#leaderId);
    if (isUnchanged && isRetry) this.#answerJoin(member, nowMs);
    else this.#rebalance(nowMs);
  }

  /** Replaces a static member with its restarted instance, and fences the old one. */
  #replace(
    previous: Member,
    stored: MemberSnapshot,
    version: number,
    nowMs: number,
    respond: JoinResponder,
  ): void {
    const previousId = previous.stored.memberId;
    const wasLeader = this.#leaderId === previousId;
    this.#refuseWaiters(previous, ErrorCode.FENCED_INSTANCE_ID);
    this.#members.delete(previousId);
    const member = this.#add(stored, nowMs);
    member.joinWaiter = respond;
    if (wasLeader) this.#leaderId = stored.memberId;
    // Rebalance unless the group is stable and keeps its protocol: in CompletingRebalance the
    // leader would assign to the old member id. If the member lists the same protocols as before,
    // skip the protocol vote, where a tie could flip the result.
    const keepsProtocol = sameNames(previous.stored, stored) ||
      selectProtocol(this.#stored()) === this.#protocolName;
    if (this.state !== "Stable" || !keepsProtocol) return this.#rebalance(nowMs);

    this.#store((errorCode, nowMs) => {
      member.lastSeenMs = nowMs;
      if (errorCode !== ErrorCode.NONE) {
        // The snapshot was not stored. Omit the new member id, so that the client retries as a
        // restarted instance and the replacement is stored again.
        return this.#refuseJoin(member, errorCode, "");
      }
      // Keep a restarted leader from computing an assignment, which a stable group would ignore:
      // set `skipAssignment` (KIP-814), or for an older client name its old id as the leader.
      const asLeader = version >= SKIP_ASSIGNMENT_VERSION
        ? { skipAssignment: true }
        : { leader: previousId, members: [] };
      this.#answerJoin(member, nowMs, wasLeader ? asLeader : {});
    });
  }

  /** Processes SyncGroup. Returns an error code, or 0 if `respond` gets the response. */
  #sync(body: Request<"SyncGroup">, nowMs: number, respond: SyncResponder): number {
    const member = this.#current(body.generationId, body.memberId, body.groupInstanceId, nowMs);
    if (typeof member === "number") return member;
    if (
      (body.protocolType ?? this.#protocolType) !== this.#protocolType ||
      (body.protocolName ?? this.#protocolName) !== this.#protocolName
    ) return ErrorCode.INCONSISTENT_GROUP_PROTOCOL;
    const phase = this.#phase;
    if (phase.state === "PreparingRebalance") return ErrorCode.REBALANCE_IN_PROGRESS;

    this.#answerSync(member, ErrorCode.REBALANCE_IN_PROGRESS);
    member.syncWaiter = respond;
    member.hasSynced = true;
    if (phase.state !== "CompletingRebalance") this.#answerSync(member, ErrorCode.NONE);
    else if (body.memberId === this.#leaderId && !phase.isStoring) {
      phase.isStoring = true;
      this.#assign(body.assignments, phase.deadlineMs, nowMs);
    }
    return ErrorCode.NONE;
  }

  /** Stores the leader's assignment, and only then sends it to the members (K4). */
  #assign(
    assignments: Request<"SyncGroup">["assignments"],
    deadlineMs: number,
    nowMs: number,
  ): void {
    const finish = (errorCode: number, nowMs: number): void => {
      this.#answerSyncs(errorCode, nowMs);
      if (errorCode === ErrorCode.NONE) this.#phase = { state: "Stable", deadlineMs };
      else this.#rebalance(nowMs);
    };
    const byId = new Map(assignments.map(({ memberId, assignment }) => [memberId, assignment]));
    let sizeBytes = this.sizeBytes;
    for (const memberId of this.#members.keys()) sizeBytes += byId.get(memberId)?.length ?? 0;
    // Reject an oversized assignment with the code that Kafka returns for a group too large to
    // store.
    if (sizeBytes > this.#options.limits.maxBytes) {
      return finish(ErrorCode.UNKNOWN_SERVER_ERROR, nowMs);
    }
    for (const [memberId, member] of this.#members) {
      member.stored = {
        ...member.stored,
        assignment: new Uint8Array(byId.get(memberId) ?? NO_BYTES),
      };
    }
    this.#store(finish);
  }

  #leave(memberId: string, groupInstanceId: string | null, nowMs: number): number {
    if (this.#pending.delete(memberId)) return ErrorCode.NONE;
    const member = memberId === ""
      ? this.#instance(groupInstanceId) ?? ErrorCode.UNKNOWN_MEMBER_ID
      : this.#identify(memberId, groupInstanceId);
    if (typeof member === "number") return member;
    this.#remove(member, nowMs);
    return ErrorCode.NONE;
  }

  #instance(groupInstanceId: string | null): Member | undefined {
    return groupInstanceId === null ? undefined : this.#instances.get(groupInstanceId);
  }

  /** Looks up the member that a request identifies; returns an error code if there is no match. */
  #identify(memberId: string, groupInstanceId: string | null): Member | number {
    const member = groupInstanceId === null
      ? this.#members.get(memberId)
      : this.#instance(groupInstanceId);
    if (member === undefined) return ErrorCode.UNKNOWN_MEMBER_ID;
    if (member.stored.memberId !== memberId) {
      // If the member was restored from a snapshot and has sent nothing since, the sender may be
      // its newer instance. Answer UNKNOWN_MEMBER_ID then, because being fenced is fatal to a
      // client.
      return member.isConfirmed ? ErrorCode.FENCED_INSTANCE_ID : ErrorCode.UNKNOWN_MEMBER_ID;
    }
    member.isConfirmed = true;
    return member;
  }

  /**
   * Returns the member and restarts its session timer if it is in the current generation; otherwise
   * returns an error code.
   */
  #current(
    generationId: number,
    memberId: string,
    groupInstanceId: string | null,
    nowMs: number,
  ): Member | number {
    const member = this.#closedCode ?? this.#identify(memberId, groupInstanceId);
    if (typeof member === "number") return member;
    const ahead = generationId - this.#generationId;
    if (this.#seenGenerationId !== null && ahead > 0 && ahead <= MAX_UNSTORED_GENERATIONS) {
      // The previous coordinator was mid-rebalance. Rebalance again, with a higher generation.
      this.#seenGenerationId = Math.max(this.#seenGenerationId, generationId);
      member.lastSeenMs = nowMs;
      this.#rebalance(nowMs);
      return ErrorCode.REBALANCE_IN_PROGRESS;
    }
    if (ahead !== 0) return ErrorCode.ILLEGAL_GENERATION;
    member.lastSeenMs = nowMs;
    return member;
  }

  #add(stored: MemberSnapshot, nowMs: number): Member {
    const member = {
      stored,
      joinWaiter: null,
      syncWaiter: null,
      lastSeenMs: nowMs,
      hasSynced: true,
      isConfirmed: true,
    };
    this.#members.set(stored.memberId, member);
    if (stored.groupInstanceId !== null) this.#instances.set(stored.groupInstanceId, member);
    return member;
  }

  #remove(member: Member, nowMs: number): void {
    const { memberId, groupInstanceId } = member.stored;
    this.#refuseWaiters(member, ErrorCode.UNKNOWN_MEMBER_ID);
    this.#members.delete(memberId);
    if (groupInstanceId !== null) this.#instances.delete(groupInstanceId);
    this.#rebalance(nowMs);
  }

  /** Starts a rebalance, unless one is being prepared. */
  #rebalance(nowMs: number): void {
    if (this.state === "PreparingRebalance") return;
    this.#answerSyncs(ErrorCode.REBALANCE_IN_PROGRESS, nowMs);
    this.#phase = {
      state: "PreparingRebalance",
      deadlineMs: nowMs + this.#rebalanceTimeoutMs(),
      delayEndMs: this.state === "Empty" ? nowMs : null,
    };
  }

  /** Ends a transition: starts the next generation if it is due, then runs the callbacks. */
  #settle(nowMs: number): void {
    const phase = this.#phase;
    if (phase.state === "PreparingRebalance" && this.#closedCode === null) {
      const absent = [...this.#members.values()].filter(({ joinWaiter }) => joinWaiter === null);
      const isReady = phase.delayEndMs === null
        ? absent.length === 0 && this.#pending.size === 0
        : phase.delayEndMs <= nowMs;
      if (isReady || phase.deadlineMs <= nowMs) {
        // A static member that has not rejoined stays in the group until its session expires.
        for (const member of absent) {
          if (member.stored.groupInstanceId === null) this.#remove(member, nowMs);
        }
        const joined = [...this.#members.values()].filter(({ joinWaiter }) => joinWaiter !== null);
        if (joined.length > 0 || this.#members.size === 0) this.#startGeneration(joined, nowMs);
        else this.#phase = { state: phase.state, deadlineMs: Infinity, delayEndMs: null };
      } else if (this.#members.size === 0) this.#startGeneration([], nowMs);
    }
    this.#flush();
  }

  #startGeneration(joined: readonly Member[], nowMs: number): void {
    this.#generationId = (this.#seenGenerationId ?? this.#generationId) + 1;
    this.#seenGenerationId = null;
    if (joined.length === 0) {
      this.#protocolName = this.#leaderId = null;
      this.#phase = { state: "Empty" };
      // Ignore a failed write: the next coordinator would restore the old members, which time out.
      return this.#store(() => {});
    }
    this.#protocolName = selectProtocol(this.#stored());
    if (!joined.some(({ stored }) => stored.memberId === this.#leaderId)) {
      this.#leaderId = joined[0]!.stored.memberId;
    }
    this.#phase = {
      state: "CompletingRebalance",
      deadlineMs: nowMs + this.#rebalanceTimeoutMs(),
      isStoring: false,
    };
    for (const member of this.#members.values()) {
      member.stored = { ...member.stored, assignment: NO_BYTES };
      member.hasSynced = false;
    }
    for (const member of joined) this.#answerJoin(member, nowMs);
  }

  /** Stores a group snapshot, then calls `then` unless the group has changed state meanwhile. */
  #store(then: (errorCode: number, nowMs: number) => void): void {
    const phase = this.#phase;
    const snapshot = {
      generationId: this.#generationId,
      protocolType: this.#protocolType,
      protocolName: this.#protocolName,
      leaderId: this.#leaderId,
      members: this.#stored(),
    };
    let isDone = false;
    const done = (errorCode: number, nowMs: number): void => {
      if (isDone || this.#phase !== phase || this.#closedCode !== null) return;
      isDone = true;
      then(errorCode, nowMs);
      this.#settle(nowMs);
    };
    this.#effects.push(() => this.#options.store(snapshot, done));
  }

  #answerJoin(member: Member, nowMs: number, overrides: Response<"JoinGroup"> = {}): void {
    member.lastSeenMs = nowMs;
    const listed = member.stored.memberId === this.#leaderId ? this.#stored() : [];
    this.#releaseJoin(member, {
      errorCode: ErrorCode.NONE,
      generationId: this.#generationId,
      protocolType: this.#protocolType,
      protocolName: this.#protocolName,
      leader: this.#leaderId!,
      memberId: member.stored.memberId,
      members: listed.map((stored) => ({
        memberId: stored.memberId,
        groupInstanceId: stored.groupInstanceId,
        metadata: this.#metadata(stored),
      })),
      ...overrides,
    });
  }

  #refuseJoin(member: Member, errorCode: number, memberId = member.stored.memberId): void {
    this.#releaseJoin(member, { errorCode, protocolName: null, memberId });
  }

  #releaseJoin(member: Member, response: Response<"JoinGroup">): void {
    const respond = member.joinWaiter;
    member.joinWaiter = null;
    if (respond !== null) this.#effects.push(() => respond(response));
  }

  #answerSync(member: Member, errorCode: number): void {
    const respond = member.syncWaiter;
    if (respond === null) return;
    member.syncWaiter = null;
    const response = errorCode !== ErrorCode.NONE ? { errorCode } : {
      errorCode,
      protocolType: this.#protocolType,
      protocolName: this.#protocolName,
      assignment: member.stored.assignment,
    };
    this.#effects.push(() => respond(response));
  }

  #answerSyncs(errorCode: number, nowMs: number): void {
    for (const member of this.#members.values()) {
      if (member.syncWaiter !== null) member.lastSeenMs = nowMs;
      this.#answerSync(member, errorCode);
    }
  }

  #refuseWaiters(member: Member, errorCode: number): void {
    this.#refuseJoin(member, errorCode);
    this.#answerSync(member, errorCode);
  }

  #flush(): void {
    while (this.#effects.length > 0) this.#effects.shift()!();
  }

  #stored(): MemberSnapshot[] {
    return Array.from(this.#members.values(), ({ stored }) => stored);
  }

  #metadata({ protocols }: MemberSnapshot): Uint8Array {
    return protocols.find(({ name }) => name === this.#protocolName)!.metadata;
  }

  #rebalanceTimeoutMs(): number {
    return this.#stored().reduce((max, stored) => Math.max(max, stored.rebalanceTimeoutMs), 0);
  }
}

function sameNames(a: MemberSnapshot, b: MemberSnapshot): boolean {
  return a.protocols.length === b.protocols.length &&
    a.protocols.every(({ name }, index) => name === b.protocols[index]!.name);
}
