// What `felix keygen` makes belongs together, and a second call breaks nothing that the first made.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { X509Certificate } from "node:crypto";
import { done, fails, felixIn } from "../../tests/support/felix_command.ts";
import { temporaryFolder } from "../../tests/support/temporary_folder.ts";

Deno.test("certificates of one folder have one authority", async () => {
  await using folder = await temporaryFolder();
  const felix = felixIn(folder.path);
  const read = (file: string) => Deno.readTextFile(`${folder.path}/${file}`);
  const said = await done(felix, "keygen certificate broker-1 10.0.0.1 --days 30");
  assertStringIncludes(said, "broker-1.pem and broker-1_key.pem");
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

Deno.test("tokens of one folder are verified with one key", async () => {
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
