// Development certificates are created once, reused, and reissued only when necessary.

import { X509Certificate } from "node:crypto";
import { join } from "node:path";
import { assert, assertEquals, assertNotEquals } from "@std/assert";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";
import { connect, listen } from "../testing/pair.ts";
import { nativeTransport } from "../mod.ts";
import {
  createCertificateAuthority,
  ensureDevelopmentCertificates,
  issueCertificate,
} from "./library.ts";

async function withDirectory(fn: (directory: string) => Promise<void>): Promise<void> {
  await using parent = await temporaryFolder();
  await fn(join(parent.path, "certificates"));
}

async function modeOf(path: string): Promise<number> {
  return ((await Deno.stat(path)).mode ?? 0) & 0o777;
}

Deno.test("the certificates work for a server and its clients", () =>
  withDirectory(async (directory) => {
    const made = await ensureDevelopmentCertificates(directory, ["broker.example", "10.0.0.7"]);
    const leaf = new X509Certificate(made.cert);
    const authority = new X509Certificate(made.ca);
    assert(!leaf.ca && authority.ca);
    assert(leaf.verify(authority.publicKey));
    for (const name of ["localhost", "broker.example"]) assertEquals(leaf.checkHost(name), name);
    for (const ip of ["127.0.0.1", "::1", "10.0.0.7"]) assertEquals(leaf.checkIP(ip), ip);
    assertEquals(await Deno.readTextFile(made.caFile), made.ca);
    assertEquals(await Deno.readTextFile(made.certFile), made.cert);
    assertEquals(await Deno.readTextFile(made.keyFile), made.key);
    assert(made.key.startsWith("-----BEGIN PRIVATE KEY-----"));
    const { cert, key } = made;
    const listener = await listen(nativeTransport, { cert, key });
    const accepting = listener.accept().then((incoming) => incoming!.accept());
    const client = await connect(nativeTransport, listener.port, { caCerts: [made.ca] });
    client.close();
    await Promise.all([client.closed, accepting.then(({ closed }) => closed)]);
    await listener.close();
  }));

Deno.test("only the owner can read the private keys", () =>
  withDirectory(async (directory) => {
    const made = await ensureDevelopmentCertificates(directory);
    if (Deno.build.os === "windows") return;
    assertEquals(await modeOf(directory), 0o700);
    assertEquals(await modeOf(made.keyFile), 0o600);
    assertEquals(await modeOf(join(directory, "ca_key.pem")), 0o600);
    for await (const { name } of Deno.readDir(directory)) assert(!name.endsWith(".tmp"), name);
  }));

Deno.test("certificates are reused across concurrent calls and name spellings", () =>
  withDirectory(async (directory) => {
    const names = ["Broker.Example", "FE80::0001"];
    const made = await Promise.all(
      [1, 2, 3].map(() => ensureDevelopmentCertificates(directory, names)),
    );
    const again = await ensureDevelopmentCertificates(directory, ["fe80::1", "broker.example"]);
    for (const other of made) assertEquals(other, again);
  }));

Deno.test("changed names yield a new certificate from the same CA", () =>
  withDirectory(async (directory) => {
    const before = await ensureDevelopmentCertificates(directory, ["a.example"]);
    const after = await ensureDevelopmentCertificates(directory, ["b.example"]);
    assertEquals(after.ca, before.ca);
    assertNotEquals(after.cert, before.cert);
    assertEquals(new X509Certificate(after.cert).checkHost("a.example"), undefined);
  }));

Deno.test("a certificate is reissued only when it is about to expire", () =>
  withDirectory(async (directory) => {
    const made = await ensureDevelopmentCertificates(directory);
    const authority = {
      cert: made.ca,
      key: await Deno.readTextFile(join(directory, "ca_key.pem")),
    };
    for (const [days, kept] of [[59, false], [61, true]] as const) {
      const planted = await issueCertificate(authority, {
        names: ["localhost", "127.0.0.1", "::1"],
        validUntil: new Date(Date.now() + days * 24 * 60 * 60 * 1000),
      });
      await Deno.writeTextFile(made.certFile, planted.cert);
      await Deno.writeTextFile(made.keyFile, planted.key);
      const after = await ensureDevelopmentCertificates(directory);
      assertEquals(after.cert === planted.cert, kept, `${days} days left`);
      assertEquals(after.ca, made.ca);
    }
  }));

Deno.test("a certificate names an IPv6 address without its zone", async () => {
  const authority = await createCertificateAuthority("Test");
  const { cert } = await issueCertificate(authority, { names: ["fe80::1%eth0"] });
  assertEquals(new X509Certificate(cert).checkIP("fe80::1"), "fe80::1");
});

Deno.test("broken certificate files, or those from another CA, are replaced", () =>
  withDirectory(async (directory) => {
    const made = await ensureDevelopmentCertificates(directory);
    const other = await createCertificateAuthority("Other");
    const foreign = await issueCertificate(other, { names: ["localhost", "127.0.0.1", "::1"] });
    const breakages: (() => Promise<void>)[] = [
      () => Deno.writeTextFile(made.certFile, "torn"),
      () => Deno.writeTextFile(made.keyFile, foreign.key),
      () => Deno.remove(made.keyFile),
      async () => {
        await Deno.writeTextFile(made.certFile, foreign.cert);
        await Deno.writeTextFile(made.keyFile, foreign.key);
      },
    ];
    for (const breakIt of breakages) {
      await breakIt();
      const after = await ensureDevelopmentCertificates(directory);
      assertEquals(after.ca, made.ca);
      assert(new X509Certificate(after.cert).verify(new X509Certificate(made.ca).publicKey));
      assertNotEquals(after.cert, foreign.cert);
    }
    await Deno.writeTextFile(made.caFile, "torn");
    const renewed = await ensureDevelopmentCertificates(directory);
    assertNotEquals(renewed.ca, made.ca);
    assert(new X509Certificate(renewed.cert).verify(new X509Certificate(renewed.ca).publicKey));
  }));
