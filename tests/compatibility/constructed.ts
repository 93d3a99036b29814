// Objects that programs construct: options, providers, stored checkpoints, and the fakes that unit
// tests give to their handlers. An object with only the members of its release must still be
// accepted, which is the opposite direction of `released/`. A type is checked from the last
// release that gave it a required member. A `Pick` is such a member since, and is in the changelog.

import type * as now from "@felix/client";
import type { Transport } from "@felix/transport";
import type { Kept } from "./kept.ts";
import type * as v1 from "./released/55b7a79/client.ts";
import type * as v3 from "./released/8a08cea/client.ts";
import type * as v0 from "./released/a769997/client.ts";
import type * as v2 from "./released/baf0b31/client.ts";
import type * as v4 from "./released/f3f60c3/client.ts";
import type { Transport as FirstTransport } from "./released/a769997/transport.ts";

export type OfFirstRelease = [
  Kept<FirstTransport, Transport>,
  Kept<v0.ConnectOptions, now.ConnectOptions>,
  Kept<v0.ClientHooks, now.ClientHooks>,
  Kept<v0.FelixLogger, now.FelixLogger>,
  Kept<v0.TokenProvider, now.TokenProvider>,
  Kept<v0.StreamCheckpoint, now.StreamCheckpoint>,
  Kept<v0.ShardPositions, now.ShardPositions>,
  Kept<v0.RecordReference, now.RecordReference>,
  Kept<v0.HandlerContext, now.HandlerContext>,
  Kept<v0.PublishResult, now.PublishResult>,
];

export type Of010 = [
  Kept<v1.ConnectOptions, now.ConnectOptions>,
  Kept<v1.FelixEvent, now.FelixEvent>,
  Kept<v1.DeadLetter, now.DeadLetter>,
  Kept<v1.CacheEntry, now.CacheEntry>,
  Kept<v1.WatchItem, now.WatchItem>,
];

export type Of020 = [
  Kept<v2.ConnectOptions, now.ConnectOptions>,
  Kept<v2.CredentialConnectOptions, now.CredentialConnectOptions>,
  Kept<v2.Credentials, now.Credentials>,
  Kept<v2.JobCodec, now.JobCodec>,
  Kept<v2.JobSchema<unknown>, now.JobSchema<unknown>>,
  Kept<v2.ScheduleRule, now.ScheduleRule>,
  Kept<v2.QueueSettings, now.QueueSettings>,
  Kept<v2.Claim, now.Claim>,
  Kept<v2.KeyPage, now.KeyPage>,
  Kept<v2.JobInfo, now.JobInfo>,
  Kept<v2.JobCounts, now.JobCounts>,
  Kept<v2.ScheduleInfo, now.ScheduleInfo>,
];

export type Of030 = [
  Kept<v3.ConnectOptions, now.ConnectOptions>,
  Kept<v3.CredentialConnectOptions, now.CredentialConnectOptions>,
  Kept<v3.ClientHooks, now.ClientHooks>,
  Kept<v3.TokenProvider, now.TokenProvider>,
  Kept<v3.ScheduleRule, now.ScheduleRule>,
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
  Kept<v3.JobInfo, now.JobInfo>,
  Kept<v3.JobCounts, now.JobCounts>,
  Kept<v3.ScheduleInfo, now.ScheduleInfo>,
];

export type Of040 = [
  Kept<v4.ConnectOptions, now.ConnectOptions>,
  Kept<v4.CredentialConnectOptions, now.CredentialConnectOptions>,
  Kept<v4.FelixEvent, now.FelixEvent>,
  Kept<v4.StoredRecord, now.StoredRecord>,
  Kept<v4.StreamPage, now.StreamPage>,
  Kept<v4.CacheEntry, now.CacheEntry>,
  Kept<v4.Job, now.Job>,
  Kept<v4.HandlerJob, now.HandlerJob>,
  Kept<v4.BatchJob, now.BatchJob>,
  Kept<v4.ClaimedJob, now.ClaimedJob>,
  Kept<v4.JobClaim, now.JobClaim>,
  Kept<v4.JobHandle, now.JobHandle>,
  Kept<v4.AddedJob, now.AddedJob>,
  Kept<v4.JobInfo, now.JobInfo>,
];
