// deno-fmt-ignore-file
// deno-lint-ignore-file -- names and signatures of a release stay as they were
// What this release added or changed. Written by write_surface.ts; do not edit.

import type * as now from "@felix/service";
import type { Computed, DeclaredAny, Grown, Kept, Named, Unexported } from "../../kept.ts";

export type ProbeRoutes = Named<now.ProbeRoutes, { "/healthz": () => Response;
  "/live": () => Response; "/metrics": () => Promise<string>; "/ready": () => Response }>;
export type AcceptsProbeRoutes = Kept<ProbeRoutes, now.ProbeRoutes>;
export type MetricsPage = Kept<now.MetricsPage, { read: () => ReadonlyArray<FamilySnapshot>;
  render: (others?: ReadonlyArray<ReadonlyArray<FamilySnapshot>>) => Promise<string> }>;
export type ProcessRequests = Kept<now.ProcessRequests, { close: () => void;
  handle: (actions: RequestActions) => void; toldToStop: AbortSignal }>;
export type RequestActions = Named<now.RequestActions, { reload: () => void;
  stop: (cause: string) => void }>;
export type AcceptsRequestActions = Kept<RequestActions, now.RequestActions>;
export type ConfigError = Kept<now.ConfigError, { code: ConfigErrorCode; name: "ConfigError" }>;
export type ConfigErrorCode = Grown<now.ConfigErrorCode,
  "bad_argument" | "bad_file" | "bad_value" | "conflict" | "missing" | "not_available" |
  "unknown_key">;
export type AcceptsConfigErrorCode = Kept<ConfigErrorCode, now.ConfigErrorCode>;
export type SettingsTable = Kept<now.SettingsTable, { all: ReadonlyArray<Setting<unknown>>;
  byKey: ReadonlyMap<string, Setting<unknown>>; byName: ReadonlyMap<string, Setting<unknown>>;
  unknownKey: (key: string, known?: Iterable<string, DeclaredAny, DeclaredAny>) => string }>;
export type UnknownVariable = Named<now.UnknownVariable, { didYouMean: ReadonlyArray<string>;
  name: string }>;
export type AcceptsUnknownVariable = Kept<UnknownVariable, now.UnknownVariable>;
export type FileSettings = Named<now.FileSettings, { path: null | string;
  values: ReadonlyMap<string, FileValue> }>;
export type AcceptsFileSettings = Kept<FileSettings, now.FileSettings>;
export type FileValue = Named<now.FileValue, { setting: Setting<unknown>; text: string;
  where: string }>;
export type AcceptsFileValue = Kept<FileValue, now.FileValue>;
export type CertifiedListener<Shown extends KeyPair = KeyPair> =
  Named<now.CertifiedListener<Shown>, { name: string; read: () => Promise<Shown> | Shown;
  show: (next: Shown) => void; shown: Shown }>;
export type AcceptsCertifiedListener<Shown extends KeyPair = KeyPair> =
  Kept<CertifiedListener<Shown>, now.CertifiedListener<Shown>>;
export type CertificateWatch = Kept<now.CertificateWatch, {
  add: <Shown extends KeyPair>(listener: CertifiedListener<Shown>) => void; close: () => void;
  family: Family; look: () => Promise<void> }>;
export type KeyPair = Named<now.KeyPair, { cert: string; key: string }>;
export type AcceptsKeyPair = Kept<KeyPair, now.KeyPair>;
export type Answer = Named<now.Answer, (request: Request, remote: { remoteAddr: {
  hostname: string } }) => Promise<Response> | Response>;
export type AcceptsAnswer = Kept<Answer, now.Answer>;
export type Credentials = Named<now.Credentials, { ca?: string; cert: string; key: string }>;
export type AcceptsCredentials = Kept<Credentials, now.Credentials>;
export type Patience = Named<now.Patience, { handshakeMs: number; idleMs: number }>;
export type Listener = Kept<now.Listener, { address: string; port: number;
  show: (__0: KeyPair) => void; stop: (deadline: AbortSignal) => Promise<number> }>;
export type LogFormat = Grown<now.LogFormat, "json" | "text">;
export type AcceptsLogFormat = Kept<LogFormat, now.LogFormat>;
export type LogSettings = Named<now.LogSettings, { log: string; logFormat: LogFormat | null }>;
export type AcceptsLogSettings = Kept<LogSettings, now.LogSettings>;
export type LogOptions = Named<now.LogOptions, { component: string;
  fields?: { [key: string]: unknown }; filter: string; format: LogFormat;
  write: (line: string) => void }>;
