// Entry point of the broker process: loads and checks the settings, then calls `runBroker`. Decides
// the exit code (0 clean, 1 runtime failure, 2 invalid settings, 70 internal error) and what is
// written to stderr before the logger exists. Needs `--unstable-net`.

import {
  bypassProxyFor,
  cleanText,
  ConfigError,
  createProcessLog,
  EXIT,
  exitOnInternalErrors,
  lineWriter,
  logUnknownVariables,
  readEnvironment,
  readFileOrNull,
} from "@felix/service";
import { blameOldDeno, requireFileLocks } from "@felix/service/internal";
import type { Logger } from "@felix/service";
import { loadConfig } from "./config/load.ts";
import type { LoadedConfig, LoadOutcome } from "./config/load.ts";
import { parseArguments, USAGE } from "./config/arguments.ts";
import { NoKeySource } from "./config/combinations.ts";
import { printConfig } from "./config/print_config.ts";
import type { LocalMember } from "./dev/local_member.ts";
import { emptyCatalog } from "./process/catalog_reload.ts";
import { realHost } from "./process/host.ts";
import { prepare } from "./process/prepare.ts";
import type { Prepared } from "./process/prepare.ts";
import { runBroker } from "./process/run.ts";
import { VERSION } from "./process/version.ts";

const stdout = lineWriter(Deno.stdout);
const stderr = lineWriter(Deno.stderr);

interface Joined {
  /** Set if the broker has joined the development control plane in its working directory. */
  readonly member?: LocalMember;
}

async function main(args: readonly string[]): Promise<number> {
  let config: LoadedConfig & Joined;
  let prepared: Prepared;
  try {
    const outcome = await loadOrJoin(args);
    if (!("settings" in outcome)) {
      return print(outcome.mode === "help" ? USAGE : `felix-broker ${VERSION}\n`);
    }
    config = outcome;
    if (config.mode === "run" && config.settings.durableStorageDir !== null) requireFileLocks();
    prepared = await prepare(config.settings, config.mode === "run");
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    stderr(`felix-broker: ${cleanText(error.message)}\n`);
    return EXIT.configuration;
  }
  if (config.mode === "print" || config.mode === "check") {
    const { settings: { catalogFile } } = config;
    const ofCatalog = prepared.catalog && emptyCatalog(catalogFile!, prepared.catalog);
    for (const line of [...warningLines(config), ...ofCatalog === null ? [] : [ofCatalog]]) {
      stderr(`felix-broker: warning: ${line}\n`);
    }
    return config.mode === "check" ? EXIT.clean : print(printConfig(config, VERSION));
  }
  bypassProxyFor(config.settings.controlplaneUrl?.split(","));
  seedRandomness();
  const log = createProcessLog("broker", config.settings);
  exitOnInternalErrors(globalThis, log, () => Deno.exit(EXIT.internal));
  logConfiguration(config, log);
  const { settings, member } = config;
  await member?.prepare?.(settings);
  return await runBroker(settings, prepared, log, {
    ...realHost(settings, prepared.keyServerCa),
    onReady: () => member?.greet(settings),
  });
}

/**
 * Loads the settings. If they name no key source, joins the local development control plane in the
 * working directory, if one runs there or starts soon.
 */
async function loadOrJoin(args: readonly string[]): Promise<LoadOutcome & Joined> {
  const input = { args, env: readEnvironment(), readFile: readFileOrNull };
  try {
    return loadConfig(input);
  } catch (error) {
    if (!(error instanceof NoKeySource)) throw error;
    const { settings } = error;
    if (settings.isSet("FELIX_NODE_ID") || settings.isSet("FELIX_CATALOG_FILE")) throw error;
    bypassProxyFor();
    const { awaitControlPlane, claimLocalMember } = await import("./dev/local_member.ts");
    if (parseArguments(args).mode === "run") await awaitControlPlane(stderr);
    const member = await claimLocalMember({ isSet: (name) => settings.isSet(name), print: stderr });
    if (member === null) throw error;
    // This listener also keeps a reference to the lock file, which garbage collection would
    // otherwise close and unlock.
    addEventListener("unload", () => member.lock.close());
    const defaults = Object.entries(member.env).filter(([name]) => !settings.isSet(name));
    stderr(`felix-broker: joining the control plane in .felix as ${member.env["FELIX_NODE_ID"]}\n`);
    const env = { ...input.env, ...Object.fromEntries(defaults) };
    return { ...loadConfig({ ...input, env }), member };
  }
}

/**
 * The TLS library takes 50 ms to seed its random generator on first use. Trigger that early, on
 * another thread.
 */
function seedRandomness(): void {
  crypto.subtle.generateKey({ name: "ECDSA", namedCurve: "P-256" }, false, ["sign"])
    .catch(() => {});
}

function print(text: string): number {
  stdout(text);
  return EXIT.clean;
}

function warningLines(config: LoadedConfig): string[] {
  const unknown = config.unknown.map(({ name, didYouMean }) => {
    const hint = didYouMean.length === 0 ? "" : `; did you mean ${didYouMean.join(" or ")}?`;
    return `environment variable is set and nothing reads it: ${name}${hint}`;
  });
  return [...unknown, ...config.warnings];
}

function logConfiguration(config: LoadedConfig, log: Logger): void {
  const component = log.child("config");
  logUnknownVariables(config.unknown, component);
  for (const warning of config.warnings) component.warn(warning);
  if (config.notApplied.length > 0) {
    component.info("set but not applied by this build", { names: config.notApplied });
  }
  if (config.absent.length > 0) {
    component.warn("set for features that this build does not have", { names: config.absent });
  }
}

if (import.meta.main) {
  main(Deno.args).then(
    (code) => Deno.exit(code),
    (error) => {
      const tooOld = blameOldDeno(error);
      const line = tooOld ?? `internal error: ${cleanText(String(error?.stack ?? error))}`;
      stderr(`felix-broker: ${line}\n`);
      Deno.exit(tooOld === null ? EXIT.internal : EXIT.configuration);
    },
  );
}
