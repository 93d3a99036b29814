// A running Raft member: bootstraps or joins its group, talks to peers, and serves writes and reads
// (spec/raft.md §8, §10). A write with an unknown outcome is retried under the same sequence number
// until its deadline, and is never reported as not applied.

import { randomBytes } from "node:crypto";
import { NO_CONFIGURATION } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { Restored } from "../core/journal_record.ts";
import type { ChangeRefusal, MembershipChange } from "../core/membership.ts";
import type { Message } from "../core/messages.ts";
import type { TransferRefusal } from "../core/transfer.ts";
import { Journal } from "../journal/journal.ts";
import type { AccessReason, PeerIdentity } from "../peers/access.ts";
import { AddressBook } from "../peers/address_book.ts";
import type { PeerTls } from "../peers/peer_link.ts";
import type { PeerListener } from "../peers/peer_listener.ts";
import { openListeners } from "./listeners.ts";
import { Peers } from "../peers/peers.ts";
import type { PeerAnswer } from "../peers/requests.ts";
import { RaftError } from "../raft_error.ts";
import { Replica } from "../replica.ts";
import { pause, within } from "./deadline.ts";
import { classifyMembers, foundingRecords } from "./formation.ts";
import type { MemberCondition } from "./formation.ts";
import { ENVELOPE_BYTES } from "../machine/envelope.ts";
import { MemberCounters, timed } from "./member_counters.ts";
import { metricsText } from "./metrics.ts";
import { decodeResult } from "./proposal_result.ts";
import type { ProposalResult, WriteResult } from "./proposal_result.ts";
import { Proposer } from "./proposer.ts";
import { ReplicaLoop } from "./replica_loop.ts";
import { answerRequest } from "./routes.ts";
import { nextAdmissionStep } from "./self_admission.ts";
import type { MemberOptions } from "./settings.ts";
import { SlowVotes } from "./slow_votes.ts";
import { isBehindLeader, statusOf, whyNotReady } from "./status.ts";
import type { MemberStatus } from "./status.ts";

/** Timeout of one write or read attempt. */
const ATTEMPT_MS = 2000;
/** Delay between attempts, for example while no leader is known. */
const PAUSE_MS = 50;
/** Maximum wait for a leadership transfer at shutdown. */
const HANDOVER_MS = 1500;
/** Interval at which an empty member polls its peers. */
const FORM_MS = 200;
/** Number of polls to wait for all members before a majority may create the group. */
const POLLS_FOR_ALL = 10;
/** Maximum size of a command. */
export const MAX_COMMAND_BYTES: number = 1024 * 1024;

/** A running member. */
export class RaftMember {
  readonly #options: MemberOptions;
  readonly #identity: PeerIdentity;
  readonly #addresses: AddressBook;
  readonly #peers: Peers;
  /** Read for each new connection, so that reloads take effect; `null` without TLS. */
  readonly #tls: { -readonly [Name in keyof PeerTls]: string } | null;
  readonly #counters = new MemberCounters();
  #journal: Journal;
  #listeners: readonly PeerListener[] = [];
  #loop: ReplicaLoop | null = null;
  #proposer: Proposer | null = null;
  #closed = false;
  /** Whether an existing Raft group has contacted this member, which then must not create one. */
  #isExpected = false;
  #joining: Promise<void> = Promise.resolve();
  #findingOut: Promise<void> = Promise.resolve();
  /** Resolves once the member has created, joined or restored its group. */
  readonly #started = Promise.withResolvers<void>();

