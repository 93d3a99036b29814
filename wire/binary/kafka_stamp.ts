// The layout of the header that a broker puts first on a Kafka producer's record (spec/kafka.md
// §4). Its value has flags, a timestamp and, if a header's value is null, a bit for each header.

/** The name, size and flags of the header of a Kafka record. */
export const KAFKA_STAMP = {
  name: "felix.kafka",
  /** Size of the flags and the timestamp. */
  bytes: 9,
  /** Flag: the record's value is null. */
  nullValue: 1,
  /** Flag: the topic had `LogAppendTime`. */
  appendTime: 2,
} as const;
