// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Grown, Kept, Named, Without } from "../../kept.ts";

export type ProbeRoutes<Ready = Response> = Named<now.ProbeRoutes<Ready>, {
  "/live": () => Response; "/ready": () => Ready; "/healthz": () => Response;
  "/metrics": () => Promise<string> }>;
export type MetricsPage = Kept<now.MetricsPage, { read: () => readonly FamilySnapshot[];
  render: (others?: readonly (readonly FamilySnapshot[])[]) => Promise<string> }>;
export type ProcessRequests = Kept<now.ProcessRequests, { toldToStop: AbortSignal;
  handle: (actions: RequestActions) => void; close: () => void }>;
export type RequestActions = Named<now.RequestActions, { stop: (cause: string) => void;
  reload: () => void }>;
export type ConfigError = Kept<now.ConfigError, Error & { name: string; code: ConfigErrorCode }>;
export type ConfigErrorCode = Grown<now.ConfigErrorCode,
  "bad_argument" | "bad_file" | "bad_value" | "conflict" | "missing" | "not_available" |
  "unknown_key">;
export type SettingsTable = Kept<now.SettingsTable, { all: readonly Setting[];
  byKey: ReadonlyMap<string, Setting>; byName: ReadonlyMap<string, Setting>;
  unknownKey: (key: string, known?: Iterable<string>) => string }>;
export type UnknownVariable = Named<now.UnknownVariable, { name: string;
  didYouMean: readonly string[] }>;
export type FileSettings = Named<now.FileSettings, { path: string | null;
  values: ReadonlyMap<string, FileValue> }>;
export type FileValue = Named<now.FileValue, { setting: Setting; text: string; where: string }>;
export type CertifiedListener<Shown extends KeyPair = KeyPair> =
  Named<now.CertifiedListener<Shown>, { name: string; shown: Shown;
  read: () => Shown | Promise<Shown>; show: (next: Shown) => void }>;
export type CertificateWatch = Kept<now.CertificateWatch, { family: Family;
  firstToExpire: { listener: string; endMs: number } | undefined;
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void;
  look: () => Promise<void>; close: () => void }>;
export type KeyPair = Named<now.KeyPair, { cert: string; key: string }>;
export type Answer = Named<now.Answer, (request: Request, remote: { remoteAddr: {
  hostname: string } }) => Response | Promise<Response>>;
export type Credentials = Named<now.Credentials, KeyPair & { ca?: string }>;
export type Patience = Named<now.Patience, Readonly<Record<"handshakeMs" | "idleMs", number>>>;
export type Listener = Kept<now.Listener, { port: number; address: string;
  show: (argument0: KeyPair) => void; stop: (deadline: AbortSignal) => Promise<number> }>;
export type LogFormat = Grown<now.LogFormat, "json" | "text">;
export type LogSettings = Named<now.LogSettings, { log: string; logFormat: LogFormat | null }>;
export type LogOptions = Named<now.LogOptions, { component: string; filter: string;
  format: LogFormat; fields?: LogFields; write: (line: string) => void }>;
export type FilterLevel = Grown<now.FilterLevel, LogLevel | "off">;
export type LogFilter = Named<now.LogFilter, { root: FilterLevel;
  components: ReadonlyMap<string, FilterLevel> }>;
export type LogGate = Kept<now.LogGate, { suppressed: number; everyMs: number;
  open: (nowMs: number) => boolean; takeSuppressed: () => number }>;
export type LogFields = Named<now.LogFields, Readonly<Record<string, unknown>>>;
export type Logger = Named<now.Logger, { trace: (msg: string, fields?: LogFields) => void;
  debug: (msg: string, fields?: LogFields) => void;
  info: (msg: string, fields?: LogFields) => void; warn: (msg: string, fields?: LogFields) => void;
  error: (msg: string, fields?: LogFields) => void; child: (component: string) => Logger;
  enabled: (level: LogLevel) => boolean }>;
export type LogLevel = Grown<now.LogLevel, "trace" | "debug" | "info" | "warn" | "error">;
export type Sample = Named<now.Sample, { value: number;
  labels: Readonly<Record<string, string | number>>; metricName?: string }>;
export type FamilySnapshot = Named<now.FamilySnapshot, { name: string; help: string;
  type: "counter" | "gauge" | "histogram"; values: readonly Sample[]; aggregator: Aggregator }>;
