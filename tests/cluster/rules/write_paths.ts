// The table of every way to write data, which `rules_test.ts` runs the rules through. Rule: every
// request that a server accepts is either a row or listed in `NOT_WRITES` with the reason.

import type { AddedJob } from "@felix/client";
import { JobError } from "@felix/client/errors";
import { encodeRecordBlock } from "@felix/wire";
import { utf8 } from "../../conformance/frames.ts";
import type { Answer } from "../../http/api.ts";
import { batchOf } from "../../kafka/client.ts";
import { accepted, type User } from "./user.ts";

export type Protocol = "native" | "http" | "kafka";

/** A user of the stream and the cache that are called `name`. */
export interface Writer {
  readonly user: User;
  readonly name: string;
  /** The subject or key of a record or job, for the requests that can store one. */
  readonly subject?: string;
}

/**
 * Takes a position after a write of the value `KEY` that returned `result`, and returns a function
 * that uses the position. That rejects, or resolves to `null`, if the position is not accepted.
 */
type Position = (writer: Writer, result: unknown) => Promise<() => Promise<unknown>>;

export interface WritePath {
  readonly protocol: Protocol;
  /** The native message type, the OpenAPI operation or the Kafka API. */
  readonly request: string;
  /** Tells the rows of one request apart. `json` is sent without the TypeScript client. */
  readonly form?: string;
  readonly stores: "record" | "job" | "entry" | "counter" | "schedule" | "value";
  /** Stores `value` as the JSON of a record or job, or as a key or a schedule's or value's name. */
  write(writer: Writer, value: string): Promise<unknown>;
  /** Whether a permission on the record's subject is enough. */
  readonly bySubject?: true;
  /** HTTP: the route, for bodies that are out of bounds. */
  readonly route?: (name: string) => string;
  /** The position that the request takes or returns, or why that does not name its log. */
  readonly position?: Position | string;
}

const quoted = JSON.stringify;
const base64 = (value: string) => btoa(quoted(value));
const HOURLY = { everyMs: 3_600_000 };

const stream = async ({ user, name }: Writer) => (await user.felix()).stream(name);
const queue = async ({ user, name }: Writer) => (await user.felix()).queue(name);
const cache = async ({ user, name }: Writer) => (await user.felix()).cache(name);
const counters = async ({ user, name }: Writer) => (await user.felix()).counters(name);

/** The ids of the jobs that values are sent to. There are many, because each takes only 500. */
export const RECEIVERS: readonly string[] = Array.from({ length: 64 }, (_, at) => `job-${at}`);

/** The id of the job that gets `value`. */
export function receiverOf(value: string): string {
  const hash = [...value.slice(0, 64)].reduce(
    (sum, each) => sum * 31 + each.charCodeAt(0) >>> 0,
    0,
  );
  return RECEIVERS[hash % RECEIVERS.length]!;
}

/** The next offset of each stream, so that a conditional write needs no read before it. */
const ends = new Map<string, number>();

async function atEnd(name: string, write: (offset: number) => Promise<unknown>): Promise<void> {
  const offset = ends.get(name) ?? 0;
  const end = await write(offset).then(() => undefined, (error) => {
    const tail = error.tail ?? /"available":(\d+)/.exec(error.message)?.[1];
    return tail === undefined ? Promise.reject(error) : Number(tail);
  });
  ends.set(name, end ?? offset + 1);
  if (end !== undefined) await atEnd(name, write);
}

const offsetFor = (method: "publish" | "commit"): Position => async (w) => {
  const log = await stream(w);
  const { next: expectedOffset, logId } = await log.read();
  return () => log[method]("stale", { expectedOffset, logId });
};

function nullIfUnknown(error: Error): null {
  if (!error.message.includes("job_unknown")) throw error;
  return null;
}

