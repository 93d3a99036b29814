// Metadata that the Kafka listener needs (spec/controlplane.md §7.10): an id for each broker with a
// listener, and a cache per tenant for Kafka groups. Rule: a cluster without a listener has
// neither.

import { KAFKA_FEATURE, KAFKA_GROUPS } from "@felix/service";
import type { Cache, Node } from "../../model/records.ts";
import type { KafkaCommand } from "../command.ts";
import { CommandRefused } from "../command_refused.ts";
import type { Metadata } from "../metadata.ts";
import { keyOf } from "../table.ts";

/**
 * Gives Kafka listeners their broker ids and tenants their internal Kafka group caches where
 * missing, and raises those caches' replication factor. @throws {CommandRefused}
 */
export function applyKafka(state: Metadata, command: KafkaCommand): null {
  const { replication_factor, incarnation } = command;
  if (!state.features.has(KAFKA_FEATURE)) {
    throw new CommandRefused("not_finalized", `${KAFKA_FEATURE} is not enabled`);
  }
  const listeners = listenersOf(state);
  if (listeners.length === 0) return null;
  for (const node of listeners.filter(lacksId)) {
    const status = { ...node.status, kafka_id: nextKafkaId(state) };
    state.putNode({ ...node, status }, "updated");
  }
  for (const { tenant_id } of state.tenants.under([])) {
    const held = groupCacheOf(state, tenant_id);
    if (held === undefined) {
      const settings = { consistency: "Quorum", replication_factor, incarnation } as const;
      state.putCache({ tenant_id, ...KAFKA_GROUPS, display_name: "", ...settings }, "created");
    } else if (isShort(held, replication_factor)) {
      state.putCache({ ...held, replication_factor }, "updated");
    }
  }
  return null;
}

/** Whether `provision_kafka` with this replication factor would change anything. */
export function needsKafkaProvision(state: Metadata, factor: number): boolean {
  const listeners = listenersOf(state);
  if (listeners.length === 0) return false;
  return listeners.some(lacksId) || [...state.tenants.values()].some(({ tenant_id }) => {
    const held = groupCacheOf(state, tenant_id);
    return held === undefined || isShort(held, factor);
  });
}

/** The next Kafka broker id: one above the highest id of any registered broker. */
export function nextKafkaId({ nodes }: Metadata): number {
  return [...nodes.values()].reduce((max, { status }) => Math.max(max, status.kafka_id ?? 0), 0) +
    1;
}

/** Brokers with a Kafka listener, in name order so that every member assigns the same ids. */
function listenersOf({ nodes }: Metadata): Node[] {
  return [...nodes.under([])].filter(({ spec }) => spec.kafka_addr !== undefined);
}

function lacksId({ status }: Node): boolean {
  return status.kafka_id === undefined;
}

function isShort({ restoring, replication_factor }: Cache, factor: number): boolean {
  return restoring !== true && replication_factor < factor;
}

function groupCacheOf({ caches }: Metadata, tenant: string): Cache | undefined {
  return caches.get(keyOf(tenant, KAFKA_GROUPS.namespace, KAFKA_GROUPS.cache));
}
