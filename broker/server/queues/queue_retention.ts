// How a queue's retention is set (spec/jobs.md §4.1). Rule: `create` sets only what is unset, and
// is refused for another value than it once set. After a `configure`, it neither sets nor compares.

import { RETENTION_ORIGIN_FEATURE } from "@felix/service/internal";
import { JOB_LIMITS } from "@felix/wire";
import type { QueueCreateMessage } from "@felix/wire";
import { offeredCommand } from "@felix/wire/internal";
import { objectPath } from "../../auth/object_path.ts";
import { defaultJobRetentionMs, type StreamPolicy } from "../../catalog/served_shards.ts";
import { GroupRefused, type QueueSettings } from "../../core/mod.ts";
import type { JournalCall } from "../request_types.ts";

const RETENTIONS = [
  { name: "retention_ms", option: "retentionMs", flag: "retention-ms" },
  { name: "dead_retention_ms", option: "deadRetentionMs", flag: "dead-retention-ms" },
] as const;

/** The retentions that a request names; 0 is no limit. */
type Retention = Pick<QueueSettings, "retention_ms" | "dead_retention_ms">;
type SentRetention = Pick<QueueCreateMessage, keyof Retention>;

/** The retentions of a request. @throws {GroupRefused} */
export function retentionIn(sent: SentRetention): Retention {
  const named = RETENTIONS.flatMap(({ name }) => {
    const ms = sent[name];
    if (ms === undefined) return [];
    if (ms <= JOB_LIMITS.timeMs) return [[name, Number(ms)]];
    throw new GroupRefused("invalid_request", "fatal", "a retention is too long");
  });
  return Object.fromEntries(named);
}

/** A change of the retention, with the record of which kind of request made it. */
export function withOrigin(
  change: Retention,
  origin: QueueSettings["retention_by"],
  call: JournalCall,
): QueueSettings {
  const isEnabled = call.context.cluster?.features?.has(RETENTION_ORIGIN_FEATURE) ?? true;
  // A new cluster's first queue can arrive before its features do.
  const mayStore = isEnabled || policyOf(call).jobRetention !== undefined;
  if (!mayStore || Object.keys(change).length === 0) return change;
  return {
    ...change,
    ...origin && { retention_by: origin },
    ...change.retention_ms !== undefined && { keeps_finished: change.retention_ms === 0 },
  };
}

/** The age at which a group's finished jobs are removed, which may be the stream's default. */
export function retentionMsInForce(stored: QueueSettings, call: JournalCall): number | null {
  if (stored.retention_ms !== undefined) return stored.retention_ms;
  return stored.keeps_finished ? null : defaultJobRetentionMs(policyOf(call));
}

/**
 * What a `create` changes in the `stored` settings of its group; `null` for nothing.
 * @throws {GroupRefused} the queue was created with another retention
 */
export function changeOfCreate(
  request: QueueCreateMessage,
  stored: QueueSettings,
  call: JournalCall,
): QueueSettings | null {
  const wanted = retentionIn(request);
  if (stored.retention_by === "configure") return null;
  const policy = policyOf(call);
  const { jobRetention, isAsCreated = false } = policy;
  const { grants } = call.client;
  const path = objectPath(request.tenant_id, request.namespace, request.stream);
  const mayManage = grants.allowsGroup("group.manage", path, request.group);
  const mayUse = mayManage || grants.allows("stream.publish", `stream:${path}`) ||
    grants.allowsGroup("group.consume", path, request.group);
  // Such a token would have chosen the value, had its program been the first to start.
  const mayChoose = mayUse && isAsCreated && jobRetention !== undefined &&
    grants.allows("stream.create", `stream:${path}`);
  const current = {
    retention_ms: stored.retention_ms ?? (stored.keeps_finished ? 0 : undefined),
    dead_retention_ms: stored.dead_retention_ms,
  };
  const change: { -readonly [Name in keyof Retention]: number } = {};
  for (const setting of RETENTIONS) {
    const { name } = setting;
    const ms = wanted[name];
    if (ms === undefined || ms === current[name]) continue;
    if (current[name] !== undefined) {
      if (stored.retention_by === "create") throw differs(request, setting, current[name]);
      continue;
    }
    const defaultMs = name === "retention_ms" ? defaultJobRetentionMs(policy) ?? 0 : 0;
    const createdMs = jobRetention?.[name];
    if (createdMs !== undefined && (createdMs ?? 0) === ms) {
      // The stream's creator chose this value, so storing it needs no further permission.
      if (mayUse) change[name] = ms;
      continue;
    }
    if (ms === 0 && defaultMs === 0) continue;
    // A retention deletes records for every reader of the stream.
    const removesRecords = name === "retention_ms" && ms > 0;
    if (removesRecords && isAsCreated && jobRetention === undefined) {
      throw differs(request, setting, 0);
    }
    const mayTrim = grants.allows("stream.trim", `stream:${path}`);
    if ((mayChoose && createdMs === undefined) || (mayManage && (mayTrim || !removesRecords))) {
      change[name] = ms;
    } else if (isAsCreated && ms !== defaultMs) {
      const needed = `stream.create or group.manage${removesRecords ? " with stream.trim" : ""}`;
      throw differs(request, setting, defaultMs, `, and its token lacks ${needed}`);
    }
  }
  if (Object.keys(change).length === 0) return null;
  // What an earlier release has stored may have been configured, so it is never compared.
  const isFirst = (current.retention_ms ?? current.dead_retention_ms) === undefined;
  return withOrigin(change, isFirst ? "create" : undefined, call);
}

function policyOf({ context, shard }: JournalCall): StreamPolicy {
  const { tenant, namespace, stream: name } = shard.stream.definition;
  return context.catalog.shards.policyOf({ tenant, namespace, name });
}

function differs(
  request: QueueCreateMessage,
  { name, option, flag }: typeof RETENTIONS[number],
  foundMs: number,
  lack = "",
): GroupRefused {
  const { tenant_id: tenant, namespace, stream, group } = request;
  const flags = { tenant, namespace, group, [flag]: request[name] };
  const message = `queue ${namespace}/${stream} was created with ${option}: ${foundMs || null}, ` +
    `but create asks for ${request[name] || null}${lack}. To change it, call configure, or run ` +
    `\`${offeredCommand(["queue", "update", stream, flags])}\``;
  return new GroupRefused("invalid_request", "fatal", message, "settings_differ");
}
