// The meaning of a PATCH of a stream's retention and Kafka configs (spec/controlplane.md §7.10),
// for a control plane and for `felix dev`. Rule: a config that spells out a retention limit lasts
// only as long as that limit.

type Limit = "max_age_seconds" | "max_size_bytes";
type Retention = Readonly<Record<Limit, number | null>>;
type Configs = Readonly<Record<string, string>>;

/** The members of a patch that depend on the stream's current settings. */
export interface StreamChanges {
  /** Replaces both limits. */
  readonly retention?: Retention | undefined;
  /** Replaces only the limits that it names, and overrides `retention`. */
  readonly retention_changes?: { readonly [Name in Limit]?: number | null | undefined } | undefined;
  /** Replaces only the configs that it names. `null` removes one, or all. */
  readonly kafka_configs?: Readonly<Record<string, string | null>> | null | undefined;
}

interface Current {
  readonly retention?: Partial<Retention> | null | undefined;
  readonly cleanup_policy?: string | null | undefined;
  readonly kafka_configs?: Configs | null | undefined;
}

const LIMITS = [["max_age_seconds", "retention.ms"], [
  "max_size_bytes",
  "retention.bytes",
]] as const;

/** The members of a stream's record that `changes` replace, with their new values. */
export function mergeStreamChanges(
  stream: Current,
  changes: StreamChanges,
): { retention?: Retention; kafka_configs?: Configs | null } {
  const before = { max_age_seconds: null, max_size_bytes: null, ...stream.retention };
  const given = changes.retention_changes ?? changes.retention;
  const retention = { ...before, ...given } as Retention;
  // A compact stream ignores its retention, so there these configs are only stored.
  const outdated = LIMITS
    .filter(([limit]) => !stream.cleanup_policy && retention[limit] !== before[limit])
    .map(([, config]) => [config, null]);
  const configs = Object.entries({
    ...changes.kafka_configs !== null && stream.kafka_configs,
    ...Object.fromEntries(outdated),
    ...changes.kafka_configs,
  }).filter((entry): entry is [string, string] => entry[1] !== null);
  return {
    ...given && { retention },
    ...configs.length > 0
      ? { kafka_configs: Object.fromEntries(configs) }
      : stream.kafka_configs && { kafka_configs: null },
  };
}
