// Authenticates requests to a member (spec/raft.md §7). The checks run first and in a fixed order;
// each rejection has a defined status and is counted.

import { timingSafeEqual } from "node:crypto";
import { isAddress, isMemberId } from "../core/configuration.ts";
import type { MemberId } from "../core/entry.ts";

/** Headers that identify the sender of a request to a peer listener. */
export const PeerHeader = {
  cluster: "x-felix-raft-cluster-id",
  token: "authorization",
  protocol: "x-felix-raft-proto",
  from: "x-felix-raft-from",
  to: "x-felix-raft-to",
  genesis: "x-felix-raft-genesis",
  address: "x-felix-raft-address",
} as const;

const PEER_PROTOCOL = "1";

/** A member's id and its group's credentials. */
export interface PeerIdentity {
  readonly clusterId: string;
  readonly memberId: MemberId;
  /** The shared peer token, 32 characters or more; `null` for a throwaway group without one. */
  readonly token: string | null;
  /** Hash of the group's initial membership; `null` while it is not known. */
  genesis: string | null;
}

/** Why a request is refused. */
export type AccessReason = "cluster_id" | "token" | "proto" | "from" | "target" | "genesis";

export interface AccessRefusal {
  readonly status: number;
  readonly reason: AccessReason;
}

/** HTTP headers by lowercase name. */
export type Headers = Readonly<Record<string, string | string[] | undefined>>;

/** The headers for a request to member `to`; `to` is 0 for an operator's request. */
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
 * Returns why `headers` are rejected, or `null`. If `member` is true, the caller is a peer and must
 * also send the sender and recipient ids.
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

/** Whether `value` is an address that a header can carry. */
export function isHeaderAddress(value: unknown): value is string {
  return isAddress(value) && /^[!-~]{1,300}$/.test(value);
}

function isSender(from: string | string[] | undefined): boolean {
  return /^[1-9]\d*$/.test(`${from}`) && isMemberId(Number(from));
}

/** Compares in constant time. */
function isSecret(given: string | string[] | undefined, secret: string): boolean {
  const encoder = new TextEncoder();
  const theirs = encoder.encode(`${given ?? ""}`);
  const ours = encoder.encode(secret);
  return theirs.length === ours.length && timingSafeEqual(theirs, ours);
}
