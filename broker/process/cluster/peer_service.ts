// Ties together a broker's peer listener, its replicas and their reports to the control plane
// (spec/replication.md §4, §8, §17).

import type { CertifiedListener, Logger } from "@felix/service";
import { nativeTransport, TransportError } from "@felix/transport";
import type { Transport } from "@felix/transport";
import type { LogStore } from "@felix/storage";
import { suitesToEnforce } from "../../config/cipher_suites.ts";
import type { ListedCatalog } from "../../catalog/catalog.ts";
import type { BrokerSettings } from "../../config/settings.ts";
import type { ReplicationReadings } from "../../metrics/peer_families.ts";
import { LeaderWatch, partitionFile, Peers } from "../../peers/mod.ts";
import type { PeerCounters } from "../../peers/mod.ts";
import { answeringWith } from "../../peers/inbound.ts";
import { askingWith } from "../../replication/environment.ts";
import { refusal, reportOfLost } from "../../replication/mod.ts";
import type { KnownLease, ReplicationDriver, ReportedShard } from "../../replication/mod.ts";
import type { ClusterMap } from "../../cluster/metadata/cluster_map.ts";
import type { ControlPlane } from "../../cluster/control_plane/control_plane_client.ts";
import { ReplicaReporter } from "../../cluster/replica_reporter.ts";
import { SlowLinks } from "../../cluster/slowness.ts";
import { readPeerFiles } from "../certificates.ts";
import type { PeerIdentity } from "../certificates.ts";
import { Forwarding } from "./forward_link.ts";
import { startReplication } from "./start_replication.ts";
import type { ReplicaStorage, Replication } from "./start_replication.ts";
import { interruptibleSleep } from "../shutdown.ts";
import { LOGS_ON_DISK } from "../../catalog/shard_keys.ts";

/** Default peer port; if it is taken, the next free one is used. */
const DEFAULT_PORT = 5001;
const PORTS_TRIED = 100;
/** Interval between lease checks. */
const HOLD_MS = 250;
/** Pings per suspicion timeout, the silence after which a leader is reported as unreachable. */
const CHECKS_PER_PERIOD = 4;
/**
 * Maximum ping interval. Pings also keep connections open, so that a dead broker is noticed by its
 * connection reset.
 */
const MAX_CHECK_MS = 1000;

export interface PeerServiceOptions {
  readonly settings: BrokerSettings;
  readonly identity: PeerIdentity;
  /** The QUIC engine. Default: the one built into Deno. */
  readonly transport?: Transport;
  /** Engine for `FELIX_INTERNAL_TRANSPORT=tcp`; absent: QUIC only. */
  readonly tcpTransport?: Transport | undefined;
  /** `null` without storage, which disables replication. */
  readonly storage: ReplicaStorage | null;
  readonly map: ClusterMap;
  readonly catalog: ListedCatalog;
  readonly controlPlane: ControlPlane;
  /** The control plane's current expiry timeout for brokers. */
  readonly expiryTimeoutMs: () => number;
  readonly log: Logger;
}

export class PeerService {
  readonly #options: PeerServiceOptions;
  /** This broker's replicas; `null`: it has no storage. */
  readonly replicas: ReplicationDriver | null;
  readonly replication: ReplicationReadings | null;
  readonly #reporter: ReplicaReporter | null;
  /** Client requests forwarded to and from other brokers. */
  readonly forwarding: Forwarding;
  readonly slowLinks: SlowLinks = new SlowLinks();
  /** `null` until the peer listener has started. */
  #peers: Peers | null = null;
  /** Reports a dead broker. Set only while `watchLeaders` runs. */
  #onGone: ((node: string) => void) | null = null;