export type AcceptsLogOptions = Kept<LogOptions, now.LogOptions>;
export type FilterLevel = Grown<now.FilterLevel, "off" | LogLevel>;
export type AcceptsFilterLevel = Kept<FilterLevel, now.FilterLevel>;
export type LogFilter = Named<now.LogFilter, { components: ReadonlyMap<string, FilterLevel>;
  root: FilterLevel }>;
export type AcceptsLogFilter = Kept<LogFilter, now.LogFilter>;
export type LogGate = Kept<now.LogGate, { everyMs: number; open: (nowMs: number) => boolean;
  suppressed: number; takeSuppressed: () => number }>;
export type LogFields = Named<now.LogFields, { [key: string]: unknown }>;
export type AcceptsLogFields = Kept<LogFields, now.LogFields>;
export type Logger = Named<now.Logger, { child: (component: string) => Logger;
  debug: (msg: string, fields?: { [key: string]: unknown }) => void;
  enabled: (level: LogLevel) => boolean;
  error: (msg: string, fields?: { [key: string]: unknown }) => void;
  info: (msg: string, fields?: { [key: string]: unknown }) => void;
  trace: (msg: string, fields?: { [key: string]: unknown }) => void;
  warn: (msg: string, fields?: { [key: string]: unknown }) => void }>;
export type AcceptsLogger = Kept<Logger, now.Logger>;
export type LogLevel = Grown<now.LogLevel, "debug" | "error" | "info" | "trace" | "warn">;
export type AcceptsLogLevel = Kept<LogLevel, now.LogLevel>;
export type Sample = Named<now.Sample, { labels: { [key: string]: number | string };
  metricName?: string; value: number }>;
export type AcceptsSample = Kept<Sample, now.Sample>;
export type FamilySnapshot = Named<now.FamilySnapshot, { aggregator: Aggregator; help: string;
  name: string; type: "counter" | "gauge" | "histogram"; values: ReadonlyArray<Sample> }>;
export type AcceptsFamilySnapshot = Kept<FamilySnapshot, now.FamilySnapshot>;
export type Aggregator = Grown<now.Aggregator, "first" | "sum">;
export type AcceptsAggregator = Kept<Aggregator, now.Aggregator>;
export type Family = Named<now.Family, { get: () => FamilySnapshot; name: string }>;
export type AcceptsFamily = Kept<Family, now.Family>;
export type Labelled = Named<now.Labelled, {
  [Symbol.iterator]: () => Iterator<readonly [string, number], DeclaredAny, DeclaredAny> }>;
export type AcceptsLabelled = Kept<Labelled, now.Labelled>;
export type Counts<Label extends string> = Kept<now.Counts<Label>, {
  add: (labels: Computed, times?: number) => void; samples: ReadonlyArray<Sample> }>;
export type Histogram = Kept<now.Histogram, { bounds: Float64Array<ArrayBufferLike>; count: number;
  counts: Float64Array<ArrayBufferLike>; observe: (value: number) => void; sum: number }>;
export type RefuseToken = Named<now.RefuseToken, (what: string) => Error>;
export type AcceptsRefuseToken = Kept<RefuseToken, now.RefuseToken>;
export type TokenParts = Named<now.TokenParts, { header: { [key: string]: unknown };
  payload: Uint8Array<ArrayBufferLike>; signature: Uint8Array<ArrayBufferLike> }>;
export type Parsed<Value> = Grown<now.Parsed<Value>, { problem: string } | { value: Value }>;
export type AcceptsParsed<Value> = Kept<Parsed<Value>, now.Parsed<Value>>;
export type Kind<Value> = Named<now.Kind<Value>, {
  parse: (text: string, inFile: boolean) => Parsed<Value | null>; takes: string }>;
export type AcceptsKind<Value> = Kept<Kind<Value>, now.Kind<Value>>;
export type BindAddress = Named<now.BindAddress, { hostname: string; port: number }>;
export type AcceptsBindAddress = Kept<BindAddress, now.BindAddress>;
export type Source = Grown<now.Source, "default" | "env" | "file" | "flag">;
export type AcceptsSource = Kept<Source, now.Source>;
export type ResolvedSetting = Named<now.ResolvedSetting, { from: string; setting: Setting<unknown>;
  source: Source; value: unknown }>;
export type AcceptsResolvedSetting = Kept<ResolvedSetting, now.ResolvedSetting>;
export type SettingSources = Named<now.SettingSources, { file?: FileSettings;
  flags?: ReadonlyMap<string, string>; read: (variable: string) => string | undefined }>;
