// Steps that produce, fetch and look up offsets. Rule: a fetch is compared as a consumer sees it,
// since servers are free in how they cut records into batches and responses.

import { decodeFetched, encodeBatch, ErrorCode } from "@felix/kafka";
import type { BatchContent, KafkaRecord, PartialRequest } from "@felix/kafka";
import { gzipSync } from "node:zlib";
import { Random } from "../../simulation/random.ts";
import { bytes } from "../client.ts";
import { PARTITIONS, type Session, type Step } from "./session.ts";
import { createTopic, deleteTopic } from "./topic_steps.ts";

const MIB = 1024 * 1024;
/** Byte positions in a batch. */
const AT = {
  length: 8,
  leaderEpoch: 12,
  crc: 17,
  attributes: 21,
  lastOffsetDelta: 23,
  maxTimestamp: 35,
  records: 61,
};

function crc32c(data: Uint8Array): number {
  let crc = ~0;
  for (const byte of data) {
    crc ^= byte;
    for (let bit = 0; bit < 8; bit++) crc = crc >>> 1 ^ (crc & 1 ? 0x82F6_3B78 : 0);
  }
  return ~crc >>> 0;
}

/** Everything that a step can vary in a Produce request with one batch. */
interface Batch extends Omit<BatchContent, "records"> {
  readonly name: string;
  readonly index: number;
  readonly record?: Partial<KafkaRecord>;
  readonly request?: PartialRequest<"Produce">;
  readonly minVersion?: number;
  /** Whether the request is also on its way over another connection, as after a stall. */
  readonly isRetry?: boolean;
  readonly change?: (encoded: Uint8Array) => Uint8Array | null;
}

/** Changes a batch's header, and corrects its length and checksum. */
const patched = (patch: (header: DataView) => void) => (batch: Uint8Array): Uint8Array => {
  const view = new DataView(batch.buffer, batch.byteOffset, batch.length);
  patch(view);
  view.setInt32(AT.length, batch.length - AT.leaderEpoch);
  view.setUint32(AT.crc, crc32c(batch.subarray(AT.attributes)));
  return batch;
};
const attributed = (bits: number) => patched((view) => view.setInt16(AT.attributes, bits));
export const gzipped = (batch: Uint8Array): Uint8Array =>
  attributed(1)(
    Uint8Array.of(...batch.subarray(0, AT.records), ...gzipSync(batch.subarray(AT.records))),
  );
const headed = (name: string, value: Uint8Array | null) => (
  { record: { headers: [{ name: bytes(name), value }, { name: bytes(name), value: bytes("") }] } }
);

/** Produces `count` records, and resolves to whether they were acknowledged. */
async function produce(s: Session, batch: Batch, count: number): Promise<boolean> {
  const { name, index, record, request, minVersion = 3, change = (same) => same } = batch;
  const records = Array.from({ length: count }, (_, at) => ({
    timestampMs: s.startMs + at,
    key: bytes(`k${at}`),
    value: bytes(`${s.random.below(1e6)}`.padEnd(s.random.pick([0, 300]))),
    headers: [],
    ...at === 0 && record,
  }));
  const partitionData = [{ index, records: change(encodeBatch({ ...batch, records })) }];
  const body = { acks: -1, timeoutMs: 30_000, topicData: [{ name, partitionData }], ...request };
  const version = minVersion < 3 ? minVersion : s.version("Produce", minVersion);
  const stalled = batch.isRetry && (await s.connect()).ask("Produce", body, version);
  const [{ responses }] = await Promise.all([s.ask("Produce", body, version), stalled]);
  const { errorCode, baseOffset } = responses[0]!.partitionResponses[0]!;
  if (errorCode !== ErrorCode.NONE) return false;
  s.ends[index] = Math.max(s.ends[index]!, baseOffset + count);
  if (!s.isExpiring) return true;
  await s.until("the records to expire", async (client) => {
    return (await client.offsetAt(name, -2, index)).offset >= s.ends[index]!;
  });
  return true;
}

/** The records from `offset` on. Kafka may begin before it, and end within a batch. */
function recordsFrom(offset: number, batches: Uint8Array | null) {
  const all = batches ?? new Uint8Array(0);
  const view = new DataView(all.buffer, all.byteOffset, all.length);
  let end = 0;
  while (end + AT.leaderEpoch <= all.length) {
    const next = end + AT.leaderEpoch + view.getInt32(end + AT.length);
    if (next > all.length) break;
    end = next;
  }
  return decodeFetched(all.subarray(0, end)).filter((record) => record.offset >= offset);
}