  private constructor(options: PeerServiceOptions) {
    const { settings, storage, map, controlPlane, log } = options;
    this.#options = options;
    const replication = storage && this.#startReplication(storage);
    this.replicas = map.replicas = replication?.driver ?? null;
    this.replication = replication?.readings ?? null;
    this.forwarding = new Forwarding({
      map,
      peers: () => this.#peers!,
      nowMs: () => performance.now(),
      sleep: (delayMs) => new Promise((resolve) => setTimeout(resolve, delayMs)),
      routeWaitMs: settings.internal.moveHoldMs,
    });
    this.#reporter = replication && new ReplicaReporter({
      node: map.self.node_id,
      controlPlane,
      reported: {
        reports: () => [...unreplicatedShards(map, storage.store), ...replication.driver.reports()],
        takeReports: () => replication.driver.takeReports(),
      },
      tickMs: settings.controlplaneSyncIntervalMs,
      expiryTimeoutMs: options.expiryTimeoutMs,
      log,
      nowMs: () => performance.now(),
      sleep: interruptibleSleep,
    });
  }

  /** Starts the peer listener. @throws {TransportError} `bind_failed`, `bad_certificate` */
  static async open(options: PeerServiceOptions): Promise<PeerService> {
    const link = new PeerService(options);
    link.#peers = await link.#listen();
    const transport = options.settings.internalTransport;
    options.log.info("internal listener started", { addr: link.#peers.address, transport });
    return link;
  }

  /** The peer listener, for certificate reloading. */
  get certified(): CertifiedListener<PeerIdentity> {
    const { settings: { internal: { tls } }, identity, map } = this.#options;
    return {
      name: "brokers",
      shown: identity,
      read: () => readPeerFiles(map.self.node_id, tls!),
      show: ({ cert, key, ca }) => this.#peers!.renewCertificate(cert, key, ca),
    };
  }

  get port(): number {
    return Number(/\d+$/.exec(this.#peers!.address));
  }

  get counters(): PeerCounters {
    return this.#peers!.counters;
  }

  /** Pings peers and passes the unreachable ones to `report` each round, until `signal` aborts. */
  async watchLeaders(
    signal: AbortSignal,
    report: (suspects: string[], reached: Record<string, number>) => void,
  ): Promise<void> {
    const { suspectAfterMs } = this.#options.settings.internal;
    if (this.replicas === null || suspectAfterMs === 0) return;
    const watch = new LeaderWatch(suspectAfterMs);
    const checkMs = Math.min(suspectAfterMs / CHECKS_PER_PERIOD, MAX_CHECK_MS);
    const announce = (): void => {
      const suspects = watch.suspects(performance.now());
      this.forwarding.suspects = suspects;
      report(suspects, watch.reached);
    };
    this.#onGone = (node) => {
      watch.gone(node);
      announce();
    };
    while (!signal.aborted) {
      const sentMs = performance.now();
      const dueMs = sentMs + checkMs;
      const nodes = this.replicas.peers();
      watch.watch(nodes, performance.now());
      for (const node of nodes) {
        const incarnation = this.#options.map.registrationOf(node);
        // Count any response within the suspicion timeout as alive, because a busy broker may
        // respond late.
        void this.#peers!.ping(node, suspectAfterMs).then((isThere) => {
          if (!isThere) return;
          const nowMs = performance.now();
          watch.heard(node, nowMs);
          watch.answered(node, incarnation);
          const sinceMs = Math.min(sentMs, this.#peers!.heldSinceMs(node));
          this.slowLinks.sample(node, nowMs - sinceMs, nowMs);
        });
      }
      await interruptibleSleep(checkMs, signal);
      for (const node of nodes) {
        // Over TCP a ping waits behind a large frame, whose progress shows that the peer is alive.
        const movedMs = this.#peers!.movedMs(node);
        if (movedMs > sentMs) watch.heard(node, movedMs);
      }
      watch.excuse(performance.now() - dueMs, performance.now());
      announce();
    }
    this.#onGone = null;
  }

  /**
   * Periodically checks the lease and stops serving shards that may have a new leader, until
   * `signal` aborts.
   */
  async holdLeads(signal: AbortSignal, lease: () => KnownLease): Promise<void> {
    const { isLeaseStrict } = this.#options.settings.internal;
    while (this.replicas !== null && !signal.aborted) {
      this.replicas.checkLease(lease(), performance.now(), isLeaseStrict);
      await interruptibleSleep(HOLD_MS, signal);
    }
  }

  /** Reports replica status to the control plane until `signal` is aborted. */
  async report(signal: AbortSignal): Promise<void> {
    await this.#reporter?.run(signal);
  }

  /** Stops forwarding and replication and closes the peer connections. The logs stay open. */
  async close(): Promise<void> {
    await this.forwarding.rest();
    this.replicas?.stop();
    await this.#peers!.close();
  }

  #startReplication(storage: ReplicaStorage): Replication {
    const { map, settings, catalog, log } = this.#options;
    return startReplication({
      settings,
      storage,
      map,
      shards: catalog.shards,
      log,
      batchBytes: (node) => this.#peers?.batchBytes(node) ?? Infinity,
      connectionsTo: (node) => this.#peers?.connectionsTo(node) ?? 0,
      sinceMovedMs: (node) => performance.now() - (this.#peers?.movedMs(node) ?? -Infinity),
      onWaitExtended: (shard) => {
        map.extendedWaits++;
        this.#peers?.noteProgress(shard);
      },
      askAbout: (shard, leader, log) =>
        askingWith((node, request, done) => {
          if (this.#peers === null) done(null);
          else this.#peers.send(node, shard, log, leader, request, done);
        }),
      later,
      clocks: { nowMs: () => performance.now(), wallMs: () => Date.now() },
      onChange: () => this.#reporter?.wake(),
    });
  }

  async #listen(): Promise<Peers> {
    const { settings, identity, map, tcpTransport, log } = this.#options;
    const onFallback = (node: string, reason: string): void => {
      const hint = "set FELIX_INTERNAL_TRANSPORT=tcp on that broker and open its TCP port";
      log.info("broker reached over QUIC instead of TCP", { node, reason, hint });
    };
    const onGone = (node: string) => this.#onGone?.(node);
    const cipherSuites = suitesToEnforce(settings.tlsCipherSuites) ?? undefined;
    const tcp = settings.internalTransport === "tcp" && tcpTransport !== undefined
      ? { transport: tcpTransport, cipherSuites, onFallback, onGone }
      : undefined;
    const { internal: { bind, peers, partitionFile: cutOff, dialBind } } = settings;
    const open = (port: number) =>
      Peers.open({
        ...identity,
        node: map.self.node_id,
        hostname: bind.hostname,
        port,
        addressOf: (node) => map.peerAddressOf(node),
        onForwardProgress: () => map.extendedWaits++,
        isCutOff: partitionFile(cutOff),
        ...(dialBind === null ? {} : { localHostname: dialBind }),
        transport: this.#options.transport ?? nativeTransport,
        tcp,
        nowMs: () => performance.now(),
        later,
        random: Math.random,
        answer: this.#answer,
        answerForward: this.forwarding.answer,
        settings: { ...peers, congestionControl: settings.quicCongestionControl },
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

  readonly #answer = answeringWith((from, shard, log, request, done, fail) => {
    if (this.replicas === null) done(refusal("unavailable", "this broker holds no replicas"));
    else this.replicas.respond(from, shard, log, request, done, fail);
  });
}

function later(delayMs: number, run: () => void): () => void {
  const timer = setTimeout(run, delayMs);
  return () => clearTimeout(timer);
}

/**
 * Reports for the unreplicated shards that this broker leads: their size, or that they are damaged,
 * since the control plane otherwise assumes that they are healthy. A repair requires a restart.
 */
function unreplicatedShards(map: ClusterMap, store: LogStore): ReportedShard[] {
  return [...map.assignments.values()].flatMap((assignment) => {
    const { kind, tenant_id: tenant, namespace, stream: name, shard, leader } = assignment;
    const named = { kind, tenant, namespace, name, shard };
    const only = leader === map.nodeId && !map.replicas?.has(named) ? map.replicasOf(named) : null;
    if (only === null) return [];
    if (store.isDamaged(`${kind}s`, only.shard)) return [{ kind, report: reportOfLost(only) }];
    const logs = LOGS_ON_DISK[kind].flatMap((each) => store.find(each, only.shard) ?? []);
    if (only.set.followers.length > 0 || logs.every(({ tail }) => tail === 0)) return [];
    const report = {
      shard: only.shard,
      generation: only.set.generation,
      caughtUp: [],
      offsets: {},
      leaderOffset: store.find(`${kind}s`, only.shard)?.tail ?? 0,
      leaderBytes: logs.reduce((sum, { bytes }) => sum + bytes, 0),
      isDrained: false,
      halted: [],
    };
    return [{ kind, report }];
  });
}
