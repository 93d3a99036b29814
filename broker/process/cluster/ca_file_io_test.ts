// Reloading of the CA file that a broker uses to verify its control plane.

import { assertEquals, assertRejects } from "@std/assert";
import { otherCertificates, testCertificates } from "../../../tests/support/certificates.ts";
import { poll } from "../../../tests/support/poll.ts";
import { temporaryFolder } from "../../../tests/support/temporary_folder.ts";
import { followCaFile } from "./ca_file.ts";

Deno.test("a CA that is added to the file is trusted without a restart", async () => {
  await using folder = await temporaryFolder();
  const [old, next] = [await testCertificates(), await otherCertificates()];
  const path = `${folder.path}/ca.pem`;
  await Deno.writeTextFile(path, old.ca);
  const listening = { hostname: "127.0.0.1", port: 0, onListen: (): void => {} };
  await using server = Deno.serve({ ...listening, ...next }, () => new Response("served"));
  using trusting = followCaFile(old.ca, path);
  const ask = async (): Promise<string> =>
    await (await trusting.fetch(`https://127.0.0.1:${server.addr.port}`)).text();
  await assertRejects(ask, TypeError);
  await Deno.writeTextFile(path, old.ca + next.ca);
  assertEquals(await poll(ask), "served");
});
