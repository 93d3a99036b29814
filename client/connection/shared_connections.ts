// Connections that carry the streams of many clients, each authenticated with its own token
// (spec/client.md §13.4). A client holds a lease, which it uses like a connection of its own. Rule:
// nothing that a client does to its lease or its streams affects another client.

import { TransportError } from "@felix/transport/browser";
import type { ByteStream, CloseInfo, Connection, ReceiveStream } from "@felix/transport/browser";
import { guarded } from "../call/call_guard.ts";
import { monotonicMs } from "../runtime/runtime.ts";
import { EventRouter } from "./event_router.ts";

/** How long a failed dial is also the answer to later ones. */
const REDIAL_MS = 500;

/** The connection that carries a stream. */
export interface Carrier {
  /** Has the event stream of a subscription that was requested on the stream. */
  readonly router: EventRouter;
  /** Reports that the broker has accepted the stream's token. */
  onAuthenticated?(): void;
}

/** A stream of a lease. */
export interface CarriedStream extends ByteStream {
  readonly carrier?: Carrier;
}

export interface SharedOptions {
  /** Number of streams and subscriptions on a connection at which another one is opened. */
  readonly streamsPerConnection: number;
  readonly maxFrameBytes: number;
}

/** The shared connections to one broker. */
export class SharedConnections {
  readonly #broker: string;
  readonly #options: SharedOptions;
  readonly #connect: (signal: AbortSignal) => Promise<Connection>;
  readonly #closing = new AbortController();
  readonly #open = new Set<SharedConnection>();
  #dialling: Promise<void> | null = null;
  #failure: { readonly error: unknown; readonly atMs: number } | null = null;

  constructor(
    broker: string,
    options: SharedOptions,
    connect: (signal: AbortSignal) => Promise<Connection>,
  ) {
    this.#broker = broker;
    this.#options = options;
    this.#connect = connect;
  }

  /** Whether there is no connection, and no dial in flight or recently failed. */
  get isUnused(): boolean {
    return this.#open.size === 0 && this.#dialling === null && !this.#hasJustFailed;
  }

  /** Returns a lease once the broker is connected. `signal` ends the wait, but not the dial. */
  async lease(signal: AbortSignal | undefined): Promise<Connection> {
    return await guarded(
      "connect",
      signal === undefined ? {} : { signal },
      Infinity,
      async (guard) => {
        for (;;) {
          const free = this.free;
          if (free !== undefined) return new Lease(this, free);
          await guard.wait(this.dial());
        }
      },
    );
  }

