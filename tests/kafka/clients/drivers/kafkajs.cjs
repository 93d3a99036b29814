// Drives KafkaJS for rebalance.ts and stream_mirror.ts: gzip, and a credential as the password.

const { readFileSync } = require("node:fs");
const process = require("node:process");
const { CompressionTypes, Kafka } = require("kafkajs");

const { env, stderr, stdout } = process;
const kafka = new Kafka({
  brokers: env.KAFKA_BROKERS.split(","),
  ssl: { ca: readFileSync(env.KAFKA_CA_FILE, "utf8") },
  sasl: { mechanism: "plain", username: env.KAFKA_USER, password: env.KAFKA_PASSWORD },
  logCreator: () => ({ log }) => stderr.write(`${JSON.stringify(log)}\n`),
});

async function produce(topic, file) {
  const messages = readFileSync(file, "utf8").trimEnd().split("\n").map((line) => {
    const [key, value] = line.split(",");
    return { key, value: value || null, headers: { source: "test", trace: "1" } };
  });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages, compression: CompressionTypes.GZIP });
  await producer.disconnect();
}

async function consume(topic, groupId) {
  // A member notices a rebalance only between fetches, which wait five seconds by default.
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
  consumer.on(consumer.events.GROUP_JOIN, ({ payload }) => {
    stderr.write(`assigned: ${payload.memberAssignment[topic] ?? ""}\n`);
  });
  process.once("SIGTERM", () => consumer.disconnect());
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage({ message: { key, value, headers } }) {
      const pairs = Object.entries(headers).map((header) => header.join("="));
      stdout.write(`${key},${value ?? "NULL"},${pairs}\n`);
    },
  });
}

/** Produces the messages of a JSON file. */
async function send(topic, file) {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: JSON.parse(readFileSync(file, "utf8")) });
  await producer.disconnect();
}

/** Prints a group's next `count` messages as JSON, and commits nothing. */
async function read(topic, groupId, count) {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  const messages = [];
  await new Promise((resolve, reject) => {
    const eachMessage = ({ partition, message: { key, value, timestamp, headers } }) => {
      const texts = Object.entries(headers).map(([name, text]) => [name, `${text}`]);
      messages.push({
        partition,
        key: key && `${key}`,
        value: value && `${value}`,
        timestamp,
        headers: Object.fromEntries(texts),
      });
      if (messages.length === Number(count)) resolve();
    };
    consumer.run({ autoCommit: false, eachMessage }).catch(reject);
  });
  await consumer.disconnect();
  stdout.write(JSON.stringify(messages));
}

/** Commits a group's offsets, each given as `PARTITION:OFFSET`. */
async function commit(topic, groupId, ...positions) {
  const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 500 });
  await consumer.connect();
  await consumer.subscribe({ topic });
  await consumer.run({ autoCommit: false, eachMessage() {} });
  await consumer.commitOffsets(positions.map((position) => {
    const [partition, offset] = position.split(":");
    return { topic, partition: Number(partition), offset };
  }));
  await consumer.disconnect();
}

({ produce, consume, send, read, commit })[process.argv[2]](...process.argv.slice(3));