const POSITIONS = {
  checkpoint: async (w) => {
    const log = await stream(w);
    const { checkpoint: since } = await log.read({ last: 1 });
    return () => log.publish("stale", { ifUnchanged: { subjects: ["stale"], since } });
  },
  job: (_, added) => Promise.resolve(() => (added as AddedJob).info()),
  receiver: async (w) => {
    const job = await (await queue(w)).add(0, { id: RECEIVERS[0]! });
    return () =>
      job.send("stale", 0).catch((error) =>
        error instanceof JobError ? null : Promise.reject(error)
      );
  },
  jobId: ({ user, name }, answer) => {
    const [{ id }] = [(answer as Answer).json].flat();
    return Promise.resolve(() => user.http(`GET queues/${name}/jobs/${id}`).catch(nullIfUnknown));
  },
  receiverId: async ({ user, name }) => {
    const { ref } = (await (await user.felix()).queue(name).job(RECEIVERS[0]!).info())!;
    const line = `POST queues/${name}/jobs/${ref}/values/stale`;
    return () => user.http(line, { data: 0 }).catch(nullIfUnknown);
  },
  version: async (w) => {
    const entries = await cache(w);
    const { version, logId } = (await entries.entry("KEY"))!;
    return () => entries.putIf("KEY", "stale", version, { logId });
  },
  page: async ({ user, name }) => {
    const { next, logId } = (await user.http(`GET streams/${name}/records`)).json;
    const query = `expectedOffset=${next}&logId=${logId}`;
    return () => user.http(`POST streams/${name}/records?${query}`, { data: "stale" });
  },
  etag: ({ user, name }, answer) => {
    const headers = { "if-match": (answer as Answer).headers.get("etag") };
    return Promise.resolve(() => user.http(`PUT caches/${name}/entries/KEY`, "stale", headers));
  },
  topicId: async ({ user, name }) => {
    const kafka = await user.kafka();
    const { topicId } = (await kafka.ask("Metadata", { topics: [{ name }] })).topics[0]!;
    const topics = [{ topicId, partitions: [{ partition: 0, partitionMaxBytes: 1024 }] }];
    return async () =>
      accepted((await kafka.ask("Fetch", { topics })).responses[0]!.partitions[0]!);
  },
} satisfies Record<string, Position>;

function native(
  request: string,
  stores: WritePath["stores"],
  write: WritePath["write"],
  more: Partial<WritePath> = {},
): WritePath {
  return { protocol: "native", request, stores, write, ...more };
}

/** `route` has `NAME` for the stream or cache, and `KEY` for the value. */
function http(
  request: string,
  stores: WritePath["stores"],
  route: string,
  body: (value: string, subject?: string) => unknown,
  { headers, ...more }: Partial<WritePath> & { readonly headers?: object } = {},
): WritePath {
  const line = (name: string, key = "key") => route.replace("NAME", name).replace("KEY", key);
  const write = ({ user, name, subject }: Writer, value: string) =>
    user.http(line(name, value.slice(0, 200)), body(value, subject), headers);
  return { protocol: "http", request, stores, route: line, write, ...more };
}

const [RECORDS, JOBS] = ["POST streams/NAME/records", "POST queues/NAME/jobs"];
const ENTRY = "PUT caches/NAME/entries/KEY";

