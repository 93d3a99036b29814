// Stateless brokers on loopback that record the requests they receive.

import { assertEquals } from "@std/assert";
import { nativeTransport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import type { KeyedCertificate } from "@felix/transport/certificates";
import type { LogAnswer } from "../../replication/mod.ts";
import type { AnswerReplica, PeersOptions } from "../mod.ts";
import { forwardError, Peers } from "../mod.ts";

/** CA of the test brokers' certificates. */
export const authority: KeyedCertificate = await createCertificateAuthority("Test CA");

/** The shard used in test requests. */
export const SHARD = { tenant: "t1", namespace: "ns", name: "orders", shard: 3, incarnation: 5 };

/** A received replication request. */
export type Asked = Parameters<AnswerReplica>;

export type BrokerOptions = Partial<PeersOptions>;

export interface TestBroker {
  readonly node: string;
  readonly peers: Peers;
  readonly asked: Asked[];
  /** The request handler; tests may replace it. */
  answer: (...asked: Asked) => Promise<LogAnswer>;
}

/** A set of brokers that know each other's addresses. Disposing of it closes them all. */
export class TestCluster implements AsyncDisposable {
  readonly addresses = new Map<string, string>();
  readonly #brokers: TestBroker[] = [];
  readonly #timers = new Set<ReturnType<typeof setTimeout>>();

  /** Starts a broker and tells the others where it is. */
  async start(node: string, options: BrokerOptions = {}): Promise<TestBroker> {
    const { cert, key } = await issueCertificate(authority, { names: [node] });
    const asked: Asked[] = [];
    const peers = await Peers.open({
      node,
      cert,
      key,
      ca: authority.cert,
      hostname: "127.0.0.1",
      port: 0,
      addressOf: (node) => this.addresses.get(node) ?? null,
      isCutOff: () => false,
      transport: nativeTransport,
      nowMs: () => performance.now(),
      later: (delayMs, run) => this.#later(delayMs, run),
      random: Math.random,
      answer: (...what) => {
        asked.push(what);
        return broker.answer(...what);
      },
      answerForward: (message) =>
        Promise.resolve(forwardError(message, "unavailable", "not served")),
      ...options,
      // Use a long handshake timeout, because other tests may keep the machine busy.
      settings: { handshakeTimeoutMs: 10_000, ...options.settings },
    });
    const broker: TestBroker = {
      node,
      peers,
      asked,
      answer: () => Promise.resolve({ kind: "stored", durable: 7 }),
    };
    this.addresses.set(node, peers.address);
    this.#brokers.push(broker);
    return broker;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#brokers.map(({ peers }) => peers.close()));
    if (this.#timers.size > 0) throw new Error(`${this.#timers.size} timers were not cancelled`);
  }

  #later(delayMs: number, run: () => void): () => void {
    const timer = setTimeout(() => {
      this.#timers.delete(timer);
      run();
    }, delayMs);
    this.#timers.add(timer);
    return () => {
      clearTimeout(timer);
      this.#timers.delete(timer);
    };
  }
}

/** Sends a fence request to `to`, as leader at `generation`. */
export function fence(from: TestBroker, to: string, generation = 1): Promise<LogAnswer | null> {
  const leadership = { node: from.node, generation };
  return from.peers.ask(to, SHARD, "stream", leadership, { kind: "fence" });
}

/** Defines a test with its own cluster, which must leak no resources. */
export function clusterTest(name: string, run: (cluster: TestCluster) => Promise<void>): void {
  Deno.test({
    name,
    async fn() {
      await using cluster = new TestCluster();
      await run(cluster);
    },
  });
}

/** Asserts that these brokers received no request. */
export function assertNoneAsked(...brokers: readonly TestBroker[]): void {
  assertEquals(brokers.flatMap(({ asked }) => asked), []);
}
