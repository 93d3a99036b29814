// The examples of the README and the guides run as printed, against one development broker, and
// print what the pages say; and a standalone broker starts as its page says.

import { assert, assertEquals, assertExists, assertMatch, assertStringIncludes } from "@std/assert";
import { LocalControlPlane } from "../cluster/local_control_plane.ts";
import { ensurePython } from "../interop/venv.ts";
import { done, felixIn } from "../support/felix_command.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import {
  installFelix,
  programOf,
  promisedBy,
  Shell,
  shellBlocks,
  stopServers,
} from "../support/clusters/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const PROMISED = "hello\njob: hello\nonline\n";
/** Pages with a program whose output is in the comments after its `console.log` calls. */
const GUIDES = [
  "streams",
  "views",
  "caches",
  "queues",
  "steps",
  "tuning",
  "widening",
  "removing-data",
];

function read(page: string): Promise<string> {
  return Deno.readTextFile(new URL(page, REPOSITORY_ROOT));
}

/** A page's code blocks in one language. */
async function blocksOf(page: string, language: string): Promise<string[]> {
  const pattern = new RegExp("```" + language + "\n([^]*?)```", "g");
  return [...(await read(page)).matchAll(pattern)].map(([, block]) => block!);
}

/** Joins a page's code blocks in `language`, starting with the first that contains `first`. */
async function code(page: string, language: string, first = ""): Promise<string> {
  const blocks = await blocksOf(page, language);
  const start = blocks.findIndex((block) => block.includes(first));
  assert(start >= 0, `${page} has no ${language} block with "${first}"`);
  return blocks.slice(start).join("\n");
}

/** Makes `folder` the Deno project of docs/installation.md, and returns a shell in it. */
async function project(folder: string, environment: Record<string, string>): Promise<Shell> {
  const config = await code("docs/installation.md", "json");
  const linked = config.replaceAll(/\.\.\/felix\/?/g, REPOSITORY_ROOT.pathname);
  await Deno.writeTextFile(`${folder}/deno.json`, linked);
  await installFelix(folder);
  return new Shell(folder, folder, environment);
}

