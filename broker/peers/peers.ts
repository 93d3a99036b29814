// A broker's listeners for, and connections to, other brokers (spec/replication.md §4). It routes
// and authenticates requests; `broker/replication` interprets them.

import type { Connection, IncomingConnection, Listener, ListenOptions } from "@felix/transport";
import { TransportError } from "@felix/transport";
import type { ShardKey } from "@felix/storage";
import type { Leadership, LogAnswer, LogRequest, ReplicatedShard } from "../replication/mod.ts";
import { readAnswer, requestMessage } from "./replication_messages.ts";
import { PeerCounters } from "./counters.ts";
import type { AnswerForward, ForwardMessage } from "./forward_handler.ts";
import { ForwardNotes } from "./forward_notes.ts";
import { Inbound } from "./inbound.ts";
import type { AnswerReplica, InboundSetup } from "./inbound.ts";
import type { PeerOutcome } from "./link.ts";
import { Peer } from "./peer.ts";
import { Kind } from "./protocol/mod.ts";
import type { LogName } from "./protocol/mod.ts";
import { FIRST_BATCH_BYTES } from "./send_window.ts";
import { ALPN, CloseCode, DEFAULT_PEER_SETTINGS, transportOptions } from "./setup.ts";
import type { PeerCertificate, PeerSettings, PeerSetup } from "./setup.ts";
import { Tickets } from "./tickets.ts";

/** For port 0, how many free TCP ports are tried to find one whose UDP port is free too. */
const PORT_ATTEMPTS = 16;

/** Streams that another broker may have open on a connection. */
const MAX_STREAMS = 64;

/** Options for `Peers.open`. */
export interface PeersOptions
  extends Omit<PeerSetup, "settings" | "counters" | "clientCertificate"> {
  /** IP literal to bind, with `port`; port 0 picks a free one. */
  readonly hostname: string;
  readonly port: number;
  /** Certificate for the name `node`, and its key, as PEM. */
  readonly cert: string;
  readonly key: string;
  readonly answer: AnswerReplica;
  readonly answerForward: AnswerForward;
  readonly settings?: Partial<PeerSettings>;
}

/** The inter-broker transport of one broker. */
export class Peers {
  readonly counters: PeerCounters;
  readonly #setup: InboundSetup;
  readonly #listeners: readonly Listener[];
  #certificate: PeerCertificate;
  readonly #peers = new Map<string, Peer>();
  /** Number of inbound connections per source host. */
  readonly #inbound = new Map<string, number>();

