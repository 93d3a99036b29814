// Names that the Kafka listener shares with the control plane and the tools. Rule: users cannot
// create a namespace with the name of the hidden Kafka namespace.

/** Each tenant's hidden cache, which holds its Kafka groups and their committed offsets. */
export const KAFKA_GROUPS = { namespace: "__felix", cache: "kafka-groups", shards: 16 } as const;

/** Whether this is the hidden Kafka namespace, which native requests and listings exclude. */
export function isHiddenNamespace(namespace: string): boolean {
  return namespace === KAFKA_GROUPS.namespace;
}

/** Valid names for a new stream; the same rule as for Kafka topics. */
export const STREAM_NAME: { readonly pattern: RegExp; readonly rule: string } = {
  pattern: /^(?!\.\.?$)[A-Za-z0-9._-]{1,249}$/,
  rule: "1 to 249 letters, digits, '-', '_' and '.', other than '.' and '..'",
};