  /** A connection that has capacity for another stream. */
  get free(): SharedConnection | undefined {
    for (const each of this.#open) if (each.hasCapacity) return each;
    return undefined;
  }

  /** Adds a connection. Concurrent callers share one dial. */
  dial(): Promise<void> {
    if (this.#hasJustFailed) return Promise.reject(this.#failure!.error);
    return this.#dialling ??= this.#connect(this.#closing.signal).then((connection) => {
      const shared = new SharedConnection(connection, this.#broker, this.#options);
      this.#open.add(shared);
      void connection.closed.then(() => this.#open.delete(shared));
    }, (error) => {
      this.#failure = { error, atMs: monotonicMs() };
      throw error;
    }).finally(() => this.#dialling = null);
  }

  /** Closes connections without a lease, and drops event streams that no client has taken. */
  sweep(nowMs: number): void {
    for (const shared of this.#open) {
      if (shared.leases.size === 0) shared.close();
      else shared.router.sweep(nowMs);
    }
  }

  /** Closes all connections; resolves once they have ended. */
  async close(): Promise<void> {
    this.#closing.abort();
    await this.#dialling?.catch(() => {});
    for (const shared of this.#open) shared.close();
    await Promise.all([...this.#open].map(({ connection }) => connection.closed));
  }

  get #hasJustFailed(): boolean {
    return this.#failure !== null && monotonicMs() - this.#failure.atMs < REDIAL_MS;
  }
}

class SharedConnection implements Carrier {
  readonly router: EventRouter;
  /** The leases that end with this connection. */
  readonly leases = new Set<Lease>();
  /** Number of further streams, of both kinds, before new ones go to another connection. */
  #capacity: number;
  #isOpen = true;
  /**
   * Whether a stream has authenticated. Until then they are opened one at a time, because a broker
   * closes a connection with many unauthenticated streams.
   */
  #isKnown = false;
  /** The streams that wait for the one that is authenticating; `null` if none is. */
  #waiting: (() => void)[] | null = null;

  constructor(readonly connection: Connection, broker: string, options: SharedOptions) {
    const { maxFrameBytes, streamsPerConnection } = options;
    this.#capacity = streamsPerConnection;
    this.router = new EventRouter({ broker, maxFrameBytes, maxPending: Infinity, dropped() {} });
    void connection.closed.then((info) => {
      this.#isOpen = false;
      this.router.close();
      for (const lease of this.leases) lease.end(info);
    });
    void this.#acceptEvents();
  }

  get hasCapacity(): boolean {
    return this.#isOpen && this.#capacity > 0;
  }

  async open(): Promise<CarriedStream> {
    this.#capacity--;
    if (this.#waiting !== null) await new Promise<void>((resolve) => this.#waiting!.push(resolve));
    else if (!this.#isKnown) this.#waiting = [];
    const release = (): void => {
      this.#capacity++;
      const next = this.#waiting?.shift();
      if (next === undefined) this.#waiting = null;
      else next();
    };
    try {
      return new RequestStream(await this.connection.openBidirectional(), release, this);
    } catch (error) {
      release();
      throw error;
    }
  }

  onAuthenticated(): void {
    this.#isKnown = true;
    for (const next of this.#waiting ?? []) next();
    this.#waiting = null;
  }

  close(): void {
    this.#isOpen = false;
    this.connection.close(0, "unused");
  }

  async #acceptEvents(): Promise<void> {
    for (;;) {
      const stream = await this.connection.acceptUnidirectional().catch(() => null);
      if (stream === null) return;
      this.#capacity--;
      void this.router.accept(new CountedStream(stream, () => this.#capacity++));
    }
  }
}

/** One client's use of a broker's shared connections. It ends with any one that it has used. */
class Lease implements Connection {
  readonly isTcp: boolean;
  readonly remoteAddress: string;
  readonly peerCertificate = null;
  readonly closed: Promise<CloseInfo>;
  readonly #all: SharedConnections;
  readonly #used = new Set<SharedConnection>();
  #current: SharedConnection;
  #resolveClosed!: (info: CloseInfo) => void;

  constructor(all: SharedConnections, first: SharedConnection) {
    this.isTcp = first.connection.isTcp ?? false;
    this.remoteAddress = first.connection.remoteAddress;
    this.closed = new Promise((resolve) => this.#resolveClosed = resolve);
    this.#all = all;
    this.#current = this.#use(first);
  }

  async openBidirectional(): Promise<CarriedStream> {
    for (;;) {
      if (this.#used.size === 0) throw new TransportError("connection_closed", "the lease ended");
      if (this.#current.hasCapacity) return await this.#current.open();
      const { free } = this.#all;
      if (free === undefined) await this.#all.dial();
      else this.#current = this.#use(free);
    }
  }

  openUnidirectional(): Promise<never> {
    return Promise.reject(new TypeError("a lease has no unidirectional streams"));
  }

  acceptBidirectional(): Promise<null> {
    return Promise.resolve(null);
  }

  /** There are none: event streams go to the router of their `Carrier`. */
  acceptUnidirectional(): Promise<null> {
    return Promise.resolve(null);
  }

  close(applicationCode = 0, reason = ""): void {
    this.end({ by: "local", applicationCode, reason });
  }

  end(info: CloseInfo): void {
    for (const shared of this.#used) shared.leases.delete(this);
    this.#used.clear();
    this.#resolveClosed(info);
  }

  #use(shared: SharedConnection): SharedConnection {
    this.#used.add(shared);
    shared.leases.add(this);
    return shared;
  }
}

/** A stream that calls `release` once, when it is no longer read. */
class CountedStream<Stream extends ReceiveStream> implements ReceiveStream {
  #release: (() => void) | null;

  constructor(readonly stream: Stream, release: () => void) {
    this.#release = release;
  }

  async read(into: Uint8Array<ArrayBuffer>): Promise<Uint8Array<ArrayBuffer> | null> {
    let view: Uint8Array<ArrayBuffer> | null = null;
    try {
      view = await this.stream.read(into);
      return view;
    } finally {
      if (view === null) this.#end();
    }
  }

  cancel(): void {
    this.stream.cancel();
    this.#end();
  }

  #end(): void {
    this.#release?.();
    this.#release = null;
  }
}

class RequestStream extends CountedStream<ByteStream> implements CarriedStream {
  constructor(stream: ByteStream, release: () => void, readonly carrier: Carrier) {
    super(stream, release);
  }

  write(bytes: Uint8Array): Promise<void> {
    return this.stream.write(bytes);
  }

  finish(): Promise<void> {
    return this.stream.finish();
  }

  reset(applicationCode: number): void {
    this.stream.reset(applicationCode);
  }
}
