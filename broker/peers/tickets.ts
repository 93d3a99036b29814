// How a broker proves on a connection that it is who it says (spec/replication.md §4.2). A ticket
// that it issued comes back with a challenge, over a connection that only its certificate can have
// accepted. Rule: what proves it names the listener it is meant for, so that no broker can pass a
// proof on and be taken for another one.

import { createHmac, timingSafeEqual } from "node:crypto";
import { CHALLENGE_BYTES, TICKET_BYTES } from "./protocol/mod.ts";

/** The proof for `listener` that a challenge was received. */
export function proofOf(challenge: Uint8Array, listener: string): Uint8Array {
  return new Uint8Array(createHmac("sha256", challenge).update(listener, "utf8").digest());
}

/** Whether two proofs are the same, in a time that does not say where they differ. */
export function isProof(given: Uint8Array, expected: Uint8Array): boolean {
  return given.length === expected.length && timingSafeEqual(given, expected);
}

export function newChallenge(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(CHALLENGE_BYTES));
}

/** Tickets that were issued and have not come back. */
export class Tickets {
  readonly #issued = new Map<string, (challenge: Uint8Array) => void>();

  /** A new ticket; `challenged` is called once at most. */
  issue(challenged: (challenge: Uint8Array) => void): Uint8Array {
    const ticket = crypto.getRandomValues(new Uint8Array(TICKET_BYTES));
    this.#issued.set(ticket.toHex(), challenged);
    return ticket;
  }

  /** Hands a challenge to whoever issued the ticket; whether anybody did. */
  redeem(ticket: Uint8Array, challenge: Uint8Array): boolean {
    const challenged = this.#issued.get(ticket.toHex());
    this.withdraw(ticket);
    challenged?.(challenge);
    return challenged !== undefined;
  }

  /** The ticket is good for nothing any more. */
  withdraw(ticket: Uint8Array): void {
    this.#issued.delete(ticket.toHex());
  }
}
