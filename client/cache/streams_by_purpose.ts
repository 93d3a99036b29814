// The cache streams of a client to one broker, sorted by purpose. A large value delays the requests
// and responses behind it on its stream (spec/client.md §9).

import { SLOW_MS } from "../connection/progress.ts";
import { isUnderway } from "./abandoned_writes.ts";
import type { CacheCall, StreamPurpose } from "./cache_call.ts";
import type { CacheStream } from "./cache_stream.ts";

/** The streams to a broker that have one purpose. */
export class BrokerStreams {
  readonly open: CacheStream[] = [];
  opening: Promise<void> | null = null;

  constructor(readonly purpose: StreamPurpose) {}

  /** Whether a stream accepts new requests. */
  get isUsable(): boolean {
    return this.open.some(({ usable }) => usable);
  }

  /** Whether a slow transfer delays a request. */
  get isHeldUp(): boolean {
    return this.open.some(({ delayMs }) => delayMs > SLOW_MS);
  }
}

type StreamPair = readonly [plain: BrokerStreams, versioned: BrokerStreams];

export class StreamsByPurpose {
  readonly usual: StreamPair = [new BrokerStreams("plain"), new BrokerStreams("versioned")];
  readonly detour: StreamPair = [new BrokerStreams("plain"), new BrokerStreams("versioned")];
  readonly lease: BrokerStreams = new BrokerStreams("versioned");
  /** Takes the place of `lease` while the connection for renewals is open. */
  readonly renewal: BrokerStreams = new BrokerStreams("versioned");
  /** The latest call that sends a large value to a distant broker. */
  upload: CacheCall | undefined;
  #isHeldUp = false;

  get all(): readonly BrokerStreams[] {
    return [...this.usual, ...this.detour, this.lease, this.renewal];
  }

  /** Whether small requests take the detour. */
  get isBlocked(): boolean {
    return this.#isHeldUp || (this.upload !== undefined && isUnderway(this.upload));
  }

  /** Notices slow transfers. */
  sweep(): void {
    if (this.upload !== undefined && !isUnderway(this.upload)) this.upload = undefined;
    this.#isHeldUp = this.usual.some(({ isHeldUp }) => isHeldUp);
  }
}
