// Requests about the tables in which jobs count the jobs that they wait for (spec/jobs.md §12).

import { JOB_LIMITS, nameProblem } from "@felix/wire";
import type * as wire from "@felix/wire";
import { DEPENDENCY_STATES, dependencyBytes } from "../../core/mod.ts";
import type { DependencyTable, DependencyView } from "../../core/mod.ts";
import type { JournalCall, Reply } from "../request_types.ts";
import { check } from "./job_requests.ts";

const MAX_TABLE_LENGTH = 256;
/** Of a dependency's source and id together. */
const MAX_NAME_LENGTH = 65_536;

/** Bytes charged for a pending `deno.dependency_write`. */
export function writeBytes({ changes }: wire.DependencyWriteMessage): number {
  return changes.reduce((sum, change) => sum + dependencyBytes(change), 0);
}

export async function write(request: wire.DependencyWriteMessage, call: JournalCall): Reply {
  const { jobs, dependencies } = call.groups;
  const { group, table, id, offset, changes, action, request_id } = request;
  const { batch, jobBytes } = JOB_LIMITS;
  const isNamed = table.length > 0 && table.length <= MAX_TABLE_LENGTH;
  check(isNamed ? null : `a table's name has 1 to ${MAX_TABLE_LENGTH} characters`);
  check(id === undefined ? null : nameProblem("an id", id));
  check(changes.length > batch ? `change at most ${batch} dependencies` : null);
  for (const { source, id, value = [] } of changes) {
    check(source.length + id.length > MAX_NAME_LENGTH ? "a dependency's id is too long" : null);
    check(value.length > jobBytes ? `a dependency's value has at most ${jobBytes} bytes` : null);
  }
  if (!jobs.isEnabled) await jobs.enable();
  const job = offset === undefined ? id : Number(offset);
  await dependencies.write(group, { table, job, changes, action });
  const page = emptyPage(dependencies.find(group, table), request_id);
  await call.shard.log!.confirm();
  return page;
}

export async function read(request: wire.DependencyReadMessage, call: JournalCall): Reply {
  const { dependencies } = call.groups;
  const table = dependencies.find(request.group, request.table);
  const page = emptyPage(table, request.request_id);
  const { items = [], next } = table ? await dependencies.read(table, request) : {};
  await call.shard.log!.confirm();
  return { ...page, entries: items.map(entryOf), ...next !== undefined && { next } };
}

export function scan(request: wire.DependencyScanMessage, call: JournalCall): Reply {
  const { dependencies } = call.groups;
  const { group, source, request_id } = request;
  const after = Number(request.after ?? 0);
  const sources = source === undefined ? dependencies.sources(group, after) : undefined;
  const pending = source === undefined ? undefined : dependencies.pending(group, source, after);
  const next = (sources ?? pending)?.next;
  return Promise.resolve({
    type: "deno.dependency_survey",
    request_id,
    ready: sources ? dependencies.ready(group) : [],
    sources: sources?.items ?? [],
    entries: pending?.items.map(entryOf) ?? [],
    ...next !== undefined && { next: BigInt(next) },
  });
}

function emptyPage(
  table: DependencyTable | undefined,
  request_id: bigint,
): wire.DependencyPageMessage {
  const counts = DEPENDENCY_STATES.map((state) => ({ state, count: table?.count(state) ?? 0 }))
    .filter(({ count }) => count > 0);
  return { type: "deno.dependency_page", request_id, status: statusOf(table), counts, entries: [] };
}

function statusOf(table: DependencyTable | undefined): wire.DependencyPageMessage["status"] {
  if (table === undefined) return "missing";
  if (table.isReady) return "ready";
  return table.isWaiting ? "waiting" : "idle";
}

function entryOf(view: DependencyView): wire.DependencyEntry {
  return { ...view, version: BigInt(view.version) };
}
