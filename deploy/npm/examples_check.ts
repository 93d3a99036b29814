// Part of `installed_check.ts`. Tests the examples that have npm dependencies, each installed as
// its README says, against a development broker. The outbox needs PostgreSQL.

import { connect, type FelixClient } from "@felix/client";
import { assertEquals, assertExists, assertRejects } from "@std/assert";
import { findPostgres, startPostgres } from "../../tests/bench/queue/postgres_server.ts";
import { freePorts } from "../../tests/support/free_ports.ts";
import { poll, within } from "../../tests/support/poll.ts";
import { REPOSITORY_ROOT } from "../../tests/support/repository.ts";
import { cleanEnvironment } from "../../tests/support/server_process.ts";
import { DevBroker } from "../../tests/support/servers.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { PackagingFailed, run } from "./run.ts";

/** A running program, which is killed when it is disposed. */
class Program implements AsyncDisposable {
  /** Its standard output so far. */
  output = "";
  readonly #child: Deno.ChildProcess;
  readonly #ended: Promise<unknown>;
  #hasEnded = false;

  constructor([command, ...args]: readonly string[], cwd: string, env: Record<string, string>) {
    const options = { args, cwd, clearEnv: true, env: cleanEnvironment(env) };
    this.#child = new Deno.Command(command!, { ...options, stdout: "piped" }).spawn();
    const status = this.#child.status.then(() => this.#hasEnded = true);
    this.#ended = Promise.all([status, this.#read()]);
  }

  async #read(): Promise<void> {
    for await (const text of this.#child.stdout.pipeThrough(new TextDecoderStream())) {
      this.output += text;
    }
  }

  async prints(text: string): Promise<void> {
    await poll(() => this.output.includes(text), { what: `the output "${text}"` });
  }

  async stop(signal: Deno.Signal): Promise<void> {
    if (!this.#hasEnded) this.#child.kill(signal);
    await within(this.#ended, `an exit after ${signal}`);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.stop("SIGKILL");
  }
}

/** Copies an example to `folder`, and installs its dependencies and the client there. */
async function install(example: string, tarball: string, folder: string): Promise<void> {
  await run("cp", ["-r", `${REPOSITORY_ROOT.pathname}examples/${example}/.`, "."], folder);
  await run("npm", ["install", "--ignore-scripts", tarball], folder);
}

function clientOf({ broker, tenant, token, caFile }: DevBroker): Promise<FelixClient> {
  return connect({ addresses: broker, tenant, token, tls: { caFile }, transport: "tcp" });
}

/** The application runs a job, and on SIGTERM finishes a running one before it exits. */
export async function checkNestJs(tarball: string): Promise<void> {
  await using folder = await temporaryFolder();
  await install("nestjs", tarball, folder.path);
  await run("npm", ["run", "build"], folder.path);
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const [port] = await freePorts(1);
  const env = { FELIX_DEV_FILE: `${broker.state}/dev.json`, PORT: `${port}` };
  await using app = new Program(["node", "dist/main.js"], folder.path, env);
  const url = `http://127.0.0.1:${port}/mail`;
  const show = async (id: string) => await (await fetch(`${url}/${id}`)).json();
  const add = async (to: unknown) => {
    const headers = { "content-type": "application/json" };
    const response = await fetch(url, { method: "POST", headers, body: JSON.stringify({ to }) });
    return await response.json();
  };
  assertEquals((await poll(() => add(7), { what: "the application" })).statusCode, 400);

  const first = await add("ada");
  await poll(async () => (await show(first.id)).state === "completed", { what: "the first mail" });
  assertEquals(await show(first.id), { state: "completed", result: "sent to ada" });
  assertEquals((await show("unknown")).statusCode, 404);

  const second = await add("bob");
  await app.prints("sending to bob");
  await app.stop("SIGTERM");
  await using client = await clientOf(broker);
  const info = await client.queue("mail").job(second.id).info();
  assertEquals([info?.state, info?.attempts, info?.result], ["completed", 1, "sent to bob"]);
}

/** Each committed order gets one job, although the relay is killed between add and delete. */
export async function checkOutbox(tarball: string): Promise<void> {
  const programs = findPostgres();
  assertExists(programs, "PostgreSQL is not installed; on Debian: apt-get install postgresql");
  await using folder = await temporaryFolder();
  await install("outbox", tarball, folder.path);
  await using postgres = await startPostgres(programs);
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const env = {
    FELIX_DEV_FILE: `${broker.state}/dev.json`,
    ...{ PGHOST: "127.0.0.1", PGPORT: `${postgres.port}` },
    ...{ PGUSER: "postgres", PGDATABASE: "postgres" },
  };
  const variables = Object.entries(env).map(([name, value]) => `${name}=${value}`);
  const exec = (...command: string[]) => run("env", [...variables, ...command], folder.path);
  const start = (...command: string[]) => new Program(command, folder.path, env);
  const psql = [`${programs}/psql`, "--no-psqlrc", "--tuples-only", "--no-align"];
  const sql = async (query: string) => (await exec(...psql, "-c", query)).trim();
  const becomes = (query: string, value: string) =>
    poll(async () => await sql(query) === value, { what: `${value} from ${query}` });
  const locks = "SELECT count(*) FROM pg_locks WHERE relation = 'outbox'::regclass AND";

  await exec(...psql, "-f", "schema.sql");
  await exec("node", "order.mjs", "ada", "42");
  await assertRejects(() => exec("node", "order.mjs", "bob", "0"), PackagingFailed, "constraint");
  await exec("node", "order.mjs", "cyd", "7");

  // This lock lets the relay select and add, and blocks its delete.
  const hold = "LOCK outbox IN SHARE MODE; PERFORM pg_sleep(600)";
  const untilCancelled = `DO 'BEGIN ${hold}; EXCEPTION WHEN query_canceled THEN NULL; END'`;
  await using _ = start(...psql, "-c", untilCancelled);
  await becomes(`${locks} mode = 'ShareLock' AND granted`, "1");
  await using worker = start("node", "worker.mjs");
  await using killed = start("node", "relay.mjs");
  await becomes(`${locks} NOT granted`, "1");
  await using client = await clientOf(broker);
  const receipts = client.queue("receipts");
  for (const id of (await sql("SELECT job_id FROM outbox")).split("\n")) {
    await receipts.job(id).result({ timeoutMs: 30_000 });
  }
  await killed.stop("SIGKILL");
  await sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
  await becomes(`${locks} true`, "0");
  assertEquals(await sql("SELECT count(*) FROM outbox"), "2");

  await using _relay = start("node", "relay.mjs");
  await exec("node", "order.mjs", "dan", "1");
  await becomes("SELECT count(*) FROM outbox", "0");
  // Jobs run in order, so a duplicate would be printed before this one.
  await worker.prints("dan");
  await worker.stop("SIGTERM");
  assertEquals(worker.output, "receipt for ada\nreceipt for cyd\nreceipt for dan\n");
}