function described(s: Session, records: ReturnType<typeof recordsFrom>): string[] {
  const hex = (field: Uint8Array | null) => field && `${field.length}:${field.slice(0, 8).toHex()}`;
  return records.map(({ offset, timestampMs, isAppendTime, key, value, headers }) => {
    const created = timestampMs < s.startMs ? timestampMs : `+${timestampMs - s.startMs}`;
    const time = isAppendTime ? `appended, recently: ${timestampMs >= s.startMs}` : created;
    const pairs = headers.map(({ name, value }) => `${hex(name)}=${hex(value)}`);
    return `${offset} ${time} ${hex(key)} ${hex(value)} ${pairs}`;
  });
}

/** Reads both partitions from their start to their end, as a consumer does. */
export async function consume(s: Session): Promise<void> {
  const client = await s.client();
  for (let partition = 0; partition < PARTITIONS; partition++) {
    const all = [];
    const end = (await client.offsetAt(s.name, -1, partition)).offset;
    for (let next = (await client.offsetAt(s.name, -2, partition)).offset; next < end;) {
      const partitions = [{ partition, fetchOffset: next, partitionMaxBytes: 2000 }];
      const { responses } = await s.send("Fetch", {
        topics: [{ topic: s.name, topicId: s.topicId, partitions }],
      }, 4 + s.random.below(10));
      all.push(...recordsFrom(next, responses[0]!.partitions[0]!.records));
      if (all.at(-1)!.offset < next) break;
      next = all.at(-1)!.offset + 1;
    }
    s.see(`consumed.${partition}`, described(s, all));
  }
}

