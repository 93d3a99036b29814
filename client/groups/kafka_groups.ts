// Lists the Kafka consumer groups of a namespace with their lag. Group coordinators report the
// committed offsets, then partition leaders report the end offsets. If a broker is down, only its
// part of the result is missing.

import { MAX_KAFKA_END_TOPICS } from "@felix/wire";
import type { KafkaGroupEntry } from "@felix/wire";
import type { Broker } from "../connection/broker.ts";
import type { BrokerSet } from "../connection/broker_set.ts";
import { FelixError } from "../errors/felix_error.ts";
import { parseAdvertisedAddress } from "../internal/address.ts";
import type { Queries } from "../routing/queries.ts";
import type { KafkaGroup, KafkaGroupList } from "./group_types.ts";

/** Lists the groups, or those with offsets in `topic`. @throws {UnsupportedError} */
export async function findKafkaGroups(
  brokers: BrokerSet,
  queries: Queries,
  namespace: string,
  topic: string | undefined,
): Promise<KafkaGroupList> {
  const entries = new Map<string, KafkaGroupEntry>();
  const failed = new Set<Broker>();
  let isComplete = true;
  await visit(brokers, failed, async (broker) => {
    for (let after = "";;) {
      const page = await queries.kafkaGroups(broker, namespace, topic, after);
      for (const entry of page.groups) entries.set(`${entry.topic}\0${entry.group}`, entry);
      isComplete &&= page.complete;
      if (page.next === undefined) return page.leaders;
      after = page.next;
    }
  });
  isComplete &&= failed.size === 0;

  const sorted = [...entries.keys()].sort().map((key) => entries.get(key)!);
  const topics = [...new Map(sorted.map(({ topic, group }) => [topic, { topic, group }])).values()]
    .filter(({ topic }) => topic !== "");
  const ends = new Map<string, bigint>();
  while (topics.length > 0) {
    const batch = topics.splice(0, MAX_KAFKA_END_TOPICS);
    await visit(brokers, failed, async (broker) => {
      const answer = await queries.kafkaEnds(broker, namespace, batch);
      for (const { topic, offsets } of answer.topics) {
        for (const { partition, offset } of offsets) ends.set(`${topic}/${partition}`, offset);
      }
      return answer.leaders;
    });
  }
  const byName = new Map(sorted.map(({ group }): [string, typeof sorted] => [group, []]));
  for (const entry of sorted) byName.get(entry.group)!.push(entry);
  return {
    groups: [...byName.keys()].sort().map((name) => join(byName.get(name)!, ends)),
    isComplete,
  };
}

/** Queries the entry broker and every broker named in a response, skipping those in `failed`. */
async function visit(
  brokers: BrokerSet,
  failed: Set<Broker>,
  ask: (broker: Broker) => Promise<readonly string[]>,
): Promise<void> {
  const entry = await brokers.reach();
  const toVisit = new Set([entry]);
  // The loop also visits the brokers that it adds.
  for (const broker of toVisit) {
    if (failed.has(broker)) continue;
    try {
      for (const leader of await ask(broker)) {
        const address = parseAdvertisedAddress(leader);
        if (address !== null) toVisit.add(brokers.broker(address));
      }
    } catch (error) {
      if (broker === entry || !(error instanceof FelixError)) throw error;
      failed.add(broker);
    }
  }
}

function join(entries: readonly KafkaGroupEntry[], ends: ReadonlyMap<string, bigint>): KafkaGroup {
  const { group: name, state, members } = entries[0]!;
  const partitions = entries.flatMap(({ topic, offsets }) =>
    offsets.map(({ partition, offset: committed }) => {
      const end = ends.get(`${topic}/${partition}`) ?? null;
      const lag = end === null ? null : end > committed ? end - committed : 0n;
      return { topic, partition, committed, end, lag };
    }).sort((one, other) => one.partition - other.partition)
  );
  const isKnown = partitions.length > 0 && partitions.every(({ lag }) => lag !== null);
  const lag = isKnown ? partitions.reduce((sum, { lag }) => sum + lag!, 0n) : null;
  return { name, state, members, lag, partitions };
}
