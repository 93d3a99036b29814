// A stream mirror keeps what KafkaJS wrote: keys, null values, headers and timestamps. A Kafka
// group continues in the target at the offsets that `felix mirror promote` prints.

import { assertEquals, assertMatch, assertNotEquals } from "@std/assert";
import { inWorld, type World } from "./world.ts";

interface Message {
  readonly partition: number;
  readonly key: string | null;
  readonly value: string | null;
  readonly timestamp: string;
  readonly headers: Readonly<Record<string, string>>;
}

interface GroupStart {
  readonly group: string;
  readonly shard: number;
  readonly offset: number;
}

const VALUES = ["placed", null, "", "paid"];
/** Four messages for each of two partitions. The second partition's have no key. */
const MESSAGES: readonly Message[] = [0, 1].flatMap((partition) =>
  VALUES.map((value, index) => ({
    partition,
    key: partition === 0 ? `order-${index}` : null,
    value,
    timestamp: `${1_600_000_000_000 - index}`,
    headers: { source: "shop", trace: `${partition}-${index}` },
  }))
);

export function checkStreamMirror(source: World, driver: string): Promise<void> {
  return inWorld((target) => check(source, target, driver), [1]);
}

async function check(source: World, target: World, driver: string): Promise<void> {
  await source.felix("stream create orders --shards 2");
  // Trim the first record of partition 0, so that its copies get other offsets.
  const first = Number(await source.felix("pub orders trimmed --shard 0")) + 1;
  await source.write("messages.json", [JSON.stringify(MESSAGES)]);
  await source.run(`${driver} send orders messages.json`);
  await source.felix(`stream trim orders ${first} --shard 0 --yes`);
  const thirds = await Promise.all([0, 1].map(async (shard) => {
    const read = `sub orders --shard ${shard} --from earliest --count 3 --json | tail -1`;
    return Number(JSON.parse(await source.felix(read)).offset);
  }));
  await source.run(`${driver} commit orders billing 0:${thirds[0]} 1:${thirds[1]}`);

  await source.run("mkdir relay");
  await source.felix(
    "credential create relay --allow stream.read,group.read:orders --out relay/credentials.json",
  );
  await target.felix(`mirror run orders --once --source '${source.machines.folder}/relay'`);
  await source.machines.killAll();
  assertMatch(await target.felix("mirror show orders --max-lag-ms 3600000"), /billing +kafka/);
  assertEquals(await readCopies(target, `${driver} read orders audit 8`), MESSAGES);

  const promotion = JSON.parse(await target.felix("mirror promote orders --yes --json"));
  const starts: GroupStart[] = promotion.kafkaGroups;
  assertEquals(starts.map(({ group, shard }) => `${group}/${shard}`), ["billing/0", "billing/1"]);
  assertNotEquals(starts.map(({ offset }) => offset), thirds);
  const positions = starts.map(({ shard, offset }) => `${shard}:${offset}`);
  await target.run(`${driver} commit orders billing ${positions.join(" ")}`);
  const unread = MESSAGES.filter((_, index) => index % VALUES.length >= 2);
  assertEquals(await readCopies(target, `${driver} read orders billing 4`), unread);
}

/** The messages that `command` reads, by partition, without the header that the mirror adds. */
async function readCopies(target: World, command: string): Promise<Message[]> {
  const messages: Message[] = JSON.parse(await target.run(command));
  return messages.toSorted((a, b) => a.partition - b.partition).map((message) => {
    const { "felix-origin": origin = "", ...headers } = message.headers;
    assertMatch(origin, /^\d+ \d+ \S+ \d+$/);
    return { ...message, headers };
  });
}