  private constructor(
    options: PeersOptions,
    settings: PeerSettings,
    listeners: readonly Listener[],
  ) {
    this.counters = new PeerCounters();
    this.#listeners = listeners;
    this.#certificate = { cert: options.cert, key: options.key };
    this.#setup = {
      ...options,
      settings,
      counters: this.counters,
      clientCertificate: () => this.#certificate,
      tickets: new Tickets(),
      forwardNotes: new ForwardNotes(),
      peerOf: (node) => this.#peerOf(node),
    };
  }

  /** Opens the listeners. @throws {TransportError} `bind_failed`, `bad_certificate` */
  static async open(options: PeersOptions): Promise<Peers> {
    const settings = { ...DEFAULT_PEER_SETTINGS, ...options.settings };
    const { hostname, port, cert, key } = options;
    const listeners = await openListeners(options, {
      hostname,
      port,
      cert,
      key,
      alpn: ALPN,
      ...transportOptions(settings),
      maxBidirectionalStreams: MAX_STREAMS,
      maxUnidirectionalStreams: 0,
    });
    const peers = new Peers(options, settings, listeners);
    for (const listener of listeners) void peers.#accept(listener);
    return peers;
  }

  /** The address that other brokers connect to, as `host:port`. */
  get address(): string {
    return this.#listeners[0]!.address;
  }

  /**
   * Sends a leader's request about one of a shard's logs to the replica on `node`. Resolves to
   * `null` if the outcome is unknown. Never rejects.
   */
  ask(
    node: string,
    shard: ShardKey,
    log: LogName,
    leadership: Leadership,
    request: LogRequest,
  ): Promise<LogAnswer | null> {
    return new Promise((done) => this.send(node, shard, log, leadership, request, done));
  }

  /** Like `ask`, without a promise. If nothing can be sent, `done` is called at once. */
  send(
    node: string,
    shard: ShardKey,
    log: LogName,
    { generation }: Leadership,
    request: LogRequest,
    done: (answer: LogAnswer | null) => void,
  ): void {
    this.#peerOf(node).send(
      requestMessage(shard, log, generation, request),
      shard.incarnation ?? null,
      (outcome) => done(typeof outcome === "string" ? null : readAnswer(outcome)),
    );
  }

  /**
   * Forwards a client request. Forwards may use only half of the in-flight limit, leaving the rest
   * for replication. Never rejects.
   */
  async forward(
    node: string,
    message: ForwardMessage,
    incarnation: number | null,
    timeoutMs: number,
  ): Promise<PeerOutcome> {
    const peer = this.#peerOf(node);
    if (peer.inFlight >= this.#setup.settings.maxInFlight / 2) {
      this.counters.requests.shed++;
      return "shed";
    }
    return await peer.ask(message, incarnation, timeoutMs);
  }

  /** Tells the brokers whose forwards wait for a shard that its replication is making progress. */
  noteProgress(shard: ReplicatedShard): void {
    this.#setup.forwardNotes.progressed(shard, this.#setup.nowMs());
  }

  /** The size of a batch of records that suits the link to `node`. */
  batchBytes(node: string): number {
    return this.#peers.get(node)?.link?.window.batchBytes ?? FIRST_BATCH_BYTES;
  }

  /** How often this broker has connected to `node`. */
  connectionsTo(node: string): number {
    return this.#peers.get(node)?.connections ?? 0;
  }

  /** When a part of a large frame last crossed the connection to `node`; else `-Infinity`. */
  movedMs(node: string): number {
    return this.#peers.get(node)?.link?.movedMs ?? -Infinity;
  }

  /** When the oldest batch that waits for the link to `node` began to wait; else `Infinity`. */
  heldSinceMs(node: string): number {
    return this.#peers.get(node)?.link?.window.heldSinceMs ?? Infinity;
  }

  /** Whether `node` answers within `timeoutMs`. */
  async ping(node: string, timeoutMs?: number): Promise<boolean> {
    const outcome = await this.#peerOf(node).ask({ kind: Kind.ping }, null, timeoutMs);
    return typeof outcome !== "string" && outcome.kind === Kind.pong;
  }

  /**
   * Presents a new certificate on new connections; open ones are unaffected. `ca` replaces the CAs
   * used to verify other brokers.
   * @throws {TransportError} `bad_certificate`; the previous certificate stays in use
   */
  renewCertificate(cert: string, key: string, ca: string = this.#setup.ca): void {
    const present = ({ cert, key }: PeerCertificate, ca: string): void => {
      for (const listener of this.#listeners) listener.renewCertificate!(cert, key, ca);
    };
    try {
      present({ cert, key }, ca);
    } catch (error) {
      // Roll back: one listener may have accepted the certificate that the other refused.
      present(this.#certificate, this.#setup.ca);
      throw error;
    }
    this.#setup.ca = ca;
    this.#certificate = { cert, key };
  }

  /** Closes all connections and fails pending requests. */
  async close(): Promise<void> {
    for (const peer of this.#peers.values()) peer.close();
    await Promise.all(this.#listeners.map((one) => one.close(CloseCode.normal, "shutting down")));
  }

  #peerOf(node: string): Peer {
    let peer = this.#peers.get(node);
    if (peer === undefined) {
      peer = new Peer(this.#setup, this.#setup.tickets, node);
      this.#peers.set(node, peer);
    }
    return peer;
  }

  async #accept(listener: Listener): Promise<void> {
    for (;;) {
      const incoming = await listener.accept();
      if (incoming === null) return;
      void this.#admit(incoming);
    }
  }

  async #admit(incoming: IncomingConnection): Promise<void> {
    const { rejected } = this.counters;
    let connection: Connection;
    try {
      connection = await incoming.accept();
    } catch (error) {
      if (!(error instanceof TransportError)) throw error;
      rejected.handshake++;
      return;
    }
    const { maxInbound, maxInboundPerSource } = this.#setup.settings;
    const { remoteAddress } = connection;
    const source = remoteAddress.slice(0, remoteAddress.lastIndexOf(":"));
    const ofSource = this.#inbound.get(source) ?? 0;
    const cap = this.counters.inbound >= maxInbound
      ? "total"
      : ofSource >= maxInboundPerSource
      ? "per_source"
      : null;
    if (cap !== null) {
      rejected[cap]++;
      return connection.close(CloseCode.inboundCap, "too many connections");
    }
    this.counters.inbound++;
    this.#inbound.set(source, ofSource + 1);
    if (connection.isTcp) this.counters.overTcp++;
    await new Inbound(this.#setup, connection).serve();
    if (connection.isTcp) this.counters.overTcp--;
    this.counters.inbound--;
    const left = this.#inbound.get(source)! - 1;
    if (left === 0) this.#inbound.delete(source);
    else this.#inbound.set(source, left);
  }
}

/**
 * Opens all listeners or none (spec/replication.md §4.4): QUIC, and for a broker that uses TCP also
 * mutual TLS on the same port number. @throws {TransportError} `bind_failed`, `bad_certificate`
 */
async function openListeners(
  { transport, tcp, ca }: Pick<PeerSetup, "transport" | "tcp" | "ca">,
  options: ListenOptions,
): Promise<readonly Listener[]> {
  if (tcp === undefined) return [await transport.listen(options)];
  const { cipherSuites } = tcp;
  if (cipherSuites) return [await tcp.transport.listen({ ...options, clientCa: ca, cipherSuites })];
  for (let attempt = 1;; attempt++) {
    // TCP first: the native QUIC engine does not release its port promptly when it is closed.
    const overTcp = await tcp.transport.listen({ ...options, clientCa: ca });
    try {
      return [overTcp, await transport.listen({ ...options, port: overTcp.port })];
    } catch (error) {
      await overTcp.close();
      const isTaken = error instanceof TransportError && error.code === "bind_failed";
      if (!isTaken || options.port !== 0 || attempt === PORT_ATTEMPTS) throw error;
    }
  }
}
