// On a Deno that lacks what a command needs, the command prints one line that says so.

import { assertEquals, assertMatch } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const AS_OLD_DENO = `
  Object.defineProperty(Deno, "version", { value: { ...Deno.version, deno: "2.3.7" } });
  delete Deno.FsFile.prototype.tryLock;
  delete Deno.FsFile.prototype.tryLockSync;
  delete Uint8Array.fromHex;
  delete Uint8Array.prototype.toHex;`;

const BROKER = {
  FELIX_JWKS_URL: "http://127.0.0.1:1/{tenant}",
  FELIX_QUIC_BIND: "127.0.0.1:0",
  FELIX_BROKER_METRICS_BIND: "127.0.0.1:0",
  FELIX_LOG: "error",
};

Deno.test("a Deno that is too old gets one line, and only where it fails", async () => {
  await using folder = await temporaryFolder();
  await Deno.writeTextFile(`${folder.path}/old.js`, AS_OLD_DENO);
  const run = async (line: string, env: Record<string, string> = {}) => {
    const [program, ...args] = line.split(" ");
    const path = (name: string) => new URL(name, REPOSITORY_ROOT).pathname;
    const flags = ["-qA", "--preload=./old.js", `--config=${path("deno.json")}`];
    const { success, stderr } = await new Deno.Command(Deno.execPath(), {
      args: ["run", ...flags, path(program!), ...args],
      cwd: folder.path,
      env,
    }).output();
    return success ? "ok" : new TextDecoder().decode(stderr);
  };
  const refusals = [
    await run("broker/dev/dev.ts"),
    await run("controlplane/main.ts --peers"),
    await run("broker/machine/main.ts machine"),
    await run("broker/main.ts", BROKER),
    await run("broker/main.ts", { ...BROKER, FELIX_DURABLE_STORAGE_DIR: "data" }),
    await run("felix.ts cluster init --hosts 127.0.0.1 --out trial"),
  ];
  for (const text of refusals) assertMatch(text, /^[\w-]+: Deno 2\.3\.7 is too old.*\n$/);
  assertEquals(await run("felix.ts context list"), "ok");
  assertEquals(await run("controlplane/main.ts --help"), "ok");
});
