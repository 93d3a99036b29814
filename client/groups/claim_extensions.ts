// Sends the extensions of claims. A claim expires if its extension waits too long behind a large
// transfer, so an unanswered extension is repeated when a stream that avoids more transfers has
// come up. The first success counts.

import type { Broker } from "../connection/broker.ts";
import { Redirect } from "../routing/ask_leader.ts";
import type { CallOptions } from "../types.ts";
import type { GroupAnswer, StreamRequest } from "./group_stream.ts";
import type { GroupStreams } from "./group_streams.ts";
import type { RequestCall, RequestSender } from "./request_sender.ts";

/** The unanswered extensions of claims, for all groups of a client. */
export class ClaimExtensions {
  readonly #sender: RequestSender;
  readonly #streams: GroupStreams;
  /**
   * Each extension with the highest stream index that it has taken. The index only rises, so an
   * extension is repeated at most twice.
   */
  readonly #unanswered = new Map<RequestCall, number>();

  constructor(sender: RequestSender, streams: GroupStreams) {
    this.#sender = sender;
    this.#streams = streams;
  }

  /**
   * Sends an extension, retrying until it is answered.
   * @throws {StaleClaimError} the claim is no longer this client's
   * @throws {OutcomeUnknownError} an attempt may have been applied
   */
  async ask(request: StreamRequest, options: CallOptions): Promise<GroupAnswer> {
    const call = this.#sender.begin(request, options);
    const broker = this.#streams.brokerOf(request.scope, request.shard);
    if (broker !== null) this.#unanswered.set(call, this.#streams.indexOf(broker, request));
    try {
      this.#sender.send(call);
      return await call.promise;
    } finally {
      this.#unanswered.delete(call);
    }
  }

  /** Repeats the extensions for which a better stream has come up. */
  sweep(): void {
    for (const [call, taken] of this.#unanswered) {
      if (call.isDone) continue;
      const { request } = call.work;
      const broker = this.#streams.brokerOf(request.scope, request.shard);
      if (broker === null) continue;
      const index = this.#streams.indexOf(broker, request);
      if (index <= taken) continue;
      this.#unanswered.set(call, index);
      this.#repeat(broker, call).catch(() => undefined);
    }
  }

  async #repeat(broker: Broker, call: RequestCall): Promise<void> {
    const { request } = call.work;
    const stream = await this.#streams.take(broker, request);
    if (call.isDone) return;
    const answer = await stream.ask(request);
    if (!(answer instanceof Redirect)) call.succeed(answer);
  }
}
