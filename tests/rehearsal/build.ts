// A release or the working tree, with the application bundled for its client, and that
// application's process.

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { checkOut } from "../compatibility/checkout.ts";
import { run } from "../support/install.ts";
import { within } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { cleanEnvironment, ServerFailed } from "../support/server_process.ts";
import type { Commands } from "./application/commands.ts";

const SOURCE = "tests/rehearsal/application";
const COMMAND_MS = 300_000;

export interface Build {
  readonly version: string;
  readonly root: URL;
  readonly bundle: string;
}

/** Prepares `commit`, or the working tree, in a new folder under `parent`. */
export async function prepareBuild(commit: string | undefined, parent: string): Promise<Build> {
  const folder = await Deno.makeTempDir({ dir: parent });
  const root = commit === undefined ? REPOSITORY_ROOT : new URL(`file://${folder}/`);
  if (commit !== undefined) {
    await checkOut(commit, folder);
    await run(REPOSITORY_ROOT.pathname, `cp -r --parents ${SOURCE} '${folder}'`);
  }
  const bundle = `${folder}/application.mjs`;
  await run(root.pathname, `'${Deno.execPath()}' bundle -q -o '${bundle}' ${SOURCE}/main.ts`);
  const { version } = JSON.parse(await Deno.readTextFile(new URL("client/deno.json", root)));
  return { version, root, bundle };
}

/** Each runtime uses its default transport: QUIC in Deno, and TCP in Node. */
export type Runtime = "deno" | "node";

export class Application implements AsyncDisposable {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #ended: Promise<unknown>;
  #errors = "";

  constructor({ bundle }: Build, runtime: Runtime, credentials: string) {
    const program = runtime === "node" ? "node" : Deno.execPath();
    const flags = runtime === "node" ? [] : ["run", "-A", "--no-config", "--unstable-net"];
    this.#child = spawn(program, [...flags, bundle, credentials], { env: cleanEnvironment({}) });
    this.#child.stderr.on("data", (text) => this.#errors = (this.#errors + text).slice(-4000));
    this.#lines = createInterface({ input: this.#child.stdout })[Symbol.asyncIterator]();
    this.#ended = once(this.#child, "close");
  }

  get pid(): number {
    return this.#child.pid!;
  }

  async ask<Name extends keyof Commands>(
    name: Name,
    ...args: Parameters<Commands[Name]>
  ): Promise<Awaited<ReturnType<Commands[Name]>>> {
    const command = JSON.stringify([name, ...args]);
    this.#child.stdin.write(`${command}\n`);
    const { done, value } = await within(this.#lines.next(), command, COMMAND_MS);
    if (!done) return JSON.parse(value);
    await this.#ended;
    throw new ServerFailed(`the application ended at ${command}: ${this.#errors}`);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.#ended;
  }
}
