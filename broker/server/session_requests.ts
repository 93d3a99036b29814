// The messages that a session serves itself, because they change the state of its stream or need no
// shard, each with its handler. All other requests are rows of `request_table.ts`.

import type { Message } from "@felix/wire";
import { inspect } from "./admin/inspect.ts";
import { answerQuery, queryRefusal } from "./admin/topology.ts";
import type { Query } from "./admin/topology.ts";
import { watchCache } from "./caches/cache_watch.ts";
import type { BrokerContext } from "./context.ts";
import type { ClientInfo } from "./negotiation.ts";
import { REFUSAL } from "./refusal.ts";
import type { Refusal } from "./refusal.ts";
import type { Publisher } from "./streams/publisher.ts";
import { subscribe } from "./streams/subscribe.ts";
import type { Serve } from "./streams/subscribe.ts";

/** A promise that the session awaits before it reads the next frame, or `null`. */
type Pause = Promise<void> | null;

/** The JSON messages that publish records. */
export type PublishMessages = Parameters<Publisher["message"]>[0];

/** The operations of a session that handlers use. */
export interface SessionControl {
  readonly context: BrokerContext;
  /** Sends a completed response, after any pending ones. */
  respond(message: Message): null;
  /** Sends an error; the stream stays open. */
  refuse(refusal: Refusal): Pause;
  /** Sends an error and ends the stream. */
  refuseAndEnd(refusal: Refusal): Pause;
  /** Rejects a message that this broker does not serve. */
  refuseUnserved(client: ClientInfo, message: Message): Pause;
  /** Stops reading requests; pending responses are still sent. */
  stopReading(): void;
  /** The stream's publisher, created on first use. */
  publisherOf(client: ClientInfo): Publisher;
  /** Passes a publish to the stream's publisher. */
  publish(client: ClientInfo, message: PublishMessages): Pause;
  /** Serves the final request of a stream, after all earlier ones are answered. */
  serveLast<Request>(client: ClientInfo, request: Request, serve: Serve<Request>): Pause;
  /** Dedicates the stream to a backup or restore that begins with the message in `payload`. */
  startTransfer(client: ClientInfo, payload: Uint8Array): Pause;
}

type Handler<Request> = (
  session: SessionControl,
  client: ClientInfo,
  message: Request,
  payload: Uint8Array,
) => Pause;

const publish: Handler<PublishMessages> = (session, client, message) =>
  session.publish(client, message);

const transfer: Handler<Message> = (session, client, _, payload) =>
  session.startTransfer(client, payload);

const query: Handler<Query> = (session, client, message) => {
  if (message.type !== "topology" && message.tenant_id !== client.tenant) {
    return session.refuseAndEnd(REFUSAL.tenantMismatch);
  }
  const refusal = client.readsCodes ? queryRefusal(session.context, client, message) : null;
  if (refusal !== null) return session.refuse(refusal);
  return session.respond(answerQuery(session.context, client, message));
};

const inspection: Handler<Parameters<typeof inspect>[2]> = (session, client, message) => {
  const answer = inspect(session.context, client, message);
  return "type" in answer ? session.respond(answer) : session.refuse(answer);
};

const HANDLERS: { readonly [Request in Message as Request["type"]]?: Handler<Request> } = {
  publish,
  publish_batch: publish,
  publish_idempotent: publish,
  "deno.publish_checked": publish,
  publish_width(session, client, message) {
    session.publisherOf(client).declareShardCount(message);
    return null;
  },
  "deno.publish_resume"(session, client, message) {
    session.publisherOf(client).resume(message.refused_id);
    return null;
  },
  producer_init: (session, _, { request_id }) =>
    session.respond({ type: "producer_init_ok", request_id, producer_id: newProducerId() }),

  subscribe: (session, client, message) => session.serveLast(client, message, subscribe),
  cache_watch: (session, client, message) =>
    session.context.settings.durableStorageDir === null
      ? session.refuseUnserved(client, message)
      : session.serveLast(client, message, watchCache),

  topology: query,
  stream_shards: query,
  cache_shards: query,
  shard_owners: query,
  "deno.limits": query,
  "deno.broker_stats": inspection,
  shard_inspect: inspection,
  subscriptions_list: inspection,

  "deno.backup_list": transfer,
  "deno.backup_open": transfer,
  "deno.restore_open": transfer,

  auth: (session) => session.refuseAndEnd(REFUSAL.authTwice),
  error(session) {
    session.stopReading();
    return null;
  },
};

/** The handler of a message; `undefined` if the session does not serve it itself. */
export function sessionHandlerOf({ type }: Message): Handler<Message> | undefined {
  return HANDLERS[type] as Handler<Message> | undefined;
}

/**
 * A random id in [1, 2^53 - 1] (spec/semantics.md §5.1). It needs no state, so it is valid on every
 * shard and broker, and every language represents it exactly.
 */
function newProducerId(): bigint {
  const words = new BigUint64Array(1);
  for (;;) {
    const id = crypto.getRandomValues(words)[0]! & BigInt(Number.MAX_SAFE_INTEGER);
    if (id !== 0n) return id;
  }
}
