// Signals and startup errors of the control plane process.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";
import { spawnControlPlane } from "./local_control_plane.ts";

Deno.test("SIGHUP reopens the audit log without stopping the control plane", async () => {
  await using folder = await temporaryFolder();
  const auditLog = `${folder.path}/audit.log`;
  await using plane = spawnControlPlane(`${folder.path}/state`, {
    FELIX_AUDIT_LOG_FILE: auditLog,
    FELIX_STOP_WITH_STDIN: "yes",
  });
  const [, port] = await poll(() => /"api":(\d+)/.exec(plane.stdout), { what: "its port" });
  const turnedAway = async () => {
    const response = await fetch(`http://127.0.0.1:${port}/v1/tenants`);
    assertStringIncludes(await response.text(), "unauthorized");
  };
  const events = (path: string) => Deno.readTextFile(path).catch(() => "");
  await turnedAway();
  assertStringIncludes(await events(auditLog), "auth.refused");

  await Deno.rename(auditLog, `${auditLog}.1`);
  plane.signal("SIGHUP");
  await poll(() => Deno.stat(auditLog).catch(() => null), { what: "a new file" });
  await turnedAway();
  assertStringIncludes(await events(auditLog), "auth.refused");

  await plane.endInput();
  assertEquals((await plane.ended()).code, 0);
});

Deno.test("a state directory or address in use is named in the error", async () => {
  await using folder = await temporaryFolder();
  const start = (state: string, env: Readonly<Record<string, string>>) =>
    new ServerProcess({
      module: "controlplane/main.ts",
      args: ["--state", `${folder.path}/${state}`],
      env,
    });
  await using first = start("one", {});
  const [, api] = await poll(() => /"api":(\d+)/.exec(first.stdout), { what: "its port" });
  await using second = start("one", {});
  assertEquals((await second.ended()).code, 2);
  assertStringIncludes(second.stderr, "one is in use by another control plane");
  const taken = `127.0.0.1:${api}`;
  await using third = start("other", { FELIX_CONTROLPLANE_BIND: taken });
  assertEquals((await third.ended()).code, 1);
  assertStringIncludes(third.stderr, `${taken} is in use by another process`);
});

Deno.test("the control plane logs a misspelt setting at startup", async () => {
  await using folder = await temporaryFolder();
  await using plane = spawnControlPlane(folder.path, {
    FELIX_CONTROLPLANE_TLS_CRT: "cert.pem",
  });
  const [, port] = await poll(() => /"metrics":(\d+)/.exec(plane.stdout), { what: "its port" });
  assertStringIncludes(plane.stdout, "FELIX_CONTROLPLANE_TLS_CRT");
  const page = await (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
  const older = page.match(/^# TYPE \w+_total gauge$/gm)!;
  assertEquals(older.filter((line) => !page.includes(line.replace("_total ", " "))), []);
});
