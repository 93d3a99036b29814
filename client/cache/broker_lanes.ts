// The cache streams of a client to one broker, sorted by purpose. A broker answers the requests of
// a stream in order, so a slow one delays those behind it (spec/client.md §13.1).

import { SLOW_MS } from "../connection/progress.ts";
import type { Route } from "../routing/route.ts";
import { isUnderway } from "./abandoned_writes.ts";
import type { CacheCall, CacheRequest, SendingStream, StreamPurpose } from "./cache_call.ts";
import type { CacheStream } from "./cache_stream.ts";

/** So many shards of a broker have streams of their own for touches. Further ones share them. */
const MAX_TOUCH_LANES = 128;
/** So many of those keep their streams while they are idle. */
const KEPT_TOUCH_LANES = 16;

/** The streams to a broker that have one purpose. */
export class BrokerStreams {
  readonly open: CacheStream[] = [];
  opening: Promise<void> | null = null;
  /** The earliest time of the next attempt to open a stream that no call needs. */
  reopenMs = -Infinity;

  constructor(readonly purpose: StreamPurpose) {}

  /** Whether a stream accepts new requests. */
  get isUsable(): boolean {
    return this.open.some(({ usable }) => usable);
  }

  /** Whether a slow transfer delays a request. */
  get isDelayed(): boolean {
    return this.open.some(({ delayMs }) => delayMs > SLOW_MS);
  }

  has(stream: object | undefined): boolean {
    return this.open.some((each) => each === stream);
  }
}

type StreamPair = readonly [plain: BrokerStreams, versioned: BrokerStreams];

/**
 * The streams for the touches of one shard. A touch waits for an fsync and a quorum, which must
 * delay neither reads nor the touches of other shards. An idle lane passes to another shard.
 */
class TouchLane {
  readonly usual: BrokerStreams = new BrokerStreams("touches");
  readonly detour: BrokerStreams = new BrokerStreams("touches");
  readonly all: readonly BrokerStreams[] = [this.usual, this.detour];
  route: Route | null = null;
  shard = 0;

  /** The unanswered requests, and the streams that are being opened. */
  get load(): number {
    let load = 0;
    for (const { open, opening } of this.all) {
      if (opening !== null) load++;
      for (const { outstanding } of open) load += outstanding;
    }
    return load;
  }

  close(): void {
    for (const { open } of this.all) for (const { channel } of open) void channel.finish();
  }
}

export class BrokerLanes {
  readonly usual: StreamPair = [new BrokerStreams("plain"), new BrokerStreams("versioned")];
  readonly detour: StreamPair = [new BrokerStreams("plain"), new BrokerStreams("versioned")];
  /**
   * For gets that would otherwise wait for the fsyncs of other keys. Invariants:
   * - Only gets are sent here, so none waits for an fsync, and no write is abandoned here.
   * - When a get is sent here, no write of its key is unanswered, apart from an abandoned touch.
   * - No write of its key is sent, on any stream, until that get has settled.
   * - The gets of a key that are in flight are all here, or none is, except during a slow transfer.
   */
  readonly reads: BrokerStreams = new BrokerStreams("reads");
  readonly lease: BrokerStreams = new BrokerStreams("versioned");
  /** Takes the place of `lease` while the connection for renewals is open. */
  readonly renewal: BrokerStreams = new BrokerStreams("versioned");
  readonly #touches: TouchLane[] = [];
  /** The latest call that sends a large value to a distant broker. */
  upload: CacheCall | undefined;
  #isDelayed = false;

  get all(): readonly BrokerStreams[] {
    const touches = this.#touches.flatMap(({ all }) => all);
    return [...this.usual, ...this.detour, this.reads, this.lease, this.renewal, ...touches];
  }

  /** Whether small requests take the detour. */
  get isBlocked(): boolean {
    return this.#isDelayed || (this.upload !== undefined && isUnderway(this.upload));
  }

  /** Whether `stream` is open, and leads to this broker. */
  has(stream: SendingStream | undefined): boolean {
    return stream !== undefined && this.all.some((streams) => streams.has(stream));
  }

  isUsual(stream: SendingStream | undefined): boolean {
    return this.usual.some((streams) => streams.has(stream));
  }

  forTouch({ scope, shard }: CacheRequest): BrokerStreams {
    const own = this.#touches.find((lane) => lane.route === scope.route && lane.shard === shard);
    const { usual, detour } = own ?? this.#claimLane(scope.route, shard);
    return usual.isDelayed ? detour : usual;
  }

  /** Notices slow transfers, and closes surplus streams. */
  sweep(): void {
    if (this.upload !== undefined && !isUnderway(this.upload)) this.upload = undefined;
    this.#isDelayed = this.usual.some(({ isDelayed }) => isDelayed);
    for (const lane of this.#touches.splice(KEPT_TOUCH_LANES)) {
      if (lane.load > 0) this.#touches.push(lane);
      else lane.close();
    }
  }

  /** Replaces the streams that use a publish connection; see `Broker.requestLink`. */
  leaveStandIns(): void {
    for (const { open } of this.#touches.flatMap(({ all }) => all)) {
      for (const { isOnStandIn, channel } of open) if (isOnStandIn) channel.isSuperseded = true;
    }
  }

  #claimLane(route: Route, shard: number): TouchLane {
    let lane = this.#touches.find(({ load }) => load === 0);
    if (lane === undefined && this.#touches.length === MAX_TOUCH_LANES) {
      return this.#touches.reduce((least, each) => each.load < least.load ? each : least);
    }
    if (lane === undefined) this.#touches.push(lane = new TouchLane());
    lane.route = route;
    lane.shard = shard;
    return lane;
  }
}
