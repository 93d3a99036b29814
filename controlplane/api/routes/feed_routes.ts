// HTTP routes of the change feeds (spec/controlplane.md §6). Their literal paths must be added
// before the parameterized routes that would also match.

import { z } from "@hono/zod-openapi";
import type { OpenAPIHono } from "@hono/zod-openapi";
import type { FeedItem } from "../../state/feed.ts";
import type { Metadata } from "../../state/metadata.ts";
import type { ApiContext, ApiVariables } from "../api_context.ts";
import { reported, routed, routedChange } from "./assignment_routes.ts";
import { AssignmentBody, CHANGES, RevocationBody } from "../../model/feed_schemas.ts";
import { Feeds } from "../feeds.ts";
import type { FeedOf } from "../feeds.ts";
import { overCluster } from "../guards.ts";
import { json, routesOf } from "../route.ts";
import { CacheBody, NamespaceBody, StreamBody, TenantBody } from "../../model/schemas.ts";
import { StateWaiters } from "../state_waiters.ts";

/** Maximum duration of a long poll. */
const MAX_WAIT_MS = 25_000;

/** Schema of a numeric query parameter, which is read as 0 if missing or invalid. */
const Count = z.string().optional()
  .transform((text) => /^\d{1,15}$/.test(text ?? "") ? Number(text) : 0)
  .openapi({ type: "integer" });

/** Describes how one feed is served over HTTP. */
interface ServedFeed<Change extends FeedItem> {
  /** The path after `/v1/`. */
  readonly name: string;
  readonly item: z.ZodType;
  readonly change: z.ZodType;
  readonly rows: (state: Metadata) => Iterable<unknown>;
  readonly feed: FeedOf<Change>;
  /** Transforms a change for the response; default: unchanged. */
  readonly shown?: (state: Metadata, change: Change) => unknown;
}

export function addFeedRoutes(app: OpenAPIHono<ApiVariables>, context: ApiContext): void {
  const feeds = new Feeds(context.store, new StateWaiters(context.store, context.closing));
  const route = routesOf(app, context, "Feeds");
  const add = <Change extends FeedItem>(served: ServedFeed<Change>): void =>
    addFeed(route, context, feeds, served);
  add({
    name: "tenants",
    item: TenantBody,
    change: CHANGES.tenants,
    rows: ({ tenants }) => tenants.values(),
    feed: ({ tenantFeed }) => tenantFeed,
  });
  add({
    name: "namespaces",
    item: NamespaceBody,
    change: CHANGES.namespaces,
    rows: ({ namespaces }) => namespaces.values(),
    feed: ({ namespaceFeed }) => namespaceFeed,
  });
  add({
    name: "streams",
    item: StreamBody,
    change: CHANGES.streams,
    rows: ({ streams }) => streams.values(),
    feed: ({ streamFeed }) => streamFeed,
  });
  add({
    name: "caches",
    item: CacheBody,
    change: CHANGES.caches,
    rows: ({ caches }) => caches.values(),
    feed: ({ cacheFeed }) => cacheFeed,
  });
  add({
    name: "revocations",
    item: RevocationBody,
    change: CHANGES.revocations,
    rows: ({ revocations }) => revocations.values().map(({ id }) => ({ id })),
    feed: ({ revocationFeed }) => revocationFeed,
  });
  add({
    name: "shard-assignments",
    item: AssignmentBody,
    change: CHANGES.assignments,
    // Include the replicas' reported offsets: a starting broker compares them with its logs to
    // detect that its data directory was restored from an old backup.
    rows: (state) => state.assignments.values().map((each) => reported(state, routed(state, each))),
    feed: ({ assignmentFeed }) => assignmentFeed,
    shown: routedChange,
  });
}

function addFeed<Change extends FeedItem>(
  route: ReturnType<typeof routesOf<ApiContext>>,
  { store, changesPerPage }: ApiContext,
  feeds: Feeds,
  { name, item, change, rows, feed, shown }: ServedFeed<Change>,
): void {
  const numbered = (items: z.ZodType) =>
    z.object({ items: z.array(items), next_seq: z.number().int() });
  route(`GET /v1/${name}/snapshot`, {
    summary: `All ${name}, and the number of the next change`,
    guard: overCluster("node.view"),
    query: z.object({ min_seq: Count }),
    answers: { 200: json(numbered(item), "The current snapshot") },
  }, async ({ query: { min_seq }, request }) => {
    if (min_seq > 0) await feeds.reach(feed, min_seq, request.req.raw.signal);
    const { state } = store;
    return { items: [...rows(state)], next_seq: feed(state).nextSeq };
  });
  route(`GET /v1/${name}/changes`, {
    summary: `List changes to ${name} from a sequence number`,
    guard: overCluster("node.view"),
    query: z.object({ since: Count, wait_ms: Count }),
    answers: { 200: json(numbered(change), "At most one page; ask again from `next_seq`") },
  }, async ({ query: { since, wait_ms }, request }) => {
    const { items, next_seq } = await feeds.changes(feed, {
      since,
      limit: changesPerPage,
      waitMs: Math.min(wait_ms, MAX_WAIT_MS),
      gone: request.req.raw.signal,
    });
    const { state } = store;
    return { items: items.map((each) => shown?.(state, each) ?? each), next_seq };
  });
}
