// A directory with two backups that release 0.3.0 took of a cluster. `backups-0.3.0.tar.gz` never
// changes, and every later release must restore it and add to it.

import { fileURLToPath } from "node:url";
import { connect } from "@felix/client";
import { assertEquals, assertMatch, assertRejects } from "@std/assert";
import { Machines } from "../support/clusters/machines.ts";
import { tar } from "./archive.ts";

const ARCHIVE = fileURLToPath(new URL("backups-0.3.0.tar.gz", import.meta.url));

Deno.test("backups of 0.3.0 restore, except for a damaged stream, and are continued", async () => {
  await using machines = await Machines.create();
  const felix = (line: string) => machines.felix(line);
  await tar("-xzf", ARCHIVE, "--no-same-owner", "-C", machines.folder);
  await machines.launch([1]);
  assertMatch(await felix("backup verify backups"), /^Verified backup 2 /);
  assertMatch(await felix("backup restore backups --dry-run"), /orders .* restore\n[^]*shop +add/);
  assertEquals(/shop/.test(await felix("credential list")), false);

  // Damage the last record of `clicks`, which only the second backup has.
  const data = `${machines.folder}/backups/data`;
  for (const { name } of Deno.readDirSync(data)) {
    const bytes = Deno.readFileSync(`${data}/${name}`);
    if (!new TextDecoder().decode(bytes).endsWith("another click")) continue;
    Deno.writeFileSync(`${data}/${name}`, bytes.with(-1, 0));
  }
  const report = await felix("backup restore backups || echo exit $?");
  assertMatch(report, /^Restored part of backup 2 .*\nMissing: stream \S+clicks: .*\n.*\nexit 1/);
  assertEquals(await felix("stream read orders"), "first\nsecond\n");
  assertMatch(await felix("credential list"), /^shop /m);
  await using client = await connect(machines.admin);
  const session = await client.cache("sessions").get("ada");
  assertEquals(new TextDecoder().decode(session!), "signed in");
  assertEquals(await client.counters("sessions").add("visits", 1), 8n);
  assertEquals((await client.queue("mail").job("timer").info())?.data, "later");

  await assertRejects(() => felix("backup create backups --keep 1"), Error, "is unfinished");
  await felix(/has an intact copy: felix (.*?)\. /.exec(report)![1]!);
  assertEquals(await felix("stream read clicks"), "click\n");
  await felix("credential delete shop --yes");
  await assertRejects(() => felix("backup restore backups"), Error, "Confirm with --yes");
  assertMatch(await felix("backup create backups --keep 1"), /^Wrote backup 3 /);
  assertMatch(await felix("backup verify backups"), /^Verified backup 3 /);
  assertMatch(await machines.status(), /- the last complete backup began \d+ min ago/);
});
