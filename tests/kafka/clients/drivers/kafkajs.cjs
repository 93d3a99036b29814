// Drives KafkaJS for rebalance.ts: gzip, and a credential as the password.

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

({ produce, consume })[process.argv[2]](...process.argv.slice(3));
