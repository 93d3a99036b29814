// A real cluster as a stream mirror sees it, through a client. Records pass through as the broker
// stores them: their payloads are not copied, and their reserved headers are not hidden.

import { AuthError, FelixError, ProtocolError, UnsupportedError } from "@felix/client";
import type { FelixClient, PageOptions, StreamGroupShard, StreamHandle } from "@felix/client";
import { askPage, fromUtf8, nearestOffset, publishIf, SHARD_ACCESS } from "@felix/client/internal";
import type { FelixStream } from "@felix/client/internal";
import { offeredCommand } from "@felix/wire/internal";
import { hasCode } from "./cluster.ts";
import type {
  Caveat,
  Group,
  GroupOffsets,
  MirrorCluster,
  MirrorStream,
  SavedValues,
  ShardLog,
} from "./cluster.ts";

/** The cache of the target's cluster that has the saved value of each mirror. */
export const STATE_CACHE = "felix-mirrors";
/** Limits the requests that are repeated anyway, so that an unavailable shard delays no others. */
const ASK_MS = 5000;
/** So many groups are described in one round trip. */
const GROUPS_AT_ONCE = 64;
/** Names a group and a state key that are read only to see how the broker responds. */
const PROBE = "felix-mirror-probe";
const operation = "mirror";

/** The cluster that `client` is connected to. */
export function clusterOf(client: FelixClient): MirrorCluster {
  return {
    stream: (name, signal = new AbortController().signal) => streamOf(client, name, signal),
    saved: savedValuesOf(client),
  };
}

/** The control plane's refusal to create something names neither it nor the cluster. */
function explainCreation(kind: "stream" | "cache", name: string): (error: unknown) => never {
  return (error) => {
    // A control plane before 0.12.0 asks for the broader action.
    const isRefused = error instanceof FelixError &&
      ["create", "manage"].some((verb) => error.message.includes(`allow ${kind}.${verb}`));
    if (!isRefused) throw error;
    const message = `the target's cluster has no ${kind} ${name}; create it with ` +
      `\`${offeredCommand([kind, "create"])}\`, or give the target's credential ${kind}.create`;
    throw new AuthError("forbidden", { message, operation, cause: error });
  };
}

function savedValuesOf(client: FelixClient): SavedValues {
  const cache = client.cache(STATE_CACHE);
  const options = { timeoutMs: ASK_MS };
  // The cache is missing until the cluster's first mirror runs.
  const orNull = (error: unknown): null => {
    if (hasCode(error, "not_found")) return null;
    throw error;
  };
  return {
    async names() {
      const names: string[] = [];
      let after: string | undefined;
      do {
        const page = await cache.keys({ after }).catch(orNull);
        names.push(...page?.keys ?? []);
        after = page?.next;
      } while (after !== undefined);
      return names;
    },
    async get(name) {
      const entry = await cache.entry(name, options).catch(orNull);
      return entry && { text: fromUtf8(entry.value), version: entry.version };
    },
    async putIf(name, text, version) {
      const stored = version === "absent"
        ? await client.cache(STATE_CACHE, { create: true }).putIf(name, text, version)
          .catch(explainCreation("cache", STATE_CACHE))
        : await cache.putIf(name, text, version, options);
      return stored !== null;
    },
  };
}

function streamOf(client: FelixClient, name: string, signal: AbortSignal): MirrorStream {
  const stream = client.stream(name);
  let probed: { readonly count: number; readonly isPartial: boolean } | null = null;
  return {
    routing: () => stream.routing({ signal }),
    create: (shards) =>
      client.stream(name, { create: { shards } }).routing({ signal }).catch(
        explainCreation("stream", name),
      ),
    // A signal for each shard, because Node warns of one that has many listeners.
    shard: (index) => shardOf(stream, index, AbortSignal.any([signal])),
    async groups() {
      const groups = await groupsOf(stream, signal);
      // Ask again only when the list has changed, as it does after a change of permissions.
      if (probed?.count !== groups.length) {
        probed = { count: groups.length, isPartial: await hidesGroups(stream, signal) };
      }
      const { isPartial } = probed;
      return { groups, kafkaGroups: await kafkaGroupsOf(client, name, signal), isPartial };
    },
    startGroup({ name, next, ordered, subjects }) {
      const to = Object.entries(next).map(([shard, offset]) => [shard, BigInt(offset)]);
      const group = stream.group(name, { ordered, subjects });
      return group.seek(Object.fromEntries(to), { ifNew: true, signal });
    },
    async caveats(shards) {
      const found = [
        await consistencyCaveat(client, stream, signal),
        await commitsCaveat(stream, shards, signal),
      ];
      return found.filter((caveat) => caveat !== null);
    },
  };
}