export const WRITE_PATHS: readonly WritePath[] = [
  native("publish_batch", "record", async (w, value) => {
    await (await stream(w)).publish(quoted(value), { subject: w.subject });
  }, { form: "binary", bySubject: true }),
  native("publish_batch", "record", ({ user, name: stream, subject }, value) => {
    const payloads = [base64(value)];
    const blocks = subject && [encodeRecordBlock({ key: utf8(subject), headers: [] }).toBase64()];
    return user.native({ type: "publish_batch", stream, payloads, blocks, ack: "per_batch" });
  }, { form: "json", bySubject: true }),
  native("publish", "record", ({ user, name: stream }, value) => {
    return user.native({ type: "publish", stream, payload: base64(value), ack: "per_message" });
  }, { form: "json" }),
  native("publish_idempotent", "record", async (w, value) => {
    await using producer = await (await stream(w)).producer();
    await producer.publish(quoted(value), { subject: w.subject });
  }, { bySubject: true }),
  native("publish_if", "record", async (w, value) => {
    const log = await stream(w);
    const { name, subject } = w;
    await atEnd(name, (at) => log.publish(quoted(value), { expectedOffset: BigInt(at), subject }));
  }, { position: offsetFor("publish"), bySubject: true }),
  native("deno.publish_checked", "record", async (w, value) => {
    const once = { id: crypto.randomUUID(), dedupeMs: 1000 };
    await (await stream(w)).publish(quoted(value), { ...once, subject: w.subject });
  }, { position: POSITIONS.checkpoint, bySubject: true }),
  native("commit", "record", async (w, value) => (await stream(w)).commit(quoted(value)), {
    position: offsetFor("commit"),
  }),
  native("deno.job_add", "job", async (w, value) => {
    return await (await queue(w)).add(value, w.subject ? { key: w.subject } : {});
  }, { position: POSITIONS.job }),
  native("deno.job_add_strict", "job", async (w, value) => {
    return await (await queue(w)).add(value, { key: w.subject, expiresInMs: HOURLY.everyMs });
  }, { position: POSITIONS.job }),
  native("deno.job_add_waiting", "job", async (w, value) => {
    const options = { id: crypto.randomUUID(), key: w.subject, overlap: "wait" } as const;
    return await (await queue(w)).add(value, options);
  }),
  native("deno.job_send", "value", async (w, value) => {
    await (await queue(w)).job(receiverOf(value)).send(value.slice(0, 128), value);
  }, { position: POSITIONS.receiver }),
  native("deno.job_send", "value", ({ user, name: stream }, value) => {
    const job = { stream, shard: 0, group: "workers", id: receiverOf(value) };
    const sent = { name: value.slice(0, 128), value: base64(value) };
    return user.native({ type: "deno.job_send", ...job, ...sent });
  }, { form: "json" }),
  native("deno.schedule_put", "schedule", async (w, value) => {
    await (await queue(w)).schedule(value, HOURLY, value);
  }),
  native("deno.schedule_set", "schedule", async (w, value) => {
    await (await queue(w)).schedule(value, { ...HOURLY, count: 1 }, value);
  }),
  native("deno.schedule_set_strict", "schedule", async (w, value) => {
    await (await queue(w)).schedule(value, HOURLY, value, { expiresInMs: HOURLY.everyMs });
  }),
  native("deno.schedule_upsert", "schedule", async (w, value) => {
    await (await queue(w)).schedule(value, { ...HOURLY, skipIfWaiting: true }, value);
  }),
  native("cache_put", "entry", async (w, value) => (await cache(w)).put(value, value)),
  native("cache_put_if", "entry", async (w, key) => (await cache(w)).putIf(key, key, "absent"), {
    position: POSITIONS.version,
  }),
  native("counter_add", "counter", async (w, key) => (await counters(w)).add(key, 1)),
  native("deno.counter_add_expiring", "counter", async (w, key) => {
    await (await counters(w)).add(key, 1, { ttlMs: HOURLY.everyMs });
  }),

  http("publish", "record", RECORDS, (data, subject) => ({ data, subject }), { bySubject: true }),
  http("publish", "record", RECORDS, (data) => ({ data }), {
    form: "conditional",
    position: POSITIONS.page,
    bySubject: true,
    write: ({ user, name, subject: key }, data) =>
      atEnd(
        name,
        (end) => user.http(`POST streams/${name}/records?expectedOffset=${end}`, { data, key }),
      ),
  }),
  http("addJobs", "job", JOBS, (data, key) => ({ data, key }), { position: POSITIONS.jobId }),
  http("addJobs", "job", JOBS, (data) => [{ data }, { data: 0, delayMs: HOURLY.everyMs }], {
    form: "array",
    position: POSITIONS.jobId,
  }),
  http("sendValue", "value", `${JOBS}/${RECEIVERS[0]}/values/KEY`, (data) => ({ data }), {
    position: POSITIONS.receiverId,
    write: ({ user, name }, data) => {
      const path = `jobs/${receiverOf(data)}/values/${data.slice(0, 128)}`;
      return user.http(`POST queues/${name}/${path}`, { data });
    },
  }),
  http("putSchedule", "schedule", "PUT queues/NAME/schedules/KEY", (data) => ({ ...HOURLY, data })),
  http("putEntry", "entry", ENTRY, String),
  http("putEntry", "entry", ENTRY, String, {
    form: "conditional",
    headers: { "if-none-match": "*" },
    position: POSITIONS.etag,
  }),
  http(
    "addToCounter",
    "counter",
    "POST caches/NAME/counters/KEY",
    (key) => "{}".padEnd(key.length * 2),
  ),

  {
    protocol: "kafka",
    request: "Produce",
    position: POSITIONS.topicId,
    stores: "record",
    async write({ user, name, subject }, value) {
      const key = subject === undefined ? null : utf8(subject);
      const records = [{ timestampMs: 1, key, value: utf8(quoted(value)), headers: [] }];
      const batch = batchOf([], { records });
      accepted(await (await user.kafka()).produce(name, batch, 0, user.timeoutMs));
    },
  },
];

