// A stream that concurrent requests of one kind share, so that they leave in one write and need no
// stream each (spec/client.md §13.6). The broker answers them in order, so none may be a long poll.
// Rule: the refusal of one request costs no other its attempt.

import type { Message } from "@felix/wire";
import { decodeWithRecords } from "@felix/wire/internal";
import { ProtocolError } from "../errors/classes.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import type { Channel, ChannelUser } from "./channel.ts";
import { lostAnswer, type PipelinedCall, type RequestLink, Unanswered } from "./unanswered.ts";

/**
 * How long a stream takes further requests. That bounds how many a slow one can delay, and is less
 * than the time for which a reused stream's token is still valid.
 */
const JOIN_MS = 1000;

/** The connection of a shared stream. */
export interface StreamSource extends RequestLink {
  openChannel(): Promise<Channel>;
  giveBack(channel: Channel): void;
}

/** What errors say about a request. */
export type RequestContext = Pick<PipelinedCall, "operation" | "resource" | "attempts">;

interface Pending extends PipelinedCall {
  resolve(answer: Message | null): void;
  reject(error: unknown): void;
}

export class SharedStream implements ChannelUser {
  /** Resolves once `exchange` may be called. @throws {FelixError} */
  readonly opened: Promise<void>;
  readonly #link: StreamSource;
  readonly #onUnused: () => void;
  readonly #startMs = monotonicMs();
  #open: { readonly channel: Channel; readonly pending: Unanswered<Pending> } | undefined;
  /** The callers that have joined and not left. Each has at most one pending request. */
  #users = 0;
  /** Whether a request has failed, after which the broker may end the stream. */
  #hasFailed = false;

  /** `onUnused` is called when the last user has left. */
  constructor(link: StreamSource, onUnused: () => void) {
    this.#link = link;
    this.#onUnused = onUnused;
    this.opened = link.openChannel().then((channel) => {
      this.#open = { channel, pending: new Unanswered(link, channel, "request") };
      channel.user = this;
    });
  }

  get mayJoin(): boolean {
    return !this.#hasFailed && this.#open?.pending.usable !== false &&
      monotonicMs() - this.#startMs < JOIN_MS;
  }

  /** The caller must await `opened`, and call `leave` in any case. */
  join(): this {
    this.#users++;
    return this;
  }

  leave(): void {
    if (--this.#users > 0) return;
    this.#onUnused();
    const channel = this.#open?.channel;
    if (channel === undefined) return;
    channel.oldestSentMs = undefined;
    if (this.#hasFailed) void channel.finish();
    else this.#link.giveBack(channel);
  }

  /**
   * Sends a request and resolves with its response; with `null` if the broker has ended the stream
   * because of another request, and has not read this one. @throws {FelixError}
   */
  exchange(request: Message, context: RequestContext): Promise<Message | null> {
    const { channel, pending } = this.#open!;
    const { operation, resource, attempts } = context;
    if (!channel.writable) throw lostAnswer(context, channel.broker, null);
    channel.append(request, context);
    channel.flushSoon();
    const requestId = Number((request as { request_id: bigint }).request_id);
    const sentMs = monotonicMs();
    return new Promise((resolve, reject) =>
      pending.push({ operation, resource, attempts, requestId, sentMs, resolve, reject })
    );
  }

  onFrame(flags: number, payload: Uint8Array): void {
    const { pending } = this.#open!;
    if (flags !== 0) throw pending.unexpected(`frame flags ${flags}`);
    const message = decodeWithRecords(payload);
    if (message.type === "error") {
      this.#hasFailed = true;
      const { call, error } = pending.refused(message);
      call.reject(error);
    } else if (message.type === "unsupported") {
      const call = pending.unsupported(message.request_id);
      call.reject(pending.unknownType(call, message.request_type));
    } else pending.takeOldest(message.type).resolve(message);
  }

  onEnd(cause: unknown): void {
    const { channel, pending } = this.#open!;
    this.#hasFailed = true;
    const { owed, untouched } = pending.ended(cause);
    for (const call of owed) {
      if (untouched) call.resolve(null);
      else if (cause instanceof ProtocolError) call.reject(cause);
      else call.reject(lostAnswer(call, channel.broker, cause));
    }
  }
}
