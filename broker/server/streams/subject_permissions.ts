// Checks a token's permissions on the subjects of one stream (spec/auth.md §9.2). They are filters,
// or keys and prefixes as on a cache, and allow nothing that is not limited by subject.

import { filtersProblem, recordKeyOf } from "@felix/wire/internal";
import type { Grants } from "../../auth/grants.ts";
import { objectPath } from "../../auth/object_path.ts";
import { recordsAt } from "../../core/mod.ts";
import type { RecordBatch } from "../../core/mod.ts";
import { coversKey, coversPrefix } from "../caches/cache_permissions.ts";
import type { NamedShard } from "../cluster_view.ts";
import type { BrokerContext } from "../context.ts";
import type { ClientInfo } from "../negotiation.ts";
import { forbidden, type Refusal } from "../refusal.ts";

type NamedStream = Pick<NamedShard, "tenant" | "namespace" | "name">;

const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });
const FIRST_WILDCARD = /(?<=^|\.)[*>](?=\.|$)/;

/** `true` for the whole stream, `false` for nothing; otherwise keys, prefixes and split filters. */
export type SubjectPermissions = boolean | {
  readonly keys: readonly string[];
  readonly filters: readonly (readonly string[])[];
};

/** The subjects of a stream on which `action` is allowed. */
export function subjectPermissions(
  context: BrokerContext,
  grants: Grants,
  action: "stream.read" | "stream.append",
  stream: NamedStream,
): SubjectPermissions {
  const path = objectPath(stream.tenant, stream.namespace, stream.name);
  if (grants.allows(action, `stream:${path}`)) return true;
  const subjects = grants.subjectsOf?.(action, path) ?? [];
  const keys = subjects.length > 0 && isAmbiguous(context, stream) ? [] : subjects;
  const filters = grants.filtersOf?.(action, path).map((filter) => filter.split(".")) ?? [];
  return keys.length + filters.length > 0 && { keys, filters };
}

/** Whether a record with the key `subject` is permitted. */
export function coversSubject(permissions: SubjectPermissions, subject: string): boolean {
  if (typeof permissions === "boolean") return permissions;
  return subject !== "" &&
    (coversKey(permissions.keys, subject) || isWithin(subject, permissions.filters));
}

/** Whether every subject that a valid filter matches is permitted. */
function coversFilter(permissions: SubjectPermissions, filter: string): boolean {
  const wildcard = filter.search(FIRST_WILDCARD);
  if (wildcard < 0 || typeof permissions === "boolean") return coversSubject(permissions, filter);
  return coversPrefix(permissions.keys, filter.slice(0, wildcard)) ||
    isWithin(filter, permissions.filters);
}

/** Whether one of the `granted` filters matches all that a subject or a filter stands for. */
function isWithin(text: string, granted: readonly (readonly string[])[]): boolean {
  if (granted.length === 0) return false;
  const tokens = text.split(".");
  return !tokens.includes("") &&
    granted.some((filter) =>
      (filter.at(-1) === ">" ? tokens.length >= filter.length : tokens.length === filter.length) &&
      filter.every((token, at) =>
        token === ">" || token === tokens[at] || (token === "*" && tokens[at] !== ">")
      )
    );
}

/** The refusal of filters that are malformed, or that could match a subject not to be read. */
export function filtersRefusal(
  context: BrokerContext,
  client: ClientInfo,
  stream: NamedStream,
  filters: readonly string[],
): Refusal | null {
  const message = filtersProblem(filters);
  if (message !== null) return { code: "invalid_request", message };
  const permissions = subjectPermissions(context, client.grants, "stream.read", stream);
  const denied = filters.find((filter) => !coversFilter(permissions, filter));
  return denied === undefined ? null : subjectForbidden(client, "stream.read", stream, denied);
}

/** The first subject in `batch` that is not permitted (`""` for a missing one), or `null`. */
export function deniedSubject(
  permissions: SubjectPermissions,
  { blocks, count }: Pick<RecordBatch, "blocks" | "count">,
): string | null {
  if (permissions === true) return null;
  if (!blocks) return "";
  for (const block of recordsAt(blocks, 0, count)) {
    const subject = block.length === 0 ? "" : utf8.decode(recordKeyOf(block));
    if (!coversSubject(permissions, subject)) return subject;
  }
  return null;
}

/** The refusal of `action` on a subject or filter, or on the whole stream if that is empty. */
export function subjectForbidden(
  client: Pick<ClientInfo, "readsCodes" | "readsHeaders">,
  action: string,
  { tenant, namespace, name }: NamedStream,
  subject: string,
): Refusal {
  const object = `stream:${objectPath(tenant, namespace, name)}`;
  return forbidden(client, action, subject === "" ? object : `${object}/${subject}`);
}

/**
 * Whether another stream's name starts with this one's plus `/`: a permission on stream `a/b` looks
 * like one on subject `b` of stream `a`. Only a catalog file can define such names.
 */
function isAmbiguous({ settings, catalog }: BrokerContext, named: NamedStream): boolean {
  if (settings.nodeId !== null) return false;
  return catalog.streams.list().some(({ definition: { tenant, namespace, stream } }) =>
    tenant === named.tenant && namespace === named.namespace && stream.startsWith(`${named.name}/`)
  );
}
