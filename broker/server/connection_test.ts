// The users who share a connection each have their own publish budget.

import { assert } from "@std/assert";
import { localPair } from "@felix/transport/memory";
import { newPipeline } from "../core/testing/core_fixture.ts";
import { ClientConnection, type SessionMaker } from "./connection.ts";
import type { BrokerContext } from "./context.ts";
import type { ClientInfo } from "./negotiation.ts";

Deno.test("a principal has its own budget on a connection, until it has left", async () => {
  const { pipeline } = newPipeline();
  const context = { settings: {}, pipeline, nowMs: () => 0, log: { debug() {} } };
  const [, server] = localPair("127.0.0.1");
  const connection = new ClientConnection(
    context as never as BrokerContext,
    server,
    0,
    {} as SessionMaker,
  );
  const budgetOf = (subject: string) =>
    connection.budgetOf({ grants: { tenant: "t1", subject } } as ClientInfo);
  const [busy, gone] = [budgetOf("busy"), budgetOf("gone")];
  assert(busy !== gone && busy === budgetOf("busy"));

  busy.used = 1;
  connection.releaseUsers();
  assert(busy === budgetOf("busy") && gone !== budgetOf("gone"));

  server.close();
  await connection.run();
  assert(busy.closed && budgetOf("late").closed);
  await new Promise((resolve) => setTimeout(resolve));
});
