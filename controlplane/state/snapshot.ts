// Serializes and restores the state (spec/raft.md §9.4): one line of JSON per record, with tables
// and rows in order. Rule: equal states serialize to identical bytes.

import { canonical } from "./canonical.ts";
import type { Feed, FeedItem } from "./feed.ts";
import type { Metadata, Placement } from "./metadata.ts";
import type { Table } from "./table.ts";

type Tables = {
  [Name in keyof Metadata as Metadata[Name] extends Table<infer _> ? Name : never]: 1;
};
type Feeds = { [Name in keyof Metadata as Metadata[Name] extends Feed<infer _> ? Name : never]: 1 };

const TABLES: Readonly<Tables> = {
  assignments: 1,
  auth: 1,
  caches: 1,
  credentials: 1,
  features: 1,
  generations: 1,
  groupings: 1,
  issuers: 1,
  namespaces: 1,
  nodes: 1,
  policies: 1,
  refreshTokens: 1,
  reports: 1,
  revocations: 1,
  settings: 1,
  streams: 1,
  tenants: 1,
};
const FEEDS: Readonly<Feeds> = {
  assignmentFeed: 1,
  cacheFeed: 1,
  namespaceFeed: 1,
  nodeFeed: 1,
  revocationFeed: 1,
  streamFeed: 1,
  tenantFeed: 1,
};
const TABLE_NAMES = Object.keys(TABLES) as (keyof Tables)[];
const FEED_NAMES = Object.keys(FEEDS) as (keyof Feeds)[];

type Line =
  | { readonly table: keyof Tables; readonly key: string; readonly row: unknown }
  | { readonly feed: keyof Feeds; readonly next_seq: number; readonly items: FeedItem[] }
  | { readonly placement: Placement };

/** Characters per chunk; encoding each line separately would cost more than writing it. */
const PIECE = 32 * 1024;

/** Serializes the state in chunks. */
export function* saveMetadata(state: Metadata): Generator<Uint8Array> {
  const encoder = new TextEncoder();
  let text = "";
  for (const line of lines(state)) {
    text += `${canonical(line)}\n`;
    if (text.length < PIECE) continue;
    yield encoder.encode(text);
    text = "";
  }
  yield encoder.encode(text);
}

function* lines(state: Metadata): Generator<Line> {
  yield { placement: state.placement };
  for (const table of TABLE_NAMES) {
    const rows: Table<unknown> = state[table];
    for (const [key, row] of rows.entries()) yield { table, key, row };
  }
  for (const name of FEED_NAMES) {
    const feed: Feed<FeedItem> = state[name] as unknown as Feed<FeedItem>;
    // Omit an empty revocation feed: members below compatibility level 6 cannot read it. It stays
    // empty for as long as the group has such a member.
    if (name === "revocationFeed" && feed.nextSeq === 0) continue;
    yield { feed: name, next_seq: feed.nextSeq, items: [...feed.kept()] };
  }
}

/** Fills an empty state with what `saveMetadata` wrote. */
export function restoreMetadata(state: Metadata, bytes: Uint8Array): void {
  for (const text of new TextDecoder().decode(bytes).split("\n").slice(0, -1)) {
    const line = JSON.parse(text) as Line;
    if ("placement" in line) state.placement = line.placement;
    else if ("table" in line) (state[line.table] as Table<unknown>).set(line.key, line.row);
    else {
      const feed = state[line.feed] as unknown as Feed<FeedItem>;
      feed.restore(line.next_seq, line.items);
    }
  }
}
