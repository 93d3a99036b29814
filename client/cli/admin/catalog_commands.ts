// `felix stream`, and the `felix cache` commands that manage whole caches. `cache get` prints a
// value, so a cache's settings are under `cache show`.

import type { CacheInfo } from "../../admin/caches.ts";
import type { StreamInfo } from "../../admin/streams.ts";
import type { Command } from "../command.ts";
import { doing, listing, showing } from "./command_forms.ts";
import {
  CONSISTENCY,
  REPLICATION_FLAGS,
  SPREAD,
  spreadOf,
  STREAM_PLACE,
  STREAM_SETTINGS,
  streamPatch,
  streamSettings,
} from "./settings.ts";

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
    aliases: ["stream get"],
    takes: "STREAM",
    summary: "show a stream's settings",
    examples: ["stream show orders"],
    show: (admin, { args }) => admin.streams.get(args[0]!),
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
      "stream update orders --replication-factor 3",
    ],
    show: (admin, { args, flags }) => admin.streams.update(args[0]!, streamPatch(flags)),
  }),
  doing({
    name: "stream delete",
    takes: "STREAM",
    summary: "delete a stream and its records",
    examples: ["stream delete orders --yes"],
    question: ({ args }) => `Delete the stream ${args[0]} and its records?`,
    done: "deleted",
    run: (admin, { args }) => admin.streams.delete(args[0]!),
  }),
];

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
    summary: "show a cache's settings",
    examples: ["cache show sessions"],
    show: (admin, { args }) => admin.caches.get(args[0]!),
  }),
  showing({
    name: "cache create",
    takes: "CACHE",
    summary: "create a cache; succeeds if it exists with the same settings",
    flags: { ...SPREAD, ...CONSISTENCY },
    examples: ["cache create sessions --shards 4"],
    show: (admin, { args, flags }) => admin.caches.create({ name: args[0]!, ...spreadOf(flags) }),
  }),
  showing({
    name: "cache update",
    takes: "CACHE",
    summary: "change a cache's settings",
    flags: { ...CONSISTENCY, ...REPLICATION_FLAGS },
    examples: ["cache update sessions --consistency quorum"],
    show: (admin, { args, flags }) => admin.caches.update(args[0]!, spreadOf(flags)),
  }),
  doing({
    name: "cache delete",
    takes: "CACHE",
    summary: "delete a whole cache with all its keys",
    examples: ["cache delete sessions --yes"],
    question: ({ args }) => `Delete the whole cache ${args[0]} with all its keys?`,
    done: "deleted",
    run: (admin, { args }) => admin.caches.delete(args[0]!),
  }),
];
