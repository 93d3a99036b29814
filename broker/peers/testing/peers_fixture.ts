// Brokers on loopback that speak with each other and keep nothing: each notes what it was asked.

import { assertEquals } from "@std/assert";
import { nativeTransport } from "@felix/transport";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import type { KeyedCertificate } from "@felix/transport/certificates";
import type { LogAnswer } from "../../replication/mod.ts";
import type { AnswerReplica, PeersOptions } from "../mod.ts";
import { forwardError, Peers } from "../mod.ts";

/** Who signs what the brokers of a test present. */
export const authority: KeyedCertificate = await createCertificateAuthority("Test CA");

/** A shard that brokers ask each other about. */
export const SHARD = { tenant: "t1", namespace: "ns", name: "orders", shard: 3, incarnation: 5 };

/** What a broker was asked. */
export type Asked = Parameters<AnswerReplica>;

/** Options that a test may set by itself. */
export type BrokerOptions = Partial<PeersOptions>;

/** A broker with what it was asked. */
export interface TestBroker {
  readonly node: string;
  readonly peers: Peers;
  readonly asked: Asked[];
  /** May be replaced. */
  answer: (...asked: Asked) => Promise<LogAnswer>;
}

/** Brokers that know each other; disposing of them closes all. */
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
      // Generous: tests share their machine.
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
    if (this.#timers.size > 0) throw new Error(`${this.#timers.size} timers were not called off`);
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

/** Asks `to` for the promise of a replica, as leader at `generation`. */
export function fence(from: TestBroker, to: string, generation = 1): Promise<LogAnswer | null> {
  const leadership = { node: from.node, generation };
  return from.peers.ask(to, SHARD, "stream", leadership, { kind: "fence" });
}

/** Registers a test with brokers of its own; nothing of them may be left behind. */
export function clusterTest(name: string, run: (cluster: TestCluster) => Promise<void>): void {
  Deno.test({
    name,
    async fn() {
      await using cluster = new TestCluster();
      await run(cluster);
    },
  });
}

/** Nobody got through to these brokers. */
export function assertNoneAsked(...brokers: readonly TestBroker[]): void {
  assertEquals(brokers.flatMap(({ asked }) => asked), []);
}
