// This broker among the others that keep copies of its shards: the listener for them, the copies
// themselves, and what the control plane is told of those (spec/replication.md §4, §8, §17).

import type { CertifiedListener, Logger } from "@felix/service";
import { nativeTransport, TransportError } from "@felix/transport";
import type { Transport } from "@felix/transport";
import type { CatalogShard, ListedCatalog } from "../catalog/catalog.ts";
import type { BrokerSettings } from "../config/settings.ts";
import type { CopyReadings } from "../metrics/peer_families.ts";
import { LeaderWatch, partitionFile, Peers } from "../peers/mod.ts";
import type { AnswerReplica, PeerCounters } from "../peers/mod.ts";
import { refusal } from "../replication/mod.ts";
import type { ShardReplica } from "../replication/mod.ts";
import type { ClusterMap } from "../routing/cluster_map.ts";
import type { ControlPlane } from "../routing/control_plane.ts";
import { ReplicaReporter } from "../routing/replica_reporter.ts";
import { readPeerFiles } from "./certificates.ts";
import type { PeerIdentity } from "./certificates.ts";
import { Copies } from "./copies.ts";
import type { CopyStorage } from "./copies.ts";
import { Forwarding } from "./forwarding.ts";
import { LeadAuthority } from "./lead_authority.ts";
import type { KnownLease } from "./lead_authority.ts";
import { interruptibleSleep } from "./shutdown.ts";

/** Port of the listener where nothing is said; then the next free one will do as well. */
const DEFAULT_PORT = 5001;
const PORTS_TRIED = 100;
/** How long a broker that stops waits for what its followers have not confirmed yet. */
const REST_MS = 1000;
/** And for another one to lead its shards. */
const HAND_OVER_MS = 3000;
/** Between two looks whether this broker may still lead. */
const HOLD_MS = 250;
/** How often a leader is listened for until it is suspected. */
const LOOKS = 4;

/** What a link needs. */
export interface PeerLinkOptions {
  readonly settings: BrokerSettings;
  readonly identity: PeerIdentity;
  /** Default: the engine built into Deno. */
  readonly transport?: Transport;
  /** `null`: everything is in memory, and nothing is copied. */
  readonly storage: CopyStorage | null;
  readonly map: ClusterMap;
  readonly catalog: ListedCatalog;
  readonly controlPlane: ControlPlane;
  readonly log: Logger;
}

/** The link of one broker to the others. */
export class PeerLink {
  readonly #options: PeerLinkOptions;
  readonly #copies: Copies | null;
  readonly #reporter: ReplicaReporter | null;
  /** Requests of clients that go to other brokers, or come from them. */
  readonly forwarding: Forwarding;
  /** `null` before it listens. */
  #peers: Peers | null = null;

