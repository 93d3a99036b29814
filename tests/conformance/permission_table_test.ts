// Every message of the protocol, built from its schema, is sent with one token for each row of
// `permission_table.ts`. Exactly the tokens that the table names must be served, so a new request
// fails this test until it has a row (spec/auth.md §9.2).

import { assert, assertEquals } from "@std/assert";
import { type JsonMember, type JsonShape, SCHEMAS } from "@felix/wire/internal";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { json, readJson } from "./frames.ts";
import { type PermissionRow, PERMISSIONS } from "./permission_table.ts";
import { FULL_OFFER, RawConnection } from "./raw_client.ts";

type Values = Readonly<Record<string, unknown>>;

/** The requests that need no permission, or any one on their stream or cache. */
const OPEN = words(`auth error extension topology producer_init publish_width deno.publish_resume
  stream_shards
  cache_shards shard_owners deno.limits deno.queue_create`);
/** It lists only the groups of Kafka clients, so `kafka_lag_test.ts` checks it. */
const KAFKA_GROUPS = "deno.kafka_groups";
/** What an entry looks like, in the lists that leave out what the caller may not see. */
const LISTS: Readonly<Record<string, RegExp>> = {
  "deno.queue_list": /"events"/,
  "deno.kafka_ends": /"offsets":\[[^\]]/,
};
const CLUSTER_ACTION = /^(node|rbac)\./;

function words(text: string): string[] {
  return text.match(/\S+/g) ?? [];
}

function sampleOf(shape: JsonShape, values: Values): unknown {
  switch (shape.kind) {
    case "text":
    case "bytes":
      return "AAAA";
    case "bool":
      return false;
    case "word":
    case "choice":
      return shape.words[0];
    case "list":
      return [sampleOf(shape.of, values)];
    case "object":
      return objectOf(shape.members, values);
    case "tagged": {
      const [word, members] = Object.entries(shape.variants)[0]!;
      return { [shape.tag]: word, ...objectOf(members, values) };
    }
    default:
      return 0;
  }
}

/** An object with the members that are required, and those that have one of the `values`. */
function objectOf(members: readonly JsonMember[], values: Values): Values {
  const object: Record<string, unknown> = {};
  for (const { name, shape, presence } of members) {
    const isRequired = presence === "required" || presence === "present";
    if (name in values) object[name] = values[name];
    else if (isRequired) object[name] = sampleOf(shape, values);
  }
  return object;
}

function withImplied(actions: readonly string[]): string[] {
  return actions.flatMap((action) => {
    const row = PERMISSIONS.find(({ needs }) => `${needs}` === action);
    return [action, ...withImplied(row?.implies ?? [])];
  });
}

function permissionOf(action: string, namespace: string): string {
  if (CLUSTER_ACTION.test(action)) return `${action}:cluster:*`;
  if (action.startsWith("cache.")) return `${action}:cache:t1/${namespace}/sessions`;
  return `${action}:stream:t1/${namespace}/events`;
}

testsOnOneBroker("permissions", { durable: true }, {
  "every request is served to exactly the tokens that the guide names": async (
    broker,
    namespace,
  ) => {
    await using owner = await connectTo(broker, { namespace });
    await using connection = await RawConnection.connect(broker);
    const values = {
      tenant_id: "t1",
      namespace,
      stream: "events",
      topic: "events",
      group: "workers",
      cache: "sessions",
      key: "AAAA",
      id: "job",
      request_id: 1,
      limit: 1,
      ack: "per_batch",
    };
    const ask = async (type: string, token: string): Promise<string> => {
      const stream = await connection.stream(FULL_OFFER, token);
      await stream.send(json({ type, ...objectOf(SCHEMAS.get(type)!.members, values) }));
      await stream.finish();
      return JSON.stringify((await stream.rest()).map(readJson));
    };
    const tokenFor = (actions: readonly string[], where = namespace) =>
      broker.mintToken(actions.map((action) => permissionOf(action, where)));
    const tokens = new Map<readonly string[], string>();
    for (const { needs } of PERMISSIONS) tokens.set(needs, await tokenFor(needs));
    const all = [...new Set([...tokens.keys()].flat())];
    // This token has every permission, but in another namespace.
    tokens.set([], await tokenFor(all.filter((action) => !CLUSTER_ACTION.test(action)), "other"));
    await owner.queue("events").configure({ concurrency: 5 });

    const wrong: string[] = [];
    const listed = [...OPEN, KAFKA_GROUPS];
    const typesOf = ({ allows }: PermissionRow) => Object.values(allows).flatMap(words);
    for (const row of PERMISSIONS) {
      for (const type of typesOf(row)) {
        listed.push(type);
        const rows = PERMISSIONS.filter((each) => typesOf(each).includes(type));
        for (const [actions, token] of tokens) {
          const answer = await ask(type, token);
          assert(!/malformed request|"unsupported"/.test(answer), `${type}: ${answer}`);
          const isServed = LISTS[type]?.test(answer) ?? !answer.includes('"code":"forbidden"');
          const isAllowed = rows.some(({ needs }) =>
            needs.every((action) => withImplied(actions).includes(action))
          );
          if (isServed !== isAllowed) wrong.push(`${type} with ${actions}: ${answer}`);
        }
      }
    }
    const mighty = await tokenFor(all);
    for (const type of new Set(SCHEMAS.keys()).difference(new Set(listed))) {
      const answer = await ask(type, mighty);
      if (!answer.includes("unexpected message")) wrong.push(`${type} has no row: ${answer}`);
    }
    assertEquals(wrong, []);
  },
});
