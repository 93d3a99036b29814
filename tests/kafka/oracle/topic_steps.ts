// Steps that log in, describe the cluster, and create, describe and delete topics.

import { ErrorCode, type PartialRequest } from "@felix/kafka";
import { bytes } from "../client.ts";
import { PARTITIONS, type Session, type Step } from "./session.ts";

type NewTopic = NonNullable<PartialRequest<"CreateTopics">["topics"]>[number];
type Change = { readonly name: string; readonly value: string | null };

const MAX_BYTES = "max.message.bytes";
const TIMESTAMP_TYPE = "message.timestamp.type";
const timeoutMs = 30_000;
const UNKNOWN_ID = new Uint8Array(16).fill(7);
const configured = (name: string, value: string | null) => ({ configs: [{ name, value }] });

/** Creates the sequence's topic, and waits until it is served. */
export async function createTopic(s: Session): Promise<void> {
  s.isExpiring = s.random.chance(0.1);
  s.ends = Array(PARTITIONS).fill(0);
  const retention = configured("retention.ms", s.isExpiring ? "1000" : "-1");
  const topics = [{ name: s.name, numPartitions: PARTITIONS, replicationFactor: 1, ...retention }];
  s.see("created", (await s.send("CreateTopics", { topics, timeoutMs })).topics[0]!.errorCode);
  await s.until("the topic", async (client) => {
    const ends = await Promise.all(s.ends.map((_, at) => client.offsetAt(s.name, -1, at)));
    return ends.every(({ errorCode }) => errorCode === ErrorCode.NONE);
  });
  s.topicId = (await s.send("Metadata", { topics: [{ name: s.name }] }, 12)).topics[0]!.topicId;
}

/** Deletes the sequence's topic, and waits until it is gone. */
export async function deleteTopic(s: Session): Promise<void> {
  const topic = s.random.pick([{ name: s.name }, { topicId: s.topicId }]);
  await s.ask("DeleteTopics", { topicNames: [s.name], topics: [topic], timeoutMs });
  await s.until("the deletion", async (client) => {
    return (await client.offsetAt(s.name)).errorCode === ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
  });
}

/** Observes the configs that the topic sets itself, once it has the `expected` values. */
async function seeOwnConfigs(s: Session, expected: readonly Change[]): Promise<void> {
  const configurationKeys = ["retention.ms", "retention.bytes", MAX_BYTES, TIMESTAMP_TYPE];
  const resources = [{ resourceType: 2, resourceName: s.name, configurationKeys }];
  await s.until("the new configs", async (client) => {
    const { configs } = (await client.ask("DescribeConfigs", { resources })).results[0]!;
    const own = configs.filter(({ configSource }) => configSource === 1);
    const values = new Map(own.map(({ name, value }) => [name, value]));
    s.see("own", [...values].sort().join(" "));
    return expected.filter(({ name }) => configurationKeys.includes(name))
      .every(({ name, value }) => (values.get(name) ?? null) === value);
  });
}

