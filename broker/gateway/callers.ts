// Maintains one Felix client for each token or credential in use. Rule: the gateway has no
// permissions of its own, so brokers apply a caller's permissions, quotas and limits as they do for
// any other client.

import type { FelixClient, NamespaceView, QueueHandle, QueueOptions } from "@felix/client";
import { connect, Sharing } from "@felix/client/internal";
import { clusterTransport } from "./cluster_transport.ts";
import { identify, type Identity } from "./credentials.ts";
import type { Budget } from "./exchange.ts";
import type { CallerRules, GatewayOptions } from "./options.ts";
import { Problem } from "./problem.ts";

/**
 * Idle time before a client is closed. It is longer for a credential, because creating that client
 * needs the control plane.
 */
const IDLE_MS = { token: 60_000, credential: 600_000 };
/** Maximum bytes of request bodies and unsent responses per caller. */
const MAX_HELD_BYTES = 64 * 1024 * 1024;
/**
 * A client caches every resource name that it has used, so it is replaced once its caller has used
 * this many streams, caches and queues.
 */
const MAX_VIEWS = 1000;
const MAX_IDLE = 256;
/** Maximum callers from one IP address that may be authenticating at the same time. */
const MAX_CONNECTING = 256;
/** The number of streams that a broker allows on a connection. */
const MAX_STREAMS = 1024;
const MAX_FRAME_BYTES = 16 * 1024 * 1024;
const REQUEST_TIMEOUT_MS = 20_000;
/** Less than a client's default, because this broker holds a copy of these bytes for each user. */
const PUBLISH_INFLIGHT_BYTES = 4 * 1024 * 1024;
/** How long the gateway retries a broker request before it fails; long enough for a failover. */
const RETRY_MS = 5000;

/** The state shared by all requests with the same `Authorization` header. */
export interface Caller extends Budget {
  readonly authorization: string;
  readonly client: Promise<FelixClient>;
  /** The client, once it has connected. */
  connected: FelixClient | null;
  /** The rules for the token that the client connected with. */
  rules: CallerRules | null;
  /** The rules for the current token, which for a credential may be a later one. */
  currentRules(): Promise<CallerRules | null>;
  requests: number;
  usedMs: number;
  /** The client's namespace views, cached per combination of namespace, resource name and group. */
  readonly views: Map<string, NamespaceView>;
}

export class Callers {
  readonly #options: GatewayOptions;
  readonly #sharing: Sharing;
  readonly #known = new Map<string, Caller>();
  readonly #connecting = new Map<string, number>();
  readonly #closing = new Set<Promise<void>>();

