// The systems that Felix's replicated streams are compared with.
// deno-lint-ignore-file no-console -- notices go to stderr, so that --json output stays clean

import { findProgram } from "../load/peer_servers.ts";
import { startBare } from "./bare_cluster.ts";
import type { Contender } from "./contender.ts";
import { buildGoLoad, startJetStream } from "./jetstream_cluster.ts";
import { startKafka } from "./kafka_cluster.ts";

/**
 * Starts the systems that Felix is compared with: the bare TLS baseline and whichever third-party
 * systems are installed. Disposing `resources` stops them.
 */
export async function startOthers(resources: AsyncDisposableStack): Promise<Contender[]> {
  const contenders = await startBare(resources);
  const nats = findProgram("nats-server");
  if (nats === null) console.error("JetStream is left out: nats-server is not installed");
  else {
    const goLoad = await buildGoLoad(resources);
    if (goLoad === null) console.error("JetStream's Go client is left out: go is not installed");
    for (const always of [false, true]) {
      contenders.push(...await startJetStream(nats, always, goLoad, resources));
    }
  }
  const kafka = await startKafka(resources);
  if (kafka.length === 0) console.error("Kafka is left out: it needs java and .peers/kafka/libs");
  return [...contenders, ...kafka];
}