export type Aggregator = Grown<now.Aggregator, "sum" | "first">;
export type Family = Named<now.Family, { name: string; get: () => FamilySnapshot }>;
export type Labelled = Named<now.Labelled, Iterable<readonly [string, number]>>;
export type Counts<Label extends string> = Kept<now.Counts<Label>, { samples: readonly Sample[];
  add: (labels: Readonly<Record<Label, string | number>>, times?: number) => void }>;
export type Histogram = Kept<now.Histogram, { bounds: Float64Array; counts: Float64Array;
  sum: number; count: number; observe: (value: number) => void }>;
export type RefuseToken = Named<now.RefuseToken, (what: string) => Error>;
export type TokenParts = Named<now.TokenParts, { header: Readonly<Record<string, unknown>>;
  payload: Uint8Array; signature: Uint8Array }>;
export type Parsed<Value> = Grown<now.Parsed<Value>, { value: Value } | { problem: string }>;
export type Kind<Value> = Named<now.Kind<Value>, { takes: string;
  parse: (text: string, inFile: boolean) => Parsed<Value | null> }>;
export type BindAddress = Named<now.BindAddress, { hostname: string; port: number }>;
export type Source = Grown<now.Source, "flag" | "env" | "file" | "default">;
export type ResolvedSetting = Named<now.ResolvedSetting, { setting: Setting; value: unknown;
  source: Source; from: string }>;
export type SettingSources = Named<now.SettingSources, { flags?: ReadonlyMap<string, string>;
  read: (variable: string) => string | undefined; file?: FileSettings }>;
export type ResolvedSettings = Kept<now.ResolvedSettings, {
  all: ReadonlyMap<string, ResolvedSetting>; get: (name: string) => ResolvedSetting;
  isSet: (name: string) => boolean; number: (name: string) => number;
  boolean: (name: string) => boolean; textOrNull: (name: string) => string | null;
  address: (name: string) => BindAddress; addressOrNull: (name: string) => BindAddress | null }>;
export type KnownSettings = Named<now.KnownSettings, { isSet: (name: string) => boolean;
  number: (name: string) => number }>;
export type SettingDetails = Named<now.SettingDetails, { key?: string | null; summary: string;
  preferredAliases?: readonly string[]; aliases?: readonly string[];
  foreign?: readonly [string, (text: string) => string | null];
  derive?: (settings: KnownSettings) => unknown; atMost?: string; secret?: boolean;
  effect?: "accepted" | "absent" | "refused"; harmless?: unknown }>;
export type Setting<Value = unknown> = Named<now.Setting<Value>, SettingDetails & { name: string;
  key: string | null; kind: Kind<Value>; default: string | null }>;
