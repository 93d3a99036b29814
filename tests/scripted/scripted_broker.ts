// A test broker that serves streams and caches from memory, on an in-memory network that runs on
// virtual time. A test overrides behavior with a script.

import {
  decodeMessage,
  decodePublish,
  EXTENSION_RECORD_HEADERS,
  FEATURE_CACHE_DELETE,
  FEATURE_CACHE_SHARDS,
  FEATURE_CACHE_WATCH,
  FEATURE_CACHE_WATCH_RETAINED,
  FEATURE_CONSUMER_GROUP,
  FEATURE_COUNTERS,
  FEATURE_ERROR_CODES,
  FEATURE_EXTENDED,
  FEATURE_GROUP_ADMIN,
  FEATURE_GROUP_CLAIM_CONTROL,
  FEATURE_GROUP_CONSUMER,
  FEATURE_GROUP_DEAD_LETTERS,
  FEATURE_GROUP_SKIPPED,
  FEATURE_PUBLISH_PIPELINE,
  FEATURE_REDIRECT,
  FEATURE_SHARD_MOVED,
  FEATURE_STREAM_PUBLISH_WINDOW,
  FEATURE_STREAM_SHARDS,
  FEATURE_SUBSCRIPTION_LAGGED,
  FEATURE_UNSUPPORTED,
  FLAG_EXTENDED,
  KNOWN_FLAGS,
} from "@felix/wire";
import type { AuthMessage, Message, PublishFrame } from "@felix/wire";
import type { Listener, Transport } from "@felix/transport";
import { MemoryNetwork } from "@felix/transport/memory";
import { BrokerConnection, BrokerStream } from "./broker_stream.ts";
import { MemoryBroker } from "./memory_broker.ts";
import { networkTimeout } from "./virtual_time.ts";

const loopback = new MemoryNetwork().transport({
  address: "127.0.0.1",
  nowMs: () => performance.now(),
  after: networkTimeout,
  latencyMs: () => 0.125,
});

/** The transport that reaches scripted brokers, under any host name. */
export const memoryTransport: Transport = {
  ...loopback,
  connect: (options) => loopback.connect({ ...options, hostname: "127.0.0.1" }),
};

/** Where a broker listens, and with which TLS settings. */
export interface BrokerSocket {
  readonly transport: Transport;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly alpn: string[];
}

const IN_MEMORY: BrokerSocket = { transport: memoryTransport, ca: "", cert: "", key: "", alpn: [] };

/** Handlers that run before the default behavior; true means handled. */
export interface Script {
  /** Called for each `auth`. */
  auth?(stream: BrokerStream, message: AuthMessage): boolean | Promise<boolean>;
  /** Called for each message after `auth`. */
  message?(stream: BrokerStream, message: Message): boolean | Promise<boolean>;
  /** Called for each publish; the frame's buffers are valid only until this returns. */
  publish?(stream: BrokerStream, frame: PublishFrame): boolean | Promise<boolean>;
}

/** The features that a scripted broker advertises. */
export interface Advertised {
  flags: number;
  features: number;
  featuresHigh: number;
  publishWindow: number;
  listenerPorts?: readonly number[];
  maxFrameBytes?: number | undefined;
  /** The bits of `deno_features`, whose behaviour the script must provide. */
  privateFeatures?: number | undefined;
}

/** The features that `MemoryBroker` implements. */
export const DEFAULT_FEATURES: number = (FEATURE_CACHE_DELETE | FEATURE_STREAM_SHARDS |
  FEATURE_CACHE_SHARDS | FEATURE_ERROR_CODES | FEATURE_SHARD_MOVED | FEATURE_UNSUPPORTED |
  FEATURE_PUBLISH_PIPELINE | FEATURE_STREAM_PUBLISH_WINDOW | FEATURE_SUBSCRIPTION_LAGGED |
  FEATURE_REDIRECT | FEATURE_COUNTERS | FEATURE_CACHE_WATCH | FEATURE_CACHE_WATCH_RETAINED |
  FEATURE_CONSUMER_GROUP | FEATURE_GROUP_DEAD_LETTERS | FEATURE_GROUP_CONSUMER |
  FEATURE_GROUP_SKIPPED | FEATURE_GROUP_ADMIN | FEATURE_GROUP_CLAIM_CONTROL | FEATURE_EXTENDED) >>>
  0;

export class ScriptedBroker implements AsyncDisposable {
  readonly address: string;
  readonly socket: BrokerSocket;
  /** The test's overrides. */
  readonly script: Script;
  readonly advertised: Advertised;
  /** Serves the requests that the script does not handle. */
  readonly memory: MemoryBroker;
  /** Connections in the order they came. */
  readonly connections: BrokerConnection[] = [];
  /** Messages after `auth`, in the order they came. */
  readonly messages: Message[] = [];
  /** Accepted `auth` messages. */
  readonly auths: AuthMessage[] = [];
  readonly #listener: Listener;

