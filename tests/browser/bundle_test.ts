// The client bundles for browsers with nothing of Deno or Node in it, and keeps its API.

import * as client from "@felix/client";
import { type Transport, webSocketTransport } from "@felix/transport";
import { assert, assertEquals, assertRejects } from "@std/assert";
import { REPOSITORY_ROOT } from "../support/repository.ts";
import { temporaryFolder } from "../support/temporary_folder.ts";

Deno.test("the browser bundle has the client's API and no Deno or Node in it", async () => {
  await using folder = await temporaryFolder();
  const { success, stderr } = await new Deno.Command(Deno.execPath(), {
    args: ["task", "bundle-browser", "--outdir", folder.path],
    cwd: REPOSITORY_ROOT,
  }).output();
  assert(success, new TextDecoder().decode(stderr));
  for await (const { name } of Deno.readDir(folder.path)) {
    const text = await Deno.readTextFile(`${folder.path}/${name}`);
    assertEquals(text.match(/"node:|\b(?:Deno|process|Buffer)\.\w+|\bsetImmediate\b/g), null, name);
  }
  const bundled: typeof client = await import(`file://${folder.path}/mod.js`);
  const { UnsupportedError } = await import(`file://${folder.path}/errors.js`);
  assertEquals(Object.keys(bundled), Object.keys(client));
  const options = { addresses: "localhost", tenant: "t1", token: "token" };
  for (const more of [{ transport: "tcp" }, { tls: { caFile: "ca.pem" } }] as const) {
    const connecting = () => bundled.connect({ ...options, ...more });
    await assertRejects(connecting, UnsupportedError, "browsers have no");
  }
  await assertRejects(() => bundled.connect(), UnsupportedError, "browsers have no files");

  // The browser build must ping less often than other builds, because thousands of pages share a
  // broker.
  let timing: unknown;
  const transport: Transport = {
    ...webSocketTransport,
    connect({ keepAliveMs, idleTimeoutMs }) {
      timing = [keepAliveMs, idleTimeoutMs];
      return Promise.reject(new Error("refused"));
    },
  };
  await assertRejects(() => bundled.connect({ ...options, transport }));
  assertEquals(timing, [10_000, 30_000]);
});