export type SettingGroup = Named<now.SettingGroup, { [member: string]: Setting | SettingGroup }>;
export type Values<Group> = Named<now.Values<Group>, any>;
type ModuleValues = Kept<typeof now, {
  EXIT: { clean: number; failed: number; configuration: number; internal: number };
    BROKER_ACTIONS: readonly ("rbac.view" | "rbac.policy.manage" | "rbac.assignment.manage" |
    "tenant.manage" | "ns.manage" | "stream.manage" | "cache.manage" | "stream.publish" |
    "stream.subscribe" | "stream.trim" | "cache.read" | "cache.write" | "group.consume" |
    "group.manage")[]; VIEW_CLUSTER: "node.view:cluster:*"; TEST_ONLY_NAMES: readonly string[];
    PROCESS_SETTINGS: { log: any; logFormat: any; stopWithStdin: any };
    MILLISECOND_BOUNDS: readonly number[]; SECOND_BOUNDS: readonly number[];
    COUNT_BOUNDS: readonly number[]; MAX_TOKEN_LENGTH: 65536; BOOLEAN: Kind<boolean>;
    COUNT: Kind<number>; COUNT_OR_ZERO: Kind<number>; MILLISECONDS: Kind<number>;
    MILLISECONDS_OR_ZERO: Kind<number>; BYTES: Kind<number>; BYTES_OR_ZERO: Kind<number>;
    PATH: Kind<string>; TEXT: Kind<string>; ADDRESS: Kind<BindAddress>; HOST_PORT: Kind<string>;
    URL_TEXT: Kind<string>; URLS: Kind<string>; LOG_FILTER: Kind<string>;
  silentLog: Logger;
  listenToProbes: (address: { hostname: string;
    port: number }, routes: ProbeRoutes<Response | Promise<Response>>) => Promise<now.Listener>;
  cleanText: (text: string) => string;
  reasonOf: (error: unknown) => string;
  MetricsPage: (new (families: readonly Family[]) => any) & object;
  exitOnInternalErrors: (target: Pick<EventTarget, "addEventListener">, log: Logger,
    exit: () => void) => void;
  ProcessRequests: (new (stopWithStdin: boolean) => any) & object;
  boundedText: (response: Response, maxBytes: number) => Promise<string | null>;
  splitKeys: (object: string) => readonly [string, string | null];
  splitPermission: (text: string) => readonly [string, string];
  readArguments: <Options extends never>(args: readonly string[], options: Options) => any;
  ConfigError: (new (code: ConfigErrorCode, message: string,
    options?: ErrorOptions) => any) & object;
  readEnvironment: () => Record<string, string>;
  SettingsTable: (new (all: readonly Setting[]) => any) & object;
  logUnknownVariables: (unknown: readonly UnknownVariable[], log: Logger) => void;
  unknownVariables: (env: Readonly<Record<string, string>>) => UnknownVariable[];
  readFileOrNull: (path: string) => string | null;
  readText: (path: string) => string;
  readSettingsFile: (table: now.SettingsTable, path: string, saidBy: string | null,
    readFile: (path: string) => string | null) => FileSettings;
  CertificateWatch: (new (log: Logger, wallMs?: () => number) => any) & object;
  readKeyPair: (prefix: string, paths: KeyPair) => KeyPair;
  readPem: (variable: string, path: string) => string;
  certificateEndMs: (cert: string) => number;
  Listener: { open: (address: { hostname: string;
    port: number }, answer: Answer, credentials?: Credentials | null,
    patience?: Partial<Patience>) => Promise<now.Listener> };
  addressTaken: (address: { hostname: string; port: number }) => Deno.errors.AddrInUse;
  createLog: (options: LogOptions) => Logger;
  createProcessLog: (component: string, argument1: LogSettings, fields?: LogFields) => Logger;
  lineWriter: (target: { writeSync: (bytes: Uint8Array) => number }) => (line: string) => void;
  parseLogFilter: (text: string) => LogFilter | { problem: string };
  passes: (filter: LogFilter, component: string, level: LogLevel) => boolean;
  levelOf: (filter: LogFilter, component: string) => FilterLevel;
  filterFromRustLog: (text: string) => string | null;
  LogGate: (new (everyMs?: number) => any) & object;
  counter: (name: string, help: string, read: () => number) => Family;
  gauge: (name: string, help: string, read: () => number) => Family;
  labelled: (name: string, help: string, label: string, read: () => Labelled,
    type?: "counter" | "gauge") => Family;
  samples: (name: string, help: string, read: () => readonly Sample[],
    type?: "counter" | "gauge") => Family;
  Counts: (new () => any) & object;
  processGauge: (name: string, help: string, read: () => number) => Family;
  info: (name: string, help: string, labels: Record<string, string>) => Family;
  histogram: (name: string, help: string, parts: readonly (readonly [Record<string, string>,
    now.Histogram])[]) => Family;
  Histogram: (new (bounds: readonly number[]) => any) & object;
  splitToken: (token: string, refuse: RefuseToken) => TokenParts;
  readTokenPart: (bytes: Uint8Array, refuse: RefuseToken) => Record<string, unknown>;
  isRecord: (value: unknown) => value is Record<string, unknown>;
  isSeconds: (value: unknown) => value is number;
  integer: (min: number, max?: any, zeroIsDefault?: boolean) => Kind<number>;
  bytes: (min: number, max?: number, zeroIsDefault?: boolean) => Kind<number>;
  choice: <Word extends string>(...words: readonly Word[]) => Kind<Word>;
  formatAddress: (address: BindAddress) => string;
  ResolvedSettings: (new (all: ReadonlyMap<string, ResolvedSetting>) => any) & object;
  resolveSettings: (settings: readonly Setting[], sources: SettingSources) => now.ResolvedSettings;
  setting: <Value, Default extends string | null>(name: string, kind: Kind<Value>,
    byDefault: Default, details: SettingDetails) => Setting<any>;
  namesOf: (argument0: Setting) => string[];
  settingsIn: (group: SettingGroup) => Setting[];
  valuesOf: <Group extends SettingGroup>(group: Group, resolved: { get: (name: string) => {
    value: unknown } }) => Values<Group>;
}>;
