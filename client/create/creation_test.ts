// How many resources a client creates at a time.

import { assertEquals } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import type { Queries } from "../routing/queries.ts";
import type { Route } from "../routing/route.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { Creator } from "./creation.ts";

Deno.test("hundreds of resources are looked up and created 32 at a time", async () => {
  const answers: (() => void)[] = [];
  const queries = { streamRouting: () => new Promise<void>((resolve) => answers.push(resolve)) };
  const core = { settings: { requestTimeoutMs: 30_000 }, clock: { noticeStall() {} } } as ClientCore;
  const creator = new Creator(core, queries as unknown as Queries, undefined);
  const routes = Array.from({ length: 320 }, () => ({ kind: "stream" }) as Route);
  for (const route of routes) creator.enable(route);
  const ensured = Promise.all(routes.map((route) => route.ensure!()));
  for (let round = 0; round < 10; round++) {
    await poll(() => answers.length >= 32, { what: "the next lookups" });
    assertEquals(answers.length, 32);
    for (const answer of answers.splice(0)) answer();
  }
  await ensured;
});
