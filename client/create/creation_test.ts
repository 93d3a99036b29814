// How many resources a client creates at a time, and when those that wait time out.

import { assertEquals } from "@std/assert";
import { sleep } from "../../tests/support/poll.ts";
import type { Queries } from "../routing/queries.ts";
import { Route } from "../routing/route.ts";
import type { ClientCore } from "../connection/client_core.ts";
import { Creator } from "./creation.ts";

/** Ensures `count` streams; returns the distinct outcomes. */
async function ensure(count: number, requestTimeoutMs: number, streamRouting: () => Promise<void>) {
  const hooks = { status: { error: null } };
  const core = { settings: { requestTimeoutMs }, clock: { noticeStall() {} }, hooks } as ClientCore;
  const queries = { streamRouting: () => streamRouting().then(() => ({ shards: 1 })) };
  const creator = new Creator(core, queries as unknown as Queries, undefined);
  const routes = Array.from({ length: count }, () => new Route("stream", "default", "a"));
  for (const route of routes) creator.ofHandle(route, true);
  const outcomes = routes.map((route) => route.ensure!().then(() => "ok", ({ code }) => code));
  return [...new Set(await Promise.all(outcomes))];
}

Deno.test("resources are created 32 at a time, for longer than one timeout", async () => {
  let [running, most] = [0, 0];
  const outcomes = await ensure(32 * 25, 2000, async () => {
    most = Math.max(most, ++running);
    await sleep(100);
    running--;
  });
  assertEquals([outcomes, most], [["ok"], 32]);
});

Deno.test("waiting creations time out together if none succeeds", async () => {
  let asked = 0;
  assertEquals(await ensure(320, 50, () => (asked++, new Promise(() => {}))), ["timeout"]);
  assertEquals(asked <= 64, true, `${asked} were begun`);
});
