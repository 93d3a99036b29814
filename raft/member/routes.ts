// The requests that a member serves to peers and operators (spec/raft.md §7). A route is the last
// segment of `/internal/raft/...`. Bodies are JSON, except for commands and their results.

import type { Member } from "../core/configuration.ts";
import { isAddress, isMemberId } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";
import type { ChangeRefusal, MembershipChange } from "../core/membership.ts";
import type { TransferRefusal } from "../core/transfer.ts";
import { jsonAnswer } from "../peers/requests.ts";
import type { PeerAnswer } from "../peers/requests.ts";
import { RaftError } from "../raft_error.ts";
import { pause } from "./deadline.ts";
import { encodeResult } from "./proposal_result.ts";
import type { ProposalResult } from "./proposal_result.ts";
import type { MemberStatus } from "./status.ts";

/** A promotion waits for its learner in this many pauses, 2 s in all. */
const CATCH_UP_PAUSES = 40;
const CATCH_UP_PAUSE_MS = 50;

/** The part of a member that the routes use. */
export interface AskedMember {
  readonly status: MemberStatus;
  readonly notReady: string | null;
  readonly metrics: string;
  export(): Promise<Uint8Array>;
  /** Returns `null` if this member is not the leader. */
  answerAsLeader(question: Uint8Array): Promise<Uint8Array> | null;
  propose(sealed: Uint8Array, mayForward: boolean): Promise<ProposalResult | null>;
  changeMembership(change: MembershipChange, force: boolean): number | ChangeRefusal;
  transfer(to?: MemberId): MemberId | TransferRefusal;
}

/** Handles one request; a failure returns its code in `error`. */
export async function answerRequest(
  member: AskedMember,
  route: string,
  body: Uint8Array,
): Promise<PeerAnswer> {
  try {
    return await answer(member, route, body);
  } catch (error) {
    if (error instanceof SyntaxError) return jsonAnswer(400, { error: "corrupt" });
    if (!(error instanceof RaftError)) throw error;
    const { code, message } = error;
    const theirs = code === "corrupt" || code === "too_large";
    return jsonAnswer(theirs ? 400 : 503, { error: code, message });
  }
}

async function answer(
  member: AskedMember,
  route: string,
  body: Uint8Array,
): Promise<PeerAnswer> {
  const { status } = member;
  switch (route) {
    case "alive":
      return { status: 200, body: new Uint8Array(0) };
    case "standing": {
      const lastIndex = status.role === "waiting" ? null : status.lastIndex;
      return jsonAnswer(200, { lastIndex, leader: status.leader });
    }
    case "status":
      return jsonAnswer(200, { ...status, notReady: member.notReady });
    case "metrics":
      return { status: 200, body: new TextEncoder().encode(member.metrics) };
    case "export":
      return { status: 200, body: await member.export() };
    case "ask": {
      const given = await member.answerAsLeader(body);
      if (given === null) return jsonAnswer(503, { error: "not_leader", leader: status.leader });
      return { status: 200, body: given };
    }
    case "propose":
      return await propose(member, body);
    case "membership": {
      const { force, ...change } = objectIn(body);
      return refusable(
        member,
        await changeMembership(member, checkedChange(change), force === true),
      );
    }
    case "transfer": {
      const { to } = objectIn(body);
      return refusable(member, member.transfer(isMemberId(to) ? to : undefined));
    }
    default:
      return jsonAnswer(404, { error: "not_found" });
  }
}

/** Starts a change. A promotion waits briefly, because a new learner soon catches up. */
async function changeMembership(
  member: AskedMember,
  change: MembershipChange,
  force: boolean,
): Promise<number | ChangeRefusal> {
  for (let pauses = 0;; pauses++) {
    const outcome = member.changeMembership(change, force);
    if (outcome !== "not_caught_up" || pauses === CATCH_UP_PAUSES) return outcome;
    await pause(CATCH_UP_PAUSE_MS);
  }
}

/** Proposes a command that another member forwarded; it is not forwarded again. */
async function propose(member: AskedMember, sealed: Uint8Array): Promise<PeerAnswer> {
  const result = await member.propose(sealed, false);
  if (result !== null) return { status: 200, body: encodeResult(result) };
  return jsonAnswer(503, { error: "unavailable", leader: member.status.leader });
}

/** Builds the response: 200 for a number, 503 for `not_leader`, 409 for any other refusal. */
function refusable({ status }: AskedMember, answer: number | string): PeerAnswer {
  if (typeof answer === "number") return jsonAnswer(200, { result: answer });
  if (answer !== "not_leader") return jsonAnswer(409, { error: answer });
  return jsonAnswer(503, { error: answer, leader: status.leader });
}

function objectIn(body: Uint8Array): Partial<Record<string, unknown>> {
  const value: unknown = JSON.parse(new TextDecoder().decode(body));
  if (typeof value === "object" && value !== null) return value as Record<string, unknown>;
  throw new RaftError("corrupt", "not a JSON object");
}

function checkedChange(change: Partial<Record<string, unknown>>): MembershipChange {
  const { kind, id, member } = change;
  const { id: newId, address } = (member ?? {}) as Partial<Member>;
  if (
    (kind === "add_learner" || kind === "move") && isMemberId(newId) && isAddress(address)
  ) {
    return { kind, member: { id: newId, address } };
  }
  if ((kind === "promote" || kind === "demote" || kind === "remove") && isMemberId(id)) {
    return { kind, id };
  }
  throw new RaftError("corrupt", "not a change of membership");
}