export type AcceptsSettingSources = Kept<SettingSources, now.SettingSources>;
export type ResolvedSettings = Kept<now.ResolvedSettings, { address: (name: string) => BindAddress;
  addressOrNull: (name: string) => BindAddress | null; all: ReadonlyMap<string, ResolvedSetting>;
  boolean: (name: string) => boolean; get: (name: string) => ResolvedSetting;
  isSet: (name: string) => boolean; number: (name: string) => number;
  textOrNull: (name: string) => null | string }>;
export type KnownSettings = Named<now.KnownSettings, { isSet: (name: string) => boolean;
  number: (name: string) => number }>;
export type AcceptsKnownSettings = Kept<KnownSettings, now.KnownSettings>;
export type SettingDetails = Named<now.SettingDetails, { aliases?: ReadonlyArray<string>;
  atMost?: string; derive?: (settings: KnownSettings) => unknown;
  effect?: "absent" | "accepted" | "refused";
  foreign?: readonly [string, (text: string) => null | string]; harmless?: unknown;
  key?: null | string; preferredAliases?: ReadonlyArray<string>; secret?: boolean;
  summary: string }>;
export type AcceptsSettingDetails = Kept<SettingDetails, now.SettingDetails>;
export type Setting<Value = unknown> = Named<now.Setting<Value>, { aliases?: ReadonlyArray<string>;
  atMost?: string; default: null | string; derive?: (settings: KnownSettings) => unknown;
  effect?: "absent" | "accepted" | "refused";
  foreign?: readonly [string, (text: string) => null | string]; harmless?: unknown;
  key: null | string; kind: Kind<Value>; name: string; preferredAliases?: ReadonlyArray<string>;
  secret?: boolean; summary: string }>;
export type AcceptsSetting<Value = unknown> = Kept<Setting<Value>, now.Setting<Value>>;
export type SettingGroup = Named<now.SettingGroup, {
  [key: string]: Setting<unknown> | SettingGroup }>;
