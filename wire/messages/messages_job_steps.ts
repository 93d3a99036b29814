// Steps, waits and state changes of jobs (spec/jobs.md §6, §8).

import type { JobContent, ScheduleRule } from "./messages_job.ts";

/** A state change of a job. */
export interface JobChange {
  /** The job's new state, or `progress`. */
  readonly state: string;
  /** Unix time of the change. */
  readonly at_ms: bigint;
  /** Offset of the job's record; absent while it is delayed. */
  readonly offset?: bigint;
  /** The id that it was added with. */
  readonly id?: string;
}

/** Stores steps or progress under a worker's claim; answered by `deno.job_saved`. */
export interface JobSaveMessage {
  /** Message type. */
  readonly type: "deno.job_save";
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
  /** Offset of the job's record. */
  readonly offset: bigint;
  /** Delivery number of the claim. */
  readonly attempts: number;
  /** `token` of the poll's response. */
  readonly token: number;
  /** Id of the log that the job was claimed from. */
  readonly log_id?: string;
  /** Entries to append. The broker does not interpret them. */
  readonly steps: readonly Uint8Array[];
  /** Replaces the job's progress entry. */
  readonly progress?: Uint8Array;
  /** Asks for the stored entries, if they have at most this many bytes. */
  readonly load_bytes?: number;
}

/** The entries are committed. */
export interface JobSavedMessage {
  /** Message type. */
  readonly type: "deno.job_saved";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** The leader's Unix time. */
  readonly now_ms: bigint;
  /** All steps, oldest first; absent if they were not asked for or exceed `load_bytes`. */
  readonly steps?: readonly Uint8Array[];
  /** With `steps`: the progress entry. */
  readonly progress?: Uint8Array;
}

/** Ends a worker's claim without using an attempt; answered by `cache_ok`. */
export interface JobParkMessage {
  /** Message type. */
  readonly type: "deno.job_park";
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
  /** Offset of the job's record. */
  readonly offset: bigint;
  /** Delivery number of the claim. */
  readonly attempts: number;
  /** `token` of the poll's response. */
  readonly token: number;
  /** Id of the log that the job was claimed from. */
  readonly log_id?: string;
  /** The job is delivered again after this time. */
  readonly delay_ms: bigint;
  /** Parks it; this many wake-ups end the delay, and 0 means none do. Absent: it is retrying. */
  readonly wakes?: number;
  /** No other job of its key is delivered during the delay. */
  readonly whole_key?: boolean;
}

/** Counts wake-ups for a parked or running job; answered by `deno.job_changed`. */
export interface JobWakeMessage {
  /** Message type. */
  readonly type: "deno.job_wake";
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
  /** Offset of the job's record. */
  readonly offset: bigint;
  /** Number of wake-ups. */
  readonly count: number;
}

/** Sets how long children keep their ids and outcomes; answered by `deno.job_changed`. */
export interface JobHoldMessage {
  /** Message type. */
  readonly type: "deno.job_hold";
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
  /** At most 1,024 ids of children. */
  readonly ids: readonly string[];
  /** Time from now. */
  readonly hold_ms: bigint;
}

/** Waits for state changes of a queue's jobs; answered by `deno.queue_event_page`. */
export interface QueueEventsMessage {
  /** Message type. */
  readonly type: "deno.queue_events";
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
  /** `next` of the previous response; absent: starts now, and does not wait. */
  readonly after?: string;
  /** Maximum wait for a change. */
  readonly wait_ms: number;
}

/** State changes, oldest first. */
export interface QueueEventPageMessage {
  /** Message type. */
  readonly type: "deno.queue_event_page";
  /** Request id, chosen by the client and echoed. */
  readonly request_id: bigint;
  /** At most 1,024. */
  readonly events: readonly JobChange[];
  /** Cursor for the next request. */
  readonly next: string;
  /** Changes before these were missed. */
  readonly gap?: boolean;
}

/** Like `deno.schedule_put`, for a rule with members that older brokers would ignore. */
export interface ScheduleSetMessage {
  /** Message type. */
  readonly type: "deno.schedule_set";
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
  /** Name of the schedule. */
  readonly name: string;
  /** When it ticks. */
  readonly rule: ScheduleRule;
  /** The job that each tick adds. */
  readonly job: JobContent;
}