  constructor(options: GatewayOptions) {
    this.#options = options;
    this.#sharing = new Sharing({
      // Use half of a broker's limits, because it frees ended streams late.
      streamsPerConnection: Math.min(MAX_STREAMS, options.maxSubscriptions ?? Infinity) / 2,
      maxFrameBytes: MAX_FRAME_BYTES,
    });
  }

  /**
   * Returns the caller for a new request; call `release` when the request ends. @throws {Problem}
   */
  acquire(authorization: string, addressOf: () => string): Caller {
    const caller = this.#known.get(authorization) ?? this.#add(authorization, addressOf());
    caller.requests++;
    return caller;
  }

  /**
   * Returns the namespace view through which a connected caller accesses one stream, cache, or
   * queue and group.
   */
  viewOf(
    caller: Caller,
    name: string,
    { namespace = "default", group = "" }: { namespace?: string; group?: string },
  ): NamespaceView {
    const key = `${namespace.length} ${name.length} ${namespace}${name}${group}`;
    let view = caller.views.get(key);
    if (view !== undefined) return view;
    const plain = caller.connected!.namespace(namespace);
    // Reuse one queue handle: it polls the shards in turn, so that no shard is starved.
    let handle: QueueHandle | undefined;
    const queue = (name: string, options: QueueOptions) => handle ??= plain.queue(name, options);
    caller.views.set(key, view = { ...plain, queue } as NamespaceView);
    if (caller.views.size > MAX_VIEWS) this.#forget(caller);
    return view;
  }

  /**
   * Ends one of `caller`'s requests. If `isRefused` (its token is no longer valid), the caller is
   * forgotten, and its client is closed after its last request.
   */
  release(caller: Caller, isRefused: boolean): void {
    caller.usedMs = performance.now();
    caller.requests--;
    if (isRefused) this.#forget(caller);
    if (caller.requests === 0 && this.#known.get(caller.authorization) !== caller) {
      this.#close(caller);
    }
  }

  /** Closes clients that have been idle for too long or exceed the limit on idle clients. */
  sweep(nowMs: number): void {
    const idle = [...this.#known.values()].filter(({ requests }) => requests === 0);
    for (const [rank, caller] of idle.sort((one, other) => other.usedMs - one.usedMs).entries()) {
      const maxMs = /^basic/i.test(caller.authorization) ? IDLE_MS.credential : IDLE_MS.token;
      if (rank < MAX_IDLE && nowMs - caller.usedMs < maxMs) continue;
      this.#forget(caller);
      this.#close(caller);
    }
  }

  async close(): Promise<void> {
    for (const caller of this.#known.values()) this.#close(caller);
    this.#known.clear();
    await Promise.all(this.#closing);
    await this.#sharing.close();
  }

  #add(authorization: string, address: string): Caller {
    const connecting = this.#connecting.get(address) ?? 0;
    if (connecting >= MAX_CONNECTING) {
      throw new Problem(429, "overloaded", "too many new callers from this address at once");
    }
    this.#connecting.set(address, connecting + 1);
    const identity = identify(authorization, this.#options);
    const currentRules = async () => {
      const { tenant, token } = await identity;
      return await this.#options.rulesOf?.(tenant, await token.token()) ?? null;
    };
    const client = identity.then((who) => this.#connect(who, address)).then(async (each) => {
      try {
        caller.rules = await currentRules();
      } catch (error) {
        await each.close({ drainMs: 0 });
        throw error;
      }
      caller.connected = each;
      return caller.connected;
    });
    const maxBytes = Math.max(MAX_HELD_BYTES, this.#options.maxBodyBytes);
    const caller: Caller = {
      authorization,
      client,
      connected: null,
      rules: null,
      currentRules,
      requests: 0,
      heldBytes: 0,
      maxBytes,
      usedMs: 0,
      views: new Map(),
    };
    this.#known.set(authorization, caller);
    void client.catch(() => this.#forget(caller)).finally(() => {
      const left = this.#connecting.get(address)! - 1;
      if (left === 0) this.#connecting.delete(address);
      else this.#connecting.set(address, left);
    });
    return caller;
  }

  async #connect(identity: Identity, address: string): Promise<FelixClient> {
    return await connect({
      ...identity,
      addresses: this.#options.address,
      transport: clusterTransport(this.#options, this.#sharing, address),
      pools: { topology: "shared", shared: { maxConnections: 1 } },
      maxFrameBytes: MAX_FRAME_BYTES,
      limits: { publishInflightBytes: PUBLISH_INFLIGHT_BYTES },
      publish: { ackOnCommit: true },
      times: true,
      tracing: false,
      // Without a logger, warnings about a caller's requests would be printed by the broker.
      logger: { debug() {}, info() {}, warn() {}, error() {} },
      requestTimeoutMs: REQUEST_TIMEOUT_MS,
      reconnect: { deadlineMs: RETRY_MS },
    }, this.#sharing);
  }

  #forget(caller: Caller): void {
    if (this.#known.get(caller.authorization) === caller) this.#known.delete(caller.authorization);
  }

  #close({ client }: Caller): void {
    const closing = client.then((each) => each.close({ drainMs: 0 }), () => {});
    this.#closing.add(closing);
    void closing.finally(() => this.#closing.delete(closing));
  }
}
