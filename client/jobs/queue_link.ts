// Sends a queue's infrequent requests to the leaders of its shards. All are safe to retry.

import type { Message } from "@felix/wire";
import { CallGuard } from "../call/call_guard.ts";
import { TimeoutError } from "../errors/classes.ts";
import { FelixGroup } from "../groups/group_handle.ts";
import type { GroupScope } from "../groups/group_scope.ts";
import { askShard, type ShardAnswer, type ShardFields } from "../routing/ask_shard.ts";
import type { CallOptions } from "../types.ts";
import type { Jobs } from "./jobs.ts";
import type { JobCodec } from "./queue_types.ts";
import type { WaitLink } from "./result_waits.ts";

const ANSWERS = {
  "deno.job_cancel": "deno.job_changed",
  "deno.job_cancel_many": "deno.jobs_cancelled",
  "deno.job_get": "deno.job_page",
  "deno.job_promote": "deno.job_changed",
  "deno.queue_drain": "deno.queue_drained",
  "deno.job_hold": "deno.job_changed",
  "deno.job_save": "deno.job_saved",
  "deno.job_send": "deno.job_sent",
  "deno.job_wake": "deno.job_changed",
  "deno.queue_events": "deno.queue_event_page",
  "deno.job_list": "deno.job_page",
  "deno.job_wait": "deno.job_waited",
  "deno.queue_configure": "deno.queue_info",
  "deno.queue_describe": "deno.queue_info",
  "deno.schedule_put": "deno.job_changed",
  "deno.schedule_set": "deno.job_changed",
  "deno.schedule_set_strict": "deno.job_changed",
  "deno.schedule_delete": "deno.job_changed",
  "deno.schedule_list": "deno.schedule_page",
} as const;

type Type = keyof typeof ANSWERS;
type Body<T extends Type> = Omit<
  Extract<Message, { type: T }>,
  keyof ShardFields | "type" | "group"
>;

/** State shared by a queue handle and its job handles. */
export class QueueLink implements WaitLink {
  readonly group: FelixGroup;

  constructor(readonly jobs: Jobs, readonly scope: GroupScope, readonly codec: JobCodec) {
    this.group = new FelixGroup(jobs.groups, scope, {});
  }

  /** The client's settings, hooks and randomness. */
  get core(): Jobs["groups"]["context"]["core"] {
    return this.jobs.groups.context.core;
  }

  readonly waitForOne: WaitLink["waitForOne"] = (shard, body, options) =>
    this.ask(shard, "deno.job_get", body, options);

  readonly waitForAny: WaitLink["waitForAny"] = (shard, body, options, stopWaiting) =>
    this.ask(shard, "deno.job_wait", body, options, stopWaiting);

  async shards(options: CallOptions): Promise<number[]> {
    this.jobs.groups.checkOpen("routing");
    const { requestTimeoutMs } = this.core.settings;
    const guard = new CallGuard("routing", options, requestTimeoutMs);
    try {
      for (;; guard.check()) {
        try {
          const length = await guard.wait(this.jobs.currentShardCount(this.scope.route));
          return Array.from({ length }, (_, shard) => shard);
        } catch (error) {
          // Calls share a lookup, which may have begun long before this one.
          if (!(error instanceof TimeoutError)) throw error;
        }
      }
    } finally {
      guard.dispose();
    }
  }

  /** Sends a request to one shard; `stopWaiting` makes a long-polling request return early. */
  async ask<T extends Type>(
    shard: number,
    type: T,
    body: Body<T>,
    options: CallOptions,
    stopWaiting?: AbortSignal,
  ): Promise<ShardAnswer<typeof ANSWERS[T]>> {
    const { jobs: { groups }, scope: { route, group } } = this;
    const operation = type.slice("deno.".length).replace("_", ".");
    groups.checkOpen(operation);
    const { answer } = await askShard(groups.context, route, shard, {
      operation,
      feature: "consumerGroup",
      answers: [ANSWERS[type]],
      idempotent: true,
      stopWaiting,
      message: (fields) => ({ type, ...fields, group, ...body }) as Message,
    }, options);
    return answer;
  }

  /** Sends a request to every shard; the responses are in shard order. */
  async askAll<T extends Type>(
    type: T,
    body: Body<T>,
    options: CallOptions,
  ): Promise<ShardAnswer<typeof ANSWERS[T]>[]> {
    const shards = await this.shards(options);
    return await Promise.all(shards.map((shard) => this.ask(shard, type, body, options)));
  }
}
