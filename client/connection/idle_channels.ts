// The authenticated streams of a connection that wait for another request, which then needs no
// round trip for `auth` (spec/client.md §13.5). Rule: a stream is reused only while its token is
// valid, and is still the one that a new stream would get.

import { monotonicMs } from "../runtime/runtime.ts";
import type { Channel } from "./channel.ts";

/** Maximum idle streams of a connection. */
const MAX_IDLE = 16;
/** A stream is not reused this close to its token's expiry, which would end it in mid-request. */
const EXPIRY_MARGIN_MS = 2000;

export class IdleChannels {
  readonly #channels = new Set<Channel>();

  get size(): number {
    return this.#channels.size;
  }

  /** Keeps a stream that has no request in flight, or closes it. */
  put(channel: Channel): void {
    if (!channel.usable || this.size === MAX_IDLE) {
      channel.finish();
      return;
    }
    this.#channels.add(channel);
    channel.user = {
      // Only the error with which a broker ends the stream can arrive.
      onFrame: () => channel.abandon(null),
      onEnd: () => this.#channels.delete(channel),
    };
  }

  /** Takes a stream that has authenticated with `token`, and closes outdated ones. */
  take(token: string): Channel | undefined {
    for (const channel of this.#channels) {
      this.#channels.delete(channel);
      const { token: own, expiresMs } = channel.credential!;
      const isValid = own === token && monotonicMs() < expiresMs - EXPIRY_MARGIN_MS;
      if (isValid && channel.usable) return channel;
      void channel.finish();
    }
    return undefined;
  }

  close(): void {
    const channels = [...this.#channels];
    this.#channels.clear();
    for (const channel of channels) channel.abandon(null);
  }
}
