// A step that configures a topic of its own with any of Kafka's settings, reads them back with
// their sources, and produces records that a setting may forbid. Rule: all settings that
// either server reports are compared, so one that Felix lacks is a difference.

import { encodeBatch, ErrorCode, type KafkaRecord } from "@felix/kafka";
import type { Random } from "../../simulation/random.ts";
import { bytes } from "../client.ts";
import { gzipped } from "./record_steps.ts";
import type { Session } from "./session.ts";

const [MIB, timeoutMs] = [2 ** 20, 30_000];
const [SET, DELETE, APPEND, SUBTRACT] = [0, 1, 2, 3];
/** Values around every bound, tried on every setting. */
const ANY = [
  ..."-131073 -3 -2 -1 0 1 3 4 9 10 17 18 22 23 +07 0.50 1e-4 1048575 1048576".split(" "),
  ..."2147483639 2147483640 2147483647 2147483648 9223372036854775807".split(" "),
  ..."9223372036854775808 TRUE false none * 0:1,1:1".split(" "),
  "",
  " 5 ",
];
const REPLICAS = ["", "*", "0:1", "0:1, 1:1", "0:1,0:1", "0", "*,0:1"];
/** Values that matter for one setting. */
const FITTING: Readonly<Record<string, readonly string[]>> = {
  "cleanup.policy": ["", "delete", "compact", "compact,delete", "delete, compact", "delete,delete"],
  "compression.type": ["producer", "uncompressed", "gzip", "lz4", "snappy", "zstd", "GZIP"],
  "follower.replication.throttled.replicas": REPLICAS,
  "leader.replication.throttled.replicas": REPLICAS,
  "max.decompressed.message.bytes": ["1000", "2010", "2011", "2012", "2013"],
  "max.message.bytes": ["1000", "5000000"],
  "message.timestamp.after.max.ms": ["600000", "3600000"],
  "message.timestamp.before.max.ms": ["600000", "3600000"],
  "message.timestamp.type": ["CreateTime", "LogAppendTime"],
  "retention.bytes": ["-2", "-1", "9000000001"],
  "retention.ms": ["-1", "86400001", "9223372036854775807"],
  "segment.bytes": ["1048576"],
  "segment.index.bytes": ["3", "4096", "2147483648"],
};
/** Settings that act together. */
const PAIRS = [
  ["segment.bytes", "max.message.bytes"],
  ["compression.type", "max.decompressed.message.bytes"],
  ["cleanup.policy", "message.timestamp.before.max.ms"],
  ["message.timestamp.type", "message.timestamp.after.max.ms"],
  ["min.compaction.lag.ms", "max.compaction.lag.ms"],
  ["retention.ms", "local.retention.ms"],
  ["retention.bytes", "remote.copy.lag.bytes"],
];
/** The comparison's Kafka, or its controller, overrides their defaults. */
const OVERRIDDEN = ["file.delete.delay.ms", "min.insync.replicas", "segment.index.bytes"];

function drawConfig(
  random: Random,
  names: readonly string[],
  wanted?: string,
): { name: string; value: string } {
  const name = wanted ?? random.pick(random.chance(0.5) ? Object.keys(FITTING) : names);
  // A tight bound on timestamps makes the result depend on timing, and Kafka cannot open a log
  // with a tiny index.
  const isFitting = name in FITTING &&
    (/^(message|segment.index)/.test(name) || random.chance(0.8));
  return { name, value: random.pick(isFitting ? FITTING[name]! : ANY) };
}

/** The settings of a topic as `VALUE from SOURCE`, by name. */
async function describe(s: Session, resourceName: string): Promise<Record<string, string>> {
  const resources = [{ resourceType: 2, resourceName }];
  const { results } = await (await s.client()).ask("DescribeConfigs", { resources });
  return Object.fromEntries(results[0]!.configs.map(({ name, value, configSource }) => [
    name,
    configSource !== 1 && OVERRIDDEN.includes(name) ? "inherited" : `${value} from ${configSource}`,
  ]));
}