  private constructor(options: MemberOptions, journal: Journal) {
    const { memberId, clusterId, token, tls } = options.settings;
    this.#tls = tls === null ? null : { ...tls };
    this.#options = options;
    this.#journal = journal;
    this.#identity = { memberId, clusterId, token, genesis: journal.restored.genesis };
    this.#addresses = new AddressBook(options.settings.members);
    this.#peers = new Peers({
      identity: this.#identity,
      tls: this.#tls,
      addressOf: (id) => this.#addressOf(id),
      lost: (id) => {
        this.#counters.unreachable.set(id, (this.#counters.unreachable.get(id) ?? 0) + 1);
        this.#loop?.unreachable(id);
      },
    });
  }

  /**
   * Opens the journal and the peer listener. A member with state resumes from it; an empty one
   * bootstraps in the background. Errors are those of `Journal.open` and of the listener.
   */
  static async start(options: MemberOptions): Promise<RaftMember> {
    const journal = await openJournal(options);
    const member = new RaftMember(options, journal);
    try {
      const { restored } = journal;
      const empty = restored.term === 0 && restored.snapshot === null;
      if (empty) await journal.write([{ kind: "vote_withheld", withheld: true }]);
      else member.#run(restored);
      const handler = {
        message: (message: Message, address: string | null) => {
          if (address !== null) member.#addresses.learn(message, address);
          member.#isExpected = true;
          member.#loop?.receive(message);
        },
        arriving: (from: MemberId) => member.#loop?.arriving(from),
        request: (route: string, body: Uint8Array) => answerRequest(member, route, body),
      };
      const refused = (reason: AccessReason) => {
        member.#counters.peersRefused[reason]++;
        options.tell("peer_refused", { reason });
      };
      const listening = { identity: member.#identity, tls: member.#tls, handler, refused };
      member.#listeners = await openListeners(listening, options.settings, options.tell);
      if (empty) member.#findingOut = member.#discover().catch((error) => options.failed(error));
      if (options.settings.joins) member.#joining = member.#join().catch(options.failed);
      return member;
    } catch (error) {
      await member.close();
      throw error;
    }
  }

  get port(): number {
    return this.#listeners[0]?.port ?? 0;
  }

  /** Uses `tls` for new connections; returns whether the certificates changed. */
  renewCertificates(tls: PeerTls): boolean {
    const shown = this.#tls;
    const isSame = shown?.cert === tls.cert && shown.key === tls.key && shown.ca === tls.ca;
    if (shown === null || isSame) return false;
    for (const listener of this.#listeners) listener.renewCertificates(tls);
    Object.assign(shown, tls);
    return true;
  }

  /** The running replica; `null` until the member has created, joined or restored its group. */
  get loop(): ReplicaLoop | null {
    return this.#loop;
  }

  get status(): MemberStatus {
    return statusOf(this.#options.settings, this.#journal.restored.journalId, this.#loop);
  }

  /** The member's metrics in Prometheus text format. */
  get metrics(): string {
    return metricsText(this.status, this.#counters);
  }

  /** Why the member is not ready; `null` if it is (spec/raft.md §11.1). */
  get notReady(): string | null {
    return this.#closed ? "draining" : whyNotReady(this.#options.settings, this.#loop, this.#peers);
  }

  /** Whether the member is not ready although another one leads, and so has newer state. */
  get isBehind(): boolean {
    return isBehindLeader(this.#options.settings, this.#loop, this.#peers);
  }

  /**
   * Replicates `command` and resolves once this member has applied it. Errors: `too_large`;
   * `upgrade_in_progress` if not every member supports `level`; `no_quorum` on timeout and
   * `expired` if the session was evicted. After the last two the outcome is unknown.
   */
  write(command: Uint8Array, level = 1): Promise<WriteResult> {
    return timed(this.#counters.writes, () => this.#counted(() => this.#write(command, level)));
  }

  async #write(command: Uint8Array, level: number): Promise<WriteResult> {
    if (command.length > MAX_COMMAND_BYTES) throw tooLarge(command.length);
    const deadline = performance.now() + this.#options.settings.writeTimeoutMs;
    await this.#start(deadline);
    if (this.#proposer!.isSpent) this.#proposer = this.#newProposer();
    const proposer = this.#proposer!;
    const proposal = proposer.begin(command, level);
    let attempts = 0;
    try {
      const result = await this.#until(deadline, () => {
        attempts++;
        return this.propose(proposal.sealed);
      });
      if (result.kind !== "expired") {
        await reach(deadline, this.#loop!.applied(result.index));
        return result;
      }
    } finally {
      proposer.finish(proposal);
    }
    // The session expired: start a new one. Retry the command only if it was certainly not applied.
    if (this.#proposer === proposer) this.#proposer = this.#newProposer();
    if (attempts === 1) return await this.#write(command, level);
    throw new RaftError("expired", "the group no longer knows whether it applied the command");
  }

  /** Waits until every acknowledged write is applied here; throws `no_quorum` on timeout. */
  async barrier(): Promise<void> {
    const deadline = performance.now() + this.#options.settings.writeTimeoutMs;
    await this.#counted(async () => {
      await this.#start(deadline);
      await this.#until(deadline, async () => await this.#loop!.read() || null);
    });
  }

  async #counted<Result>(work: () => Promise<Result>): Promise<Result> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof RaftError && error.code === "no_quorum") this.#counters.timeouts++;
      throw error;
    }
  }

  /** Tries once to apply an encoded command, locally or via the leader; `null` means retry. */
  async propose(sealed: Uint8Array, mayForward = true): Promise<ProposalResult | null> {
    const loop = this.#loop;
    if (loop === null) return null;
    if (sealed.length > MAX_COMMAND_BYTES + ENVELOPE_BYTES) throw tooLarge(sealed.length);
    const outcome = loop.propose(sealed);
    if (outcome instanceof Promise) {
      const settled = await outcome;
      return settled.kind === "applied" ? { index: settled.index, ...settled.result } : null;
    }
    if (outcome === "upgrade_in_progress") {
      throw new RaftError("upgrade_in_progress", "not every member knows this command yet");
    }
    const { leader } = loop.replica.core;
    if (outcome !== "not_leader" || leader === 0 || !mayForward) return null;
    this.#counters.forwarded++;
    const answer = await this.#peers.request(leader, "propose", sealed, ATTEMPT_MS);
    return answer?.status === 200 ? decodeResult(answer.body) : null;
  }

  /** Returns a snapshot file for `importSnapshot` that includes every acknowledged write. */
  async export(): Promise<Uint8Array> {
    await this.barrier();
    return this.#loop!.replica.export();
  }

  /** Starts a membership change; leader only. */
  changeMembership(change: MembershipChange, force = false): number | ChangeRefusal {
    const isBarred = change.kind === "add_learner" && this.#options.isRemoved?.(change.member.id);
    if (isBarred && !force) return "removed_member";
    return this.#loop?.ask((replica) => replica.changeMembership(change, force)) ?? "not_leader";
  }

  /** Transfers leadership to `to`, or to the most up-to-date voter. */
  transfer(to?: MemberId): MemberId | TransferRefusal {
    return this.#loop?.ask((replica) => replica.transfer(to)) ?? "not_leader";
  }

  /** Sends a request to another member; `null` if it does not respond. */
  request(to: MemberId, route: string, body: Uint8Array): Promise<PeerAnswer | null> {
    return this.#peers.request(to, route, body, ATTEMPT_MS);
  }

  /**
   * Sends `question` to the application on the leader; see `MemberOptions.answer`. Throws
   * `no_quorum` if there is no leader or no response; the request may still have been handled.
   */
  async askLeader(question: Uint8Array): Promise<Uint8Array> {
    const own = await this.answerAsLeader(question);
    if (own !== null) return own;
    const { leader } = this.status;
    const answer = leader === 0 ? null : await this.request(leader, "ask", question);
    if (answer?.status !== 200) throw noQuorum();
    return answer.body;
  }

  /** Passes `question` to the local application; `null` if not the leader or without a handler. */
  answerAsLeader(question: Uint8Array): Promise<Uint8Array> | null {
    const { answer } = this.#options;
    return answer === undefined || this.status.role !== "leader" ? null : answer(question);
  }

  /** Transfers leadership if this member is the leader, then shuts down. */
  async close(): Promise<void> {
    if (this.#closed) return;
    this.#closed = true;
    const loop = this.#loop;
    if (loop !== null && typeof this.transfer() === "number") {
      const until = performance.now() + HANDOVER_MS;
      while (loop.replica.core.role === "leader" && performance.now() < until) await pause(5);
    }
    this.#peers.close();
    await this.#findingOut;
    await this.#joining;
    await this.#loop?.stop();
    for (const listener of this.#listeners) await listener.close();
    await this.#journal.close();
  }

  /** Starts the replica from the journal's recovered state. */
  #run(restored: Restored): void {
    const { settings, machine, tell, failed } = this.#options;
    const { memberId: id, timing, snapshots } = settings;
    const random = Math.random;
    const nowMs = performance.now();
    const replica = new Replica({ id, timing, random, restored, nowMs, machine, snapshots });
    this.#journal.dropRestored();
    this.#identity.genesis = restored.genesis;
    this.#loop = new ReplicaLoop({
      replica,
      journal: this.#journal,
      counters: this.#counters,
      slowVotes: new SlowVotes(timing, tell),
      wallMs: this.#options.wallMs ?? (() => Date.now()),
      send: (messages) => this.#peers.send(messages),
      failed,
    });
    this.#proposer = this.#newProposer();
    this.#started.resolve();
  }

  #newProposer(): Proposer {
    const start = randomBytes(6).readUIntBE(0, 6);
    return new Proposer(this.#options.settings.memberId, start, this.#loop!.replica.applied);
  }

  /** Polls the peers until this empty member can create or join a group. */
  async #discover(): Promise<void> {
    const { settings, tell } = this.#options;
    const { members, memberId, initialState, clusterId, foundsWithAll = false } = settings;
    const others = members.filter(({ id }) => id !== memberId);
    for (let asked = 0; !this.#closed; asked++) {
      const conditions = await Promise.all(others.map(({ id }) => this.#conditionOf(id)));
      if (this.#closed) return;
      // A member configured as the only initial member has no peers to ask, yet its Raft group may
      // already exist and have grown. So before creating a group, it waits to see if one contacts
      // it.
      const isListening = foundsWithAll && others.length === 0 &&
        (asked < POLLS_FOR_ALL || this.#isExpected);
      const verdict = isListening
        ? "wait"
        : classifyMembers(conditions, initialState, foundsWithAll || asked < POLLS_FOR_ALL);
      if (verdict === "found") await this.#journal.write(foundingRecords(clusterId, members));
      if (verdict !== "wait") {
        tell(verdict === "found" ? "group_founded" : "group_joined", { memberId });
        await this.#journal.close();
        this.#journal = await openJournal(this.#options);
        return this.#run(this.#journal.restored);
      }
      if (asked % 50 === 0) tell("waiting_for_members", { initialState });
      if (isListening && asked % 50 === POLLS_FOR_ALL) {
        tell("group_exists", {
          hint: "the running members differ from this member's list of peers: update it",
        });
      }
      await pause(FORM_MS);
    }
  }

  /** Asks the leader to add and then promote this member, until it is a voter. */
  async #join(): Promise<void> {
    const { members, memberId } = this.#options.settings;
    const others = members.filter(({ id }) => id !== memberId);
    while (!this.#closed && this.status.role !== "leader" && others.length > 0) {
      for (const { id } of others) {
        const answer = await this.request(id, "status", new Uint8Array(0));
        if (answer?.status !== 200) continue;
        const theirs = JSON.parse(new TextDecoder().decode(answer.body)) as MemberStatus;
        if (theirs.role !== "leader") continue;
        const step = nextAdmissionStep(this.status, this.#addressOf(memberId)!, theirs);
        if (step === "done") return;
        if (step === "wait") continue;
        await this.request(id, "membership", new TextEncoder().encode(JSON.stringify(step)));
      }
      await pause(FORM_MS);
    }
  }

  async #conditionOf(id: MemberId): Promise<MemberCondition | null> {
    const answer = await this.request(id, "standing", new Uint8Array(0));
    if (answer?.status !== 200) return null;
    return JSON.parse(new TextDecoder().decode(answer.body)) as MemberCondition;
  }

  #addressOf(id: MemberId): string | null {
    const configuration = this.#loop?.replica.core.state.log.configuration ?? NO_CONFIGURATION;
    return this.#addresses.addressOf(id, configuration);
  }

  /** Waits until the member has created, joined or restored its group. */
  #start(deadline: number): Promise<void> | undefined {
    return this.#loop === null ? reach(deadline, this.#started.promise) : undefined;
  }

  /** Retries `attempt` until it returns a result; throws `no_quorum` at the deadline. */
  async #until<Answer>(
    deadline: number,
    attempt: () => Promise<Answer | null>,
  ): Promise<Answer> {
    while (!this.#closed && performance.now() < deadline) {
      const answer = await within(Math.min(ATTEMPT_MS, deadline - performance.now()), attempt());
      if (answer !== null) return answer;
      await pause(PAUSE_MS);
    }
    throw noQuorum();
  }
}

function tooLarge(bytes: number): RaftError {
  return new RaftError("too_large", `a command is too large: ${bytes} B of ${MAX_COMMAND_BYTES}`);
}

function noQuorum(): RaftError {
  return new RaftError("no_quorum", "no quorum responded in time; a write may still be applied");
}

/** Waits for `promise`; throws `no_quorum` at `deadline`. */
async function reach(deadline: number, promise: Promise<void>): Promise<void> {
  const reached = promise.then(() => true);
  if (await within(deadline - performance.now(), reached) === null) throw noQuorum();
}

function openJournal({ settings, disk }: MemberOptions): Promise<Journal> {
  const { directory, clusterId, memberId } = settings;
  return Journal.open({
    disk,
    directory,
    clusterId,
    memberId,
    nowMicros: () => Date.now() * 1000,
    newJournalId: () => randomBytes(16).toString("hex"),
  });
}
