// `deno task dev`: a local broker that a published client can use immediately. Prepares the state
// directory, runs the production entry point as a child with narrow permissions, prints how to
// connect, forwards signals and exits with the child's code. The child never outlives the launcher.

import {
  bypassProxyFor,
  Child,
  ConfigError,
  lineWriter,
  ProcessRequests,
  unknownVariables,
} from "@felix/service";
import { blameOldDeno, requireFileLocks } from "@felix/service/internal";
import { join, resolve } from "@std/path";
import { setTimeout as sleep } from "node:timers/promises";
import { CatalogError } from "../catalog/catalog_file.ts";
import { serveAdmin } from "./admin_server.ts";
import { previousAlpnPort, rememberAlpnPort } from "./alpn_port.ts";
import { planChild } from "./child.ts";
import type { ChildPlan } from "./child.ts";
import { runCluster } from "./cluster.ts";
import { clusterToken } from "./cluster_token.ts";
import { DevCatalog } from "./dev_catalog.ts";
import { DEV_USAGE, parseDevArguments } from "./dev_arguments.ts";
import type { DevOptions, TokenOptions } from "./dev_arguments.ts";
import { mintDevelopmentToken } from "./development_token.ts";
import { felixCommand, greeting } from "./greeting.ts";
import type { RunningBrokerInfo } from "./greeting.ts";
import { ANONYMOUS_TTL_SECONDS, kafkaSettings } from "./kafka.ts";
import { developmentPermissions, makeStateDirectory, prepareState, TENANT } from "./state.ts";
import type { DevelopmentState } from "./state.ts";
import { emptyCatalog } from "../process/catalog_reload.ts";
import { fileVersion, removeIfThere } from "../process/files.ts";
import { readCatalog } from "../process/prepare.ts";

const POLL_MS = 20;
const stdout = lineWriter(Deno.stdout);
const stderr = lineWriter(Deno.stderr);

async function main(args: readonly string[]): Promise<number> {
  bypassProxyFor();
  try {
    const command = parseDevArguments(args);
    if (command.kind === "help") {
      stdout(DEV_USAGE);
      return 0;
    }
    return command.kind === "token"
      ? await printToken(command.options)
      : await run(command.options);
  } catch (error) {
    if (!(error instanceof ConfigError) && !(error instanceof CatalogError)) throw error;
    stderr(`dev: ${error.message}\n`);
    return 2;
  }
}

async function printToken(options: TokenOptions): Promise<number> {
  const { state, permissions, tenant } = options;
  const token = await clusterToken(options) ??
    await inState(state, () =>
      mintDevelopmentToken(state, {
        ...options,
        permissions: permissions.length > 0 ? permissions : developmentPermissions(tenant),
      }));
  stdout(`${token}\n`);
  return 0;
}

async function run(options: DevOptions): Promise<number> {
  requireFileLocks();
  const env = Deno.env.toObject();
  for (const { name, didYouMean } of unknownVariables(env)) {
    const hint = didYouMean.length === 0 ? "" : `; did you mean ${didYouMean.join(" or ")}?`;
    stderr(`dev: ${name} is set and nothing reads it${hint}\n`);
  }
  const catalog = options.catalog ?? (env["FELIX_CATALOG_FILE"] || null);
  const lock = await lockState(options.state);
  if (lock === null) {
    throw new ConfigError(
      "bad_argument",
      `another broker runs with the state directory ${options.state}`,
    );
  }
  if (options.cluster) {
    const whole = { ...options, state: resolve(options.state) };
    return await runCluster(whole, { out: stdout, err: stderr });
  }
  const listed = new DevCatalog(options.state, catalog, options.memory);
  const state = await prepareState(
    options.state,
    catalog,
    options.memory,
    undefined,
    listed.created,
  );
  const warning = catalog === null
    ? null
    : emptyCatalog(catalog, await readCatalog(catalog, !options.memory));
  if (warning !== null) stderr(`dev: ${warning}\n`);
  removeIfThere(state.devFile);
  const alpnPort = await previousAlpnPort(state.directory, options.port ?? 5000);
  const { access, link } = await serveAdmin(state, listed, { out: stdout, err: stderr });
  const kafka = await kafkaSettingsOf(options, env);
  const plan = planChild(options, state, { ...env, ...kafka }, alpnPort, access);
  const code = await runChild(plan, state, listed, link);
  removeIfThere(state.devFile);
  lock.close();
  return code;
}