export const TOPIC_STEPS: Readonly<Record<string, Step>> = {
  /** Leaves the retention time as it is, because other steps rely on it. */
  async alterConfigs(s) {
    const isIncremental = s.random.chance(0.7);
    const change = (name: string, value: string | null, configOperation = 0) => (
      { configs: [{ name, value, configOperation }] }
    );
    const [name, value] = s.random.pick<[string, string]>([
      [MAX_BYTES, "500"],
      [MAX_BYTES, "1000000"],
      [TIMESTAMP_TYPE, "LogAppendTime"],
      [TIMESTAMP_TYPE, "CreateTime"],
      ["retention.bytes", "9000000000"],
      ["retention.bytes", "-1"],
    ]);
    const usual = { resourceType: 2, resourceName: s.name, ...change(name, value) };
    const { validateOnly, ...resource } = s.vary({ ...usual, validateOnly: false }, {
      "validate only": { validateOnly: true },
      "unknown topic": { resourceName: "unknown" },
      "invalid name": { resourceName: "a b" },
      "unknown type": { resourceType: 99 },
      "broker": { resourceType: 4, resourceName: "", configs: [], validateOnly: true },
      "setting twice": { configs: [...usual.configs, ...usual.configs] },
      "no settings": { configs: [] },
      "null value": change(name, null),
      "invalid value": change(name, "none"),
      "unknown setting": change("no.such.setting", "1"),
      "ignored setting": change("compression.gzip.level", "5"),
      "same policy": change("cleanup.policy", "delete"),
      "other policy": { ...change("cleanup.policy", "compact"), validateOnly: true },
      ...isIncremental && {
        "delete": change(name, null, 1),
        "delete an unknown setting": change("no.such.setting", null, 1),
        "append to a value": change(name, value, 2),
        "append": change("cleanup.policy", "delete", 2),
        "subtract": change("cleanup.policy", "compact", 3),
      },
    });
    const expected: Change[] = [...resource.configs];
    if (!isIncremental && resource.resourceType === 2) {
      const retention = change("retention.ms", s.isExpiring ? "1000" : "-1").configs;
      resource.configs = [...resource.configs, ...retention];
      const reset = [MAX_BYTES, TIMESTAMP_TYPE, "retention.bytes"]
        .filter((name) => !expected.some((each) => each.name === name));
      expected.push(...reset.map((name) => ({ name, value: null })));
    }
    const api = isIncremental ? "IncrementalAlterConfigs" : "AlterConfigs";
    const { responses } = await s.ask(api, { resources: [resource], validateOnly });
    await seeOwnConfigs(s, responses[0]!.errorCode || validateOnly ? [] : expected);
  },

  async recreate(s) {
    const before = s.topicId.toHex();
    await deleteTopic(s);
    await createTopic(s);
    s.see("hasNewId", s.topicId.toHex() !== before);
  },

  async login(s) {
    const client = await s.connect(s.server.saslAddress);
    const { user, password } = s.server;
    const { mechanism, message } = s.vary(
      { mechanism: "PLAIN", message: `\0${user}\0${password}` },
      {
        "with an authorization id": { message: `${user}\0${user}\0${password}` },
        "wrong password": { message: `\0${user}\0wrong` },
        "unknown mechanism": { mechanism: "GSSAPI" },
      },
    );
    const version = s.version("SaslHandshake");
    s.see("handshake", (await client.ask("SaslHandshake", { mechanism }, version)).errorCode);
    const authBytes = bytes(message);
    s.see(
      "login",
      version === 0
        ? await client.exchangeUnframed(authBytes)
        : await client.ask("SaslAuthenticate", { authBytes }, s.version("SaslAuthenticate")),
    );
    s.see("next", (await client.offsetAt(s.name)).errorCode);
  },

  async describeCluster(s) {
    const software = { clientSoftwareName: "oracle", clientSoftwareVersion: "1.0" };
    s.see("ApiVersions", (await s.send("ApiVersions", software)).errorCode);
    await s.ask(
      "DescribeCluster",
      s.vary<PartialRequest<"DescribeCluster">>({}, {
        "authorized operations": { includeClusterAuthorizedOperations: true },
        "controllers": { endpointType: 2 },
      }),
    );
  },

  async metadata(s) {
    const version = s.version("Metadata");
    const topic = { name: s.name };
    const body = s.vary<PartialRequest<"Metadata">>({ topics: [topic] }, {
      "twice": { topics: [topic, topic] },
      "unknown topic": { topics: [topic, { name: "unknown" }] },
      "unknown topic, not to be created": {
        topics: [{ name: "unknown" }],
        allowAutoTopicCreation: false,
      },
      "invalid name": { topics: [{ name: "a b" }] },
      "empty name": { topics: [{ name: "" }] },
      "authorized operations": { includeTopicAuthorizedOperations: true },
      ...version > 0 && { "no topics": { topics: [] } },
      ...version >= 12 && {
        "by id": { topics: [{ name: null, topicId: s.topicId }] },
        "by id, with an empty name": { topics: [{ name: "", topicId: s.topicId }] },
        "unknown id": { topics: [{ name: null, topicId: UNKNOWN_ID }] },
      },
    });
    await s.ask("Metadata", body, version);
  },

  async validateTopic(s) {
    const usual = { name: `${s.name}-new`, numPartitions: 1, replicationFactor: 1 };
    const defaults = { numPartitions: -1, replicationFactor: -1 };
    const settings = [
      "cleanup.policy=compact,delete",
      "cleanup.policy=shred",
      "compression.gzip.level=5",
      "compression.type=lz4",
      "follower.replication.throttled.replicas=",
      "local.retention.ms=-2",
      "max.message.bytes=-1",
      "max.message.bytes=0",
      "max.message.bytes=2147483648",
      "message.timestamp.type=LogAppendTime",
      "message.timestamp.type=Never",
      "min.insync.replicas=2",
      "min.insync.replicas=none",
      "no.such.setting=1",
      "remote.log.copy.disable=false",
      "remote.storage.enable=false",
      "remote.storage.enable=true",
      "retention.bytes=-2",
      "retention.ms= 60000",
      "retention.ms=9223372036854775807",
      "retention.ms=soon",
      "segment.bytes=large",
    ].map((text) => [text, configured(...text.split("=") as [string, string])]);
    const { copies = 1, ...topic } = s.vary<NewTopic & { copies?: number }>(usual, {
      "defaults": defaults,
      "existing topic": { name: s.name },
      "twice": { copies: 2 },
      "invalid name": { name: s.random.pick(["", ".", "..", "a b", "x".repeat(250)]) },
      "odd name": { name: s.random.pick(["-", "_", ".", "x".repeat(200)]) + s.name },
      "no partitions": { numPartitions: 0 },
      "too many replicas": { replicationFactor: 2 },
      "no replicas": { replicationFactor: 0 },
      "assignments": { ...defaults, assignments: [{ partitionIndex: 0, brokerIds: [1] }] },
      "null setting": configured("retention.ms", null),
      ...Object.fromEntries(settings),
    });
    const body = { topics: Array(copies).fill(topic), timeoutMs, validateOnly: true };
    const { topics } = await s.send("CreateTopics", body);
    s.see("CreateTopics", topics.map(({ configs: _, topicId: __, ...rest }) => rest));
  },

  async deleteUnknownTopic(s) {
    const { name, copies } = s.vary({ name: "unknown", copies: 1 }, {
      "invalid name": { name: "a b" },
      "twice": { copies: 2 },
    });
    const topics = Array(copies).fill(s.random.pick([{ name }, { topicId: UNKNOWN_ID }]));
    await s.ask("DeleteTopics", { topicNames: Array(copies).fill(name), topics, timeoutMs });
  },

  async describeConfigs(s) {
    const configurationKeys = ["cleanup.policy", "retention.ms", "retention.bytes", TIMESTAMP_TYPE];
    const resource = s.vary({ resourceType: 2, resourceName: s.name, configurationKeys }, {
      "unknown topic": { resourceName: "unknown" },
      "invalid name": { resourceName: "a b" },
      "unknown setting": { configurationKeys: ["no.such.setting"] },
      "broker": { resourceType: 4, resourceName: "1", configurationKeys: ["num.partitions"] },
      "unknown broker": { resourceType: 4, resourceName: "7" },
    });
    const { results } = await s.send("DescribeConfigs", { resources: [resource] });
    s.see(
      "DescribeConfigs",
      results.map(({ errorCode, configs }) => (
        { errorCode, configs: configs.map(({ name, value }) => ({ name, value })) }
      )),
    );
  },
};
