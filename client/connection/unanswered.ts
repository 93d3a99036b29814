// The unanswered requests of a stream that carries many at a time. Answers are matched by request
// id; an `error` names none and answers the oldest request (spec/wire.md §4.2). What is left when
// the stream ends was touched, unless the end came right behind a refusal.

import type { ErrorMessage } from "@felix/wire";
import { Deque } from "../internal/deque.ts";
import { errorFromRefusal } from "../errors/broker_failure.ts";
import { ConnectionError, ProtocolError, UnsupportedError } from "../errors/classes.ts";
import type { FelixError } from "../errors/felix_error.ts";
import type { Channel } from "./channel.ts";
import type { Link } from "./connection.ts";
import { refusalOf } from "./refusal.ts";

/** What is kept of a request while it waits for its answer. */
export interface PipelinedCall {
  readonly operation: string;
  readonly resource: string;
  /** How often it was sent. */
  readonly attempts: number;
  /** Its number on the stream it was sent on. */
  readonly requestId: number;
  /** When it was sent, on the monotonic clock. */
  readonly sentMs: number;
}

/** Requests of one stream that wait for their answer, in the order they were sent. */
export class Unanswered<C extends PipelinedCall> {
  readonly #link: Link;
  readonly #channel: Channel;
  readonly #what: string;
  readonly #calls = new Deque<C>();
  #refusedLast = false;
  /** A missing permission ends the stream (spec/wire.md §4.2), but its end may arrive later. */
  #wasForbidden = false;

  /** Nothing sent yet; `what` the requests are, for errors. */
  constructor(link: Link, channel: Channel, what: string) {
    this.#link = link;
    this.#channel = channel;
    this.#what = what;
  }

  /** Whether further requests may be sent. */
  get usable(): boolean {
    return this.#channel.usable && this.#link.open && !this.#wasForbidden;
  }

  /** How many there are. */
  get size(): number {
    return this.#calls.size;
  }

  /** Adds a request that was sent. */
  push(call: C): void {
    this.#calls.push(call);
  }

  /** Takes the request that an answer names. @throws {ProtocolError} nobody asked */
  take(id: number): C {
    this.#refusedLast = false;
    const first = this.#calls.peek();
    if (first !== undefined && first.requestId === id) return this.#calls.shift()!;
    const call = [...this.#calls].find((pending) => pending.requestId === id);
    if (call === undefined) throw this.unexpected(`an answer to request ${id}`);
    this.#calls.remove(call);
    return call;
  }

  /** Takes the oldest request, for an answer that names none. @throws {ProtocolError} */
  takeOldest(answer: string): C {
    this.#refusedLast = false;
    const call = this.#calls.shift();
    if (call === undefined) throw this.unexpected(answer);
    return call;
  }

  /** Takes the request that an `error` answers, and what it means. */
  refused(message: ErrorMessage): { call: C; error: FelixError } {
    const call = this.takeOldest("error");
    this.#refusedLast = true;
    const refusal = refusalOf(message);
    this.#wasForbidden ||= refusal.code === "forbidden";
    // Without a code nothing proves that the broker is well (spec/client.md §12.5).
    if (refusal.code === undefined || refusal.code === "draining") this.#channel.distrust();
    const { operation, resource, attempts } = call;
    const context = { operation, resource, attempts, broker: this.#channel.broker };
    return { call, error: errorFromRefusal(refusal, context) };
  }

  /** Takes the request that an `unsupported` answers. */
  unsupported(requestId: bigint | undefined): C {
    return requestId === undefined ? this.takeOldest("unsupported") : this.take(Number(requestId));
  }

  /** Ends the stream when a request waits for `stallMs` or it is retired; visits each request. */
  sweep(nowMs: number, stallMs: number, visit: (call: C) => void): void {
    if (!this.usable && this.size === 0) void this.#channel.finish();
    for (const call of this.#calls) {
      if (nowMs - call.sentMs < stallMs) {
        visit(call);
        continue;
      }
      this.#channel.distrust();
      this.#channel.abandon(
        new ConnectionError("request", {
          message: `a request was not answered within ${stallMs} ms`,
          operation: call.operation,
          broker: this.#channel.broker,
        }),
      );
      return;
    }
  }

  /** Takes what is left at the end of the stream; `untouched`: the broker did none of it. */
  ended(cause: unknown): { owed: C[]; untouched: boolean } {
    const owed = this.#calls.takeAll();
    const untouched = cause === null && this.#refusedLast;
    if (owed.length > 0 && !untouched) this.#channel.distrust();
    return { owed, untouched };
  }

  /** The failure of a request whose stream ended before the answer. */
  lost(call: C, cause: unknown): ConnectionError {
    const { operation, resource, attempts } = call;
    return new ConnectionError("request", {
      message: "the stream ended before the answer",
      operation,
      resource,
      attempts,
      broker: this.#channel.broker,
      cause: cause ?? undefined,
    });
  }

  /** The failure of a request of a type that the broker does not know. */
  unknownType(call: C, feature: string): UnsupportedError {
    return new UnsupportedError({
      message: `the broker does not know ${feature}`,
      operation: call.operation,
      resource: call.resource,
      broker: this.#channel.broker,
      feature,
    });
  }

  /** The failure of a stream on which `answer` came without sense. */
  unexpected(answer: string, operation: string = this.#what): ProtocolError {
    return new ProtocolError({
      message: `unexpected ${answer} on a ${this.#what} stream`,
      operation,
      broker: this.#channel.broker,
    });
  }
}
