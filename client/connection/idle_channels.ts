// The authenticated streams of a connection that wait for another request, which then needs no
// round trip for `auth` (spec/client.md §13.6). Rule: a stream is reused only while its token is
// valid, and is still the one that a new stream would get.

import { monotonicMs } from "../runtime/runtime.ts";
import type { Channel } from "./channel.ts";

/** Maximum idle streams of a connection. */
const MAX_IDLE = 64;
/** How long `closeUnused` lets a stream stay idle. */
const UNUSED_MS = 5000;
/** A stream is not reused this close to its token's expiry, which would end it in mid-request. */
const EXPIRY_MARGIN_MS = 2000;

export class IdleChannels {
  /** Each with the time since which it is idle, the longest first. */
  readonly #channels = new Map<Channel, number>();

  get size(): number {
    return this.#channels.size;
  }

  /** Keeps a stream that has no request in flight, or closes it. */
  put(channel: Channel): void {
    if (!channel.usable || this.size === MAX_IDLE) {
      channel.finish();
      return;
    }
    this.#channels.set(channel, monotonicMs());
    channel.user = {
      // Only the error with which a broker ends the stream can arrive.
      onFrame: () => channel.abandon(null),
      onEnd: () => this.#channels.delete(channel),
    };
  }

  /** Takes the latest stream that has authenticated with `token`, and closes outdated ones. */
  take(token: string): Channel | undefined {
    for (const channel of [...this.#channels.keys()].reverse()) {
      this.#channels.delete(channel);
      const { token: own, expiresMs } = channel.credential!;
      const isValid = own === token && monotonicMs() < expiresMs - EXPIRY_MARGIN_MS;
      if (isValid && channel.usable) return channel;
      void channel.finish();
    }
    return undefined;
  }

  closeUnused(nowMs: number): void {
    for (const [channel, sinceMs] of this.#channels) {
      if (nowMs - sinceMs < UNUSED_MS) return;
      this.#channels.delete(channel);
      void channel.finish();
    }
  }

  close(): void {
    const channels = [...this.#channels.keys()];
    this.#channels.clear();
    for (const channel of channels) channel.abandon(null);
  }
}
