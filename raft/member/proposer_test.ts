// A proposer keeps its sequence numbers within the session table's window.

import { assertEquals } from "@std/assert";
import { openEnvelope } from "../machine/envelope.ts";
import { MAX_ANSWERS } from "../machine/sessions.ts";
import { Proposer } from "./proposer.ts";

const COMMAND = new Uint8Array(0);

Deno.test("proposer: cached responses may be discarded only below the oldest pending one", () => {
  const proposer = new Proposer(1, 7, 0);
  const [first, second] = [proposer.begin(COMMAND, 1), proposer.begin(COMMAND, 1)];
  proposer.finish(second);
  assertEquals(openEnvelope(proposer.begin(COMMAND, 1).sealed).done, 0);
  proposer.finish(first);
  assertEquals(openEnvelope(proposer.begin(COMMAND, 1).sealed).done, 2);
});

Deno.test("proposer: new commands wait if they could evict a pending one's cached response", () => {
  const proposer = new Proposer(1, 7, 0);
  const stuck = proposer.begin(COMMAND, 1);
  let others = 0;
  for (; !proposer.isSpent; others++) proposer.finish(proposer.begin(COMMAND, 1));
  assertEquals(others, MAX_ANSWERS - 1);
  proposer.finish(stuck);
  assertEquals(proposer.isSpent, false);
});
