// Names that the Kafka listener shares with the control plane and the tools. Rule: no user can
// create a namespace with the name of the hidden one.

/** The fleet feature that allows the stored forms of the Kafka listener. */
export const KAFKA_FEATURE = "deno_kafka";

/** Each tenant's hidden cache, which holds its Kafka groups and their committed offsets. */
export const KAFKA_GROUPS = { namespace: "__felix", cache: "kafka-groups", shards: 16 } as const;

/** Whether a namespace is the hidden one, which native requests and listings do not reach. */
export function isHiddenNamespace(namespace: string): boolean {
  return namespace === KAFKA_GROUPS.namespace;
}

/** The names that a stream can be created with, which are those of Kafka's topics. */
export const STREAM_NAME: { readonly pattern: RegExp; readonly rule: string } = {
  pattern: /^(?!\.\.?$)[A-Za-z0-9._-]{1,249}$/,
  rule: "1 to 249 letters, digits, '-', '_' and '.', other than '.' and '..'",
};
