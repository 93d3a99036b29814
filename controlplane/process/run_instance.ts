// Runs one control plane process: reads its settings, serves, and returns an exit code.

import { RaftError, readMemberSettings, readTls } from "@felix/raft";
import type { MemberSettings, ReadVariable } from "@felix/raft";
import {
  CertificateWatch,
  ConfigError,
  createProcessLog,
  EXIT,
  exitOnInternalErrors,
  logUnknownVariables,
  ProcessRequests,
  readEnvironment,
  readFileOrNull,
  readKeyPair,
  readPem,
  readText,
  unknownVariables,
} from "@felix/service";
import type { Logger } from "@felix/service";
import { RealDisk } from "@felix/storage";
import { existsSync } from "node:fs";
import { MemoryStore } from "../store/memory_store.ts";
import type { MetadataStore } from "../store/metadata_store.ts";
import { RaftStore } from "../store/raft_store.ts";
import { AuditFile } from "./audit_file.ts";
import { Instance } from "./instance.ts";
import { parseSeed } from "./seed_file.ts";
import { checkBackend, ineffectiveVariables, readSettings } from "./settings.ts";
import type { ControlPlaneSettings } from "./settings.ts";

export interface RunOptions {
  readonly read: ReadVariable;
  /** Keep the metadata in memory only; it is lost on exit. */
  readonly isInMemory: boolean;
  /** Called once the listeners are open; returns a callback to run at shutdown. */
  readonly serving?: (instance: Instance) => () => void;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

/** Runs until asked to stop; resolves to the exit code. */
export async function runInstance(options: RunOptions): Promise<number> {
  const { read, out, err } = options;
  let requests: ProcessRequests | null = null;
  try {
    const settings = readSettings(read, readFileOrNull);
    const log = createProcessLog("controlplane", settings);
    exitOnInternalErrors(globalThis, log, () => Deno.exit(EXIT.internal));
    logUnknownVariables(unknownVariables(readEnvironment()), log.child("config"));
    const names = ineffectiveVariables(readEnvironment());
    if (names.length > 0) log.child("config").warn("set but not applied by this build", { names });
    requests = new ProcessRequests(settings.stopWithStdin);
    const { auditLogFile } = settings;
    const audit = auditLogFile === null ? null : new AuditFile(auditLogFile);
    const store = await openStore(options, settings, log);
    const certificates = new CertificateWatch(log);
    const logged = audit?.write ?? out;
    const instance = await startInstance(settings, store, certificates, log, logged);
    const ended = options.serving?.(instance);
    await stopped(requests, () => reload(certificates, audit, log), (abortWaits) => {
      ended?.();
      return instance.stop(abortWaits);
    });
    log.info("stopped");
    return EXIT.clean;
  } catch (error) {
    const isSetting = error instanceof ConfigError ||
      (error instanceof RaftError && error.code === "invalid_config");
    if (!isSetting && !isTaken(error)) throw error;
    err(`controlplane: ${(error as Error).message}\n`);
    return isSetting ? EXIT.configuration : EXIT.failed;
  } finally {
    requests?.close();
  }
}

/** Whether the error means that another process holds the address or the directory. */
function isTaken(error: unknown): boolean {
  const { code } = error as { readonly code?: string };
  return error instanceof Deno.errors.AddrInUse || code === "EADDRINUSE" || code === "locked";
}

async function openStore(
  { read, isInMemory }: RunOptions,
  settings: ControlPlaneSettings,
  log: Logger,
): Promise<MetadataStore> {
  const { seedFile } = settings;
  if (isInMemory && seedFile !== null) {
    throw new ConfigError("conflict", "FELIX_CONTROLPLANE_SEED_FILE does not work with --memory");
  }
  const directory = read("FELIX_RAFT_DATA_DIR");
  checkBackend(read, !isInMemory && directory !== undefined && existsSync(`${directory}/log`));
  if (isInMemory) return new MemoryStore(() => Date.now());
  const paths = readTls(read, (path) => path);
  const readPeers = paths === null ? null : () => readPeerTls(paths);
  // Read the TLS files before the other settings, because these errors name the offending file.
  const tls = readPeers?.() ?? null;
  return await RaftStore.start({
    settings: { ...avoidOwnPorts(readMemberSettings(read, readText), settings), tls },
    disk: new RealDisk(),
    seed: seedFile === null ? null : parseSeed(seedFile, readFileOrNull(seedFile)),
    readTls: readPeers,
    tell: (event, details) => log.info(event, details),
    failed: (error) => {
      log.error("this member has failed and cannot continue", { error });
      Deno.exit(EXIT.internal);
    },
  });
}

/** Of a member's two default ports, drops one that another listener of this process needs. */
function avoidOwnPorts(
  member: MemberSettings,
  { bind, metricsBind, bootstrapBind, bootstrapEnabled }: ControlPlaneSettings,
): MemberSettings {
  const { fallback, ...single } = member;
  if (fallback === undefined) return member;
  const ports = [bind.port, metricsBind.port, ...bootstrapEnabled ? [bootstrapBind.port] : []];
  if (ports.includes(fallback.port)) return single;
  return ports.includes(member.port) ? { ...single, ...fallback } : member;
}

function readPeerTls(paths: NonNullable<ReturnType<typeof readTls>>) {
  const pair = readKeyPair("FELIX_RAFT_TLS", paths);
  return { ...pair, ca: readPem("FELIX_RAFT_TLS_CA", paths.ca) };
}

async function startInstance(
  settings: ControlPlaneSettings,
  store: MetadataStore,
  certificates: CertificateWatch,
  log: Logger,
  audit: (line: string) => void,
): Promise<Instance> {
  try {
    const name = store.consensus === null ? "memory" : String(store.consensus.id);
    const instance = await Instance.start({
      settings,
      store,
      name,
      log,
      audit: (event) => audit(`${JSON.stringify(event)}\n`),
      certificates,
    });
    const { api, metrics, bootstrap } = instance.listeners;
    log.info("serving", { api: api.port, metrics: metrics.port, bootstrap: bootstrap?.port });
    return instance;
  } catch (error) {
    await store.close();
    throw error;
  }
}

/** Handles SIGHUP: reloads certificates and reopens the audit log. */
function reload(certificates: CertificateWatch, audit: AuditFile | null, log: Logger): void {
  void certificates.look();
  try {
    audit?.reopen();
  } catch (error) {
    log.error("the audit log cannot be reopened; still writing to the previous file", { error });
  }
}

/** Waits for a stop request, then runs `stop`; a second request aborts `abortWaits`. */
async function stopped(
  requests: ProcessRequests,
  reload: () => void,
  stop: (abortWaits: AbortSignal) => Promise<void>,
): Promise<void> {
  const first = Promise.withResolvers<void>();
  const abortWaits = new AbortController();
  let isStopping = false;
  requests.handle({
    reload,
    stop: () => {
      if (isStopping) abortWaits.abort();
      isStopping = true;
      first.resolve();
    },
  });
  await first.promise;
  await stop(abortWaits.signal);
}
