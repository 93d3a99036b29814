// Objects that Felix only gives out, but that programs construct too: fakes that unit tests give
// to their handlers. An object with only the members of its release must still compile. The types
// that Felix accepts are checked in `released/`. A type is listed from the last release that gave
// it a required member. A `Pick` is such a member since, and is in the changelog.

import type * as now from "@felix/client";
import type { Kept } from "./kept.ts";
import type * as v1 from "./released/55b7a79/client.ts";
import type * as v3 from "./released/8a08cea/client.ts";
import type * as v8 from "./released/9825f81/client.ts";
import type * as v5 from "./released/9c3673e/client.ts";
import type * as v0 from "./released/a769997/client.ts";
import type * as v2 from "./released/baf0b31/client.ts";
import type * as v7 from "./released/df9b334/client.ts";
import type * as v4 from "./released/f3f60c3/client.ts";
import type * as v6 from "./released/ff2336a/client.ts";

export type OfFirstRelease = [
  Kept<v0.HandlerContext, now.HandlerContext>,
  Kept<v0.PublishResult, now.PublishResult>,
];

export type Of010 = [
  Kept<v1.FelixEvent, now.FelixEvent>,
  Kept<v1.DeadLetter, now.DeadLetter>,
  Kept<v1.CacheEntry, now.CacheEntry>,
  Kept<v1.WatchItem, now.WatchItem>,
];

export type Of020 = [
  Kept<v2.QueueSettings, now.QueueSettings>,
  Kept<v2.Claim, now.Claim>,
  Kept<v2.KeyPage, now.KeyPage>,
  Kept<v2.JobInfo, now.JobInfo>,
  Kept<v2.JobCounts, now.JobCounts>,
  Kept<v2.ScheduleInfo, now.ScheduleInfo>,
];

export type Of030 = [
  Kept<v3.QueueSettings, now.QueueSettings>,
  Kept<v3.FelixEvent, now.FelixEvent>,
  Kept<v3.Claim, now.Claim>,
  Kept<v3.StoredRecord, now.StoredRecord>,
  Kept<v3.StreamPage, now.StreamPage>,
  Kept<v3.Job, now.Job>,
  Kept<v3.BatchJob, now.BatchJob>,
  Kept<v3.ClaimedJob & Pick<now.ClaimedJob, "report">, now.ClaimedJob>,
  Kept<v3.JobClaim & Pick<now.JobClaim, "report">, now.JobClaim>,
  Kept<v3.JobHandle & Pick<now.JobHandle, "send">, now.JobHandle>,
  Kept<v3.AddedJob & Pick<now.AddedJob, "send">, now.AddedJob>,
  Kept<v3.JobCounts, now.JobCounts>,
  Kept<v3.ScheduleInfo, now.ScheduleInfo>,
];

export type Of040 = [
  Kept<v4.Job, now.Job>,
  Kept<v4.HandlerJob, now.HandlerJob>,
  Kept<v4.ClaimedJob, now.ClaimedJob>,
  Kept<v4.JobClaim, now.JobClaim>,
  Kept<v4.JobHandle, now.JobHandle>,
  Kept<v4.AddedJob, now.AddedJob>,
  Kept<v4.JobInfo, now.JobInfo>,
];

export type Of050 = [
  Kept<v5.HandlerJob, now.HandlerJob>,
  Kept<v5.JobHandle, now.JobHandle>,
  Kept<v5.AddedJob, now.AddedJob>,
  Kept<v5.ScheduleInfo, now.ScheduleInfo>,
];

export type Of060 = [
  Kept<v6.Job, now.Job>,
  Kept<v6.HandlerJob, now.HandlerJob>,
  Kept<v6.WorkflowJob, now.WorkflowJob>,
  Kept<v6.ScheduleInfo, now.ScheduleInfo>,
];

export type Of070 = [
  Kept<v7.Claim, now.Claim>,
  Kept<v7.CacheEntry, now.CacheEntry>,
  Kept<v7.CacheStats, now.CacheStats>,
  Kept<v7.QueueSettings, now.QueueSettings>,
  Kept<v7.WorkflowJob, now.WorkflowJob>,
];

export type Of080 = [
  Kept<v8.BatchRecord, now.BatchRecord>,
  Kept<v8.BlockingRecord, now.BlockingRecord>,
  Kept<v8.GroupDescription, now.GroupDescription>,
  Kept<v8.PublishResult, now.PublishResult>,
];
