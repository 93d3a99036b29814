// Jobs, schedules and group settings (spec/jobs.md §6). Types that start with `deno.` belong to
// this implementation; other brokers answer them with `unsupported`.

import type { RoutingMapping } from "../routing.ts";

/** The state of a job; `expired`: it has finished, and its outcome is no longer stored. */
export type JobState =
  | "delayed"
  | "waiting"
  | "active"
  | "retrying"
  | "completed"
  | "dead"
  | "cancelled"
  | "expired";

/** A job to add, or the job that a schedule repeats. */
export interface JobContent {
  /** The record's bytes. */
  readonly payload: Uint8Array;
  /** Key and headers, as in an extended frame. */
  readonly block?: Uint8Array;
  /** 0 (the default) to 7; higher runs first. */
  readonly priority?: number;
  /** Deliveries before it becomes a dead letter; absent: the group's limit. */
  readonly attempts?: number;
  /** De-duplicates the job. Required with a due time. */
  readonly id?: string;
  /** How long the id de-duplicates other jobs after this one entered the stream. */
  readonly dedupe_ms?: bigint;
  /** Due this long after the leader received it. */
  readonly delay_ms?: bigint;
  /** Due at this Unix time. */
  readonly at_ms?: bigint;
  /** Replaces a delayed job with the same id. */
  readonly replace?: boolean;
}

/** The result of adding one job. */
export interface JobReceipt {
  /** Offset of the job's record; absent while it is delayed. */
  readonly offset?: bigint;
  /** A job with this id already exists, and nothing was written. */
  readonly duplicate?: boolean;
  /** For a job without an offset: distinguishes it from other jobs with the same id. */
  readonly nonce?: number;
}

/** A failed attempt. */
export interface JobFailure {
  /** Its number, from 1. */
  readonly attempt: number;
  /** Unix time. */
  readonly at_ms: bigint;
  /** The error that the consumer reported; the first line is a summary. */
  readonly text: string;
}

/** A job as one group sees it. */
export interface JobEntry {
  /** Its state. */
  readonly state: JobState;
  /** The id that it was added with. */
  readonly id?: string;
  /** Offset of the job's record; absent while it is delayed. */
  readonly offset?: bigint;
  /** Absent once retention has removed the record, or if it was not asked for. */
  readonly payload?: Uint8Array;
  /** Key and headers. */
  readonly block?: Uint8Array;
  /** 0 to 7. */
  readonly priority: number;
  /** Attempts so far; 0 for a job that was finished by a broker of 0.2.0 or earlier. */
  readonly attempts: number;
  /** Unix time at which a delayed or retrying job is due. */
  readonly due_ms?: bigint;
  /** The result sent with the job's ack. */
  readonly result?: Uint8Array;
  /** Why its ack carried no result. */
  readonly result_error?: string;
  /** Why it is dead. */
  readonly reason?: string;
  /** For a job without an offset: distinguishes it from other jobs with the same id. */
  readonly nonce?: number;
  /** `id` now refers to a newer job. */
  readonly superseded?: boolean;
  /** Unix time at which it was added. */
  readonly added_ms?: bigint;
  /** Unix time of its latest delivery. */
  readonly started_ms?: bigint;
  /** Unix time at which it was completed or cancelled, or died. */
  readonly finished_ms?: bigint;
  /** Its most recent failed attempts, oldest first. */
  readonly errors?: readonly JobFailure[];
  /** With the state `retrying`: it has not failed, but is parked. */
  readonly parked?: boolean;
  /** Its steps, oldest first, if they were asked for. */
  readonly steps?: readonly Uint8Array[];
  /** Its progress entry; not in lists. */
  readonly progress?: Uint8Array;
  /** Changes with `progress`. */
  readonly progress_version?: bigint;
  /** `payload` or `result` was cut to `preview_bytes`. */
  readonly truncated?: boolean;
}

