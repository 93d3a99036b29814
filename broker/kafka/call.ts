// The context that a request handler receives: listener state, connection state and the caller.

import { type ApiName, ErrorCode, type Request, type Response } from "@felix/kafka";
import { objectPath } from "../auth/object_path.ts";
import type { ConnectionBudget, StreamShard } from "../core/mod.ts";
import type { ResponseMemory } from "../memory/response_memory.ts";
import type { BrokerContext } from "../server/context.ts";
import type { Caller } from "./authentication.ts";
import type { Brokers } from "./brokers.ts";
import type { FailedBatches } from "./failed_batches.ts";
import type { Coordinator } from "./groups/coordinator.ts";
import type { Partition } from "./partition.ts";
import type { ReadAhead } from "./read_ahead.ts";
import type { TopicAdmin } from "./topic_admin.ts";
import type { Waits } from "./waits.ts";

/** What all connections of a listener share. */
export interface KafkaContext {
  readonly broker: BrokerContext;
  readonly brokers: Brokers;
  readonly coordinator: Coordinator;
  readonly topicAdmin: TopicAdmin;
  readonly partitions: WeakMap<StreamShard, Partition>;
  /** A cache of topic names by id, in hex, for all tenants. It may be outdated. */
  readonly namesById: Map<string, string>;
  /** Bytes of responses that are being read from logs or written to sockets. */
  responseBytes: number;
}

/** The state of one connection that handlers use. */
export interface Link {
  readonly remoteHost: string;
  readonly localHost: string;
  readonly budget: ConnectionBudget;
  readonly memory: ResponseMemory;
  readonly waits: Waits;
  /** The waits for batches that are already stored. A shutdown does not end them. */
  readonly commitWaits: Waits;
  readonly readAhead: ReadAhead;
  readonly failedBatches: FailedBatches;
}

/** One request of an authenticated client. */
export interface Call {
  readonly kafka: KafkaContext;
  readonly link: Link;
  readonly caller: Caller;
  readonly version: number;
  readonly clientId: string;
}

/** A response that the connection does not wait for before it handles the next request. */
export class Deferred<Api extends ApiName> {
  /** `response` may resolve to `none`, to send nothing, or `close`, to close the connection. */
  constructor(readonly response: Promise<Response<Api> | "none" | "close">) {}
}

export type Handler<Api extends ApiName> = (
  request: Request<Api>,
  call: Call,
) => Response<Api> | Promise<Response<Api> | Deferred<Api>>;

/** An element of a list in a response. */
export type Item<List> = NonNullable<List> extends readonly (infer Element)[] ? Element : never;

/** Why a request, or a part of it, failed. Responses without a message field send only the code. */
export interface Failure {
  readonly errorCode: number;
  readonly errorMessage: string;
}

export function failure(errorCode: number, errorMessage: string): Failure {
  return { errorCode, errorMessage };
}

/** The failure of something that a request names more than once. */
export const REPEATED: Failure = failure(ErrorCode.INVALID_REQUEST, "the request names it twice");

/** The first of the items with each key, and whether there are more. */
export function distinct<Each>(
  items: readonly Each[],
  keyOf: (item: Each) => unknown,
): [item: Each, isRepeated: boolean][] {
  return Array.from(Map.groupBy(items, keyOf).values(), (same) => [same[0]!, same.length > 1]);
}

/** The path of a topic in permissions. */
export function pathOf({ tenant, namespace }: Caller, topic: string): string {
  return objectPath(tenant, namespace, topic);
}
