// The brokers and leaders of the cluster, by their Kafka ids. A standalone broker has id 1.

import type { KafkaBroker, NamedShard } from "../server/cluster_view.ts";
import type { BrokerContext } from "../server/context.ts";

const STANDALONE_ID = 1;

/** The leader and replicas of a shard. */
export interface Placement {
  /** `undefined` if the shard has no leader that a client can reach. */
  readonly leader: KafkaBroker | undefined;
  /** The replicas whose brokers have a Kafka listener. */
  readonly replicas: readonly KafkaBroker[];
}

/** A snapshot of the cluster, with addresses that one particular client can reach. */
export interface BrokerList {
  readonly live: readonly KafkaBroker[];
  /**
   * This broker's Kafka id. Until it has been assigned one, another broker's id, or -1 if there is
   * none.
   */
  readonly ownId: number;
  placementOf(shard: NamedShard): Placement;
}

export class Brokers {
  port = 0;
  readonly #broker: BrokerContext;

  constructor(broker: BrokerContext) {
    this.#broker = broker;
  }

  /** The cluster id reported to Kafka clients. */
  get clusterId(): string {
    return this.#broker.cluster?.clusterId ?? "felix";
  }

  /** `localHost`: the address at which the client has reached this broker. */
  list(localHost: string): BrokerList {
    const { cluster } = this.#broker;
    const all = cluster?.kafkaBrokers?.();
    if (cluster === null || all === undefined) {
      const self = this.#standalone(localHost);
      const placement = { leader: self, replicas: [self] };
      return { live: [self], ownId: self.id, placementOf: () => placement };
    }
    const byNode = new Map(all.map((broker) => [broker.nodeId, broker]));
    const live = all.filter(({ isLive }) => isLive);
    const own = byNode.get(cluster.nodeId!);
    return {
      live,
      ownId: (own?.isLive ? own : live[0])?.id ?? -1,
      placementOf(shard): Placement {
        const leader = byNode.get(cluster.ownerOf(shard).node_id ?? "");
        const nodes = cluster.replicaNodesOf?.(shard) ?? [];
        return {
          leader: leader?.isLive ? leader : undefined,
          replicas: nodes.flatMap((node) => byNode.get(node) ?? []),
        };
      },
    };
  }

  #standalone(localHost: string): KafkaBroker {
    const { kafka, clientAdvertiseAddr } = this.#broker.settings;
    const address = kafka.advertiseAddr ??
      clientAdvertiseAddr?.replace(/\d+$/, `${this.port}`) ?? `${localHost}:${this.port}`;
    const colon = address.lastIndexOf(":");
    const host = address.slice(0, colon).replace(/^\[(.*)\]$/, "$1");
    const port = Number(address.slice(colon + 1));
    return { nodeId: "", id: STANDALONE_ID, host, port, rack: null, isLive: true };
  }
}
