// The systemd units are valid and start what docs/cluster-manual.md sets up.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { succeed, testWith } from "./program.ts";

const SERVERS = ["broker", "controlplane"];

function read(path: string): Promise<string> {
  return Deno.readTextFile(new URL(path, REPOSITORY_ROOT));
}

Deno.test("the systemd units use the commands and settings of docs/cluster-manual.md", async () => {
  const page = await read("docs/cluster-manual.md");
  for (const server of SERVERS) {
    const unit = await read(`deploy/felix-${server}.service`);
    const [, command] = /^ExecStart=(.+)$/m.exec(unit)!;
    const [, settings] = /^EnvironmentFile=(.+)$/m.exec(unit)!;
    assertStringIncludes(page, `env $(cat ${settings})`);
    assertEquals(command, `felix ${server}`);
    assertStringIncludes(page, command!);
  }
});

testWith("systemd-analyze", "systemd accepts the unit files", async () => {
  await using folder = await temporaryFolder();
  const units = [...SERVERS, "server", "mirror", "backup"];
  const paths = units.map((server) => `${folder.path}/felix-${server}.service`);
  for (const [at, server] of units.entries()) {
    const unit = await read(`deploy/felix-${server}.service`);
    // Replace `felix` with an existing executable, because systemd's verifier checks that the
    // command is installed.
    await Deno.writeTextFile(paths[at]!, unit.replace("=felix ", `=${Deno.execPath()} `));
  }
  assertEquals(await succeed("systemd-analyze", ["verify", ...paths]), "");
});
