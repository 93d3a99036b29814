// The Kafka listener (spec/kafka.md): its socket, its connections and its group coordinator. The
// broker imports this folder only if `FELIX_KAFKA_LISTEN` is set.

import type { GatewayOptions } from "@felix/gateway";
import { formatAddress, type KeyPair, LogGate } from "@felix/service";
import { listenToSockets } from "@felix/transport/sockets";
import type { ByteSocket, SocketListener } from "@felix/transport/sockets";
import { suitesToEnforce } from "../config/cipher_suites.ts";
import type { KafkaHost, RunningKafka } from "../server/listeners/kafka_host.ts";
import { Authentication } from "./authentication.ts";
import { Brokers } from "./brokers.ts";
import type { KafkaContext } from "./call.ts";
import { KafkaConnection } from "./connection.ts";
import { Credentials } from "./credentials.ts";
import { Coordinator } from "./groups/coordinator.ts";
import { topicAdminOf } from "./topic_admin.ts";

/** The certificates and I/O dependencies that the process gives the Kafka listener. */
export interface KafkaOptions {
  readonly tls: KeyPair;
  /** CA in PEM whose certificates clients must present; `null`: none are required. */
  readonly clientCa: string | null;
  /** The `fetch` used for requests to the control plane. */
  readonly fetch: typeof fetch;
  /** Where credentials are exchanged; `null`: only tokens are accepted. */
  readonly controlPlane: GatewayOptions["controlPlane"];
  /** Opens the listening socket; tests may replace it. Default: a real socket. */
  readonly listen?: typeof listenToSockets | undefined;
}

export class KafkaListener implements RunningKafka {
  readonly #kafka: KafkaContext;
  readonly #credentials: Credentials;
  readonly #connections = new Set<KafkaConnection>();
  readonly #logGate = new LogGate();
  #listener!: SocketListener;

  /** Binds and listens. @throws {TransportError} `bad_certificate`, `bind_failed` */
  static async start({ context, admit }: KafkaHost, options: KafkaOptions): Promise<KafkaListener> {
    const { kafka: { listen: address, plaintext }, tlsCipherSuites } = context.settings;
    const { tls, clientCa, listen = listenToSockets } = options;
    const cipherSuites = suitesToEnforce(tlsCipherSuites) ?? undefined;
    const listener = new KafkaListener(context, options);
    listener.#listener = await listen({
      ...address!,
      tls: plaintext ? null : { ...tls, clientCa: clientCa ?? undefined, cipherSuites },
      admit,
      serve: (socket) => listener.#serve(socket),
      onHandshakeFailed(remoteHost, reason): void {
        context.metrics.connections.handshakeFailures++;
        const hint = "if it recurs, check the client's security.protocol=SASL_SSL and CA";
        listener.#logRefusal(`the TLS handshake failed (${reason}); ${hint}`, remoteHost);
      },
    });
    listener.#kafka.brokers.port = listener.port;
    const addr = formatAddress({ ...address!, port: listener.port });
    context.log.info("kafka listener started", { addr, tls: !plaintext });
    return listener;
  }

  private constructor(broker: KafkaHost["context"], options: KafkaOptions) {
    const coordinator = new Coordinator(broker);
    this.#credentials = new Credentials(options.controlPlane);
    this.#kafka = {
      broker,
      brokers: new Brokers(broker),
      coordinator,
      topicAdmin: topicAdminOf(broker.settings, options.fetch),
      partitions: new WeakMap(),
      namesById: new Map(),
      responseBytes: 0,
    };
    broker.metrics.kafka.connections = () => this.#connections.size;
    broker.metrics.kafka.groups = () => coordinator.groups();
    if (broker.quotas !== null) broker.quotas.kafkaGroups = () => coordinator.quotaIds();
  }

  get port(): number {
    return this.#listener.port;
  }

  /** Presents this certificate to new connections. */
  renewCertificate({ cert, key }: KeyPair): void {
    this.#listener.renewCertificate(cert, key);
  }

  sweep(isClockTrusted: boolean): void {
    const nowMs = this.#kafka.broker.nowMs();
    for (const connection of this.#connections) connection.sweep(nowMs);
    this.#kafka.coordinator.sweep(isClockTrusted);
  }

  async drain(): Promise<void> {
    this.#listener.close();
    for (const connection of this.#connections) connection.finish();
    this.#kafka.coordinator.close();
    await Promise.all(Array.from(this.#connections, ({ closed }) => closed));
  }

  close(): void {
    this.#listener.close();
    this.#kafka.coordinator.close();
    for (const connection of this.#connections) connection.close();
  }

  #serve(socket: ByteSocket): KafkaConnection {
    const { remoteHost } = socket;
    const onRefused = (reason: string): void => this.#logRefusal(reason, remoteHost);
    const { broker } = this.#kafka;
    const authentication = new Authentication(broker, this.#credentials, remoteHost, onRefused);
    const connection = new KafkaConnection(this.#kafka, socket, authentication, onRefused);
    this.#connections.add(connection);
    void connection.closed.then(() => this.#connections.delete(connection));
    return connection;
  }

  /** Logs why a connection was closed, which Kafka's protocol cannot tell the client. */
  #logRefusal(reason: string, remoteHost: string): void {
    const { log, nowMs } = this.#kafka.broker;
    if (!this.#logGate.open(nowMs())) return;
    const refused = this.#logGate.takeSuppressed() + 1;
    log.warn("kafka connection refused", { reason, remote_addr: remoteHost, refused });
  }
}
