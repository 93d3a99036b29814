// Redirects clients to the broker that serves a shard (spec/wire.md §4.10).

import { encodeMessage, FEATURE_REDIRECT } from "@felix/wire";
import type { ByteWriter, Message } from "@felix/wire";
import type { StreamShard } from "../core/mod.ts";
import type { ClusterView, NamedShard } from "./cluster_view.ts";
import { offers } from "./negotiation.ts";
import type { ClientInfo } from "./negotiation.ts";
import { errorMessage } from "./refusal.ts";
import type { Refusal } from "./refusal.ts";

export function namesOf({ stream, index }: StreamShard): NamedShard {
  const { tenant, namespace, stream: name } = stream.definition;
  return { kind: "stream", tenant, namespace, name, shard: index };
}

/**
 * Whether to refuse a publish or a cache request at shutdown. Only clients that read error codes
 * retry elsewhere.
 */
export function isRedirectedForShutdown(
  context: { draining(): boolean },
  client: ClientInfo,
): boolean {
  return context.draining() && client.readsCodes;
}

/** Refuses a request for a shard that this broker does not serve. */
export function notServed(
  { cluster }: { readonly cluster: ClusterView | null },
  named: NamedShard,
): Refusal {
  const { tenant, namespace, name, shard } = named;
  const what = `shard ${shard} of ${tenant}/${namespace}/${name}`;
  if (cluster === null) {
    const message = `${what} is damaged; see the broker's log`;
    return { code: "storage", message, retry: "fatal" };
  }
  if (cluster.serves(named)) {
    const message = `${what} cannot be served at the moment; see the broker's log`;
    return { code: "shard_unavailable", message, reason: "not_ready" };
  }
  const owner = cluster.ownerOf(named);
  const { node_id, addr, generation = 0n, unavailable: reason = "not_assigned" } = owner;
  if (node_id === undefined) {
    const message = `${what} is not served at the moment: ${reason}`;
    return { code: "shard_unavailable", message, reason };
  }
  const leader = { node_id, ...(addr === undefined ? {} : { addr }) };
  return {
    code: "not_leader",
    message: `${what} is served by ${node_id}${addr === undefined ? "" : ` at ${addr}`}`,
    refused: { not_leader: leader },
    leader: { ...leader, generation },
  };
}

/** A refusal, as a `not_leader` redirect if the client supports that. */
export function redirectMessage(refusal: Refusal, client: ClientInfo): Message {
  const { leader } = refusal;
  if (leader === undefined || !offers(client, FEATURE_REDIRECT)) {
    return errorMessage(refusal, client.readsCodes);
  }
  return { type: "not_leader", ...leader };
}

/** Appends the `redirectMessage` of a refusal. */
export function encodeRedirect(refusal: Refusal, client: ClientInfo, out: ByteWriter): void {
  encodeMessage(redirectMessage(refusal, client), out);
}