export async function configure(s: Session): Promise<void> {
  const { random } = s;
  const names = Object.keys(await describe(s, s.name)).sort();
  const name = `${s.name}-${random.below(1e9)}`;
  const drawn = random.chance(0.3)
    ? random.pick(PAIRS).map((name) => drawConfig(random, names, name))
    : Array.from({ length: 1 + random.below(3) }, () => drawConfig(random, names));
  const configs = [...new Map(drawn.map((each) => [each.name, each])).values()];
  s.choices.push(...configs.map(({ name, value }) => `${name}=${value}`));
  const topics = [{ name, numPartitions: 1, replicationFactor: 1, configs }];
  const { errorCode } = (await s.send("CreateTopics", { topics, timeoutMs })).topics[0]!;
  s.see("CreateTopics", { errorCode });
  if (errorCode !== ErrorCode.NONE) return;
  await s.until("the topic", async (client) => !(await client.offsetAt(name)).errorCode);

  if (random.chance(0.6)) {
    const change = random.chance(0.3) ? random.pick(configs) : drawConfig(random, names);
    const isIncremental = random.chance(0.8);
    const operation = isIncremental ? random.pick([SET, SET, DELETE, APPEND, SUBTRACT]) : SET;
    const verb = isIncremental ? ["set", "delete", "append", "subtract"][operation] : "replace by";
    s.choices.push(`${verb} ${change.name}=${change.value}`);
    const changes = [{ ...change, configOperation: operation }];
    const resource = { resourceType: 2, resourceName: name };
    const api = isIncremental ? "IncrementalAlterConfigs" : "AlterConfigs";
    const { responses } = await s.send(api, { resources: [{ ...resource, configs: changes }] });
    s.see("altered", { errorCode: responses[0]!.errorCode });
  }
  // Kafka applies changes in the background, in order. This one marks the end of the earlier ones.
  const marker = names.find((each) =>
    /^(file|flush|segment\.[jm])/.test(each) && !s.choices.some((choice) => choice.includes(each))
  )!;
  const marked = [{ name: marker, value: "12345", configOperation: SET }];
  await s.send("IncrementalAlterConfigs", {
    resources: [{ resourceType: 2, resourceName: name, configs: marked }],
  });
  await s.until("the change", async () => (await describe(s, name))[marker] === "12345 from 1");
  const described = await describe(s, name);
  s.see("count", Object.keys(described).length);
  s.see("configs", described);

  const minutes = (count: number) => ({ timestampMs: s.startMs + count * 60_000 });
  const noise = Uint8Array.from({ length: 2000 }, () => random.below(256));
  const records: Record<string, Partial<KafkaRecord>> = {
    usual: {},
    keyless: { key: null },
    past: minutes(-30),
    future: minutes(30),
    timeless: { timestampMs: -1 },
    keylessPast: { key: null, ...minutes(-30) },
    medium: { value: noise },
    ...described["segment.bytes"] === `${MIB} from 1` &&
      described["max.message.bytes"]!.endsWith("from 1") &&
      { large: { value: new Uint8Array(MIB) } },
  };
  const client = await s.client();
  for (const [kind, record] of Object.entries(records)) {
    for (const isCompressed of kind === "large" ? [false] : [false, true]) {
      const whole = {
        timestampMs: s.startMs,
        key: bytes("k0"),
        value: null,
        headers: [],
        ...record,
      };
      const batch = encodeBatch({ records: [whole] });
      const { errorCode } = await client.produce(name, isCompressed ? gzipped(batch) : batch);
      s.see(`${kind}${isCompressed ? ", gzip" : ""}`, { errorCode });
    }
  }
  await s.send("DeleteTopics", { topicNames: [name], topics: [{ name }], timeoutMs });
}
