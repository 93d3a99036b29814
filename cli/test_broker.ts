// `startFelix`: a development broker in a temporary directory, for an application's tests.
// Rule: the broker never outlives the process that started it.

import { configFromEnv, connect } from "@felix/client";
import type { ConnectOptions, FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
// Use `node:path`, because Node loads this file without an import map.
import { join } from "node:path";
import process from "node:process";
import { setTimeout } from "node:timers";
import { fileURLToPath } from "node:url";

/** Options of {@link startFelix}. */
export interface TestBrokerOptions {
  /** Path of a catalog file with further streams and caches. */
  readonly catalog?: string;
  /** `FELIX_*` settings of the broker; those of this process are not passed on. */
  readonly settings?: Readonly<Record<string, string>>;
}

/** A running broker with a temporary directory and free ports of its own. */
export interface TestBroker extends AsyncDisposable {
  /** A connected client. */
  readonly client: FelixClient;
  /** An admin client that manages the broker's streams and caches. */
  readonly admin: AdminClient;
  /** Options for `connect`, for further clients. */
  readonly options: ConnectOptions;
  /** Variables that point `connect()` and the `felix` command at this broker. */
  readonly env: { readonly FELIX_DEV_FILE: string };
  /** Closes `client`, stops the broker and removes its data. */
  stop(): Promise<void>;
}

/** The broker did not start; the message says why, and has its log. */
export class TestBrokerError extends Error {
  /** Name of the class. */
  override readonly name = "TestBrokerError";
  /** Stable code of this class. */
  readonly code = "broker_not_started";
}

const POLL_MS = 20;
const START_MS = 60_000;
const MAX_LOG_CHARACTERS = 8192;

/** Arguments of this runtime's executable that run `felix dev`. */
function devArguments(): string[] {
  const here = (path: string) => fileURLToPath(new URL(`../${path}`, import.meta.url));
  const deno = ["run", "--quiet", "--allow-all"];
  if (import.meta.url.endsWith(".ts")) {
    return [...deno, `--config=${here("deno.json")}`, here("broker/dev/dev.ts")];
  }
  return [..."Deno" in globalThis ? [...deno, "--no-config"] : [], here("launcher.js"), "dev"];
}

function endOf({ exitCode, signalCode, pid }: ChildProcess): string {
  if (pid === undefined) return `${process.execPath} could not be run`;
  return signalCode === null ? `it exited with code ${exitCode}` : `it was ended by ${signalCode}`;
}

/**
 * Starts a broker and connects to it. The broker also stops when this process ends.
 * @throws {TestBrokerError}
 */
export async function startFelix(
  { catalog, settings }: TestBrokerOptions = {},
): Promise<TestBroker> {
  const state = await mkdtemp(join(tmpdir(), "felix-test-"));
  const flags = ["--state", state, "--port", "0", "--metrics-port", "0"];
  if (catalog !== undefined) flags.push("--catalog", catalog);
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith("FELIX_"));
  const child = spawn(process.execPath, [...devArguments(), ...flags], {
    env: { ...Object.fromEntries(inherited), ...settings, FELIX_STOP_WITH_STDIN: "true" },
    stdio: ["pipe", "ignore", "pipe"],
  });
  let log = "";
  let hasEnded = false;
  const note = (text: unknown) => log = `${log}${text}`.slice(-MAX_LOG_CHARACTERS);
  child.stderr.on("data", note);
  child.stdin.on("error", note);
  const ended = new Promise((resolve) => child.on("error", note).on("close", resolve))
    .then(() => hasEnded = true);
  const stopBroker = async (): Promise<void> => {
    child.stdin.end();
    await ended;
    await rm(state, { recursive: true, force: true });
  };
  try {
    const env = { FELIX_DEV_FILE: join(state, "dev.json") };
    for (const deadline = Date.now() + START_MS; !existsSync(env.FELIX_DEV_FILE);) {
      if (hasEnded || Date.now() > deadline) {
        const why = hasEnded ? endOf(child) : `it was not ready after ${START_MS / 1000} s`;
        const output = log.trim() === "" ? "It has logged nothing." : `Its log:\n${log.trim()}`;
        throw new TestBrokerError(`the test broker did not start: ${why}. ${output}`);
      }
      await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    }
    const options = configFromEnv(env) as ConnectOptions;
    const client = await connect(options);
    const stop = async (): Promise<void> => {
      await client.close();
      await stopBroker();
    };
    const admin = new AdminClient(options.controlPlane!);
    return { client, admin, options, env, stop, [Symbol.asyncDispose]: stop };
  } catch (error) {
    await stopBroker();
    throw error;
  }
}
