// The list of connections is bounded, and consumers are the last to be dropped from it.

import { assert, assertEquals } from "@std/assert";
import { ConnectionActivity, listConnections } from "./connection_activity.ts";

function connection(subject: string | null, groups: readonly string[] = []) {
  const activity = new ConnectionActivity(0);
  activity.identity = subject === null ? null : { tenant: "t1", subject };
  for (const group of groups) {
    activity.polled({ tenant_id: "t1", namespace: "default", stream: "mail", group }, 4);
  }
  return { remoteAddress: "127.0.0.1:1", activity, subscriptions: new Set() };
}

Deno.test("a connection remembers the 32 groups that it polled last", () => {
  const groups = Array.from({ length: 32 }, (_, at) => `g${at}`);
  const all = [connection(null), connection("worker", [...groups, "g0", "new"])];
  const [entry, ...others] = listConnections(all, 10);
  assertEquals(entry!.groups.map(({ group }) => group), [...groups.slice(2), "g0", "new"]);
  assertEquals([entry!.age_ms, entry!.groups[0]!.idle_ms, others], [10n, 6n, []]);
});

Deno.test("a truncated connection listing puts group consumers first", () => {
  const idle = Array.from({ length: 2000 }, () => connection("x".repeat(1000)));
  const entries = listConnections([...idle, connection("worker", ["workers"])], 10);
  assertEquals([entries[0]!.principal, entries[1]!.principal.length], ["worker", 256]);
  assert(entries.length < 1000);
});
