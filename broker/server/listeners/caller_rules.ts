// Applies the broker's own permission checks and quotas where only the HTTP API sees the whole: a
// request of several batches, and a caller's connections (spec/http.md §5, §8).

import type { CallerRules } from "@felix/gateway";
import { AuthRefused } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import { readPage } from "../../core/mod.ts";
import { cacheShardOf } from "../caches/cache_shard.ts";
import type { BrokerContext } from "../context.ts";
import { valueBytes } from "../output/expected_bytes.ts";
import { verifyUnrevoked } from "../revocation.ts";
import {
  coversSubject,
  subjectForbidden,
  subjectPermissions,
} from "../streams/subject_permissions.ts";

const GATEWAY = { readsCodes: true, readsHeaders: true };
const UNCOUNTED = (): void => {};

/** The rules for a token; `null` if it is refused, as its requests then are. */
export async function callerRules(
  context: BrokerContext,
  tenant: string,
  token: string,
): Promise<CallerRules | null> {
  const grants = await verifyUnrevoked(context, tenant, token).catch((error) => {
    if (!(error instanceof AuthRefused)) throw error;
  });
  if (grants === undefined) return null;
  return {
    publishRefusal(namespace, name, keys) {
      const stream = { tenant, namespace, name };
      const subjects = subjectPermissions(context, grants, "stream.append", stream);
      if (subjects === true) return null;
      const denied = keys.findIndex((key) => !coversSubject(subjects, key ?? ""));
      if (denied < 0) return null;
      return subjectForbidden(GATEWAY, "stream.append", stream, keys[denied] ?? "").message;
    },
    valueBytes(namespace, name, key) {
      const cache = context.catalog.caches.find(tenant, namespace, name);
      if (cache === undefined) return null;
      const isElsewhere = cache.elsewhere.has(cacheShardOf(key, cache.definition.shards));
      return isElsewhere ? null : valueBytes(cache, key);
    },
    async startsAbove(namespace, name, { shard: index, from }, bytes) {
      const shard = context.catalog.streams.find(tenant, namespace, name)?.shards[index];
      const mayRead = grants.allows("stream.read", `stream:${objectPath(tenant, namespace, name)}`);
      if (!mayRead || !shard?.active || shard.log === null) return false;
      const first = { from: from ?? shard.base, end: Infinity, maxRecords: 1, maxBytes: 1 };
      // The read itself reports any error.
      const page = await readPage(shard, first).catch(() => null);
      return page?.kind === "page" && (page.records[0]?.payload.length ?? 0) > bytes;
    },
    takeConnection() {
      const quota = context.quotas?.of(grants);
      if (!quota) return UNCOUNTED;
      return quota.take("maxConnections")?.message ?? (() => quota.release("maxConnections"));
    },
  };
}
