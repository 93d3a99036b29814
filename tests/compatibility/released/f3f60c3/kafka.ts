// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/kafka";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { GroupDescription, GroupOptions, GroupSnapshot, GroupState, JoinResponder,
  JoiningClient, KafkaHeader, KafkaRecord, Request, Response,
  SyncResponder } from "../8a08cea/kafka.ts";

export type Frames = Kept<now.Frames, { queuedBytes: number;
  push: (bytes: Uint8Array, maxFrameBytes: number, maxProduceBytes?: number) => number | null;
  shift: () => Uint8Array | undefined }>;
export type FetchedRecord = Named<now.FetchedRecord, KafkaRecord & { offset: number;
  isAppendTime?: true }>;
export type BatchWriter = Kept<now.BatchWriter, { sizeBytes: number; count: number;
  lastOffset: number; add: (offset: number, timestampMs: number, key: Uint8Array | null,
  value: Uint8Array | null, headers: readonly KafkaHeader[], isAppendTime?: boolean) => void;
  finish: () => Uint8Array }>;
export type ConsumerGroup = Kept<now.ConsumerGroup, { state: GroupState; protocolType: string;
  memberCount: number; sizeBytes: number; nextDeadlineMs: number;
  join: (body: Request<"JoinGroup">, client: JoiningClient, nowMs: number,
  respond: JoinResponder) => void; sync: (body: Request<"SyncGroup">, nowMs: number,
  respond: SyncResponder) => void; heartbeat: (body: Request<"Heartbeat">,
  nowMs: number) => number; checkCommit: (generationId: number, memberId: string,
  groupInstanceId: string | null, nowMs: number) => number;
  leave: (body: Request<"LeaveGroup">, version: number, nowMs: number) => Response<"LeaveGroup">;
  describe: () => GroupDescription; subscriptions: () => Set<string> | null;
  tick: (nowMs: number) => void; close: (errorCode: number) => void }>;
type ModuleValues = Kept<typeof now, {
  Frames: (new () => any) & object;
  decodeFetched: (bytes: Uint8Array) => FetchedRecord[];
  BatchWriter: (new (sizeHintBytes?: number, batchBytes?: number) => any) & object;
  ConsumerGroup: (new (options: GroupOptions, snapshot: GroupSnapshot | undefined,
    nowMs: number) => any) & object;
}>;