export const RECORD_STEPS: Readonly<Record<string, Step>> = {
  async produce(s) {
    const batch = s.vary<Batch>({ name: s.name, index: s.random.below(PARTITIONS) }, {
      "acks=1": { request: { acks: 1 } },
      "acks=2": { request: { acks: 2 } },
      "no timeout": { request: { acks: 1, timeoutMs: s.random.pick([0, -1]) } },
      "empty transactional id": { request: { transactionalId: "" } },
      "version before 3": { minVersion: s.random.below(3) },
      "unknown topic": { name: "unknown" },
      "invalid name": { name: "a b" },
      "unknown partition": { index: s.random.pick([-1, PARTITIONS]) },
      "null key and value": { record: { key: null, value: null } },
      "empty key and value": { record: { key: bytes(""), value: bytes("") } },
      "null header": headed("h", null),
      "empty header name": headed("", bytes("v")),
      "reserved header name": headed("felix.h", bytes("v")),
      "no timestamp": { record: { timestampMs: -1 } },
      "next year's timestamp": { record: { timestampMs: s.startMs + 365 * 86_400_000 } },
      "no maximum timestamp": { change: patched((it) => it.setBigInt64(AT.maxTimestamp, -1n)) },
      "leader epoch 0": { change: patched((it) => it.setInt32(AT.leaderEpoch, 0)) },
      "sequence without a producer": { producerEpoch: 0, baseSequence: 0 },
      "producer without a sequence": { producerId: 1e9, producerEpoch: 0 },
      "base offset": { baseOffset: 7 },
      "gzip": { change: gzipped },
      "control batch": { change: attributed(0x20) },
      "wrong checksum": { change: (it) => it.fill(it.at(-2)! ^ 1, -2, -1) },
      "wrong last offset": { change: patched((it) => it.setInt32(AT.lastOffsetDelta, 9)) },
      "truncated": { change: (it) => it.subarray(0, -1) },
      "no batch": { change: (it) => it.subarray(0, 0) },
      "two batches": { change: (it) => Uint8Array.of(...it, ...it) },
    });
    await produce(s, batch, 1 + s.random.below(5));
  },

  async produceLarge(s) {
    const size = s.random.chance(0.03) ? s.random.pick([2, 9, 17]) : 0.01;
    s.choices.push(`${size} MiB`);
    const record = { value: new Uint8Array(Math.floor(size * MIB)) };
    await produce(s, { name: s.name, index: s.random.below(PARTITIONS), record }, 1);
  },

  async produceOnce(s) {
    if (s.producer.producerId < 0) {
      const { producerId } = await s.ask("InitProducerId", { transactionalId: null });
      s.producer.producerId = producerId;
    }
    const { producerId, producerEpoch, sequences } = s.producer;
    const index = s.random.below(PARTITIONS);
    const usual = {
      name: s.name,
      index,
      producerId,
      producerEpoch,
      baseSequence: sequences[index]!,
    };
    const batch = s.vary<typeof usual & Batch>(usual, {
      "retry after a stall": { isRetry: !s.isExpiring },
      "repeated": { baseSequence: Math.max(0, usual.baseSequence - 2) },
      "sequence gap": { baseSequence: usual.baseSequence + 4 },
      "new epoch": { producerEpoch: producerEpoch + 1, baseSequence: 0 },
      "new epoch, old sequence": { producerEpoch: producerEpoch + 1 },
      "old epoch": { producerEpoch: Math.max(0, producerEpoch - 1) },
    });
    if (s.isExpiring) s.choices.push("after retention");
    if (s.ends[index] === 0) s.choices.push("empty partition");
    if (!await produce(s, batch, 2)) return;
    if (batch.producerEpoch > producerEpoch) sequences.fill(0);
    s.producer.producerEpoch = batch.producerEpoch;
    sequences[index] = batch.baseSequence + 2;
  },

  async initProducer(s) {
    const usual = { transactionalId: null, transactionTimeoutMs: 60_000 };
    await s.ask(
      "InitProducerId",
      s.vary<PartialRequest<"InitProducerId">>(usual, {
        "no timeout": { transactionTimeoutMs: -1 },
        "empty transactional id": { transactionalId: "" },
        "transaction": { transactionalId: s.name },
        "known producer": { producerId: 5, producerEpoch: 0 },
        "producer without an epoch": { producerId: 0 },
      }),
    );
  },

  async fetch(s) {
    const version = s.version("Fetch");
    const usual = { topic: s.name, topicId: s.topicId, partitionMaxBytes: MIB };
    type Varied = typeof usual & { wanted?: object; request?: PartialRequest<"Fetch"> };
    const { topic, topicId, partitionMaxBytes, wanted, request } = s.vary<Varied>(usual, {
      "small partition limit": { partitionMaxBytes: s.random.pick([0, 1, 400]) },
      "small limit": { request: { maxBytes: s.random.pick([0, 1, 400]) } },
      "waiting": { request: { minBytes: MIB, maxWaitMs: 20 } },
      "negative wait": { request: { minBytes: -1, maxWaitMs: -1 } },
      "read committed": { request: { isolationLevel: 1 } },
      "new session": { request: { sessionEpoch: 0 } },
      "unknown session": { request: { sessionId: 77, sessionEpoch: 1 } },
      "closing an unknown session": { request: { sessionId: 77, sessionEpoch: -1 } },
      "replacing an unknown session": { request: { sessionId: 77, sessionEpoch: 0 } },
      "rack": { request: { rackId: "a" } },
      "unknown topic": { topic: "unknown", topicId: new Uint8Array(16).fill(7) },
      "invalid name": { topic: "a b" },
      "leader epoch 0": { wanted: { currentLeaderEpoch: 0, logStartOffset: 0 } },
      "negative offset": { wanted: { fetchOffset: -1 } },
      "offset after the end": { wanted: { fetchOffset: 1000 } },
    });
    const partitions = s.random.pick([[0], [1], [0, 1], [1, 0], [0, PARTITIONS]]).map(
      (partition) => {
        const fetchOffset = s.random.below((s.ends[partition] ?? 0) + 1);
        return { partition, fetchOffset, partitionMaxBytes, ...wanted };
      },
    );
    const body = { topics: [{ topic, topicId, partitions }], ...request };
    const { errorCode, responses } = await s.send("Fetch", body, version);
    // Under a limit, only the first record of the first partition that has any is certain.
    const isLimited = partitionMaxBytes < MIB || request?.maxBytes !== undefined;
    let leftRecords = isLimited ? 1 : Infinity;
    const answers = responses.flatMap((each) => each.partitions);
    const seen = partitions.map(({ partition, fetchOffset }) => {
      const answer = answers.find(({ partitionIndex }) => partitionIndex === partition);
      const records = recordsFrom(fetchOffset, answer?.records ?? null).slice(0, leftRecords);
      leftRecords -= records.length;
      return { ...answer, abortedTransactions: null, records: described(s, records) };
    });
    s.see("Fetch", { errorCode, partitions: seen });
  },

  /** A consumer that is behind on one partition moves it to the end of its next request. */
  async fetchInTurns(s) {
    if (s.isExpiring) return;
    const [behind, waiting] = s.ends as [number, number];
    for (const index of [0, 0, 0]) await produce(s, { name: s.name, index }, 1);
    await produce(s, { name: s.name, index: 1, record: { value: new Uint8Array(900) } }, 1);
    const first = async (...offsets: [number, number][]) => {
      const partitions = offsets.map(([partition, fetchOffset]) => (
        { partition, fetchOffset, partitionMaxBytes: 550 }
      ));
      const { responses } = await s.send("Fetch", { topics: [{ topic: s.name, partitions }] }, 12);
      return recordsFrom(offsets[0]![1], responses[0]!.partitions[0]!.records);
    };
    const next = (await first([0, behind], [1, waiting])).at(-1)!.offset + 1;
    s.see("served", (await first([1, waiting], [0, next])).length);
  },

  async deleteRecords(s) {
    if (s.isExpiring) return;
    const partitionIndex = s.random.below(PARTITIONS);
    const end = s.ends[partitionIndex]!;
    const usual = { name: s.name, partitionIndex, offset: s.random.below(end + 1), copies: 1 };
    const { name, copies, ...partition } = s.vary(usual, {
      "all": { offset: -1 },
      "nothing": { offset: 0 },
      "offset after the end": { offset: end + 1 },
      "negative offset": { offset: -2 },
      "twice": { copies: 2 },
      "unknown topic": { name: "unknown" },
      "invalid name": { name: "a b" },
      "unknown partition": { partitionIndex: PARTITIONS },
    });
    const topics = [{ name, partitions: Array(copies).fill(partition) }];
    const response = await s.ask("DeleteRecords", { topics, timeoutMs: 30_000 });
    if (response.topics[0]!.partitions[0]!.lowWatermark <= 0) return;
    const client = await s.client();
    s.see("first", await client.fetch(s.name, 0, { partition: partitionIndex }));
    const again = [{ name, partitions: [{ partitionIndex, offset: 0 }] }];
    s.see("again", await s.send("DeleteRecords", { topics: again, timeoutMs: 30_000 }));
    // `consume` draws once per fetch, and the servers may need different numbers of them.
    const random = new Random(s.random.below(2 ** 31));
    await consume(s);
    s.random = random;
    // Our trim has taken an offset, so the offsets of later records could not be compared.
    await deleteTopic(s);
    await createTopic(s);
  },

  async describeLogDirs(s) {
    const usual = { topics: [{ topic: s.name, partitions: [0, 1] }] };
    const body = s.vary<PartialRequest<"DescribeLogDirs">>(usual, {
      "all topics": { topics: null },
      "no topics": { topics: [] },
      "one partition": { topics: [{ topic: s.name, partitions: [1, PARTITIONS] }] },
      "unknown topic": { topics: [{ topic: "unknown", partitions: [0] }] },
    });
    const { errorCode, results } = await s.send("DescribeLogDirs", body);
    const partitions = results.flatMap(({ topics }) => topics)
      .flatMap((topic) => topic.name === s.name ? topic.partitions : [])
      .map((each) => ({ ...each, partitionSize: s.isExpiring || each.partitionSize > 0 }));
    s.see("DescribeLogDirs", { errorCode, directories: results.length, partitions });
  },

  async listOffsets(s) {
    const timestamp = s.random.pick([-1, -2]);
    const usual = { name: s.name, partitionIndex: s.random.below(PARTITIONS), timestamp };
    const { name, copies, isolationLevel, ...partition } = s.vary({
      ...usual,
      copies: 1,
      isolationLevel: 0,
      currentLeaderEpoch: -1,
    }, {
      "by time 0": { timestamp: 0 },
      "by time, after the end": { timestamp: s.startMs + 400 * 86_400_000 },
      "maximum timestamp": { timestamp: -3 },
      "read committed": { isolationLevel: 1 },
      "leader epoch 0": { currentLeaderEpoch: 0 },
      "twice": { copies: 2 },
      "unknown topic": { name: "unknown" },
      "invalid name": { name: "a b" },
      "unknown partition": { partitionIndex: PARTITIONS },
    });
    const topics = [{ name, partitions: Array(copies).fill(partition) }];
    await s.ask("ListOffsets", { replicaId: -1, isolationLevel, topics });
  },
};
