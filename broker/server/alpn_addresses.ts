// What clients that offer ALPN are told of other brokers: the ports of the listeners that take
// them. Rule: on every broker that port is as far from the usual one as on this one.

import type { BrokerContext } from "./context.ts";

/** The context of connections whose port is `distance` above the usual one. */
export function atDistance(context: BrokerContext, distance: number): BrokerContext {
  const { cluster, advertisedAddress } = context;
  const shifted = <Told extends { readonly addr?: string | undefined }>(told: Told): Told =>
    told.addr === undefined ? told : { ...told, addr: shift(told.addr, distance) };
  return {
    ...context,
    advertisedAddress: advertisedAddress === null ? null : shift(advertisedAddress, distance),
    cluster: cluster === null ? null : {
      get features() {
        return cluster.features;
      },
      nodeId: cluster.nodeId ?? "",
      inspect: (shard) => cluster.inspect?.(shard) ?? {},
      isRevoked: (id) => cluster.isRevoked?.(id) ?? false,
      serves: (shard) => cluster.serves(shard),
      brokers: () => cluster.brokers().map(shifted),
      ownerOf: (shard) => shifted(cluster.ownerOf(shard)),
      ...(cluster.copiesOf === undefined ? {} : { copiesOf: (shard) => cluster.copiesOf!(shard) }),
    },
  };
}

function shift(address: string, distance: number): string {
  const at = address.lastIndexOf(":") + 1;
  return address.slice(0, at) + (Number(address.slice(at)) + distance);
}
