// The files and errors of `felix cluster renew` without a running cluster.

import { assert, assertEquals, assertNotEquals, assertStringIncludes } from "@std/assert";
import { X509Certificate } from "node:crypto";
import { done, fails, felixIn } from "../../tests/support/felix_command.ts";
import { freePortRange } from "../../tests/support/free_ports.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { pemBlocks, validityOf } from "./authorities.ts";

const DAY_MS = 86_400_000;

async function initIn(folder: string) {
  const felix = felixIn(folder);
  await done(
    felix,
    `cluster init --hosts 127.0.0.2 --out prod --base-port ${await freePortRange(6)}`,
  );
  const read = (path: string): string => Deno.readTextFileSync(`${folder}/prod/${path}`);
  const daysLeft = (): number =>
    Math.round((validityOf(read("node-1/cert.pem")).endMs - Date.now()) / DAY_MS);
  const isSignedBy = (ca: string): boolean =>
    new X509Certificate(read("node-1/cert.pem")).verify(new X509Certificate(ca).publicKey);
  return {
    felix,
    renew: `--context ${folder}/prod/admin cluster renew`,
    read,
    daysLeft,
    isSignedBy,
  };
}

/**
 * Returns `ca` with its expiry set to its start time. This breaks the signature, but a root
 * certificate's signature is never verified.
 */
function expired(ca: string): string {
  const der = atob(ca.replace(/-----.*-----|\n/g, ""));
  const [start, end] = der.match(/\d{12}Z/g)!;
  const lines = btoa(der.replace(end!, start)).match(/.{1,64}/g)!;
  return ["-----BEGIN CERTIFICATE-----", ...lines, "-----END CERTIFICATE-----\n"].join("\n");
}

Deno.test("renew needs only admin/, and no certificate outlives the CA", async () => {
  await using folder = await temporaryFolder();
  const { felix, renew, read, daysLeft } = await initIn(folder.path);
  assertEquals(daysLeft(), 730);
  await Deno.remove(`${folder.path}/prod/node-1`, { recursive: true });
  await done(felix, `${renew} --days 30`);
  assertEquals(daysLeft(), 30);
  const cert = new X509Certificate(read("node-1/cert.pem"));
  for (const name of ["localhost", "127.0.0.1", "127.0.0.2", "node-1"]) {
    assertStringIncludes(cert.subjectAltName!, name);
  }
  const printed = await done(felix, `${renew} --days 9000`);
  assertEquals(validityOf(read("node-1/cert.pem")).endMs, validityOf(read("admin/ca.pem")).endMs);
  for (const part of ["Safari", "--ca add"]) assertStringIncludes(printed, part);
  assertStringIncludes(await fails(felix, 2, `${renew} --days 0`), "--days");
});

Deno.test("each step of a CA rotation can be repeated, but none can be skipped", async () => {
  await using folder = await temporaryFolder();
  const { felix, renew, read, isSignedBy } = await initIn(folder.path);
  const refused = async (flags: string, advice: string): Promise<void> =>
    assertStringIncludes(await fails(felix, 2, `${renew} ${flags}`), advice);
  const trusted = (): string[] => {
    for (const file of ["admin/credentials.json", "node-1/broker.credentials.json"]) {
      assertEquals(JSON.parse(read(file)).ca, read("node-1/ca.pem"));
    }
    return pemBlocks(read("node-1/ca.pem"));
  };
  const [old] = trusted();
  await done(felix, "cluster init --hosts 127.0.0.3 --out other");
  await refused(`--ca add ${folder.path}/other/admin/credentials.json`, "another cluster");
  await refused("--ca new", "add, switch or drop");
  await refused("--ca switch --yes", "--ca add");
  await done(felix, `${renew} --ca add`);
  const [, next] = trusted();
  await done(felix, `${renew} --ca add`);
  await refused("--ca drop", "--ca switch");
  await refused("--ca switch", "--yes");
  await refused("--ca switch --yes --wait-seconds 0", "node-1 (127.0.0.2)");
  assertEquals([trusted(), isSignedBy(old!)], [[old, next], true]);
  for (const _ of [1, 2]) await done(felix, `${renew} --ca switch --yes --force`);
  await refused("--ca add", "--ca drop");
  await refused("--ca drop --wait-seconds 0", "node-1 (127.0.0.2)");
  assertEquals([trusted(), isSignedBy(next!)], [[next, old], true]);
  for (const _ of [1, 2]) await done(felix, `${renew} --ca drop --force`);
  assertEquals([trusted(), pemBlocks(read("admin/ca_key.pem")).length], [[next], 1]);
});

Deno.test("an expired CA is replaced in one step", async () => {
  await using folder = await temporaryFolder();
  const { felix, renew, read, isSignedBy } = await initIn(folder.path);
  const old = expired(read("admin/ca.pem"));
  await Deno.writeTextFile(`${folder.path}/prod/admin/ca.pem`, old);
  assertStringIncludes(await fails(felix, 2, renew), "--ca add");
  await done(felix, `${renew} --ca add`);
  assertNotEquals(read("node-1/ca.pem"), old);
  assertEquals(pemBlocks(read("node-1/ca.pem")).length, 1);
  assert(isSignedBy(read("node-1/ca.pem")));
});