  private constructor(options: PeerLinkOptions) {
    const { settings, storage, map, controlPlane, log } = options;
    this.#options = options;
    this.#copies = storage === null ? null : this.#copiesIn(storage);
    map.copies = this.#copies;
    this.forwarding = new Forwarding({
      map,
      peers: () => this.#peers!,
      nowMs: () => performance.now(),
      sleep: (delayMs) => new Promise((resolve) => setTimeout(resolve, delayMs)),
      routeWaitMs: settings.internal.moveHoldMs,
    });
    this.#reporter = this.#copies === null ? null : new ReplicaReporter({
      node: map.self.node_id,
      controlPlane,
      reported: this.#copies,
      tickMs: settings.controlplaneSyncIntervalMs,
      log,
      nowMs: () => performance.now(),
      sleep: interruptibleSleep,
    });
  }

  /** Listens to the others. @throws {TransportError} `bind_failed`, `bad_certificate` */
  static async open(options: PeerLinkOptions): Promise<PeerLink> {
    const link = new PeerLink(options);
    link.#peers = await link.#listen();
    options.log.info("listening to other brokers", { addr: link.#peers.address });
    return link;
  }

  /** What the others are shown. */
  get certified(): CertifiedListener {
    const { settings: { internal: { tls } }, identity, map } = this.#options;
    return {
      name: "brokers",
      shown: identity,
      read: () => readPeerFiles(map.self.node_id, tls!),
      show: ({ cert, key }) => this.#peers!.renewCertificate(cert, key),
    };
  }

  /** Port at which others reach this broker. */
  get port(): number {
    return Number(/\d+$/.exec(this.#peers!.address));
  }

  /** What happened between this broker and the others. */
  get counters(): PeerCounters {
    return this.#peers!.counters;
  }

  /** What became of its copies; `null`: it keeps none. */
  get copies(): CopyReadings | null {
    const copies = this.#copies;
    if (copies === null) return null;
    const { counters: { shipped, replicated }, failed, opened } = copies;
    return {
      // These two look at every shard, and most who ask want something else.
      get followers() {
        return copies.standing();
      },
      get phases() {
        return copies.phases();
      },
      rebuilding: copies.pace.rebuilding,
      shipped,
      replicated,
      failed: { ...failed },
      opened,
    };
  }

  /** A shard may have other copies than before. */
  async follow(shard: CatalogShard): Promise<void> {
    await this.#copies?.follow(shard);
  }

  /** Closes the logs of streams that are gone, before their files go too. */
  async dropGone(): Promise<void> {
    await this.#copies?.dropGone();
  }

  /** Says which leaders cannot be reached, at every look, until `signal` is aborted. */
  async watchLeaders(signal: AbortSignal, tell: (nodes: string[]) => void): Promise<void> {
    const { suspectAfterMs } = this.#options.settings.internal;
    if (this.#copies === null || suspectAfterMs === 0) return;
    const watch = new LeaderWatch(suspectAfterMs);
    const lookMs = suspectAfterMs / LOOKS;
    while (!signal.aborted) {
      const leaders = this.#copies.leaders();
      watch.watch(leaders, performance.now());
      for (const node of leaders) {
        // A busy broker may answer late, and is there all the same.
        void this.#peers!.ping(node, suspectAfterMs).then((isThere) => {
          if (isThere) watch.heard(node, performance.now());
        });
      }
      await interruptibleSleep(lookMs, signal);
      tell(watch.suspects(performance.now()));
    }
  }

  /** Serves no shard that may be another broker's by now, until `signal` is aborted. */
  async holdLeads(signal: AbortSignal, lease: () => KnownLease): Promise<void> {
    const copies = this.#copies;
    if (copies === null) return;
    const authority = new LeadAuthority(this.#options.settings.internal.isLeaseStrict);
    while (!signal.aborted) {
      authority.look(copies.replicas(), lease(), performance.now());
      await interruptibleSleep(HOLD_MS, signal);
    }
  }

  /** Tells the control plane of the copies until `signal` is aborted. */
  async report(signal: AbortSignal): Promise<void> {
    await this.#reporter?.run(signal);
  }

  /** Takes no more writes to shards with copies, and sees that the next leader has them all. */
  async rest(mostMs = REST_MS): Promise<void> {
    const copies = this.#copies;
    if (copies === null) return;
    const endMs = performance.now() + mostMs;
    await copies.rest(mostMs);
    await waitWhile(() => copies.replicas().some(owesFollower), endMs);
  }

  /** Resolves when other brokers have taken over what they can, or after a while. */
  async handOver(): Promise<void> {
    await waitWhile(() => this.#copies?.isNeeded === true, performance.now() + HAND_OVER_MS);
  }

  /** Ends everything between this broker and the others. The logs stay open. */
  async close(): Promise<void> {
    await this.forwarding.rest();
    this.#copies?.stop();
    await this.#peers!.close();
  }

  #copiesIn(storage: CopyStorage): Copies {
    const { map, settings, catalog, log } = this.#options;
    return new Copies({
      settings,
      storage,
      map,
      catalog,
      log,
      askAbout: (shard, leader, log) => async (node, request) =>
        await this.#peers?.ask(node, shard, log, leader, request) ?? null,
      later,
      onChange: () => this.#reporter?.wake(),
    });
  }

  async #listen(): Promise<Peers> {
    const { settings, identity, map } = this.#options;
    const { internal: { bind, peers, partitionFile: cutOff, dialBind } } = settings;
    const open = (port: number) =>
      Peers.open({
        ...identity,
        node: map.self.node_id,
        hostname: bind.hostname,
        port,
        addressOf: (node) => map.peerAddressOf(node),
        isCutOff: partitionFile(cutOff),
        ...(dialBind === null ? {} : { localHostname: dialBind }),
        transport: this.#options.transport ?? nativeTransport,
        nowMs: () => performance.now(),
        later,
        random: Math.random,
        answer: this.#answer,
        answerForward: this.forwarding.answer,
        settings: peers,
      });
    if (bind.port !== DEFAULT_PORT) return await open(bind.port);
    const forClients = [settings.quicBind.port, settings.quicAlpnBind?.port];
    for (let port = DEFAULT_PORT;; port++) {
      if (forClients.includes(port)) continue;
      try {
        return await open(port);
      } catch (error) {
        const isTaken = error instanceof TransportError && error.code === "bind_failed";
        if (!isTaken || port >= DEFAULT_PORT + PORTS_TRIED) throw error;
      }
    }
  }

  readonly #answer: AnswerReplica = async (from, shard, log, request) => {
    if (this.#copies !== null) return await this.#copies.answer(from, shard, request, log);
    return refusal("unavailable", "this broker keeps no copies");
  };
}

/** Whether a follower that may lead next lacks what this broker has acknowledged alone. */
function owesFollower({ lead, isQuorum }: ShardReplica): boolean {
  if (lead === null || isQuorum) return false;
  return lead.followers.some(({ isVoter, cursor }) =>
    isVoter && cursor.halted === null && cursor.confirmed < lead.kept
  );
}

async function waitWhile(holds: () => boolean, endMs: number): Promise<void> {
  const { signal } = new AbortController();
  while (holds() && performance.now() < endMs) await interruptibleSleep(20, signal);
}

function later(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}
