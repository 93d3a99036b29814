// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";
import type { Answer, CertifiedListener, Credentials, Family, FileSettings, KeyPair, Listener,
  Logger } from "../55b7a79/service.ts";

export type Child = Kept<now.Child, { hasExited: boolean; process: Deno.ChildProcess;
  read: <Contents>(path: string, isCurrent?: (_: Contents) => boolean) => Promise<Contents | null>;
  signal: (signal: Deno.Signal) => void; status: Promise<Deno.CommandStatus> }>;
export type Supervisor = Kept<now.Supervisor, { actions: { reload: () => void; stop: () => void };
  ended: Promise<number>; inOrder: boolean; pause: (ms: number) => Promise<boolean>;
  start: (args: ReadonlyArray<string>, env: { [key: string]: string }) => now.Child;
  stop: (code?: number) => void; stopping: AbortSignal }>;
export type CertificateWatch = Kept<now.CertificateWatch, {
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void; caEndMs: number;
  close: () => void; family: Family; firstToExpire: undefined | { endMs: number;
  listener: string }; look: () => Promise<void> }>;
export type ListenerTimeouts = Named<now.ListenerTimeouts, { handshakeMs: number; idleMs: number }>;
type ModuleValues = Kept<typeof now, {
  ALL_BROKER_ACTIONS: readonly ["rbac.view", "rbac.policy.manage", "rbac.assignment.manage",
    "tenant.manage", "ns.manage", "stream.manage", "cache.manage", "stream.publish",
    "stream.subscribe", "stream.trim", "cache.read", "cache.write", "group.consume",
    "group.manage", "stream.read", "stream.append", "group.read"];
    IMPLIED_ACTIONS: { "group.consume": "stream.subscribe"; "group.manage": "stream.manage";
    "stream.append": "stream.publish"; "stream.read": "stream.subscribe";
    "stream.trim": "stream.manage" }; MANAGE_CLUSTER: "rbac.policy.manage:cluster:*";
    KAFKA_FEATURE: "deno_kafka"; KAFKA_GROUPS: { cache: "kafka-groups"; namespace: "__felix";
    shards: 16 }; STREAM_NAME: { pattern: RegExp; rule: string }; MAX_WORKERS: 16;
  onSignals: (handlers: { SIGABRT?: () => void; SIGALRM?: () => void; SIGBREAK?: () => void;
    SIGBUS?: () => void; SIGCHLD?: () => void; SIGCONT?: () => void; SIGEMT?: () => void;
    SIGFPE?: () => void; SIGHUP?: () => void; SIGILL?: () => void; SIGINFO?: () => void;
    SIGINT?: () => void; SIGIO?: () => void; SIGKILL?: () => void; SIGPIPE?: () => void;
    SIGPOLL?: () => void; SIGPROF?: () => void; SIGPWR?: () => void; SIGQUIT?: () => void;
    SIGSEGV?: () => void; SIGSTKFLT?: () => void; SIGSTOP?: () => void; SIGSYS?: () => void;
    SIGTERM?: () => void; SIGTRAP?: () => void; SIGTSTP?: () => void; SIGTTIN?: () => void;
    SIGTTOU?: () => void; SIGUNUSED?: () => void; SIGURG?: () => void; SIGUSR1?: () => void;
    SIGUSR2?: () => void; SIGVTALRM?: () => void; SIGWINCH?: () => void; SIGXCPU?: () => void;
    SIGXFSZ?: () => void }) => () => void;
  Child: new (args: ReadonlyArray<string>, env: {
    [key: string]: string }, options?: Deno.CommandOptions) => now.Child;
  Supervisor: new (inOrder?: boolean) => now.Supervisor;
  readSettingsFile: (table: now.SettingsTable, path: string, source: null | string,
    readFile: (path: string) => null | string) => FileSettings;
  CertificateWatch: new (log: Logger, wallMs?: () => number) => now.CertificateWatch;
  Listener: { open: (address: { hostname: string;
    port: number }, answer: Answer, credentials?: Credentials | null, timeouts?: {
    handshakeMs?: number; idleMs?: number }) => Promise<now.Listener> };
  isHiddenNamespace: (namespace: string) => boolean;
  workerId: (machine: string, worker: number) => string;
  machineOf: (nodeId: string) => string;
  workerOf: (nodeId: string) => number;
  workerDirectory: (worker: number) => string;
}>;
