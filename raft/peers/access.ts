// Who may speak to a member (spec/raft.md §7). Rule: the checks come before anything else, in this
// order, and each refusal has its own status and is counted.

import { timingSafeEqual } from "node:crypto";
import { isMemberId } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";

/** What every request to a peer listener says of its sender. */
export const PeerHeader = {
  cluster: "x-felix-raft-cluster-id",
  token: "authorization",
  protocol: "x-felix-raft-proto",
  from: "x-felix-raft-from",
  to: "x-felix-raft-to",
  genesis: "x-felix-raft-genesis",
} as const;

/** The version of what members say to each other. */
const PEER_PROTOCOL = "1";

/** What the members of a group share, and which one this is. */
export interface PeerIdentity {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** 32 characters or more; `null` for a throwaway group without one. */
  readonly token: string | null;
  /** Hash of the first membership; `null` while it is not known. */
  genesis: string | null;
}

/** Why a request is refused. */
export type AccessReason = "cluster_id" | "token" | "proto" | "from" | "target" | "genesis";

/** A refusal with its HTTP status. */
export interface AccessRefusal {
  readonly status: number;
  readonly reason: AccessReason;
}

/** Headers by their name in small letters. */
export type Headers = Readonly<Record<string, string | string[] | undefined>>;

/** The headers with which a member presents itself to `to`; 0 when it is an operator who asks. */
export function peerHeaders(identity: PeerIdentity, to: MemberId): Record<string, string> {
  const { clusterId, memberId, token, genesis } = identity;
  return {
    [PeerHeader.cluster]: clusterId,
    [PeerHeader.protocol]: PEER_PROTOCOL,
    ...(token === null ? {} : { [PeerHeader.token]: `Bearer ${token}` }),
    ...(to === 0 ? {} : { [PeerHeader.from]: `${memberId}`, [PeerHeader.to]: `${to}` }),
    ...(genesis === null ? {} : { [PeerHeader.genesis]: genesis }),
  };
}

/**
 * Why `headers` may not pass; `null` when they may. A `member` has to say who it is and to whom.
 */
export function refuse(
  headers: Headers,
  identity: PeerIdentity,
  member: boolean,
): AccessRefusal | null {
  const { clusterId, token, memberId, genesis } = identity;
  if (headers[PeerHeader.cluster] !== clusterId) return { status: 403, reason: "cluster_id" };
  if (token !== null && !isSecret(headers[PeerHeader.token], `Bearer ${token}`)) {
    return { status: 401, reason: "token" };
  }
  if (headers[PeerHeader.protocol] !== PEER_PROTOCOL) return { status: 426, reason: "proto" };
  if (member && !isSender(headers[PeerHeader.from])) return { status: 400, reason: "from" };
  if (member && headers[PeerHeader.to] !== `${memberId}`) return { status: 421, reason: "target" };
  const theirs = headers[PeerHeader.genesis];
  const differs = theirs !== undefined && genesis !== null && theirs !== genesis;
  return differs ? { status: 403, reason: "genesis" } : null;
}

function isSender(from: string | string[] | undefined): boolean {
  return /^[1-9]\d*$/.test(`${from}`) && isMemberId(Number(from));
}

/** Compares without telling by the time it takes where the difference is. */
function isSecret(given: string | string[] | undefined, secret: string): boolean {
  const encoder = new TextEncoder();
  const [theirs, ours] = [encoder.encode(`${given ?? ""}`), encoder.encode(secret)];
  return theirs.length === ours.length && timingSafeEqual(theirs, ours);
}
