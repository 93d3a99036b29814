// The known differences from Kafka. Rule: "Differences from Kafka" in `docs/kafka.md` has exactly
// these texts, and the comparison tolerates only the lines that they match.

export interface Difference {
  readonly text: string;
  /** Matches the comparison's lines for it; absent if no sequence shows it. */
  readonly lines?: readonly RegExp[];
}

export const DIFFERENCES: readonly Difference[] = [
  {
    text:
      "Offsets have gaps: a failover, a move or a trim takes one. Lag counts them. A consumer " +
      "whose position is that of an expired trim may be reset after the leader changes or " +
      "restarts.",
  },
  {
    text: "Consumers see a record, and `acks=all` is answered, only once a majority of the " +
      "replicas has it. A topic with two replicas therefore needs both, and a " +
      "`min.insync.replicas` above a majority is refused.",
    lines: [/min.insync.replicas=(?![01]\b) ?\+?\d.*Felix 40, Kafka 0$/],
  },
  {
    text: "A topic keeps its records unless it has `retention.ms` or `retention.bytes`. A record " +
      "can have 8 MiB and any timestamp unless the topic sets a limit. The settings of Kafka's " +
      "storage, such as `compression.type`, read back but change nothing.",
    lines: [
      /\(2 MiB.*Felix 0, Kafka 10$/,
      /next year's timestamp.*Felix 0, Kafka 32$/,
      /configs\.(retention.ms|max.message.bytes|compression.type): .* from 5", .* from 5"$/,
      /configs\.message.timestamp.after.max.ms: .* from 5", .* from 5"$/,
    ],
  },
  {
    text:
      "A new topic cannot have replica assignments. `delete` cannot be added to or removed from " +
      "a topic's `cleanup.policy`, and a broker's configuration cannot be changed.",
    lines: [
      /\(assignments\).*Felix 39, Kafka 0$/,
      /^alterConfigs \((other policy\).*Felix 40|broker\).*Felix 42), Kafka 4?0$/,
      /^configure.*\w cleanup.policy=.* altered.errorCode: Felix 40, Kafka 0$/,
      /^configure.*cleanup.policy=.*replace by.* altered.errorCode: Felix 40, Kafka 0$/,
    ],
  },
  {
    text: "Retention and seeking by time use the time of the append, not the producer's.",
    lines: [/^listOffsets \(by time 0\) \S+\.(timestamp|offset): Felix \d+, Kafka -?\d+$/],
  },
  {
    text:
      "A partition forgets an idempotent producer when its last batch there expires, and then " +
      "accepts any sequence and epoch from it.",
    lines: [/after retention.*(errorCode: Felix 0, Kafka 4[57]$|baseOffset|logAppendTimeMs)/],
  },
  {
    text: "A header's name must not be empty or begin with `felix.`.",
    lines: [/(empty|reserved) header name.*Felix 87, Kafka 0$/],
  },
  {
    text:
      "Kafka clients hash keys differently from Felix clients. Order per key holds only among " +
      "producers that use the same hash.",
  },
  {
    text: "Kafka groups are separate from Felix groups, and need a name. An empty one loses its " +
      "offsets after seven days.",
    lines: [/empty group name.*Felix 24, Kafka (0|69)$/],
  },
  {
    text: "Transactions and `group.protocol=consumer` are refused.",
    lines: [/transaction.*Felix 53, Kafka (0|42)$/, /^newProtocol.*Felix 35,/],
  },
  {
    text:
      "Responses leave out leader epochs, fetch sessions, the size of the disk, the time of a " +
      "repeated batch, and the old assignments of a group that is rebalancing.",
    lines: [
      /\.leaderEpoch: Felix -1,/,
      /^produceOnce.*logAppendTimeMs: Felix false,/,
      /^describeGroup.*Rebalance.*assignments\.\d: Felix "",/,
    ],
  },
  {
    text: "Authorized operations never include changes to the cluster or a group's configuration.",
    lines: [
      /clusterAuthorizedOperations: Felix 5408, Kafka 8096$/,
      /\.authorizedOperations: Felix 328, Kafka 3400$/,
    ],
  },
  {
    text:
      "DeleteRecords gets `POLICY_VIOLATION` if it would remove an unfinished or dead job, or " +
      "if the stream has atomic commits.",
  },
  {
    text: "Some requests that Kafka refuses are accepted: a batch with a base offset, a null " +
      "setting, appending nothing to `cleanup.policy`, InitProducerId with an id but no epoch, " +
      "and OffsetDelete during the rebalance after a topic's last subscriber has left.",
    lines: [
      /\(base offset.*Felix 0, Kafka 87$/,
      /null setting.*Felix 0, Kafka 40$/,
      /append cleanup.policy=\) altered.errorCode: Felix 0, Kafka 40$/,
      /producer without an epoch.*Felix 0, Kafka 42$/,
      /\(PreparingRebalance; subscriber left\) (\S+: Felix 0, Kafka 86$|left\.(offset|metadata):)/,
    ],
  },
  {
    text: "Some requests that both refuse get another error: a truncated batch, an invalid one " +
      "above `max.message.bytes`, Produce before version 3, a stale member's commit with too " +
      "long a text, and an unknown member of a group without members.",
    lines: [
      /\(truncated.*Felix 2, Kafka 87$/,
      /\((wrong |control batch|producer without).*Felix (2|87), Kafka 10$/,
      /\(base offset.*Felix 10, Kafka 87$/,
      /version before 3.*Kafka closed$/,
      /^refusedJoin \((short|long) session.*Felix 25, Kafka 26$/,
      /^commit.*long text.*Felix 12, Kafka [1-9]/,
      /^commit \(no members.*Felix 22, Kafka 25$/,
    ],
  },
];
