// Which addresses a member learns, and which address it uses.

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { NO_CONFIGURATION } from "../core/configuration.ts";
import type { Content, Message } from "../core/messages.ts";
import { AddressBook, MAX_LEARNED } from "./address_book.ts";

const VOTE = {
  kind: "vote_request",
  pre: true,
  lastIndex: 1,
  lastTerm: 1,
  transfer: false,
} as const;

function messageFrom(from: number, content: Content): Message {
  return { ...content, from, to: 100, term: 1 };
}

Deno.test("the settings override the membership, which overrides what was learned", async () => {
  const ids = fc.subarray([1, 2, 3, 4]);
  await fc.assert(fc.property(ids, ids, ids, (listed, recorded, heard) => {
    const book = new AddressBook(listed.map((id) => ({ id, address: "listed:1" })));
    const learners = recorded.map((id) => ({ id, address: "recorded:1" }));
    for (const id of heard) book.learn(messageFrom(id, VOTE), "heard:1");
    for (const id of [1, 2, 3, 4]) {
      const sources = Object.entries({ listed, recorded, heard });
      const first = sources.find(([, members]) => members.includes(id));
      assertEquals(book.addressOf(id, { voters: [], learners }), first ? `${first[0]}:1` : null);
    }
  }));
});

Deno.test("no address is learned from a member that neither leads nor campaigns", () => {
  const book = new AddressBook([]);
  book.learn(messageFrom(1, { kind: "vote_response", pre: true, granted: true }), "heard:1");
  assertEquals(book.addressOf(1, NO_CONFIGURATION), null);
});

Deno.test("the number of learned addresses is bounded", () => {
  const book = new AddressBook([]);
  for (let id = 1; id <= MAX_LEARNED + 1; id++) book.learn(messageFrom(id, VOTE), "heard:1");
  const known = [1, 2, MAX_LEARNED + 1].map((id) => book.addressOf(id, NO_CONFIGURATION));
  assertEquals(known, [null, "heard:1", "heard:1"]);
});
