// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Grown, Kept, Named, Without } from "../../kept.ts";
import type { Answer, CertifiedListener, Credentials, Family, FileSettings, KeyPair, Listener,
  Logger, RequestActions } from "../baf0b31/service.ts";

export type ProcessRequests = Kept<now.ProcessRequests, { close: () => void;
  toldToStop: AbortSignal; handle: (actions: RequestActions) => void }>;
export type Child = Kept<now.Child, { process: Deno.ChildProcess;
  status: Promise<Deno.CommandStatus>; hasExited: boolean; signal: (signal: Deno.Signal) => void;
  read: <Contents>(path: string, isCurrent?: (contents: Contents) => boolean) =>
  Promise<Contents | null> }>;
export type Supervisor = Kept<now.Supervisor, { ended: any; stopping: any;
  actions: { stop: () => void; reload: () => void }; inOrder: boolean;
  start: (args: readonly string[], env: any) => now.Child; stop: (code?: number) => void;
  pause: (ms: number) => Promise<boolean> }>;
export type Patience = Named<now.Patience, object>;
export type CertificateWatch = Kept<now.CertificateWatch, { family: Family;
  firstToExpire: { listener: string; endMs: number } | undefined; caEndMs: number;
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void;
  look: () => Promise<void>; close: () => void }>;
export type ListenerTimeouts = Named<now.ListenerTimeouts,
  Readonly<Record<"handshakeMs" | "idleMs", number>>>;
type ModuleValues = Kept<typeof now, {
  ALL_BROKER_ACTIONS: readonly ("rbac.view" | "rbac.policy.manage" | "rbac.assignment.manage" |
    "tenant.manage" | "ns.manage" | "stream.manage" | "cache.manage" | "stream.publish" |
    "stream.subscribe" | "stream.trim" | "cache.read" | "cache.write" | "group.consume" |
    "group.manage" | "stream.read" | "stream.append" | "group.read")[];
    IMPLIED_ACTIONS: { "group.consume": string; "group.manage": string; "stream.trim": string;
    "stream.read": string; "stream.append": string };
    MANAGE_CLUSTER: "rbac.policy.manage:cluster:*"; KAFKA_FEATURE: "deno_kafka";
    KAFKA_GROUPS: { namespace: string; cache: string; shards: number };
    STREAM_NAME: { pattern: RegExp; rule: string }; SIZE_BOUNDS: readonly number[]; MAX_WORKERS: 16;
  onSignals: (handlers: Partial<Record<Deno.Signal, () => void>>) => () => void;
  ProcessRequests: (new (stopWithStdin: boolean) => any) & object;
  Child: (new (args: readonly string[], env: any, options?: Deno.CommandOptions) => any) & object;
  Supervisor: (new (inOrder?: boolean) => any) & object;
  readSettingsFile: (table: now.SettingsTable, path: string, source: string | null,
    readFile: (path: string) => string | null) => FileSettings;
  CertificateWatch: (new (log: Logger, wallMs?: () => number) => any) & object;
  Listener: { open: (address: { hostname: string;
    port: number }, answer: Answer, credentials?: Credentials | null,
    timeouts?: Partial<ListenerTimeouts>) => Promise<now.Listener> };
  isHiddenNamespace: (namespace: string) => boolean;
  workerId: (machine: string, worker: number) => string;
  machineOf: (nodeId: string) => string;
  workerOf: (nodeId: string) => number;
  workerDirectory: (worker: number) => string;
}>;
