// Settles claims and adds jobs, for all groups of one client. Requests for one shard are written
// directly to one stream. Only a request that failed, or has its own signal or timeout, takes the
// slower retry path. Every request is safe to send twice.

import { CallGuard } from "../call/call_guard.ts";
import { isRefusal } from "../call/retry_policy.ts";
import { ClosedError, OutcomeUnknownError } from "../errors/classes.ts";
import type { Broker } from "../connection/broker.ts";
import { withRetries } from "../connection/retrier.ts";
import { askLeader, Redirect } from "../routing/ask_leader.ts";
import type { LeaderContext } from "../routing/ask_leader.ts";
import type { CallOptions } from "../types.ts";
import { groupResource } from "./group_scope.ts";
import type { GroupAnswer, StreamRequest } from "./group_stream.ts";
import type { GroupStreams } from "./group_streams.ts";

/** The failure of a first attempt on the fast path. */
interface FirstFailure {
  readonly error: unknown;
  readonly broker: Broker;
}

/** Sends the requests that settle (ack, nack or dead-letter) claims, for all groups. */
export class Settles {
  readonly #context: LeaderContext;
  readonly #streams: GroupStreams;
  #closed = false;
  #unanswered = 0;
  #idle: (() => void)[] = [];

  constructor(context: LeaderContext, streams: GroupStreams) {
    this.#context = context;
    this.#streams = streams;
  }

  /**
   * Sends a request, retrying until it is answered.
   * @throws {StaleClaimError} the claim is no longer this client's
   * @throws {OutcomeUnknownError} cancelled before the response arrived
   */
  async settle(request: StreamRequest, options: CallOptions = {}): Promise<GroupAnswer> {
    if (this.#closed) {
      throw new ClosedError({ message: "the client is closed", operation: request.operation });
    }
    this.#context.core.clock.noticeStall();
    this.#unanswered++;
    try {
      const plain = options.signal === undefined && options.timeoutMs === undefined;
      const broker = plain ? this.#streams.brokerOf(request.scope, request.shard) : null;
      const stream = broker === null ? null : this.#streams.ready(broker, request);
      if (broker === null || stream === null) return await this.#retrying(request, options, null);
      try {
        const answer = await stream.ask(request, this.#streams.sentAs(1));
        if (!(answer instanceof Redirect)) return answer;
      } catch (error) {
        return await this.#retrying(request, options, { error, broker });
      }
      return await this.#retrying(request, options, null);
    } finally {
      this.#unanswered--;
      this.#settleIdle();
    }
  }

  /** Resolves once no request is pending. */
  drained(): Promise<void> {
    if (this.#unanswered === 0) return Promise.resolve();
    return new Promise((resolve) => this.#idle.push(resolve));
  }

  /**
   * Rejects further acks, nacks and adds. Until this call, a closing client can still send them, so
   * that its workers can finish.
   */
  close(): void {
    this.#closed = true;
  }

  async #retrying(
    request: StreamRequest,
    options: CallOptions,
    first: FirstFailure | null,
  ): Promise<GroupAnswer> {
    const { core } = this.#context;
    const { operation, scope, shard } = request;
    const resource = groupResource(scope, shard);
    const guard = new CallGuard(operation, options, core.settings.requestTimeoutMs);
    let failed = first;
    /** Attempts that a broker may have applied. */
    let inDoubt = first === null || isRefusal(first.error) ? 0 : 1;
    try {
      return await withRetries(core, { operation, resource, guard }, (attempt) => {
        if (failed !== null) {
          const { error, broker } = failed;
          failed = null;
          if (this.#context.routes.ownerOf(scope.route, shard) === broker) {
            attempt.forgetOwner = () => scope.route.forget(shard, broker.address.text);
          }
          throw error;
        }
        const ask = async (broker: Broker): Promise<GroupAnswer | Redirect> => {
          const stream = await this.#streams.take(broker, request);
          guard.check();
          const asked = stream.ask(request, this.#streams.sentAs(attempt.attempts));
          inDoubt++;
          const answer = await asked.catch((error) => {
            if (isRefusal(error)) inDoubt--;
            throw error;
          });
          if (answer instanceof Redirect) inDoubt--;
          return answer;
        };
        const question = { operation, resource, route: scope.route, shard, ask };
        return askLeader(this.#context, question, attempt);
      });
    } catch (cause) {
      if (inDoubt === 0 || !guard.signal.aborted) throw cause;
      const message = "cancelled before the response arrived";
      throw new OutcomeUnknownError({ message, operation, resource, cause });
    } finally {
      guard.dispose();
    }
  }

  #settleIdle(): void {
    if (this.#unanswered > 0 || this.#idle.length === 0) return;
    for (const resolve of this.#idle.splice(0)) resolve();
  }
}
