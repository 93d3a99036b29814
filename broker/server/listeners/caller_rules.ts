// Applies the broker's own permission checks and quotas where only the HTTP API sees the whole: a
// request of several batches, and a caller's connections (spec/http.md §5, §8).

import type { CallerRules } from "@felix/gateway";
import { MAX_RECORD_BYTES } from "@felix/wire";
import { AuthRefused } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import { SMALL_BYTES } from "../../memory/send_memory.ts";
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
/** A record is copied about this often on its way from the log to an HTTP response. */
const PAGE_COPIES = 8;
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
    async largePageBytes(namespace, name, { shard: index, from }) {
      const shard = context.catalog.streams.find(tenant, namespace, name)?.shards[index];
      const mayRead = grants.allows("stream.read", `stream:${objectPath(tenant, namespace, name)}`);
      if (!mayRead || !shard?.active || shard.log === null) return null;
      // The read itself reports any error.
      const bytes = await shard.log.sizeIfAbove(from ?? shard.base, SMALL_BYTES).catch(() => 0);
      return PAGE_COPIES * Math.min(bytes, MAX_RECORD_BYTES);
    },
    takeConnection() {
      const quota = context.quotas?.of(grants);
      if (!quota) return UNCOUNTED;
      return quota.take("maxConnections")?.message ?? (() => quota.release("maxConnections"));
    },
  };
}
