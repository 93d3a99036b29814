// A request that has a stream to itself until it is answered, so that an answer can never be
// mistaken for another one's. `oneShot`, for what is asked rarely, opens and ends the stream too.

import { decodeMessage } from "@felix/wire";
import type { Message } from "@felix/wire";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import type { FailureContext } from "../errors/broker_failure.ts";
import { ConnectionError, ProtocolError, UnsupportedError } from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import type { Channel, ChannelUser } from "./channel.ts";
import type { Link } from "./connection.ts";
import { refusalOf } from "./refusal.ts";

/** What is being asked, for errors. */
export type OneShotContext = Omit<FailureContext, "broker">;

class OneShot implements ChannelUser {
  readonly answer: Promise<Message>;
  readonly #context: FailureContext;
  #resolve!: (message: Message) => void;
  #reject!: (error: unknown) => void;

  constructor(context: FailureContext) {
    this.#context = context;
    this.answer = new Promise((resolve, reject) => {
      this.#resolve = resolve;
      this.#reject = reject;
    });
    this.answer.catch(() => undefined);
  }

  onFrame(flags: number, payload: Uint8Array): void {
    if (flags !== 0) {
      throw new ProtocolError({ message: `unexpected frame flags ${flags}`, ...this.#context });
    }
    const message = decodeMessage(payload);
    if (message.type === "error" || message.type === "publish_error") {
      this.#reject(errorFromRefusal(refusalOf(message), this.#context));
    } else if (message.type === "unsupported") {
      this.#reject(
        new UnsupportedError({
          message: `the broker does not know ${message.extension ?? message.request_type}`,
          ...this.#context,
          feature: message.extension ?? message.request_type,
        }),
      );
    } else {
      this.#resolve(message);
    }
  }

  onEnd(cause: unknown): void {
    this.#reject(
      cause instanceof FelixError && !(cause instanceof ConnectionError)
        ? cause
        : new ConnectionError("request", {
          message: "the stream ended before the answer",
          ...this.#context,
          cause: cause ?? undefined,
        }),
    );
  }
}

/**
 * Sends `request` on a stream that carries nothing else meanwhile and resolves with the answer,
 * which is never `error` or `unsupported`. A failure ends the stream.
 *
 * When `givenUp` fires our side ends, which tells the broker that nobody waits any more. An answer
 * that was under way still resolves; that none comes is then not held against the broker.
 */
export async function exchange(
  channel: Channel,
  request: Message,
  context: OneShotContext,
  givenUp?: AbortSignal,
): Promise<Message> {
  const user = new OneShot({ ...context, broker: channel.broker });
  channel.user = user;
  try {
    channel.append(request, context);
  } catch (error) {
    void channel.finish();
    throw error;
  }
  channel.flushSoon();
  const leave = (): void => void channel.finish();
  givenUp?.addEventListener("abort", leave, { once: true });
  try {
    return await user.answer;
  } catch (error) {
    channel.abandon(error);
    if (givenUp?.aborted) throw error;
    // Only a coded answer proves that the broker is alive (spec/client.md §12.5).
    if (!(error instanceof FelixError) || error.brokerCode === undefined) channel.distrust();
    else if (error.brokerCode === "draining") channel.distrust();
    throw error;
  } finally {
    givenUp?.removeEventListener("abort", leave);
  }
}

/**
 * An `exchange` on a stream of its own. With `finish` our side ends right after the request (as
 * for `subscribe`), else after the answer. `more`: features offered on top of the client's.
 * `hurry` ends our side early, so that a request that waits is answered as it stands.
 */
export async function oneShot(
  link: Link,
  request: Message,
  context: OneShotContext,
  finish: boolean,
  more = 0,
  hurry?: AbortSignal,
): Promise<{ message: Message; channel: Channel }> {
  const channel = await link.openChannel(more);
  const answer = exchange(channel, request, context, hurry);
  if (finish || hurry?.aborted) void channel.finish();
  const message = await answer;
  if (!finish) void channel.finish();
  return { message, channel };
}