function shardOf(stream: StreamHandle, shard: number, signal: AbortSignal): ShardLog {
  const { context, route } = (stream as FelixStream)[SHARD_ACCESS];
  const ask = async (from: number, options: PageOptions) => {
    const page = await askPage(context, route, BigInt(from), { ...options, shard, signal });
    if (page.log_id !== undefined) return { ...page, logId: page.log_id };
    const message = `the broker of ${stream.name} reports no log id, which a stream mirror needs`;
    throw new UnsupportedError({ message, operation, feature: "logIds" });
  };
  return {
    async oldest() {
      return Number(await nearestOffset(context, route, 0n, { shard, signal }, operation));
    },
    async read({ next, logId }, { end, ...limits }) {
      const page = await ask(next, {
        ...limits,
        logId,
        ...end !== undefined && { end: BigInt(end) },
      });
      return { records: page.records, next: Number(page.next_offset), logId: page.logId };
    },
    async tail(from) {
      const { next = 0, logId = "" } = from ?? {};
      const options = { last: 1, maxRecords: 1, logId, ...from && { timeoutMs: ASK_MS } };
      const first = await ask(next, options);
      if (first.end === undefined) {
        throw new ProtocolError({ message: "a backward read reported no end", operation });
      }
      // The log has a new leader. A backward read does not check whether `from` has survived.
      if (from && first.logId !== logId) await ask(next, { logId, end: BigInt(next) });
      let page = first;
      while (page.records.length === 0 && !page.is_end) {
        page = await ask(next, { ...options, logId: first.logId, end: page.next_offset });
      }
      return { next: Number(first.end), logId: first.logId, record: page.records[0] };
    },
    async append({ next, logId }, { payloads, blocks: each }) {
      const blocks = { each, isTraceOnly: false };
      const write = { operation, payloads, blocks, shard, expectedOffset: BigInt(next) };
      await publishIf(context, route, write, { logId, signal });
    },
    async waitForRecord(next, maxMs) {
      // The event itself is not used, so the subscription buffers as little as it can.
      const options = { shard, start: BigInt(next), follow: false, buffer: { maxEvents: 1 } };
      await using events = await stream.subscribe({ ...options, signal });
      await events.next({ timeoutMs: maxMs, signal });
    },
  };
}

async function groupsOf(stream: StreamHandle, signal: AbortSignal): Promise<Group[]> {
  const options = { signal, timeoutMs: ASK_MS };
  const listed = await stream.groups(options);
  const groupOf = async ([name, rows]: [string, StreamGroupShard[]]): Promise<Group> => {
    // One shard that the group has read is enough to learn its settings.
    const shards = rows.find(({ unread }) => !unread)?.shard ?? 0;
    const { ordered, wholeShard, subjects } = await stream.group(name, { shards }).describe(
      options,
    );
    const next = Object.fromEntries(rows.map((row) => [row.shard, Number(row.committed ?? 0)]));
    const deadLetters = rows.reduce((sum, row) => sum + deadLettersOf(row), 0);
    return { name, next, ordered: wholeShard ? "shard" : ordered, subjects, deadLetters };
  };
  const waiting = [...Map.groupBy(listed, ({ group }) => group)];
  const groups: Group[] = [];
  while (waiting.length > 0) {
    groups.push(...await Promise.all(waiting.splice(0, GROUPS_AT_ONCE).map(groupOf)));
  }
  return groups;
}

/** Unfinished records beyond the lag were redriven, and lie before the group's position. */
function deadLettersOf({ deadLetters, owed, inFlight, lag }: StreamGroupShard): number {
  return deadLetters + Math.max(0, owed + inFlight - Number(lag));
}

async function kafkaGroupsOf(
  client: FelixClient,
  topic: string,
  signal: AbortSignal,
): Promise<GroupOffsets[] | null> {
  try {
    const { groups, isComplete } = await client.kafkaGroups({ topic, signal, timeoutMs: ASK_MS });
    if (!isComplete) return null;
    return groups.map(({ name, partitions }) => {
      const offsets = partitions.map(({ partition, committed }) => [partition, Number(committed)]);
      return { name, next: Object.fromEntries(offsets) };
    });
  } catch (error) {
    if (hasCode(error, "unsupported") || hasCode(error, "forbidden")) return [];
    if (error instanceof FelixError) return null;
    throw error;
  }
}

/** A list omits the groups that may not be read, but a request for one group is refused. */
async function hidesGroups(stream: StreamHandle, signal: AbortSignal): Promise<boolean> {
  try {
    await stream.group(PROBE, { shards: 0 }).describe({ signal, timeoutMs: ASK_MS });
    return false;
  } catch (error) {
    if (hasCode(error, "forbidden")) return true;
    throw error;
  }
}

async function consistencyCaveat(
  client: FelixClient,
  stream: StreamHandle,
  signal: AbortSignal,
): Promise<Caveat | null> {
  if ((await stream.ackDurability({ signal })).copies === "quorum") return null;
  try {
    if ((await client.refreshTopology({ signal })).length < 2) return null;
    // Only a shard's leader reports its replicas.
    const [leader] = await client.shardOwners("stream", stream.name, { signal });
    if (!leader?.addr) return "maybe_leader_consistency";
    const options = { signal, broker: leader.addr };
    const { copies } = await client.inspect.shard("stream", stream.name, leader.shard, options);
    return copies.length > 0 ? "leader_consistency" : null;
  } catch (error) {
    // Only a credential that may inspect brokers learns whether the stream has replicas.
    if (hasCode(error, "forbidden")) return "maybe_leader_consistency";
    if (hasCode(error, "unsupported")) return null;
    throw error;
  }
}

async function commitsCaveat(
  stream: StreamHandle,
  shards: number,
  signal: AbortSignal,
): Promise<Caveat | null> {
  try {
    for (let shard = 0; shard < shards; shard++) {
      if ((await stream.state(PROBE, { shard, signal })).asOf !== null) return "commits";
    }
    return null;
  } catch (error) {
    // A broker without storage has no commits.
    if (hasCode(error, "unsupported")) return null;
    throw error;
  }
}
