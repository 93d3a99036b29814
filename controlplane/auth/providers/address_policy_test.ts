// SSRF protection: addresses that an identity provider URL must not reach.

import { assertEquals } from "@std/assert";
import { faultOfAddresses, faultOfUrl } from "./address_policy.ts";

const STRICT = { allowInsecureHttp: false, allowPrivate: false };

const ALLOWED = [
  "https://idp.example/keys?x=1",
  "https://93.184.216.34/",
  "https://[2606:2800:220:1:248:1893:25c8:1946]/",
  "http://localhost:8080/",
  "http://127.0.0.1:8080/",
  "http://[::1]:8080/",
  "https://127.0.0.1/",
  "https://[64:ff9b::8.8.8.8]/",
];

const REFUSED = [
  "",
  "idp.example",
  "file:///etc/passwd",
  "ftp://idp.example/",
  "data:application/json,{}",
  "http://idp.example/",
  "http://localhost.evil.example/",
  "https://user:secret@idp.example/",
  "https://10.0.0.1/",
  "https://172.31.255.255/",
  "https://192.168.1.1/",
  "https://169.254.169.254/latest/meta-data",
  "https://0.0.0.0/",
  "https://100.64.0.1/",
  "https://167772161/",
  "https://0xa.0.0.1/",
  "https://012.0.0.1/",
  "https://[::]/",
  "https://[fe80::1]/",
  "https://[fd00::1]/",
  "https://[::ffff:10.0.0.1]/",
  "https://[::ffff:a9fe:a9fe]/",
  "https://[64:ff9b::a00:1]/",
  "https://[64:ff9b::169.254.169.254]/",
  "https://[64:ff9b::1]/",
  "https://[2002:a00:1::]/",
  "https://[ff02::1]/",
];

Deno.test("alternative spellings of a private address are blocked too", () => {
  for (const url of ALLOWED) assertEquals(faultOfUrl(url, STRICT), null, url);
  for (const url of REFUSED) assertEquals(typeof faultOfUrl(url, STRICT), "string", url);
  const text = faultOfUrl("https://user:secret@idp.example/", STRICT)!;
  assertEquals(text.includes("secret"), false);
});

Deno.test("a host is refused if any of its addresses is private", () => {
  assertEquals(faultOfAddresses(["93.184.216.34", "127.0.0.1", "::1"], STRICT), null);
  for (const hidden of ["10.0.0.1", "fe80::1%eth0", "::1%eth0", "not an address"]) {
    assertEquals(typeof faultOfAddresses(["93.184.216.34", hidden], STRICT), "string", hidden);
  }
});

Deno.test("allowPrivate and allowInsecureHttp relax the address checks", () => {
  const inside = { ...STRICT, allowPrivate: true };
  assertEquals(faultOfUrl("https://10.0.0.1/", inside), null);
  assertEquals(typeof faultOfUrl("http://10.0.0.1/", inside), "string");
  const open = { ...STRICT, allowInsecureHttp: true };
  assertEquals(faultOfUrl("http://10.0.0.1/", open), null);
  assertEquals(typeof faultOfUrl("file:///etc/passwd", open), "string");
});
