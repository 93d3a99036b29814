// Infrequent requests to a shard's leader. Each uses its own stream; a non-idempotent one is not
// retried when its outcome is unknown.

import type { Message } from "@felix/wire";
import { CallGuard } from "../call/call_guard.ts";
import {
  ConnectionError,
  OutcomeUnknownError,
  ProtocolError,
  UnsupportedError,
} from "../errors/classes.ts";
import { cursorError } from "../errors/cursor_error.ts";
import { serves } from "../config/features.ts";
import type { FeatureName } from "../config/features.ts";
import type { Broker } from "../connection/broker.ts";
import { exchange } from "../connection/one_shot.ts";
import { withRetries } from "../connection/retrier.ts";
import { checkFiltersServed } from "../subscribe/subjects.ts";
import type { CallOptions } from "../types.ts";
import { askLeader, Redirect } from "./ask_leader.ts";
import type { LeaderContext } from "./ask_leader.ts";
import type { Route } from "./route.ts";

/** The fields common to all shard requests. */
export interface ShardFields {
  readonly tenant_id: string;
  readonly namespace: string;
  readonly stream: string;
  readonly shard: number;
  readonly request_id: bigint;
}

export interface ShardRequest<T extends Message["type"]> {
  /** Operation name in errors and hooks. */
  readonly operation: string;
  /** The feature that the broker must support. */
  readonly feature: FeatureName;
  /** Further required features; a broker without them would silently ignore some fields. */
  readonly alsoNeeds?: readonly FeatureName[];
  /** Features to offer on top of the client's; default none. */
  readonly offers?: number;
  /** Whether the stream may then serve another request with the same `offers`. */
  readonly reusesStream?: boolean;
  /** The accepted response types. */
  readonly answers: readonly T[];
  /** Whether the request is safe to send twice. */
  readonly idempotent: boolean;
  /** Makes the broker answer a long poll immediately. */
  readonly stopWaiting?: AbortSignal | undefined;
  message(fields: ShardFields): Message;
}

/** A response of one of these types; each has a request id. */
export type ShardAnswer<T extends Message["type"]> = Extract<Message, { type: T }>;

export interface Answered<T extends Message["type"]> {
  readonly answer: ShardAnswer<T>;
  readonly broker: string;
  readonly attempts: number;
}

interface About {
  readonly operation: string;
  readonly resource: string;
  readonly attempts: number;
}

interface ShardCall {
  readonly guard: CallGuard;
  /** Whether the request has been sent and its response has not arrived. */
  isInFlight: boolean;
}

/** Sends a request to a shard's leader. For a cache, the field `stream` holds the cache's name. */
export async function askShard<T extends Message["type"]>(
  context: LeaderContext,
  route: Route,
  shard: number,
  request: ShardRequest<T>,
  options: CallOptions,
): Promise<Answered<T>> {
  const { core } = context;
  const { operation, idempotent } = request;
  const resource = `${route.resource}/${shard}`;
  const guard = new CallGuard(operation, options, core.settings.requestTimeoutMs);
  const message = request.message({
    tenant_id: core.settings.tenant,
    namespace: route.namespace,
    stream: route.name,
    shard,
    request_id: BigInt(core.nextRequestId()),
  });
  const call = { guard, isInFlight: false };
  try {
    return await withRetries(core, { operation, resource, guard, idempotent }, (attempt) => {
      const about = { operation, resource, attempts: attempt.attempts };
      const ask = (broker: Broker): Promise<Answered<T> | Redirect> =>
        askBroker(broker, message, request, about, call);
      return askLeader(context, { operation, resource, route, shard, ask }, attempt);
    });
  } catch (cause) {
    if (idempotent || !call.isInFlight) throw cause;
    const message = "cancelled before the response arrived";
    throw new OutcomeUnknownError({ message, operation, resource, cause });
  } finally {
    guard.dispose();
  }
}

async function askBroker<T extends Message["type"]>(
  broker: Broker,
  message: Message,
  request: ShardRequest<T>,
  about: About,
  call: ShardCall,
): Promise<Answered<T> | Redirect> {
  const link = await broker.pool("event").acquire();
  const context = { ...about, broker: link.broker };
  const needed = [request.feature, ...request.alsoNeeds ?? []];
  const feature = needed.find((name) => !serves(link.negotiated!, name));
  if (feature !== undefined) {
    throw new UnsupportedError({
      message: `${link.broker} does not serve ${feature}`,
      ...context,
      feature,
    });
  }
  checkFiltersServed(link, message, about);
  const channel = await link.openChannel(request.offers);
  if (call.guard.signal.aborted) void channel.finish();
  call.guard.check();
  call.isInFlight = true;
  const asked = exchange(channel, message, about, request.stopWaiting);
  if (request.stopWaiting?.aborted) void channel.finish();
  const answer = await asked.finally(() => call.isInFlight = false).catch((error: unknown) => {
    const lost = error instanceof ConnectionError && error.brokerCode === undefined;
    if (request.idempotent || !lost) throw error;
    throw new OutcomeUnknownError({ message: error.message, ...context, cause: error });
  });
  if (request.reusesStream) link.reuse(channel, request.offers!);
  else void channel.finish();
  if (answer.type === "not_leader") return new Redirect(answer);
  if (answer.type === "subscribe_cursor_error") throw cursorError(answer, context);
  const wanted = (message as { request_id?: bigint }).request_id;
  const isAnswer = (request.answers as readonly string[]).includes(answer.type);
  if (isAnswer && "request_id" in answer && answer.request_id === wanted) {
    return { answer: answer as ShardAnswer<T>, broker: link.broker, attempts: about.attempts };
  }
  throw new ProtocolError({ message: `answered with another ${answer.type}`, ...context });
}