/** The other requests, by the reason why the rules for writes are not run through them. */
export const NOT_WRITES: Readonly<Record<string, Partial<Record<Protocol, string>>>> = {
  "only reads": {
    native: `cache_get counter_get cache_watch deno.cache_keys deno.cache_stats stream_read
      offset_for_time state_get
      subscribe group_dead_letters group_describe deno.job_get deno.job_list deno.job_wait
      deno.queue_events deno.queue_describe deno.queue_list deno.schedule_list deno.kafka_groups
      deno.kafka_ends topology stream_shards cache_shards shard_owners shard_inspect
      subscriptions_list deno.broker_stats deno.backup_list deno.backup_open deno.job_finished
      deno.dependency_read deno.dependency_scan deno.limits deno.job_watch deno.output_find
      deno.output_read`,
    http: `getEntry getCounter readRecords followRecords getJob listJobs countJobs getQueueSettings
      listSchedules followOutput`,
    kafka: `Fetch ListOffsets Metadata OffsetFetch FindCoordinator DescribeGroups ListGroups
      DescribeConfigs DescribeCluster DescribeLogDirs`,
  },
  "sets up a session or a login, and stores nothing": {
    native: "auth error publish_width deno.publish_resume producer_init",
    http: "createToken",
    kafka: "ApiVersions SaslHandshake SaslAuthenticate InitProducerId",
  },
  "removes data, which must work when a quota is used up": {
    native: `cache_delete cache_delete_if deno.cache_clear deno.counter_delete trim_before
      group_discard group_delete
      deno.job_cancel deno.job_cancel_many deno.queue_drain deno.schedule_delete deno.job_prune
      deno.job_remove deno.job_cancel_key`,
    http: "deleteEntry clearCache deleteCounter cancelJob cancelJobs deleteSchedule",
    kafka: "DeleteTopics DeleteGroups DeleteRecords OffsetDelete",
  },
  "records a consumer's progress with records that are stored already": {
    native: `group_poll group_ack group_nack group_extend group_dead_letter group_redrive group_seek
      deno.job_ack deno.job_promote deno.job_save deno.job_park deno.job_wake deno.job_hold
      deno.job_time_out deno.job_restart deno.job_rerun deno.job_report deno.job_retry
      deno.queue_throttle deno.queue_hold deno.dependency_write deno.group_join deno.queue_on_end
      deno.output_write`,
    http: `claimJobs extendClaim reportProgress completeJob failJob retryJob retryDeadJobs
      writeOutput`,
    kafka: "OffsetCommit JoinGroup SyncGroup Heartbeat LeaveGroup ConsumerGroupHeartbeat",
  },
  "has no data of its own: it brings a stored schedule's tick forward": {
    native: "deno.schedule_promote",
  },
  "has no data of its own: it stores a key's value again, within the quotas": {
    native: "deno.cache_touch",
    http: "touchEntry",
  },
  "is administration": {
    native: `group_configure deno.group_update deno.queue_configure deno.queue_create
      deno.restore_open`,
    http: "putStream putCache putQueue pauseQueue resumeQueue",
    kafka: "CreateTopics AlterConfigs IncrementalAlterConfigs",
  },
  "has no data of its own: it passes a stored schedule's job to `deno.job_add`": {
    http: "runSchedule",
  },
};