async function kafkaSettingsOf(
  { kafkaPort, state }: DevOptions,
  env: Readonly<Record<string, string>>,
): Promise<Record<string, string>> {
  if (kafkaPort === undefined) return {};
  const token = await mintDevelopmentToken(state, {
    tenant: TENANT,
    principal: "p:anonymous",
    permissions: developmentPermissions(TENANT),
    ttlSeconds: ANONYMOUS_TTL_SECONDS,
  });
  return kafkaSettings(kafkaPort, token, env);
}

async function runChild(
  plan: ChildPlan,
  state: DevelopmentState,
  catalog: DevCatalog,
  consoleLink: string,
): Promise<number> {
  const child = new Child(plan.args, plan.env, { clearEnv: true });
  const stopsWithStdin = /^(1|true|yes)$/i.test(Deno.env.get("FELIX_STOP_WITH_STDIN") ?? "");
  const requests = new ProcessRequests(stopsWithStdin);
  requests.handle({
    stop: (cause) => child.signal(cause === "SIGINT" ? cause : "SIGTERM"),
    reload: () => void catalog.inTurn(() => refreshCatalog(catalog)),
  });
  const started = child.read<RunningBrokerInfo>(
    state.devFile,
    ({ pid }) => pid === child.process.pid,
  );
  catalog.reloadBroker = async () => {
    await started;
    // The broker rewrites `dev.json` once it has applied the catalog, so wait for that file to
    // change.
    const before = fileVersion(state.devFile);
    child.signal("SIGHUP");
    while (!child.hasExited && fileVersion(state.devFile) === before) await sleep(POLL_MS);
  };
  const running = await started;
  if (running?.alpnBroker !== undefined) rememberAlpnPort(state.directory, running.alpnBroker);
  if (running !== null) stdout(greeting(running, state, consoleLink, felixCommand()));
  const { code } = await child.status;
  requests.close();
  if (running === null && code === 1) {
    const hint = "--port 0 and --metrics-port 0 take free ports";
    stderr(`dev: the broker did not start; see its log (${hint})\n`);
  }
  return code;
}

/**
 * Locks a state directory; `null` if another launcher holds the lock.
 * @throws {ConfigError} if the directory is not writable
 */
async function lockState(directory: string): Promise<Deno.FsFile | null> {
  const file = await inState(directory, async () => {
    const path = join(directory, ".dev.lock");
    return await Deno.open(path, { write: true, create: true, mode: 0o600 });
  });
  if (await file.tryLock(true)) return file;
  file.close();
  return null;
}

/** Creates the state directory, then runs `write`. @throws {ConfigError} */
async function inState<Result>(directory: string, write: () => Promise<Result>): Promise<Result> {
  try {
    await makeStateDirectory(directory);
    return await write();
  } catch (error) {
    if (blameOldDeno(error) !== null) throw error;
    // For protected system paths the runtime misleadingly suggests `--allow-all`.
    const why = error instanceof Deno.errors.NotCapable ? "it is a protected system path" : error;
    throw new ConfigError(
      "bad_argument",
      `the state directory ${resolve(directory)} is not writable: ${why}; choose another with ` +
        "--state",
    );
  }
}

/** Reloads the `--catalog` file and applies it to the broker. */
async function refreshCatalog(catalog: DevCatalog): Promise<void> {
  try {
    await catalog.write();
  } catch (error) {
    if (!(error instanceof CatalogError)) throw error;
    stderr(`dev: ${error.message}\n`);
  }
  await catalog.reloadBroker();
}

if (import.meta.main) {
  main(Deno.args).then(
    (code) => Deno.exit(code),
    (error) => {
      const tooOld = blameOldDeno(error);
      stderr(`dev: ${tooOld ?? (error instanceof Error ? error.message : String(error))}\n`);
      Deno.exit(tooOld === null ? 1 : 2);
    },
  );
}
