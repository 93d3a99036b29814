// Authenticates a dialling broker (spec/replication.md §4.2). The dialler sends a random ticket.
// The listener dials back, which verifies the dialler's certificate, and returns the ticket with a
// secret (challenge). The dialler answers with an HMAC of the listener's id under that secret, so
// the listener cannot relay this proof to impersonate the dialler.

import { createHmac, timingSafeEqual } from "node:crypto";
import { CHALLENGE_BYTES, TICKET_BYTES } from "./protocol/mod.ts";

/** Computes the HMAC of broker id `listener` under the secret `challenge`, to prove its receipt. */
export function proofOf(challenge: Uint8Array, listener: string): Uint8Array {
  return new Uint8Array(createHmac("sha256", challenge).update(listener, "utf8").digest());
}

/** Compares two proofs in constant time. */
export function isProof(given: Uint8Array, expected: Uint8Array): boolean {
  return given.length === expected.length && timingSafeEqual(given, expected);
}

export function newChallenge(): Uint8Array {
  return crypto.getRandomValues(new Uint8Array(CHALLENGE_BYTES));
}

/** The tickets that this broker issued when dialling, and that no peer has sent back yet. */
export class Tickets {
  readonly #issued = new Map<string, (challenge: Uint8Array) => void>();

  /**
   * Creates a random ticket with which this broker authenticates. `challenged` runs at most once,
   * when the peer dials back and returns the ticket together with a secret (the challenge).
   */
  issue(challenged: (challenge: Uint8Array) => void): Uint8Array {
    const ticket = crypto.getRandomValues(new Uint8Array(TICKET_BYTES));
    this.#issued.set(ticket.toHex(), challenged);
    return ticket;
  }

  /** Passes a challenge to the ticket's issuer; returns whether the ticket was known. */
  redeem(ticket: Uint8Array, challenge: Uint8Array): boolean {
    const challenged = this.#issued.get(ticket.toHex());
    this.withdraw(ticket);
    challenged?.(challenge);
    return challenged !== undefined;
  }

  withdraw(ticket: Uint8Array): void {
    this.#issued.delete(ticket.toHex());
  }
}