export type AcceptsSettingGroup = Kept<SettingGroup, now.SettingGroup>;
export type Values<Group> = Named<now.Values<Group>, Computed>;
export type AcceptsValues<Group> = Kept<Values<Group>, now.Values<Group>>;
type ModuleValues = Kept<typeof now, {
  EXIT: { clean: 0; configuration: 2; failed: 1; internal: 70 };
    BROKER_ACTIONS: readonly ["rbac.view", "rbac.policy.manage", "rbac.assignment.manage",
    "tenant.manage", "ns.manage", "stream.manage", "cache.manage", "stream.publish",
    "stream.subscribe", "stream.trim", "cache.read", "cache.write", "group.consume",
    "group.manage"]; VIEW_CLUSTER: "node.view:cluster:*"; TEST_ONLY_NAMES: ReadonlyArray<string>;
    PROCESS_SETTINGS: { log: Setting<string>; logFormat: Setting<"json" | "text" | null>;
    stopWithStdin: Setting<boolean> }; MILLISECOND_BOUNDS: ReadonlyArray<number>;
    SECOND_BOUNDS: ReadonlyArray<number>; SIZE_BOUNDS: ReadonlyArray<number>;
    COUNT_BOUNDS: ReadonlyArray<number>; MAX_TOKEN_LENGTH: 65536; BOOLEAN: Kind<boolean>;
    COUNT: Kind<number>; COUNT_OR_ZERO: Kind<number>; MILLISECONDS: Kind<number>;
    MILLISECONDS_OR_ZERO: Kind<number>; BYTES: Kind<number>; BYTES_OR_ZERO: Kind<number>;
    PATH: Kind<string>; TEXT: Kind<string>; ADDRESS: Kind<BindAddress>; HOST_PORT: Kind<string>;
    URL_TEXT: Kind<string>; URLS: Kind<string>; LOG_FILTER: Kind<string>;
  listenToProbes: (address: { hostname: string;
    port: number }, routes: ProbeRoutes) => Promise<now.Listener>;
  cleanText: (text: string) => string;
  reasonOf: (error: unknown) => string;
  MetricsPage: new (families: ReadonlyArray<Family>) => now.MetricsPage;
  exitOnInternalErrors: (target: { addEventListener: (type: string,
    listener: EventListenerOrEventListenerObject | null,
    options?: AddEventListenerOptions | boolean) => void }, log: Logger, exit: () => void) => void;
  ProcessRequests: new (stopWithStdin: boolean) => now.ProcessRequests;
  boundedText: (response: Response, maxBytes: number) => Promise<null | string>;
  splitKeys: (object: string) => readonly [string, null | string];
  splitPermission: (text: string) => readonly [string, string];
  readArguments: <Options extends import("node:util").ParseArgsOptionsConfig>(args:
    ReadonlyArray<string>, options: Options) => Computed;
  ConfigError: new (code: ConfigErrorCode, message: string,
    options?: ErrorOptions) => now.ConfigError;
  readEnvironment: () => { [key: string]: string };
  SettingsTable: new (all: ReadonlyArray<Setting<unknown>>) => now.SettingsTable;
  logUnknownVariables: (unknown: ReadonlyArray<UnknownVariable>, log: Logger) => void;
  unknownVariables: (env: { [key: string]: string }) => Array<UnknownVariable>;
  readFileOrNull: (path: string) => null | string;
  readText: (path: string) => string;
  readSettingsFile: (table: now.SettingsTable, path: string, saidBy: null | string,
    readFile: (path: string) => null | string) => FileSettings;
  CertificateWatch: new (log: Logger, wallMs?: () => number) => now.CertificateWatch;
  readKeyPair: (prefix: string, paths: KeyPair) => KeyPair;
  readPem: (variable: string, path: string) => string;
  certificateEndMs: (cert: string) => number;
  addressTaken: (address: { hostname: string; port: number }) => Deno.errors.AddrInUse;
  Listener: { open: (address: { hostname: string;
    port: number }, answer: Answer, credentials?: Credentials | null, patience?: {
    handshakeMs?: number; idleMs?: number }) => Promise<now.Listener> };
  createLog: (options: LogOptions) => Logger;
  createProcessLog: (component: string, __1: LogSettings, fields?: {
    [key: string]: unknown }) => Logger;
  lineWriter: (target: { writeSync: (bytes: Uint8Array<ArrayBufferLike>) => number }) =>
    (line: string) => void;
  silentLog: Logger;
  parseLogFilter: (text: string) => LogFilter | { problem: string };
  passes: (filter: LogFilter, component: string, level: LogLevel) => boolean;
  levelOf: (filter: LogFilter, component: string) => FilterLevel;
  filterFromRustLog: (text: string) => null | string;
  LogGate: new (everyMs?: number) => now.LogGate;
  counter: (name: string, help: string, read: () => number) => Family;
  gauge: (name: string, help: string, read: () => number) => Family;
  labelled: (name: string, help: string, label: string, read: () => Labelled,
    type?: "counter" | "gauge") => Family;
  samples: (name: string, help: string, read: () => ReadonlyArray<Sample>,
    type?: "counter" | "gauge") => Family;
  processGauge: (name: string, help: string, read: () => number) => Family;
  info: (name: string, help: string, labels: { [key: string]: string }) => Family;
  histogram: (name: string, help: string, parts: ReadonlyArray<readonly [{
    [key: string]: string }, now.Histogram]>) => Family;
  Counts: new <Label extends string>() => now.Counts<Label>;
  Histogram: new (bounds: ReadonlyArray<number>) => now.Histogram;
  splitToken: (token: string, refuse: RefuseToken) => TokenParts;
  readTokenPart: (bytes: Uint8Array<ArrayBufferLike>, refuse: RefuseToken) => {
    [key: string]: unknown };
  isRecord: (value: unknown) => value is { [key: string]: unknown };
  isSeconds: (value: unknown) => value is number;
  integer: (min: number, max?: number, zeroIsDefault?: boolean) => Kind<number>;
  bytes: (min: number, max?: number, zeroIsDefault?: boolean) => Kind<number>;
  choice: <Word extends string>(...words: ReadonlyArray<Word>) => Kind<Word>;
  formatAddress: (address: BindAddress) => string;
  resolveSettings: (settings: ReadonlyArray<Setting<unknown>>,
    sources: SettingSources) => now.ResolvedSettings;
  ResolvedSettings: new (all: ReadonlyMap<string, ResolvedSetting>) => now.ResolvedSettings;
  setting: <Value, Default extends null | string>(name: string, kind: Kind<Value>,
    byDefault: Default, details: SettingDetails) => Setting<Computed>;
  namesOf: (__0: Setting<unknown>) => Array<string>;
  settingsIn: (group: SettingGroup) => Array<Setting<unknown>>;
  valuesOf: <Group extends SettingGroup>(group: Group, resolved: { get: (name: string) => {
    value: unknown } }) => Values<Group>;
}>;
