// Tests peer authentication: a ticket is single-use, and a proof is valid for one listener only.

import { assert, assertEquals } from "@std/assert";
import { isProof, newChallenge, proofOf, Tickets } from "./tickets.ts";

Deno.test("a ticket that authenticates a dialling broker can be redeemed only once", () => {
  const tickets = new Tickets();
  const heard: Uint8Array[] = [];
  const ticket = tickets.issue((challenge) => void heard.push(challenge));
  const withdrawn = tickets.issue((challenge) => void heard.push(challenge));
  tickets.withdraw(withdrawn);
  const challenge = newChallenge();
  assertEquals(
    [ticket, ticket, withdrawn, new Uint8Array(16)].map((ticket) =>
      tickets.redeem(ticket, challenge)
    ),
    [true, false, false, false],
  );
  assertEquals(heard, [challenge]);
});

Deno.test("a peer authentication proof is valid for only one challenge and one listener", () => {
  const challenge = newChallenge();
  const proof = proofOf(challenge, "broker-b");
  assert(isProof(proofOf(challenge, "broker-b"), proof));
  assert(!isProof(proofOf(challenge, "broker-c"), proof));
  assert(!isProof(proofOf(newChallenge(), "broker-b"), proof));
  assert(!isProof(proof.subarray(1), proof));
});
