// Leader task that assigns Kafka broker ids and creates each tenant's internal Kafka group cache
// (spec/controlplane.md §7.10). It reconciles the actual state with the desired one, so it does not
// matter how a tenant or a broker was created.

import { KAFKA_FEATURE } from "@felix/service";
import { randomIncarnation } from "../model/incarnation.ts";
import { needsKafkaProvision } from "../state/commands/kafka_commands.ts";
import { hasOrWillHave } from "../state/commands/node_commands.ts";
import { storedNumber } from "../state/commands/setting_commands.ts";
import { awaitedBrokers } from "../state/initial_brokers.ts";
import type { MetadataStore } from "../store/metadata_store.ts";

/** The settings that decide when and how the internal Kafka group caches are created. */
export interface KafkaProvisionOptions {
  readonly store: MetadataStore;
  readonly defaultReplicationFactor: number;
  /** Number of machines that a new cluster waits for before it places a shard. */
  readonly initialBrokers: number;
}

/** Runs the task once; does nothing unless this instance leads. @throws {StoreUnavailable} */
export async function provisionKafka(options: KafkaProvisionOptions): Promise<void> {
  const { store, defaultReplicationFactor, initialBrokers } = options;
  const { state } = store;
  if (!store.leads) return;
  const factor = storedNumber(state, "default_replication_factor") ?? defaultReplicationFactor;
  if (!needsKafkaProvision(state, factor) || !hasOrWillHave(state, KAFKA_FEATURE)) return;
  if (awaitedBrokers(state, initialBrokers) > 0) return;
  if (!state.features.has(KAFKA_FEATURE)) {
    await store.write({ op: "finalize_fleet_feature", feature: KAFKA_FEATURE });
  }
  const incarnation = randomIncarnation();
  await store.write({ op: "provision_kafka", replication_factor: factor, incarnation });
}