  private constructor(
    listener: Listener,
    socket: BrokerSocket,
    script: Script,
    advertised: Advertised,
    memory: MemoryBroker,
  ) {
    this.#listener = listener;
    this.socket = socket;
    this.script = script;
    this.advertised = advertised;
    this.memory = memory;
    this.address = `127.0.0.1:${listener.port}`;
    void this.#accept();
  }

  /** Starts a broker; `port` 0 picks a free port. */
  static async start(
    script: Script = {},
    options: Partial<Advertised> & { port?: number; memory?: MemoryBroker; socket?: BrokerSocket } =
      {},
  ): Promise<ScriptedBroker> {
    const { socket = IN_MEMORY, port = 0 } = options;
    const { transport, cert, key, alpn } = socket;
    const listener = await transport.listen({ hostname: "127.0.0.1", port, cert, key, alpn });
    const advertised: Advertised = {
      privateFeatures: options.privateFeatures,
      flags: options.flags ?? KNOWN_FLAGS,
      features: options.features ?? DEFAULT_FEATURES,
      featuresHigh: options.featuresHigh ?? 0,
      publishWindow: options.publishWindow ?? 256,
      maxFrameBytes: options.maxFrameBytes,
      ...(options.listenerPorts === undefined ? {} : { listenerPorts: options.listenerPorts }),
    };
    const memory = options.memory ?? new MemoryBroker();
    return new ScriptedBroker(listener, socket, script, advertised, memory);
  }

  /** The port that the broker listens on. */
  get port(): number {
    return this.#listener.port;
  }

  get open(): BrokerConnection[] {
    return this.connections.filter((connection) => !connection.ended);
  }

  /** Messages of one type, in the order they came. */
  of<T extends Message["type"]>(type: T): Extract<Message, { type: T }>[] {
    return this.messages.filter((message) => message.type === type) as Extract<
      Message,
      { type: T }
    >[];
  }

  /** Closes all connections but keeps listening. */
  drop(code = 0, reason = "broker shutting down"): void {
    for (const connection of this.open) connection.close(code, reason);
  }

  /** Closes all connections and stops listening. */
  async stop(): Promise<void> {
    this.drop();
    await this.#listener.close();
    await Promise.all(this.connections.map(({ connection }) => connection.closed));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }

  async #accept(): Promise<void> {
    for (;;) {
      const incoming = await this.#listener.accept();
      if (incoming === null) return;
      incoming.accept().then((accepted) => {
        const connection = new BrokerConnection(accepted);
        this.connections.push(connection);
        void this.#streams(connection);
      }, () => undefined);
    }
  }

  async #streams(connection: BrokerConnection): Promise<void> {
    for (;;) {
      const accepted = await connection.connection.acceptBidirectional();
      if (accepted === null) return;
      const stream = new BrokerStream(connection, accepted);
      connection.streams.push(stream);
      void this.#serve(stream);
    }
  }

  async #serve(stream: BrokerStream): Promise<void> {
    for (;;) {
      for (let frame = stream.reader.next(); frame !== null; frame = stream.reader.next()) {
        if (frame.flags === 0) await this.#message(stream, decodeMessage(frame.payload));
        else await this.#publish(stream, decodePublish(frame.flags, frame.payload));
      }
      if (!await stream.fill()) break;
    }
    stream.finished = true;
    this.memory.streamEnded(stream);
    stream.finish();
  }

  async #message(stream: BrokerStream, message: Message): Promise<void> {
    if (message.type === "auth") {
      stream.auth = message;
      if (await this.script.auth?.(stream, message)) return;
      this.auths.push(message);
      return this.accept(stream);
    }
    this.messages.push(message);
    if (await this.script.message?.(stream, message)) return;
    await this.memory.message(stream, message);
  }

  accept(stream: BrokerStream): void {
    const { flags, features, featuresHigh, publishWindow, listenerPorts, maxFrameBytes } =
      this.advertised;
    const { privateFeatures } = this.advertised;
    stream.send({
      type: "auth_ok",
      server_flags: flags,
      ...((flags & FLAG_EXTENDED) === 0 ? {} : { server_flags_ext: EXTENSION_RECORD_HEADERS }),
      server_features: features,
      ...((features & FEATURE_EXTENDED) === 0 ? {} : { server_features_hi: featuresHigh }),
      ...(listenerPorts === undefined ? {} : { listener_ports: [...listenerPorts] }),
      ...(publishWindow === 0 ? {} : { publish_window: publishWindow }),
      ...(maxFrameBytes === undefined ? {} : { deno_max_frame_bytes: maxFrameBytes }),
      ...(privateFeatures === undefined ? {} : { deno_features: privateFeatures }),
    });
  }

  async #publish(stream: BrokerStream, frame: PublishFrame): Promise<void> {
    if (await this.script.publish?.(stream, frame)) return;
    this.memory.publish(stream, frame);
  }
}
