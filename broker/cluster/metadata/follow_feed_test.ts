// Randomized test with varying page sizes, evictions, resets and lagging instances: the consumer
// ends up with the feed's state (spec/controlplane.md §17 test 3).

import { assertEquals } from "@std/assert";
import fc from "fast-check";
import { CatalogTable } from "./catalog_table.ts";
import { followFeed } from "./follow_feed.ts";
import type { Ask } from "./follow_feed.ts";

interface Tenant {
  readonly tenant_id: string;
  readonly version: number;
}

interface Change {
  readonly seq: number;
  readonly tenant_id: string;
  readonly tenant: Tenant | null;
}

/** A fake control plane with one feed, which truncates its pages and retains little history. */
class Server {
  changes: Change[] = [];
  next = 0;
  evicted = 0;

  constructor(readonly pageSize: number, readonly answersHead: boolean) {}

  get items(): Tenant[] {
    const held = new Map<string, Tenant>();
    for (const { tenant_id, tenant } of this.changes) {
      if (tenant === null) held.delete(tenant_id);
      else held.set(tenant_id, tenant);
    }
    return [...held.values()];
  }

  readonly ask: Ask = <Answer>(path: string) => {
    const { pathname, searchParams } = new URL(path, "http://cp");
    if (pathname.endsWith("/snapshot")) {
      return Promise.resolve({ items: this.items, next_seq: this.next } as Answer);
    }
    const since = Number(searchParams.get("since"));
    const from = this.changes.filter(({ seq }) => seq >= Math.max(since, this.evicted));
    const items = from.slice(0, this.pageSize);
    const next_seq = this.answersHead || items.length === from.length
      ? this.next
      : items.at(-1)!.seq + 1;
    return Promise.resolve({ items, next_seq } as Answer);
  };
}

type Step = {
  readonly kind: "write" | "delete" | "evict" | "reset" | "follow";
  readonly id: number;
};

const step: fc.Arbitrary<Step> = fc.record({
  kind: fc.constantFrom("write", "write", "write", "delete", "evict", "reset", "follow"),
  id: fc.integer({ min: 0, max: 4 }),
});

Deno.test("a table that follows a change feed ends up with the feed's state", async () => {
  await fc.assert(
    fc.property(
      fc.array(step, { maxLength: 40 }),
      fc.integer({ min: 1, max: 3 }),
      fc.boolean(),
      async (steps, pageSize, answersHead) => {
        const server = new Server(pageSize, answersHead);
        const table = new CatalogTable<Tenant>("tenant");
        let version = 0;
        for (const { kind, id } of steps) {
          const tenant_id = `t${id}`;
          if (kind === "write" || kind === "delete") {
            const tenant = kind === "write" ? { tenant_id, version: ++version } : null;
            server.changes.push({ seq: server.next++, tenant_id, tenant });
          } else if (kind === "evict") server.evicted = Math.max(0, server.next - id);
          else if (kind === "follow") await followFeed(server.ask, "tenants", table, 0);
          else if (server.next > (table.next ?? 0) || server.next === 0) {
            // Skip this reset. The consumer detects a reset only if the feed's next sequence number
            // falls below its own position, so resets are simulated only while it is caught up.
            continue;
          } else {
            server.changes = [];
            server.next = server.evicted = 0;
            if (table.next !== null) await followFeed(server.ask, "tenants", table, 0);
          }
        }
        await followFeed(server.ask, "tenants", table, 0);
        await followFeed(server.ask, "tenants", table, 0);
        const sorted = (items: Iterable<Tenant>) =>
          [...items].sort((a, b) => a.tenant_id.localeCompare(b.tenant_id));
        assertEquals(sorted(table.values()), sorted(server.items));
      },
    ),
    { numRuns: 500 },
  );
});
