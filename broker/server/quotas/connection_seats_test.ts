// Tests that a connection counts once against the connection quota of each principal that uses it,
// and that it tracks a bounded number of principals.

import { silentLog } from "@felix/service";
import { assertEquals } from "@std/assert";
import type { Grants } from "../../auth/grants.ts";
import { load } from "../../config/testing/config_fixture.ts";
import { makeParts } from "../../process/assemble.ts";
import { ConnectionSeats, MAX_PRINCIPALS } from "./connection_seats.ts";
import { Quotas } from "./quotas.ts";

Deno.test("a connection counts once per tenant, and once for each of its most recent users", () => {
  const env = { FELIX_TENANT_MAX_CONNECTIONS: "2", FELIX_PRINCIPAL_MAX_CONNECTIONS: "1" };
  const quotas = Quotas.create(makeParts(load({ env }).settings, null, null, silentLog), () => 0)!;
  const takes = (seats: ConnectionSeats, user: number, tenant = "t1") =>
    seats.take(quotas.of({ tenant, subject: `${user}` } as Grants)!) === null;
  const [gateway, second, third] = Array.from({ length: 3 }, () => new ConnectionSeats());
  for (let user = 0; user <= MAX_PRINCIPALS; user++) {
    assertEquals([takes(gateway!, user), takes(gateway!, user)], [true, true]);
  }
  assertEquals([takes(second!, 1), takes(second!, 0), takes(third!, -1)], [false, true, false]);
  assertEquals(takes(third!, 1, "t2"), true);
  gateway!.release();
  assertEquals(takes(third!, 1), true);
});

Deno.test("a shared connection stops counting for users who have left, except for the last", () => {
  const env = { FELIX_PRINCIPAL_MAX_CONNECTIONS: "1" };
  const quotas = Quotas.create(makeParts(load({ env }).settings, null, null, silentLog), () => 0)!;
  const users = ["a", "b", "c"].map((subject) => quotas.of({ tenant: "t1", subject } as Grants)!);
  const seated = () => users.map((user) => user.isFull("maxConnections"));
  const gateway = new ConnectionSeats();
  for (const user of users) gateway.take(user);
  gateway.keepOnly(users.slice(0, 2));
  assertEquals(seated(), [true, true, false]);
  gateway.keepOnly([]);
  assertEquals(seated(), [false, true, false]);
});
