// The files from `felix keygen` are consistent, and a second run does not invalidate those of the
// first.

import { assert, assertEquals, assertStringIncludes } from "@std/assert";
import { X509Certificate } from "node:crypto";
import { testWith } from "../tests/deploy/program.ts";
import { done, fails, felixIn } from "../tests/support/felix_command.ts";
import { temporaryFolder } from "../tests/support/temporary_folder.ts";

Deno.test("certificates that keygen issues in one directory share a CA", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  const read = (file: string) => Deno.readTextFile(`${folder.path}/${file}`);
  const output = await done(felix, "keygen certificate broker-1 10.0.0.1 --days 30");
  assertStringIncludes(output, "broker-1.pem and broker-1_key.pem");
  const ca = new X509Certificate(await read("ca.pem"));
  await done(felix, "keygen certificate broker-2");
  for (const name of ["broker-1", "broker-2"]) {
    assertEquals(new X509Certificate(await read(`${name}.pem`)).verify(ca.publicKey), true, name);
  }
  const { subjectAltName, validTo } = new X509Certificate(await read("broker-1.pem"));
  assertEquals(subjectAltName, "DNS:broker-1, IP Address:10.0.0.1");
  assertEquals(Math.round((Date.parse(validTo) - Date.now()) / 86_400_000), 30);
  for (const line of ["ca", "../a", "::1", "a --days 0"]) {
    await fails(felix, 2, `keygen certificate ${line}`);
  }
  await Deno.remove(`${folder.path}/ca_key.pem`);
  assertStringIncludes(await fails(felix, 2, "keygen certificate broker-3"), "only one of ca.pem");
});

/** `openssl` arguments that generate a CA key, by key format. */
const OPENSSL_KEYS: Readonly<Record<string, string>> = {
  "PKCS #8": "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out ca_key.pem",
  "SEC1 after its parameters": "ecparam -genkey -name prime256v1 -out ca_key.pem",
  "P-384": "ecparam -genkey -noout -name secp384r1 -out ca_key.pem",
  "RSA in PKCS #1": "genrsa -traditional -out ca_key.pem 2048",
};

testWith("openssl", "a CA from OpenSSL signs certificates that verify, or is refused", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  const openssl = async (line: string): Promise<void> => {
    const command = new Deno.Command("openssl", { args: line.split(" "), cwd: folder.path });
    const { success, stderr } = await command.output();
    assert(success, `${line}: ${new TextDecoder().decode(stderr)}`);
  };
  const request = "req -x509 -key ca_key.pem -out ca.pem -subj /C=DE/O=Acme/CN=Acme -days 40";
  for (const line of Object.values(OPENSSL_KEYS)) {
    await openssl(line);
    await openssl(
      `${request} -addext subjectKeyIdentifier=0102 -addext authorityKeyIdentifier=none`,
    );
    const printed = await done(felix, "keygen certificate localhost --json");
    await openssl("verify -CAfile ca.pem localhost.pem");
    const [ca, leaf] = ["ca", "localhost"].map((name) =>
      new X509Certificate(Deno.readTextFileSync(`${folder.path}/${name}.pem`))
    );
    assertEquals(leaf!.validTo, ca!.validTo);
    assertEquals(Date.parse(JSON.parse(printed).valid_until), Date.parse(ca!.validTo));
    // OpenSSL compares names leniently; other verifiers compare these UTF8Strings byte by byte.
    assertEquals(leaf!.raw.toString("latin1").split("\x0c\x04Acme").length, 3);
  }
  for (
    const [line, reason] of [
      [`${request} -addext basicConstraints=CA:FALSE`, "CA:TRUE"],
      ["genrsa -out ca_key.pem 2048", "does not belong"],
      ["genrsa -aes256 -passout pass:secret -out ca_key.pem 2048", "passphrase"],
      ["genpkey -algorithm ed25519 -out ca_key.pem", "use RSA, P-256 or P-384"],
    ] as const
  ) {
    await openssl(line);
    assertStringIncludes(await fails(felix, 2, "keygen certificate localhost"), reason);
  }
});

Deno.test("tokens issued in one directory share a signing key", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  const first = (await done(felix, "keygen token acme")).trim();
  await done(felix, "keygen token acme --subject shop --permissions a:b,c:d --save shop.token");
  const second = (await Deno.readTextFile(`${folder.path}/shop.token`)).trim();
  const { keys: [jwk] } = JSON.parse(await Deno.readTextFile(`${folder.path}/jwks.json`));
  assertEquals(Object.keys(jwk).includes("d"), false);
  const key = await crypto.subtle.importKey("jwk", jwk, "Ed25519", false, ["verify"]);
  const claims = await Promise.all([first, second].map(async (token) => {
    const [header, body, signature] = token.split(".") as [string, string, string];
    const bytes = (text: string) => Uint8Array.fromBase64(text, { alphabet: "base64url" });
    const signed = new TextEncoder().encode(`${header}.${body}`);
    assertEquals(await crypto.subtle.verify("Ed25519", key, bytes(signature), signed), true);
    return JSON.parse(new TextDecoder().decode(bytes(body)));
  }));
  assertEquals(claims.map(({ sub, tid }) => [sub, tid]), [["client", "acme"], ["shop", "acme"]]);
  assertEquals(claims[0].perms.includes("stream.publish:stream:acme/*/*"), true);
  assertEquals(claims[1].perms, ["a:b", "c:d"]);
  await Deno.writeTextFile(`${folder.path}/signing_key.json`, "{}");
  await fails(felix, 2, "keygen token acme");
});
