// All settings of a broker, in the order of the documentation.

import { settingsIn, SettingsTable } from "@felix/service";
import type { Setting, SettingGroup } from "@felix/service";
import { CLUSTER_SETTINGS, INTERNAL_SETTINGS } from "./table_cluster.ts";
import { KAFKA_SETTINGS } from "./table_kafka.ts";
import { INEFFECTIVE_SETTINGS, REFUSED_SETTINGS } from "./table_not_applied.ts";
import { IDENTITY_SETTINGS, LIFECYCLE_SETTINGS, LISTENER_SETTINGS } from "./table_process.ts";
import { QUOTA_SETTINGS } from "./table_quotas.ts";
import { GROUP_SETTINGS, STORAGE_SETTINGS } from "./table_storage.ts";
import { DELIVERY_SETTINGS, LIMIT_SETTINGS, PUBLISH_SETTINGS } from "./table_traffic.ts";

const GROUPS: Readonly<Record<string, SettingGroup>> = {
  "Listeners and TLS": LISTENER_SETTINGS,
  "Identity, keys and catalog": IDENTITY_SETTINGS,
  "Cluster": CLUSTER_SETTINGS,
  "Connections between brokers": INTERNAL_SETTINGS,
  "Publish path": PUBLISH_SETTINGS,
  "Limits": LIMIT_SETTINGS,
  "Quotas": QUOTA_SETTINGS,
  "Streams, caches and delivery": DELIVERY_SETTINGS,
  "Durable storage": STORAGE_SETTINGS,
  "Consumer groups": GROUP_SETTINGS,
  "Kafka listener": KAFKA_SETTINGS,
  "Lifecycle and logs": LIFECYCLE_SETTINGS,
};

/** The settings that have an effect, by section title. */
export const SECTIONS: readonly (readonly [title: string, settings: readonly Setting[]])[] = Object
  .entries(GROUPS).map(([title, group]) => [title, settingsIn(group)] as const);

export const SETTINGS: SettingsTable = new SettingsTable([
  ...SECTIONS.flatMap(([, settings]) => settings),
  ...REFUSED_SETTINGS,
  ...INEFFECTIVE_SETTINGS,
]);
