// However a broker is started, its heap and budgets follow its container's limit or
// `FELIX_MEMORY_BYTES`.

import { assertEquals, assertGreater, assertLess } from "@std/assert";
import { shellCommand } from "../../deploy/npm/bundles.ts";
import { cannotMount, inContainer, LIMIT, OWN_CGROUP, V1_ROOT } from "../support/container.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { cleanEnvironment } from "../support/server_process.ts";
import { skippedWithoutRoot } from "../support/mounts.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { succeed, testWith } from "./program.ts";

const MIB = 2 ** 20;

function start([program, ...args]: readonly string[], env: Record<string, string> = {}) {
  return new Deno.Command(program!, {
    args,
    cwd: REPOSITORY_ROOT,
    clearEnv: true,
    env: cleanEnvironment(env),
    stdout: "piped",
    stderr: "inherit",
  }).spawn();
}

async function outputOf(command: readonly string[], env?: Record<string, string>): Promise<string> {
  return new TextDecoder().decode((await start(command, env).output()).stdout);
}

function mibIn(text: string, name: string): number {
  return Number(new RegExp(`^\\W*${name}\\W+(\\d+)`, "m").exec(text)![1]) / MIB;
}

Deno.test({
  name: "`deno task dev` fits the heap and the budgets into its container",
  ignore: skippedWithoutRoot(cannotMount, "the limits of a container"), // It needs root on Linux.
  async fn() {
    await using folder = await temporaryFolder();
    const flags = ["--state", folder.path, "--port", "0", "--metrics-port", "0"];
    const dev = start(inContainer(OWN_CGROUP, [Deno.execPath(), "task", "-q", "dev", ...flags]));
    try {
      const read = () => Deno.readTextFile(`${folder.path}/dev.json`).then(JSON.parse, () => null);
      const { metrics } = await poll(read, { deadlineMs: 60_000 });
      const page = await (await fetch(`${metrics}/metrics`)).text();
      assertLess(mibIn(page, "process_heap_limit_bytes"), 257);
      assertLess(mibIn(page, "felix_jobs_memory_limit_bytes"), 160);
      assertLess(mibIn(page, "felix_key_memory_limit_bytes"), 256);
    } finally {
      dev.kill("SIGTERM");
      await dev.output();
    }
  },
});

Deno.test({
  name: "`deno task broker` sizes the heap by the container or by the setting",
  ignore: skippedWithoutRoot(cannotMount, "the limits of a container"), // It needs root on Linux.
  async fn() {
    const task = [Deno.execPath(), "task", "-q", "broker", "--print-config"];
    const env = { FELIX_CONTROLPLANE_URL: "http://127.0.0.1:1" };
    const measured = await outputOf(inContainer(OWN_CGROUP, task), env);
    const atRoot = await outputOf(inContainer(V1_ROOT, task), env);
    const given = await outputOf(task, { ...env, FELIX_MEMORY_BYTES: `${LIMIT}` });
    // The budget is an eighth of a heap limit that is somewhat below half of the memory.
    for (const printed of [measured, atRoot, given]) {
      assertLess(mibIn(printed, "stream_memory_bytes"), 32);
    }
  },
});

/** Writes both launchers, with a broker that prints its memory and its heap limit. */
async function install(folder: string): Promise<void> {
  const broker = ["run", "--no-config", "--allow-env", "broker.js"];
  const programs = { broker, felix: broker, dev: broker, server: broker, controlplane: broker };
  const files = {
    "programs.json": JSON.stringify({ deno: Deno.version.deno, programs }),
    "package.json": `{ "type": "module" }`,
    "felix": shellCommand(programs),
    "broker.js": `import { getHeapStatistics } from "node:v8";
      console.log("memory " + Deno.env.get("FELIX_MEMORY_BYTES"));
      console.log("heap " + getHeapStatistics().heap_size_limit);`,
  };
  for (const [name, text] of Object.entries(files)) {
    await Deno.writeTextFile(`${folder}/${name}`, text);
  }
  for (
    const source of ["deploy/npm/launcher", "broker/memory/heap_size", "broker/memory/memory_limit"]
  ) {
    const output = `${folder}/${source.split("/").at(-1)}.js`;
    const flags = ["--quiet", "--source-map", "none", "--output", output];
    const path = new URL(`${source}.ts`, REPOSITORY_ROOT).pathname;
    await succeed(Deno.execPath(), ["transpile", ...flags, path]);
  }
}

for (const [program, file] of [["sh", "felix"], ["node", "launcher.js"]] as const) {
  testWith(program, `the launcher for ${program} sizes a broker's heap`, async () => {
    await using folder = await temporaryFolder();
    await install(folder.path);
    const command = [program, `${folder.path}/${file}`, "broker"];
    const outputs = [await outputOf(command, { FELIX_MEMORY_BYTES: `${LIMIT}` })];
    if (!cannotMount) {
      outputs.push(await outputOf(inContainer(OWN_CGROUP, command)));
      outputs.push(await outputOf(inContainer(V1_ROOT, command)));
      assertEquals(mibIn(outputs[2]!, "memory"), 512);
    }
    for (const output of outputs) {
      assertGreater(mibIn(output, "heap"), 255);
      assertLess(mibIn(output, "heap"), 384);
    }
  });
}
