// A follower run as its systemd unit says, with the upload script of docs/backup.md beside it.

import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { shellBlocks } from "../support/clusters/shell_page.ts";
import { poll } from "../support/poll.ts";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { testWith } from "./program.ts";

const WAIT = { everyMs: 250, deadlineMs: 120_000 };

function read(path: string): string {
  return Deno.readTextFileSync(new URL(path, REPOSITORY_ROOT));
}

testWith("rclone", "a follower outlasts an outage and a new secret, beside uploads", async () => {
  await using machines = await Machines.create();
  const { shell, folder } = machines;
  await machines.launch([1]);
  await machines.felix("stream create orders");
  const local = (text: string) =>
    text.replaceAll("/etc/", `${folder}/etc/`)
      .replaceAll("/var/lib/felix-backups", `${folder}/backups`)
      .replace("s3:felix-backups/prod", `${folder}/bucket`);
  const blocks = shellBlocks(read("docs/deployment.md")).map(({ code }) => code);
  const steps = blocks.find((code) => code.includes("felix-backup.service"))!.split("\n")
    .filter((line) => /^(mkdir|mv|echo) /.test(line));
  await shell.type(`cp -r prod/admin admin; mkdir -p bucket/data\n${local(steps.join("\n"))}`);
  const script = /```bash\n(set -euo[^]*?)```/.exec(read("docs/backup.md"))![1]!;
  await Deno.writeTextFile(`${folder}/upload.sh`, local(script));
  const unit = local(read("deploy/felix-backup.service"));
  const value = (key: string) => new RegExp(`^${key}=(.*)$`, "m").exec(unit)![1];
  const settings = `export "$(cat ${value("EnvironmentFile")})" ${value("Environment")}`;
  await using follower = shell.leave(`${settings}; exec ${value("ExecStart")}`, `${folder}/log`);
  const backUp = async (record: string): Promise<void> => {
    await poll(() => machines.felix(`pub orders ${record}`), WAIT);
    await poll(() => shell.type(`grep -rq ${record} backups/data`), WAIT);
  };

  await backUp("first");
  await machines.kill(1);
  await poll(() => shell.type("grep -q 'trying again' log"), WAIT);
  machines.start(1);
  await backUp("after-outage");
  await machines.felix("credential rotate admin --out rotated.json");
  await shell.type("cp rotated.json prod/admin/credentials.json");
  await shell.type("mv rotated.json etc/felix/admin/credentials.json");
  // A token outlives its secret, so make the follower ask for a new one.
  await machines.kill(1);
  machines.start(1);
  await backUp("after-rotation");

  await shell.type("bash upload.sh; echo unneeded > bucket/data/0.records");
  await machines.felix("backup create backups --keep 2");
  await shell.type("bash upload.sh; felix backup prune backups --keep 1; bash upload.sh");
  assertMatch(await shell.type("ls bucket"), /^backup-\d+\.json\ndata\n$/);
  assertEquals(await shell.type("ls bucket/data | grep -cx 0.records || true"), "0\n");
  await machines.felix("backup restore bucket orders --as copy");
  assertMatch(await machines.felix("stream read copy"), /^first\n[^]*after-rotation\n$/);

  follower.kill("SIGTERM");
  assertEquals((await follower.status).code, 0, await shell.type("cat log"));
  await shell.type("rm -r backups");
  await machines.felix("backup create backups");
  await assertRejects(() => shell.type("bash upload.sh"), Error, "cmp");
});
