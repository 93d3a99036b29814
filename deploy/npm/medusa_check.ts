// `deno task test medusa`: starts Medusa, an application that was written for BullMQ on Redis, with
// the packaged client as its backend. Medusa reports itself healthy even if its workers have not
// started, so only what its handlers print counts.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { dirname } from "@std/path";
import { fileURLToPath } from "node:url";
import manifest from "../../package.json" with { type: "json" };
import { startRedis } from "../../tests/bench/load/peer_servers.ts";
import { findPostgres, startPostgres } from "../../tests/bench/queue/postgres_server.ts";
import { freePortRange } from "../../tests/support/free_ports.ts";
import { installedPeer, InstallFailed } from "../../tests/support/install.ts";
import { poll } from "../../tests/support/poll.ts";
import { DevBroker } from "../../tests/support/servers.ts";
import { run } from "./run.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const VERSION = "2.23.1";
const MEDUSA = "node_modules/@medusajs/cli/cli.js";
const DEADLINE_MS = 180_000;

/** The application. Its modules still use Redis for what is not a queue. */
const FILES = {
  "medusa-config.js": `
    const { defineConfig } = require("@medusajs/framework/utils");
    const { DATABASE_URL: databaseUrl, REDIS_URL: redisUrl } = process.env;
    module.exports = defineConfig({
      admin: { disable: true },
      projectConfig: { databaseUrl, http: { jwtSecret: "test", cookieSecret: "test" } },
      modules: [
        { resolve: "@medusajs/medusa/event-bus-redis", options: { redisUrl } },
        { resolve: "@medusajs/medusa/workflow-engine-redis", options: { redis: { redisUrl } } },
      ],
    });`,
  "src/subscribers/greeted.js": `
    exports.default = async ({ event }) => console.log("greeted " + event.data.name);
    exports.config = { event: "greeted" };`,
  "src/jobs/tick.js": `
    let ticks = 0;
    exports.default = async () => console.log("tick " + ++ticks);
    exports.config = { name: "tick", schedule: "*/2 * * * * *" };`,
  "src/workflows/pay.js": `
    const sdk = require("@medusajs/framework/workflows-sdk");
    let attempts = 0;
    // With an interval, the retry is a delayed job.
    const charge = sdk.createStep({ name: "charge", maxRetries: 3, retryInterval: 1 }, () => {
      if (++attempts === 1) throw new Error("declined");
      return new sdk.StepResponse(attempts);
    });
    const report = sdk.createStep("report", (attempt) => console.log("paid in attempt " + attempt));
    exports.pay = sdk.createWorkflow("pay", () => new sdk.WorkflowResponse(report(charge())));`,
  "src/api/greet/route.js": `
    exports.POST = async ({ scope }, response) => {
      await scope.resolve("event_bus").emit({ name: "greeted", data: { name: "Ada" } });
      response.end("started");
    };`,
  "src/api/pay/route.js": `
    exports.POST = async ({ scope }, response) => {
      await scope.resolve("workflows").run("pay", { throwOnError: false });
      response.end("started");
    };`,
};

/** Returns a folder with Medusa, which is installed once, and today's client and application. */
async function install(): Promise<string> {
  const packages = `@medusajs/{medusa,framework,cli}@${VERSION}`;
  const folder = await installedPeer(
    `medusa-${VERSION}`,
    `echo {} >package.json; npm install --no-audit --ignore-scripts ${packages}`,
  );
  await run(Deno.execPath(), ["task", "package"], ROOT);
  const client = `${folder}/node_modules/@felix/client`;
  await run("rm", ["-rf", client, "src"], folder);
  await Deno.mkdir(client, { recursive: true });
  const tarball = `${ROOT}dist/felix-client-${manifest.version}.tgz`;
  await run("tar", ["-xzf", tarball, "--strip-components=1"], client);
  for (const [path, code] of Object.entries(FILES)) {
    await Deno.mkdir(dirname(`${folder}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${folder}/${path}`, code);
  }
  return folder;
}

/** Runs a command of Medusa until it is disposed. A failed wait reports all that it has printed. */
function startMedusa(folder: string, env: Record<string, string>, args: readonly string[]) {
  const child = new Deno.Command("node", {
    args: [MEDUSA, ...args],
    cwd: folder,
    env,
    stdin: "null",
    stdout: "piped",
    stderr: "piped",
    signal: AbortSignal.timeout(5 * DEADLINE_MS),
  }).spawn();
  let output = "";
  const reading = Promise.all([child.stdout, child.stderr].map(async (stream) => {
    for await (const text of stream.pipeThrough(new TextDecoderStream())) output += text;
  }));
  return {
    succeeds: async () => assertEquals((await child.status).code, 0, output),
    prints: (text: string) =>
      poll(() => output.includes(text), { deadlineMs: DEADLINE_MS })
        .catch(() => assertStringIncludes(output, text)),
    async [Symbol.asyncDispose]() {
      await child[Symbol.asyncDispose]();
      await reading;
    },
  };
}

Deno.test("Medusa runs on Felix", async (context) => {
  const programs = findPostgres();
  await using redis = await startRedis(null);
  if (programs === null || redis === null) throw new InstallFailed("install PostgreSQL and Redis");
  const folder = await install();
  await using postgres = await startPostgres(programs);
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  const env = {
    DATABASE_URL: `postgres://postgres@127.0.0.1:${postgres.port}/postgres?sslmode=disable`,
    REDIS_URL: `redis://127.0.0.1:${redis.port}`,
    MEDUSA_DISABLE_TELEMETRY: "1",
    XDG_CONFIG_HOME: `${folder}/.config`,
    NODE_OPTIONS: "--import @felix/client/bullmq/register",
    BULLMQ_FELIX_OPTIONS: JSON.stringify({ create: { retentionMs: 3_600_000 } }),
    FELIX_DEV_FILE: `${broker.state}/dev.json`,
  };
  const migrate = ["db:migrate", "--skip-scripts", "--execute-safe-links"];
  await using migration = startMedusa(folder, env, migrate);
  await migration.succeeds();

  const port = await freePortRange(1);
  await using medusa = startMedusa(folder, env, ["start", "-H", "127.0.0.1", "-p", `${port}`]);
  await medusa.prints("Server is ready");
  const post = async (path: string) => {
    const response = await fetch(`http://127.0.0.1:${port}${path}`, { method: "POST" });
    assertEquals(await response.text(), "started");
  };

  await context.step("an event arrives", async () => {
    await post("/greet");
    await medusa.prints("greeted Ada");
  });
  await context.step("a cron job ticks", async () => {
    await medusa.prints("tick 3");
  });
  await context.step("a failed step is retried", async () => {
    await post("/pay");
    await medusa.prints("paid in attempt 2");
  });
  await context.step("no queue is in Redis", async () => {
    const args = ["-h", "127.0.0.1", "-p", `${redis.port}`, "keys", "*:meta"];
    assertEquals((await run("redis-cli", args, folder)).trim(), "");
  });
});
