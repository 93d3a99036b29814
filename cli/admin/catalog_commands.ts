// `felix stream`, and the `felix cache` commands that manage whole caches. `cache get` prints a
// value, so a cache's settings are under `cache show`.

import { FelixError } from "@felix/client";
import type { CacheInfo, StreamInfo } from "@felix/client/admin";
import type { Call } from "../call.ts";
import type { Command } from "../command.ts";
import { visible } from "../output/visible_text.ts";
import { doing, listing, showing } from "./command_forms.ts";
import {
  CONSISTENCY,
  MAX_BYTES,
  REPLICATION_FLAGS,
  SPREAD,
  spreadOf,
  STREAM_PLACE,
  STREAM_SETTINGS,
  streamPatch,
  streamSettings,
} from "./settings.ts";
import { shardUsage } from "./shard_commands.ts";

/** Table columns that the listings of streams and caches share. */
const SPREAD_COLUMNS = {
  SHARDS: ({ shards }: StreamInfo | CacheInfo) => shards,
  REPLICAS: ({ replicationFactor }: StreamInfo | CacheInfo) => replicationFactor,
  CONSISTENCY: ({ consistency }: StreamInfo | CacheInfo) => consistency,
};

export const STREAM_ADMIN_COMMANDS: readonly Command[] = [
  listing({
    name: "stream list",
    summary: "list the namespace's streams",
    examples: ["stream list", "stream list -n shop --json"],
    items: "streams",
    list: (admin) => admin.streams.list(),
    columns: {
      STREAM: ({ name }) => name,
      KIND: ({ kind }) => kind,
      ...SPREAD_COLUMNS,
      DURABLE: ({ durable }) => durable,
    },
  }),
  showing({
    name: "stream show",
    takes: "STREAM",
    summary: "show a stream's settings, and in a cluster its size and write rate",
    examples: ["stream show orders"],
    async show(admin, { args }) {
      const stream = await admin.streams.get(args[0]!);
      const own = (await shardUsage(admin)).filter(({ kind, tenant, namespace, name }) =>
        kind === "stream" && tenant === stream.tenant && namespace === stream.namespace &&
        name === stream.name
      );
      for (const figure of ["bytes", "recordsPerSecond"] as const) {
        const known = own.flatMap((shard) => shard[figure] ?? []);
        if (known.length > 0) Object.assign(stream, { [figure]: known.reduce((a, b) => a + b) });
      }
      return stream;
    },
  }),
  showing({
    name: "stream create",
    takes: "STREAM",
    summary: "create a stream; succeeds if it exists with the same settings",
    flags: { ...STREAM_PLACE, ...STREAM_SETTINGS },
    examples: ["stream create orders --shards 4 --replication-factor 3 --consistency quorum"],
    show: (admin, { args, flags }) =>
      admin.streams.create({ name: args[0]!, ...streamSettings(flags) }),
  }),
  showing({
    name: "stream update",
    takes: "STREAM",
    summary: "change a stream's settings",
    flags: { ...STREAM_SETTINGS, ...REPLICATION_FLAGS },
    examples: [
      "stream update orders --max-age-seconds 604800",
      "stream update orders --replication-factor 3 --consistency quorum",
    ],
    show: (admin, { args, flags }) => admin.streams.update(args[0]!, streamPatch(flags)),
  }),
  doing({
    name: "stream delete",
    takes: "STREAM",
    summary: "delete a stream and its records",
    examples: ["stream delete orders --yes"],
    within: () => ({}),
    question: ({ args }) => `Delete the stream ${args[0]} and its records?`,
    done: "deleted",
    run: (admin, { args }) => admin.streams.delete(args[0]!),
  }),
];

/** How long `cache show` waits for the brokers, without which it still shows the settings. */
const USAGE_MS = 3000;

/** A cache's size and use; nothing, with a note, if no broker reports them to this caller. */
async function usageOf(call: Call): Promise<object> {
  try {
    await using client = await call.connect({ timeoutMs: USAGE_MS });
    const { maxBytes: _, ...usage } = await client.cache(call.args[0]!).stats({
      timeoutMs: USAGE_MS,
    });
    return usage;
  } catch (error) {
    if (!(error instanceof FelixError)) throw error;
    // The caller has named only a control plane.
    if (error.code === "invalid_argument") return {};
    call.host.err(`Size and use are not shown: ${visible(error.message)}\n`);
    return {};
  }
}

export const CACHE_ADMIN_COMMANDS: readonly Command[] = [
  listing({
    name: "cache list",
    summary: "list the namespace's caches",
    examples: ["cache list"],
    items: "caches",
    list: (admin) => admin.caches.list(),
    columns: { CACHE: ({ name }) => name, ...SPREAD_COLUMNS },
  }),
  showing({
    name: "cache show",
    takes: "CACHE",
    summary: "show a cache's settings, and its size, hits, misses and evictions",
    examples: ["cache show sessions"],
    show: async (admin, call) => {
      const settings = await admin.caches.get(call.args[0]!);
      return Object.assign(settings, await usageOf(call));
    },
  }),
  showing({
    name: "cache create",
    takes: "CACHE",
    summary: "create a cache; succeeds if it exists with the same settings",
    flags: { ...SPREAD, ...CONSISTENCY, ...MAX_BYTES },
    examples: ["cache create sessions --shards 4", "cache create pages --max-bytes 500000000"],
    show(admin, { args, flags }) {
      const maxBytes = flags.count("max-bytes");
      return admin.caches.create({
        name: args[0]!,
        ...spreadOf(flags),
        ...maxBytes && { maxBytes },
      });
    },
  }),
  showing({
    name: "cache update",
    takes: "CACHE",
    summary: "change a cache's settings",
    flags: { ...CONSISTENCY, ...REPLICATION_FLAGS, ...MAX_BYTES },
    examples: ["cache update sessions --consistency quorum", "cache update pages --max-bytes 0"],
    show(admin, { args, flags }) {
      const maxBytes = flags.count("max-bytes");
      const limit = maxBytes !== undefined && { maxBytes: maxBytes || null };
      return admin.caches.update(args[0]!, { ...spreadOf(flags), ...limit });
    },
  }),
  doing({
    name: "cache delete",
    takes: "CACHE",
    summary: "delete a whole cache with all its keys",
    examples: ["cache delete sessions --yes"],
    within: () => ({}),
    question: ({ args }) => `Delete the whole cache ${args[0]} with all its keys?`,
    done: "deleted",
    run: (admin, { args }) => admin.caches.delete(args[0]!),
  }),
];
