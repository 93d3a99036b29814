// Runs `nest_application.cjs` on Node, with its libraries from npm and a bundle of the client. The
// libraries are installed into `.peers/`, so that the repository's lock holds none of them.
// deno-lint-ignore-file no-explicit-any -- the responses are JSON of other projects

import { assert } from "@std/assert";
import { Shell } from "../../support/clusters/shell_page.ts";
import { installedPeer, run } from "../../support/install.ts";
import { poll, within } from "../../support/poll.ts";
import { REPOSITORY_ROOT } from "../../support/repository.ts";

const PACKAGES = "bullmq@6.9.14 @bull-board/{api,express}@9.16.0 @bull-board/nestjs@9.15.3 " +
  "@nestjs/bullmq@12.0.2 @nestjs/{common,core,platform-express}@12.9.0 " +
  "reflect-metadata@0.2.2 rxjs@7.8.2";
const MANIFEST = {
  type: "module",
  exports: { ".": "./mod.js", "./bullmq": "./adapters/bullmq.js" },
};
const DEADLINE_MS = 120_000;

/** The JSON of a response. */
export type Untyped = any;

/** Writes the application to `folder/nest`. */
export async function installApplication(folder: string): Promise<void> {
  const script = `echo {} >package.json; npm i --ignore-scripts ${PACKAGES}`;
  const libraries = await installedPeer("nestjs-bullmq-12.0.2", script);
  const client = `${folder}/nest/node_modules/@felix/client`;
  await run(
    REPOSITORY_ROOT.pathname,
    `'${Deno.execPath()}' bundle --quiet --code-splitting --outdir '${client}' \
       client/mod.ts client/adapters/bullmq.ts
     echo '${JSON.stringify(MANIFEST)}' >'${client}/package.json'
     ln -s '${libraries}/node_modules' '${folder}/node_modules'
     cp tests/interop/bullmq/nest_application.cjs '${folder}/nest'`,
  );
}

/** The running application. */
export class Application implements AsyncDisposable {
  url = "";
  readonly #log: string;
  readonly #process: Deno.ChildProcess;
  #hasEnded = false;

  /** `env` tells the client where the brokers are. */
  constructor(folder: string, env: Record<string, string>) {
    this.#log = `${folder}/nest/log`;
    const shell = new Shell(folder, folder, env);
    this.#process = shell.leave("exec node nest/nest_application.cjs", this.#log);
    this.#process.status.then(() => this.#hasEnded = true);
  }

  async listening(): Promise<void> {
    const found = await poll(() => {
      return /^listening at (\S+)\n/m.exec(Deno.readTextFileSync(this.#log)) ?? this.#hasEnded;
    }, { what: "the application's start", everyMs: 100, deadlineMs: DEADLINE_MS });
    assert(found !== true, Deno.readTextFileSync(this.#log));
    this.url = found[1]!;
  }

  /** Sends a request, such as `GET /runs`. */
  async request(line: string, body?: object): Promise<{ status: number; body: Untyped }> {
    const [method, path] = line.split(" ") as [string, string];
    const response = await fetch(this.url + path, {
      method,
      headers: { "content-type": "application/json" },
      body: body === undefined ? null : JSON.stringify(body),
      signal: AbortSignal.timeout(DEADLINE_MS),
    });
    const text = await response.text();
    return { status: response.status, body: text === "" ? undefined : JSON.parse(text) };
  }

  /** Like `request`, for one that must succeed; resolves to the response's body. */
  async ask(line: string, body?: object): Promise<Untyped> {
    const response = await this.request(line, body);
    assert(response.status < 300, `${line}: ${JSON.stringify(response)}`);
    return response.body;
  }

  /** Sends SIGTERM; resolves to the exit code, once nothing keeps the process running. */
  async stop(): Promise<number> {
    this.#process.kill("SIGTERM");
    return (await within(this.#process.status, "the application's end")).code;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.#hasEnded) this.#process.kill("SIGKILL");
    await this.#process.status;
  }
}
