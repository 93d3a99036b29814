// Sends the requests that share a shard's group stream, such as adds, lookups and acks, for all
// groups and queues of one client. A request is written directly to that stream; only one that
// fails there takes the slower path to the shard's leader. Every request is safe to send twice,
// unless it has `isSentOnce`.

import { Call, type CallWork } from "../call/call.ts";
import { checkTimeout } from "../call/call_guard.ts";
import type { Broker } from "../connection/broker.ts";
import { ClosedError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { clientClosed } from "../errors/broker_failure.ts";
import { type LeaderContext, Redirect, sendToLeader } from "../routing/ask_leader.ts";
import type { CallOptions } from "../types.ts";
import { groupResource } from "./group_scope.ts";
import type { GroupAnswer, GroupStream, StreamRequest } from "./group_stream.ts";
import type { GroupStreams } from "./group_streams.ts";

class RequestWork implements CallWork {
  constructor(readonly request: StreamRequest) {}

  get effect(): CallWork["effect"] {
    if (this.request.isSentOnce) return "once";
    return this.request.answer === "deno.job_page" ? "read" : "repeatable";
  }

  get operation(): string {
    return this.request.operation;
  }

  get resource(): string {
    return groupResource(this.request.scope, this.request.shard);
  }

  get keepsClass(): CallWork["keepsClass"] {
    return this.request.wrapsCause ? undefined : "unlessCancelled";
  }

  get isOneWrite(): boolean {
    return this.request.isOneWrite?.() ?? false;
  }
}

export type RequestCall = Call<RequestWork, GroupAnswer>;

/** Sends requests on the shards' group streams, and retries each until it is answered. */
export class RequestSender {
  readonly #context: LeaderContext;
  readonly #streams: GroupStreams;
  /** Once set, no call begins, so `#unanswered` only falls. */
  #closed = false;
  /** The calls that have begun and not settled. Each is sent once and counted out once (C4). */
  #unanswered = 0;
  /** The callers of `drained`. Empty while `#unanswered` is 0. */
  #idle: (() => void)[] = [];

  constructor(context: LeaderContext, streams: GroupStreams) {
    this.#context = context;
    this.#streams = streams;
  }

  /**
   * Sends a request, retrying until it is answered.
   * @throws {FelixError} the broker's refusal
   * @throws {OutcomeUnknownError} an attempt may have been applied
   */
  async ask(request: StreamRequest, options: CallOptions = {}): Promise<GroupAnswer> {
    const call = this.begin(request, options);
    this.send(call);
    return await call.promise;
  }

  /** Creates a request's call, which the caller must `send`. @throws {ClosedError} */
  begin(request: StreamRequest, options: CallOptions, maxMs = Infinity): RequestCall {
    checkTimeout(options.timeoutMs, request.operation);
    options.signal?.throwIfAborted();
    if (this.#closed) throw clientClosed(request.operation);
    const { settings, clock, hooks } = this.#context.core;
    const timeoutMs = Math.min(settings.requestTimeoutMs, maxMs);
    this.#unanswered++;
    return new Call(
      new RequestWork(request),
      options,
      timeoutMs,
      clock.now(),
      this.#settled,
      hooks,
    );
  }

  /** The stream that `send` would write a shard's request to at once, if any. */
  streamOf(target: Pick<StreamRequest, "scope" | "shard">): GroupStream | null {
    return this.#streams.current(target);
  }

  /** Sends a call's request. Only a first attempt on `streamOf` does not wait for `turn`. */
  send(call: RequestCall, turn?: Promise<void>): void {
    if (call.attempts > 0) throw new RangeError(`C4: ${call.operation} was sent already`);
    const { request } = call.work;
    const broker = this.#streams.brokerOf(request.scope, request.shard);
    const stream = broker && this.#streams.ready(broker, request);
    if (broker === null || stream === null) {
      return turn ? void turn.then(() => this.#toLeader(call)) : this.#toLeader(call);
    }
    call.attempts++;
    const retry = (result: unknown): void => {
      if (turn === undefined) return this.#toLeader(call, { broker, result });
      // The failure of an earlier request costs this one no attempt.
      const isOutOfTurn = result instanceof FelixError && result.detail?.reason === "out_of_turn";
      if (isOutOfTurn) call.attempts--;
      const first = isOutOfTurn ? undefined : { broker, result, hasWaited: true };
      void turn.then(() => this.#toLeader(call, first));
    };
    try {
      stream.ask(request, call)
        .then((answer) => answer instanceof Redirect ? retry(answer) : call.succeed(answer), retry);
    } catch (error) {
      retry(error);
    }
  }

  /** Resolves once no request is pending. */
  drained(): Promise<void> {
    if (this.#unanswered === 0) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }

  /**
   * Rejects further requests. Until this call, a closing client can still send them, so
   * that its workers can finish.
   */
  close(): void {
    this.#closed = true;
  }

  #toLeader(
    call: RequestCall,
    first?: { broker: Broker; result: unknown; hasWaited?: boolean },
  ): void {
    const { operation, resource, request } = call.work;
    const { scope: { route }, shard } = request;
    const ask = async (broker: Broker): Promise<GroupAnswer | Redirect> => {
      const stream = await this.#streams.take(broker, request);
      if (call.isDone) throw new ClosedError({ message: "the call has ended", operation });
      return await stream.ask(request, call);
    };
    sendToLeader(this.#context, call, { operation, resource, route, shard, ask }, first);
  }

  readonly #settled = (call: RequestCall): void => {
    if (this.#unanswered === 0) throw new RangeError(`C4: ${call.operation} was not counted`);
    this.#context.core.calls.delete(call);
    if (--this.#unanswered > 0 || this.#idle.length === 0) return;
    for (const resolve of this.#idle.splice(0)) resolve();
  };
}
