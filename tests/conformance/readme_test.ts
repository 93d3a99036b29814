// The README does what it says: its TypeScript and its Python run as printed, against a development
// broker, and print what it promises; and a broker that is not for development starts as it says.

import { assertEquals, assertExists, assertStringIncludes } from "@std/assert";
import { ensurePython } from "../interop/venv.ts";
import { freePorts } from "../support/free_ports.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { installFelix, Shell, shellBlocks, stopServers } from "../support/shell_page.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const PROMISED = "hello\njob: hello\nonline\n";

/** The first code block of a language, pointed at this broker's `dev.json`. */
async function snippet(language: string, broker: DevBroker): Promise<string> {
  const readme = await Deno.readTextFile(new URL("README.md", REPOSITORY_ROOT));
  const block = new RegExp("```" + language + "\n([\\s\\S]*?)```").exec(readme);
  assertExists(block, `the README has no ${language} block`);
  return block[1]!.replaceAll(".felix/dev.json", `${broker.state}/dev.json`);
}

async function run(command: string, args: readonly string[], env = {}): Promise<string> {
  const { code, stdout, stderr } = await new Deno.Command(command, {
    args: [...args],
    cwd: REPOSITORY_ROOT,
    env,
  }).output();
  assertEquals(code, 0, new TextDecoder().decode(stderr));
  return new TextDecoder().decode(stdout);
}

Deno.test({
  name: "the README's tour works as printed",
  sanitizeOps: true,
  sanitizeResources: true,
  fn: async (test) => {
    await using broker = await DevBroker.start({ durable: true });
    await test.step("TypeScript", async () => {
      const file = `${broker.state}/tour.ts`;
      await Deno.writeTextFile(file, await snippet("ts", broker));
      const config = new URL("deno.json", REPOSITORY_ROOT).pathname;
      const args = ["run", "--quiet", "--config", config, "-A", file];
      const env = { FELIX_DEV_FILE: `${broker.state}/dev.json` };
      assertEquals(await run(Deno.execPath(), args, env), PROMISED);
    });
    await test.step("Python", async () => {
      const file = `${broker.state}/tour.py`;
      await Deno.writeTextFile(file, await snippet("python", broker));
      assertEquals(await run(await ensurePython(), [file]), PROMISED);
    });
  },
});

Deno.test("a broker that is not for development is set up as the README says", async () => {
  await using folder = await temporaryFolder();
  const { path } = folder;
  const [port, metrics] = await freePorts(2);
  const readme = await Deno.readTextFile(new URL("README.md", REPOSITORY_ROOT));
  const page = readme.split("## Running one that is not for development")[1]!
    .replaceAll("broker.example.com", "localhost")
    .replaceAll(":5000", `:${port}`)
    .replaceAll("/var/lib/felix", `${path}/data`)
    .replaceAll("deno task broker", "felix broker");
  await Deno.writeTextFile(`${path}/catalog.yml`, /```yaml\n([^]*?)```/.exec(page)![1]!);
  await installFelix(path);
  const shell = new Shell(path, path, {
    FELIX_QUIC_BIND: `127.0.0.1:${port}`,
    FELIX_BROKER_METRICS_BIND: `127.0.0.1:${metrics}`,
  });
  const [keys, start, publish] = shellBlocks(page).map(({ code }) => code);
  assertStringIncludes(await shell.type(keys!), "client.token");
  const broker = shell.leave(start!, `${path}/log`);
  try {
    assertEquals(await poll(() => shell.type(publish!), { what: "a record", everyMs: 200 }), "0\n");
  } finally {
    await stopServers(path, [broker]);
  }
});
