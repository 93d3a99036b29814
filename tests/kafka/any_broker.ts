// Kafka requests for tests that do not care which broker leads or coordinates: each is sent to one
// broker after another until it succeeds.

import { poll } from "../support/poll.ts";
import { batchOf, KafkaClient } from "./client.ts";

/** Each broker is a plaintext address or a function that connects to it. */
export type Brokers = readonly (string | (() => Promise<KafkaClient>))[];

/** Resolves to the first response whose `errorCode` is 0. */
export function askAnywhere<Response extends { readonly errorCode: number }>(
  brokers: Brokers,
  ask: (client: KafkaClient) => Promise<Response>,
): Promise<Response> {
  let turn = 0;
  return poll(async () => {
    const broker = brokers[turn++ % brokers.length]!;
    await using client =
      await (typeof broker === "string" ? KafkaClient.connect(broker) : broker());
    const response = await ask(client);
    if (response.errorCode !== 0) throw new Error(`error code ${response.errorCode}`);
    return response;
  }, { what: "a broker that accepts the request", deadlineMs: 60_000 });
}

/** Commits an offset without joining the group. */
export async function commitAnywhere(
  brokers: Brokers,
  group: string,
  topic: string,
  offset: number,
  partitionIndex = 0,
): Promise<void> {
  await askAnywhere(brokers, async (client) => (
    { errorCode: await client.commit(group, topic, offset, { partitionIndex }) }
  ));
}

/** Appends `count` records, and resolves to the offset after them. */
export async function produceAnywhere(
  brokers: Brokers,
  topic: string,
  count: number,
  partition = 0,
): Promise<number> {
  const batch = batchOf(Array(count).fill("x"));
  const response = await askAnywhere(brokers, (client) => client.produce(topic, batch, partition));
  return response.baseOffset + count;
}