/** When a schedule adds its job: exactly one of `cron` and `every_ms`. */
export interface ScheduleRule {
  /** Five fields, or six with seconds first. */
  readonly cron?: string;
  /** IANA zone of `cron`; default UTC. */
  readonly time_zone?: string;
  /** At each multiple of this interval since the Unix epoch. */
  readonly every_ms?: bigint;
  /** Which missed ticks run after an outage; default `one`. */
  readonly missed?: "one" | "none" | "all";
  /** No tick is before this Unix time. */
  readonly start_ms?: bigint;
  /** No tick is after this Unix time. */
  readonly end_ms?: bigint;
  /** Maximum number of jobs that it adds. */
  readonly count?: number;
  /** Skips a tick while the previous job is unfinished. */
  readonly skip_overlap?: boolean;
}

/** A stored schedule. */
export interface ScheduleEntry {
  /** Its name. */
  readonly name: string;
  /** When the schedule adds its job. */
  readonly rule: ScheduleRule;
  /** Payload of its jobs. */
  readonly payload: Uint8Array;
  /** Unix time of its next tick, if it has one. */
  readonly next_ms?: bigint;
  /** Key and headers of its jobs. */
  readonly block?: Uint8Array;
  /** Priority of its jobs. */
  readonly priority?: number;
  /** Delivery limit of its jobs. */
  readonly attempts?: number;
  /** With `count`: the jobs that it has added. */
  readonly fired?: number;
}

/** Settings of a group on one shard. In a request, absent = unchanged and 0 = the default. */
export interface GroupLimits {
  /** Whether delivery is paused. */
  readonly paused?: boolean;
  /** Whether retention preserves unfinished and dead jobs. */
  readonly keep?: boolean;
  /** Whether claims are journaled, and so survive a failover. */
  readonly claims?: "leader" | "durable";
  /** Deliveries before a job becomes a dead letter. */
  readonly attempts?: number;
  /** Maximum concurrent claims. */
  readonly concurrency?: number;
  /** Maximum started, unfinished jobs per key. */
  readonly key_concurrency?: number;
  /** Maximum deliveries within `rate_per_ms`. */
  readonly rate_max?: number;
  /** The window of `rate_max`. */
  readonly rate_per_ms?: number;
  /** How long results are stored. */
  readonly result_ttl_ms?: number;
  /** Age at which finished jobs are removed from the stream. */
  readonly retention_ms?: bigint;
  /** How long a job stays dead before it is discarded. */
  readonly dead_retention_ms?: bigint;
  /** Maximum deliveries per key within `key_rate_per_ms`. */
  readonly key_rate_max?: number;
  /** The window of `key_rate_max`. */
  readonly key_rate_per_ms?: number;
  /** Bound of the first retry delay, which workers apply. */
  readonly backoff_ms?: number;
  /** Bound of all retry delays. */
  readonly max_backoff_ms?: number;
}

/** Adds jobs to one shard; answered by `deno.job_added`. */
export interface JobAddMessage {
  /** Message type. */
  readonly type: "deno.job_add";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The group that retention waits for, unless the shard has one already. */
  readonly group?: string;
  /** Random id of the producer, which has at most one request in flight. */
  readonly producer: string;
  /** Rises with each new request of the producer; a retry repeats it. */
  readonly sequence: number;
  /** 1 to 1,024 jobs. */
  readonly jobs: readonly JobContent[];
  /** The shard count that the jobs were routed by; `stale_width` if the stream has another. */
  readonly shards?: number;
  /** With `shards`: the mapping that they were routed by; default `modulo`. */
  readonly routing?: RoutingMapping;
}

/** Confirms that the added jobs are committed. */
export interface JobAddedMessage {
  /** Message type. */
  readonly type: "deno.job_added";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** In the order of the request. */
  readonly jobs: readonly JobReceipt[];
  /** The log that the offsets belong to, if the request had `shards`. */
  readonly log_id?: string;
}

/** One ack in a `deno.job_ack`, with the fields of a `group_ack`. */
export interface JobAck {
  /** Offset of the job's record. */
  readonly offset: bigint;
  /** Attempt number of the delivery being acknowledged. */
  readonly attempts: number;
  /** At most 64 KiB. */
  readonly result?: Uint8Array;
  /** Why the job's result could not be sent. */
  readonly result_error?: string;
  /** `token` of the poll's answer. */
  readonly token?: number;
}

