// Commands that root runs in the directory of a server with its own user.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ownerWarning } from "@felix/storage/inspect";
import { connectTo } from "../support/dev_client.ts";
import { MANIFEST, shellEnvironment } from "../support/felix_command.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { DevBroker } from "../support/servers.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

const FELIX = new URL("felix.ts", REPOSITORY_ROOT).pathname;

function testAsRoot(name: string, fn: () => Promise<void>): void {
  // Only root can give a file away.
  Deno.test({ name, ignore: Deno.uid() !== 0, fn });
}

/** Runs a program that must succeed, and resolves to its standard error. */
async function run(cwd: string, program: string, ...args: string[]): Promise<string> {
  const options = { args, cwd, env: shellEnvironment(), clearEnv: true };
  const { code, stderr } = await new Deno.Command(program, options).output();
  const err = new TextDecoder().decode(stderr);
  assertEquals(code, 0, err);
  return err;
}

function felix(cwd: string, line: string): Promise<string> {
  return run(cwd, Deno.execPath(), "run", "-Aq", `--config=${MANIFEST}`, FELIX, ...line.split(" "));
}

testAsRoot("the warning names a foreign file, and a chown that ends it", async () => {
  await using folder = await temporaryFolder();
  const directory = `${folder.path}/it's mine`;
  Deno.mkdirSync(`${directory}/data`, { recursive: true });
  await run("/", "chown", "-R", "1234:99", directory);
  Deno.mkdirSync(`${directory}/lost+found`);
  assertEquals([ownerWarning(directory), ownerWarning(folder.path)], ["", ""]);
  Deno.writeTextFileSync(`${directory}/data/new`, "");
  const warning = ownerWarning(directory);
  assertStringIncludes(warning, "data/new has another owner");
  await run("/", "sh", "-c", warning.slice(warning.indexOf("chown -R 1234:99")));
  assertEquals(ownerWarning(directory), "");
});

testAsRoot("renewing certificates warns of the directories of another user", async () => {
  await using folder = await temporaryFolder();
  await felix(folder.path, "cluster init --hosts 127.0.0.1 --out prod");
  const renew = "cluster renew --context prod/admin";
  assertEquals(await felix(folder.path, renew), "");
  await run(folder.path, "chown", "-R", "1234:99", "prod/node-1");
  assertStringIncludes(await felix(folder.path, renew), "chown -R 1234:99 /");
});

testAsRoot("repairing a log warns of the files that it leaves", async () => {
  await using broker = await DevBroker.start({ durable: true });
  {
    await using client = await connectTo(broker);
    await client.stream("events").publish("a");
  }
  await broker.stop();
  const find = new Deno.Command("find", { args: [broker.state, "-path", "*events*.log"] });
  const [segment = ""] = new TextDecoder().decode((await find.output()).stdout).split("\n");
  await run("/", "chown", "-R", "1234:99", broker.state);
  Deno.chownSync(segment, 0, 0);
  const log = segment.slice(0, segment.lastIndexOf("/"));
  assertStringIncludes(await felix("/", `log repair ${log} --yes`), "chown -R 1234:99 /");
});
