// Installs the third-party clients into `.peers/kafka-clients`, once. Rule: each comes from its
// registry by name and at a fixed version, and a client that cannot be installed fails its check.

import { dirname } from "@std/path";
import { installedPeer, run } from "../../support/install.ts";

const CONFLUENT_KAFKA = "2.16.2";
const KAFKAJS = "2.2.4";
const FRANZ_GO = "v1.22.6";
const KAFKA = "4.4.0";
const DEBEZIUM = "3.8.0.Final";
const MIRROR_MAKER = "4.3.2";

const FRANZ_GO_MODULE = "github.com/twmb/franz-go";
const LOGGER = "org.slf4j:slf4j-simple:2.0.20";

/** The folder of the programs that drive the client libraries. */
export const DRIVERS: string = new URL("drivers", import.meta.url).pathname;

/** The command of the system's kcat. */
export async function kcat(): Promise<string> {
  await run(".", "command -v kcat || { echo 'install the package kcat' >&2; false; }");
  return "kcat";
}

/** The folder of the programs of the system's PostgreSQL server. */
export async function postgres(): Promise<string> {
  const found = await run(
    ".",
    `command -v initdb || ls -v /usr/lib/postgresql/*/bin/initdb ||
       { echo 'install the package postgresql' >&2; false; }`,
  );
  // Resolve symlinks, because a link on PATH may have no `psql` next to it.
  return dirname(await Deno.realPath(found.trim().split("\n").at(-1)!));
}

/** The command of the driver for confluent-kafka. */
export async function confluentKafka(): Promise<string> {
  const folder = await installed(
    `confluent-kafka-${CONFLUENT_KAFKA}`,
    `python3 -m venv .; bin/python -m pip install --quiet confluent-kafka==${CONFLUENT_KAFKA}`,
  );
  return `'${folder}/bin/python' '${DRIVERS}/confluent.py'`;
}

/** The command of the driver for KafkaJS. */
export async function kafkaJs(): Promise<string> {
  const folder = await installed(
    `kafkajs-${KAFKAJS}`,
    `npm install --silent --no-audit --no-fund --ignore-scripts --prefix . kafkajs@${KAFKAJS}`,
  );
  return `env NODE_PATH='${folder}/node_modules' node '${DRIVERS}/kafkajs.cjs'`;
}

/** The command of the driver for franz-go. */
export async function franzGo(): Promise<string> {
  const folder = await installed(
    `franz-go-driver-${FRANZ_GO}`,
    `go mod init driver; go get ${FRANZ_GO_MODULE}/pkg/kgo@${FRANZ_GO}`,
  );
  await run(folder, `cp '${DRIVERS}/franz.go' .; go build -o driver .`);
  return `'${folder}/driver'`;
}

/**
 * The folder of franz-go's package `kgo`, with its tests built as `kgo.test`. Its test clients have
 * no setting for SASL PLAIN, so one option is added to them.
 */
export async function franzGoTests(): Promise<string> {
  const folder = await installed(
    `franz-go-${FRANZ_GO}`,
    `go mod download ${FRANZ_GO_MODULE}@${FRANZ_GO}
     cp -R "$(go env GOMODCACHE)/${FRANZ_GO_MODULE}@${FRANZ_GO}/." .
     chmod -R u+w .
     cd pkg/kgo
     cp '${DRIVERS}/franz_sasl.go' felix_test.go
     sed -i.orig 's/getSeedBrokers(),$/& felixSASL(),/' helpers_test.go
     go test -c -vet=off -o kgo.test .`,
  );
  return `${folder}/pkg/kgo`;
}

/** The `java` command with Kafka's client and tools on its class path. */
export function kafkaTools(): Promise<string> {
  return javaWith(`kafka-tools-${KAFKA}`, [`org.apache.kafka:kafka-tools:${KAFKA}`]);
}

/** The `java` command with Kafka Streams. */
export function kafkaStreams(): Promise<string> {
  return javaWith(`kafka-streams-${KAFKA}`, [`org.apache.kafka:kafka-streams:${KAFKA}`]);
}

/** The `java` command with Kafka's server. */
export function kafkaServer(): Promise<string> {
  return javaWith(`kafka-server-${KAFKA}`, [`org.apache.kafka:kafka_2.13:${KAFKA}`]);
}

/** The `java` command with MirrorMaker 2. */
export function mirrorMaker(): Promise<string> {
  const parts = ["connect-mirror", "connect-runtime", "connect-json"];
  const artifacts = parts.map((part) => `org.apache.kafka:${part}:${MIRROR_MAKER}`);
  return javaWith(`mirror-${MIRROR_MAKER}`, artifacts);
}

/** The `java` command with Kafka Connect and Debezium's PostgreSQL connector. */
export function kafkaConnect(): Promise<string> {
  return javaWith(`connect-${KAFKA}-debezium-${DEBEZIUM}`, [
    `org.apache.kafka:connect-runtime:${KAFKA}`,
    `io.debezium:debezium-connector-postgres:${DEBEZIUM}`,
  ]);
}

async function javaWith(name: string, artifacts: readonly string[]): Promise<string> {
  const dependencies = [...artifacts, LOGGER].map((artifact) => {
    const [group, id, version] = artifact.split(":");
    return `<dependency>${coordinates(group!, id!, version!)}</dependency>`;
  });
  const pom = `<project><modelVersion>4.0.0</modelVersion>${coordinates("felix", "clients", "0")}
    <dependencies>${dependencies.join("")}</dependencies></project>`;
  const folder = await installed(
    name,
    `echo '${pom}' > pom.xml; mvn -q -B dependency:copy-dependencies -DoutputDirectory=libs`,
  );
  // Tune the JVM for short-lived processes that share few cores with three servers.
  return `java -Xmx512m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -cp '${folder}/libs/*'`;
}

function coordinates(group: string, id: string, version: string): string {
  return `<groupId>${group}</groupId><artifactId>${id}</artifactId><version>${version}</version>`;
}

function installed(name: string, script: string): Promise<string> {
  return installedPeer(`kafka-clients/${name}`, script);
}