/** Several acks; answered by `cache_ok`. After an error, any of them may have taken effect. */
export interface JobAckMessage {
  /** Message type. */
  readonly type: "deno.job_ack";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** The log that the jobs were claimed from. */
  readonly log_id?: string;
  /** At most 1,024. */
  readonly acks: readonly JobAck[];
}

/** Cancels a job that is not running; answered by `deno.job_changed`. */
export interface JobCancelMessage {
  /** Message type. */
  readonly type: "deno.job_cancel";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** The job's id, unless `offset` is given. */
  readonly id?: string;
  /** Offset of the job's record. */
  readonly offset?: bigint;
  /** With `id`: the job that had this `nonce`; absent: the newest job with the id. */
  readonly nonce?: number;
  /** With `offset`: id of the log that the job was added to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
  /** Also cancels a job that is running. */
  readonly force?: boolean;
}

/** Makes a delayed or retrying job due now; answered by `deno.job_changed`. */
export interface JobPromoteMessage {
  /** Message type. */
  readonly type: "deno.job_promote";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** The job's id, unless `offset` is given. */
  readonly id?: string;
  /** Offset of the job's record. */
  readonly offset?: bigint;
  /** With `id`: the job that had this `nonce`; absent: the newest job with the id. */
  readonly nonce?: number;
  /** With `offset`: id of the log that the job was added to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
}

/** Cancels some jobs that are not running; answered by `deno.queue_drained`. */
export interface QueueDrainMessage {
  /** Message type. */
  readonly type: "deno.queue_drain";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** Cancels delayed jobs too. */
  readonly delayed: boolean;
  /** `next` of the previous answer. */
  readonly before?: bigint;
}

/** Confirms one committed step of a queue drain. */
export interface QueueDrainedMessage {
  /** Message type. */
  readonly type: "deno.queue_drained";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Jobs that were cancelled. */
  readonly count: number;
  /** The end of the stream when the drain began; absent: nothing is left to cancel. */
  readonly next?: bigint;
}

/** Answers a cancel, a promote, or a change of a schedule. */
export interface JobChangedMessage {
  /** Message type. */
  readonly type: "deno.job_changed";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The job is cancelled now or was promoted, or the schedule existed before. */
  readonly found: boolean;
  /** The steps of a cancelled job, which name its children. */
  readonly steps?: readonly Uint8Array[];
}

/** Asks for one job; answered by `deno.job_page`. */
export interface JobGetMessage {
  /** Message type. */
  readonly type: "deno.job_get";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** The job's id, unless `offset` is given. */
  readonly id?: string;
  /** Offset of the job's record. */
  readonly offset?: bigint;
  /** Waits this long for the job to finish, and leaves out its payload. */
  readonly wait_ms?: number;
  /** With `id`: the job that had this `nonce`; absent: the newest job with the id. */
  readonly nonce?: number;
  /** With `offset`: id of the log that the job was added to. A mismatch is `stale_claim`. */
  readonly log_id?: string;
  /** Adds the job's steps to the response. */
  readonly with_steps?: boolean;
  /** With `wait_ms`: the wait also ends when the job's progress has another version. */
  readonly progress_version?: bigint;
}

/** Asks for the jobs in one state; answered by `deno.job_page`. */
export interface JobListMessage {
  /** Message type. */
  readonly type: "deno.job_list";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** Their state. */
  readonly state: JobState;
  /** `next` of the previous page. */
  readonly after?: string;
  /** Lists from the highest offset or due time down. Echoed in the response. */
  readonly descending?: boolean;
  /** With the state `retrying`: lists parked jobs instead. */
  readonly parked?: boolean;
  /** Cuts each payload and result to this length. */
  readonly preview_bytes?: number;
}

/** Jobs, by offset or due time. */
export interface JobPageMessage {
  /** Message type. */
  readonly type: "deno.job_page";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** May be empty although there is a next page. */
  readonly jobs: readonly JobEntry[];
  /** Absent on the last page. */
  readonly next?: string;
  /** The list is in descending order, as was asked. */
  readonly descending?: boolean;
}

/** Changes the settings of a group; answered by `deno.queue_info`. */
export interface QueueConfigureMessage {
  /** Message type. */
  readonly type: "deno.queue_configure";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** The settings to change. */
  readonly settings: GroupLimits;
  /** Changes only the settings that are not set. */
  readonly if_unset?: boolean;
}

/** Asks for `deno.queue_info`. */
export interface QueueDescribeMessage {
  /** Message type. */
  readonly type: "deno.queue_describe";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
}

/** Settings of a group, and its jobs by state. */
export interface QueueInfoMessage {
  /** Message type. */
  readonly type: "deno.queue_info";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Settings that are not at their default. */
  readonly settings: GroupLimits;
  /** Jobs that are not due yet. */
  readonly delayed: bigint;
  /** Jobs that are due and unclaimed. */
  readonly waiting: bigint;
  /** Claimed jobs. */
  readonly active: bigint;
  /** Failed jobs that await a retry. */
  readonly retrying: bigint;
  /** Dead letters. */
  readonly dead: bigint;
  /** Waiting for children or the end of a sleep; absent: 0. */
  readonly parked?: bigint;
}

/** Creates or updates a schedule; answered by `deno.job_changed`. */
export interface SchedulePutMessage {
  /** Message type. */
  readonly type: "deno.schedule_put";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The group that retention waits for, as in `deno.job_add`. */
  readonly group?: string;
  /** Its name. */
  readonly name: string;
  /** When the schedule adds its job. */
  readonly rule: ScheduleRule;
  /** The job to add at each tick, without an id or due time. */
  readonly job: JobContent;
}

/** Deletes a schedule; answered by `deno.job_changed`. */
export interface ScheduleDeleteMessage {
  /** Message type. */
  readonly type: "deno.schedule_delete";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Its name. */
  readonly name: string;
}

/** Asks for `deno.schedule_page`. */
export interface ScheduleListMessage {
  /** Message type. */
  readonly type: "deno.schedule_list";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index. */
  readonly shard: number;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Consumer group. */
  readonly group: string;
  /** `next` of the previous page. */
  readonly after?: string;
}

/** Schedules, by name. */
export interface SchedulePageMessage {
  /** Message type. */
  readonly type: "deno.schedule_page";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** One page. */
  readonly schedules: readonly ScheduleEntry[];
  /** Absent on the last page. */
  readonly next?: string;
}

/** Sets whether a group's claims are durable; answered by `group_configured`. */
export interface GroupConfigureMessage {
  /** Message type. */
  readonly type: "group_configure";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Stream. */
  readonly stream: string;
  /** Shard index; absent: every shard. */
  readonly shard?: number;
  /** Consumer group. */
  readonly group: string;
  /** Whether claims survive a failover. */
  readonly claims: "leader" | "durable";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
}

/** Confirms a group's effective `claims` setting. */
export interface GroupConfiguredMessage {
  /** Message type. */
  readonly type: "group_configured";
  /** Whether claims survive a failover. */
  readonly claims: "leader" | "durable";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
}

/** Asks for the queues of a namespace on the shards that a broker leads. */
export interface QueueListMessage {
  /** Message type. */
  readonly type: "deno.queue_list";
  /** Tenant. */
  readonly tenant_id: string;
  /** Namespace. */
  readonly namespace: string;
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The `next` of the previous page. */
  readonly after?: string;
}

/** The name of a queue. */
export interface QueueEntry {
  /** Stream. */
  readonly stream: string;
  /** Consumer group. */
  readonly group: string;
}

/** The response to `deno.queue_list`. */
export interface QueuePageMessage {
  /** Message type. */
  readonly type: "deno.queue_page";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** Queues that the token may consume from. */
  readonly queues: readonly QueueEntry[];
  /** Addresses of the other brokers that lead durable shards of the namespace. */
  readonly leaders: readonly string[];
  /** Where the list continues; absent: it has ended. */
  readonly next?: string;
}
