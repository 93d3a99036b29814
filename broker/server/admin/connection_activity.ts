// Tracks who uses a client connection and which groups it polls, for operators (spec/wire.md
// §4.11). Both the state per connection and the resulting list are bounded.

import type { ConnectionEntry, GroupPollMessage } from "@felix/wire";

const MAX_GROUPS = 32;
const MAX_NAME_LENGTH = 256;
/** Size limit of a connection list, in characters of names. Each entry adds `ENTRY_LENGTH`. */
const MAX_LIST_LENGTH = 256 * 1024;
const ENTRY_LENGTH = 100;

type Poll = Pick<GroupPollMessage, "tenant_id" | "namespace" | "stream" | "group">;

export class ConnectionActivity {
  /** The identity in the connection's latest verified token; `null` before authentication. */
  identity: { readonly tenant: string; readonly subject: string } | null = null;
  /** The last poll of each group, least recent first. */
  readonly #polls = new Map<string, Poll & { readonly atMs: number }>();

  constructor(readonly sinceMs: number) {}

  /** Records a poll. Call it only if the poll is authorized and the stream exists. */
  polled({ tenant_id, namespace, stream, group: name }: Poll, atMs: number): void {
    const group = name.slice(0, MAX_NAME_LENGTH);
    const key = `${tenant_id}\x1f${namespace}\x1f${stream}\x1f${group}`;
    this.#polls.delete(key);
    this.#polls.set(key, { tenant_id, namespace, stream, group, atMs });
    if (this.#polls.size > MAX_GROUPS) this.#polls.delete(this.#polls.keys().next().value!);
  }

  /** Whether the client has polled any consumer group. */
  get isConsumer(): boolean {
    return this.#polls.size > 0;
  }

  /** The groups of `tenant` that the client has polled. */
  groups(tenant: string, nowMs: number): ConnectionEntry["groups"] {
    return [...this.#polls.values()].filter(({ tenant_id }) => tenant_id === tenant).map(
      ({ namespace, stream, group, atMs }) => (
        { namespace, stream, group, idle_ms: BigInt(Math.floor(nowMs - atMs)) }
      ),
    );
  }
}

/** The fields of a connection that `listConnections` reads. */
export interface ListedConnection {
  readonly remoteAddress: string;
  readonly activity: ConnectionActivity;
  readonly subscriptions: { readonly size: number };
}

/** The authenticated connections that fit into one response, consumers first. */
export function listConnections(all: Iterable<ListedConnection>, nowMs: number): ConnectionEntry[] {
  const { consumers = [], others = [] } = Object.groupBy(
    all,
    ({ activity }) => activity.isConsumer ? "consumers" : "others",
  );
  const entries: ConnectionEntry[] = [];
  let length = 0;
  for (const { remoteAddress: peer, activity, subscriptions } of [...consumers, ...others]) {
    if (activity.identity === null) continue;
    const { tenant: tenant_id, subject } = activity.identity;
    const principal = subject.slice(0, MAX_NAME_LENGTH);
    const groups = activity.groups(tenant_id, nowMs);
    length += ENTRY_LENGTH + (peer + tenant_id + principal).length;
    for (const { namespace, stream, group } of groups) {
      length += ENTRY_LENGTH + (namespace + stream + group).length;
    }
    if (length > MAX_LIST_LENGTH) break;
    const age_ms = BigInt(Math.floor(nowMs - activity.sinceMs));
    entries.push({ peer, tenant_id, principal, age_ms, subscriptions: subscriptions.size, groups });
  }
  return entries;
}