Deno.test("the README's tour and the guides work as printed", async (test) => {
  // The launcher serves the admin API, which `create: true` needs.
  await using broker = await DevBroker.start({ durable: true, launcher: true });
  await using folder = await temporaryFolder();
  const shell = await project(folder.path, { FELIX_DEV_FILE: `${broker.state}/dev.json` });
  const deno = `'${Deno.execPath()}'`;
  const run = async (command: string, file: string, program: string) => {
    await Deno.writeTextFile(`${folder.path}/${file}`, program);
    return await shell.type(`${command} ${file}`);
  };
  await test.step("the README's job runs", async () => {
    const program = await code("README.md", "js", "job.step");
    assertEquals(
      await run(`NO_COLOR=1 ${deno} run -A`, "order.mjs", program),
      "charged 42\nshipped, approved by ada\n",
    );
  });
  await test.step("the first program runs", async () => {
    const program = (await blocksOf("docs/getting-started.md", "js"))[0]!;
    assertEquals(await run(`${deno} run -A`, "tour.ts", program), PROMISED);
  });
  await test.step("the Python examples run", async () => {
    const program = (await code("docs/getting-started.md", "python"))
      .replaceAll(".felix/dev.json", `${broker.state}/dev.json`);
    assertEquals(await run(`'${await ensurePython()}'`, "tour.py", program), PROMISED);
  });
  for (const guide of GUIDES) {
    await test.step(guide, async () => {
      const program = programOf(await read(`docs/${guide}.md`));
      const expected = promisedBy(program);
      assertEquals(await run(`${deno} run -A`, `${guide}.ts`, program), expected);
    });
  }
  await test.step("schemas", async () => {
    const program = programOf(await read("docs/schemas.md"));
    // The repository's configuration has Zod, which the project does not.
    const command = `${deno} run -A --config '${REPOSITORY_ROOT.pathname}deno.json'`;
    assertEquals(await run(command, "schemas.ts", program), promisedBy(program));
  });
  await test.step("the examples of the client's README run", async () => {
    await using plane = await LocalControlPlane.start();
    await done(felixIn(plane.directory), "namespace create default");
    const program = (await code("client/README.md", "ts"))
      .replace("localhost:5000", broker.broker).replace("ca.pem", broker.caFile)
      .replace("…", broker.token)
      .replace("https://10.0.0.4:8443", plane.api).replace("…", await plane.token());
    const shown = `console.log(\`\${(await admin.streams.get("orders")).shards} shards\`);`;
    assertEquals(await run(`${deno} run -A`, "client.ts", program + shown), "4 shards\n");
  });
  await test.step("the curl examples run", async () => {
    const [script] = await blocksOf("docs/http.md", "sh");
    const [greeted] = /curl -H.*\n.*/.exec(broker.stdout)!;
    const printed = await shell.type(
      `${script!.replaceAll("127.0.0.1:5000", broker.broker)}${greeted}`
        .replace(".felix/token", `${broker.state}/token`).replaceAll("mail", "letters-2"),
    );
    assertMatch(printed, /"id":"order-7","data":\{"to":"ada"\}[^]*"key":"ada","text":"hello"/);
    assertMatch(printed, /online\{"shard":0,"offset":\d+\}\n$/);
  });
  await test.step("the permission examples run", async () => {
    const dev = `${deno} task --quiet --config '${REPOSITORY_ROOT.pathname}deno.json' dev token`;
    const script = (await code("docs/permissions.md", "sh"))
      .replace("deno task dev token", `${dev} --state '${broker.state}'`);
    assertMatch(await shell.type(`exec 2>&1\n${script}`), /^\d+\n.*forbidden[^]*\nrefused\n$/);
  });
  await test.step("the metrics examples run", async () => {
    const script = (await code("docs/metrics.md", "sh"))
      .replace("http://127.0.0.1:8080", broker.metrics);
    assertEquals(await shell.type(script), "felix_ready_state 1\n");
    const served = await (await fetch(`${broker.metrics}/metrics`)).text();
    const section = /## On every broker([^]*?)\n## /.exec(await read("docs/metrics.md"));
    assertExists(section);
    const names = section[1]!.match(/felix_\w+/g)!;
    assertEquals(names.filter((name) => !served.includes(`# TYPE ${name} `)), []);
  });
});

Deno.test("a broker is set up as docs/standalone.md says", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  const [port, metrics] = await freePorts(2);
  const page = (await read("docs/standalone.md"))
    .replaceAll("broker.example.com", "localhost")
    .replaceAll(":5000", `:${port}`)
    .replaceAll("/var/lib/felix", `${path}/data`)
    .replaceAll("deno run", `'${Deno.execPath()}' run`)
    .replaceAll("deno task broker", "felix broker");
  await Deno.writeTextFile(`${path}/catalog.yml`, /```yaml\n([^]*?)```/.exec(page)![1]!);
  const shell = await project(path, {
    FELIX_QUIC_BIND: `127.0.0.1:${port}`,
    FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
  });
  const [keys, start, publish, tour] = shellBlocks(page).map(({ code }) => code);
  assertStringIncludes(await shell.type(keys!), "client.token");
  const broker = shell.leave(start!, `${path}/log`);
  try {
    assertEquals(await poll(() => shell.type(publish!), { what: "a record", everyMs: 200 }), "0\n");
    const example = (await blocksOf("README.md", "js"))[0]!;
    await Deno.writeTextFile(`${path}/tour.mjs`, example);
    assertEquals(await shell.type(tour!), (await blocksOf("docs/standalone.md", "text"))[0]);
    for (const options of [", { create: true }", ""]) {
      const program = `import { connect } from "@felix/client";
        const client = await connect();
        const queue = client.queue("unlisted"${options});
        await queue.add(1).catch((error) => console.log(error.message));
        await client.close();`;
      await Deno.writeTextFile(`${path}/tour.mjs`, program);
      assertMatch(await shell.type(tour!), /standalone broker, list .* in the catalog file/);
    }
  } finally {
    await stopServers(path, [broker]);
  }
});
