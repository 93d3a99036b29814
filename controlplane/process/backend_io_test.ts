// A control plane configured for PostgreSQL starts only if it already has a local store.

import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { poll } from "../../tests/support/poll.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { checkBackend } from "./settings.ts";

const BACKEND = "FELIX_CONTROLPLANE_STORAGE_BACKEND";
const DATABASE = { FELIX_CONTROLPLANE_POSTGRES_URL: "postgres://127.0.0.1/felix" };

Deno.test("a database URL is refused as PostgreSQL unless another backend is named", () => {
  const check = (env: Record<string, string>): void => checkBackend((name) => env[name], false);
  assertThrows(() => check(DATABASE), Error, "PostgreSQL");
  check({ ...DATABASE, [BACKEND]: "raft" });
});

Deno.test("a PostgreSQL backend setting is refused only if no Raft state exists yet", async () => {
  await using folder = await temporaryFolder();
  const any = "127.0.0.1:0";
  const start = (backend: string): Deno.ChildProcess =>
    new Deno.Command(Deno.execPath(), {
      args: ["run", "-A", "--quiet", import.meta.resolve("../main.ts"), "--state", folder.path],
      env: {
        [BACKEND]: backend,
        FELIX_CONTROLPLANE_BIND: any,
        FELIX_CONTROLPLANE_METRICS_BIND: any,
        FELIX_BOOTSTRAP_BIND_ADDR: any,
      },
      stdout: "null",
      stderr: "piped",
    }).spawn();
  {
    await using refused = start("postgres");
    let log = "";
    for await (const text of refused.stderr.pipeThrough(new TextDecoderStream())) {
      if ((log += text).includes("ready")) break;
    }
    assertStringIncludes(log, `unset ${BACKEND}`);
    assertEquals((await refused.status).code, 2);
  }
  for (const backend of ["", "postgres"]) {
    await using child = start(backend);
    let log = "";
    const reading = child.stderr.pipeThrough(new TextDecoderStream())
      .pipeTo(new WritableStream({ write: (text) => void (log += text) }));
    await poll(() => log.includes("control plane: ready"), { deadlineMs: 60_000 });
    child.kill();
    await reading;
  }
});
