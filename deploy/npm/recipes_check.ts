// `deno task test recipes`: runs the code of docs/serverless.md with the packaged client, in
// Next.js and in a process that is frozen between invocations, as a Lambda is.

import { assertEquals } from "@std/assert";
import { dirname } from "@std/path";
import { fileURLToPath } from "node:url";
import { connectTo } from "../../tests/support/dev_client.ts";
import { freeUdpPort } from "../../tests/support/free_ports.ts";
import { poll } from "../../tests/support/poll.ts";
import { DevBroker } from "../../tests/support/servers.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { run } from "./run.ts";
import { pinnedOrLatest } from "./versions.ts";

const ROOT = fileURLToPath(new URL("../../", import.meta.url));
const NEXT = "node_modules/next/dist/bin/next";
const LAMBDA_RUNTIME = `
import { createServer } from "node:http";
import { json } from "node:stream/consumers";
import { handler } from "./lambda.mjs";

createServer(async (request, response) => {
  const context = { awsRequestId: request.url.slice(1), getRemainingTimeInMillis: () => 30_000 };
  response.end(JSON.stringify(await handler(await json(request), context)));
}).listen(process.argv[2], "127.0.0.1");
`;

Deno.test("the recipes for Next.js and Lambda", async (context) => {
  await run(Deno.execPath(), ["task", "package"], ROOT);
  await using folder = await temporaryFolder();
  const { version } = JSON.parse(await Deno.readTextFile(`${ROOT}package.json`));
  const next = pinnedOrLatest("next@16.5.3", "react@19.3.1", "react-dom@19.3.1");
  const packages = [`${ROOT}dist/felix-client-${version}.tgz`, ...next];
  await run("npm", ["install", "--prefix", ".", ...packages], folder.path);
  const page = await Deno.readTextFile(`${ROOT}docs/serverless.md`);
  for (const [, path, code] of page.matchAll(/^```js\n\/\/ (\S+)\n(.*?)^```/gms)) {
    await Deno.mkdir(dirname(`${folder.path}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${folder.path}/${path}`, code!);
  }
  await Deno.writeTextFile(`${folder.path}/runtime.mjs`, LAMBDA_RUNTIME);
  await run("env", ["NEXT_TELEMETRY_DISABLED=1", "node", NEXT, "build"], folder.path);

  const start = { durable: true, launcher: true, port: await freeUdpPort() };
  await using broker = await DevBroker.start(start);
  /** Starts a server, whose last argument is its port. */
  const serve = async (...args: string[]) => {
    const port = await freeUdpPort();
    const env = { FELIX_DEV_FILE: `${broker.state}/dev.json`, NEXT_TELEMETRY_DISABLED: "1" };
    args.push(`${port}`);
    const child = new Deno.Command("node", { args, env, cwd: folder.path, stdout: "null" }).spawn();
    const url = `http://127.0.0.1:${port}`;
    await poll(async () => ((await Deno.connect({ hostname: "127.0.0.1", port })).close(), true));
    const post = async (path: string, email: string): Promise<string> => {
      const body = JSON.stringify({ email });
      return (await (await fetch(url + path, { method: "POST", body })).json()).id;
    };
    return { child, post, [Symbol.asyncDispose]: () => child[Symbol.asyncDispose]() };
  };
  const dataOf = async (id: string) => {
    await using client = await connectTo(broker);
    return (await client.queue("mail").job(id).info())?.data;
  };

  await context.step("a route of Next.js adds a job", async () => {
    await using next = await serve(NEXT, "start", "--hostname", "127.0.0.1", "--port");
    assertEquals(await dataOf(await next.post("/api/signup", "ada")), { to: "ada" });
  });
  await context.step(
    "a function adds jobs after a freeze that outlasts its connection",
    async () => {
      await using lambda = await serve("runtime.mjs");
      await lambda.post("/first", "bob");
      lambda.child.kill("SIGSTOP");
      await broker.restart().finally(() => lambda.child.kill("SIGCONT"));
      assertEquals(await dataOf(await lambda.post("/second", "eve")), { to: "eve" });
      assertEquals(await dataOf(await lambda.post("/first", "again")), { to: "bob" });
    },
  );
});
