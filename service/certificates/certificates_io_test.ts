// Loading certificate files as CAs and editors produce them, reloading, and expiry warnings.

import { assertEquals, assertStringIncludes, assertThrows } from "@std/assert";
import { createPrivateKey } from "node:crypto";
import { otherCertificates, testCertificates } from "../../tests/support/certificates.ts";
import { silentLog } from "../log/create_log.ts";
import type { Logger } from "../log/logger.ts";
import { ConfigError } from "../settings/config_error.ts";
import { CertificateWatch } from "./certificate_watch.ts";
import { readKeyPair } from "./key_pair.ts";
import type { KeyPair } from "./key_pair.ts";

const DAY_MS = 86_400_000;
const directory = Deno.makeTempDirSync();
const PATHS = { cert: `${directory}/cert.pem`, key: `${directory}/key.pem` };
const { ca, ...first } = await testCertificates();
const { ca: _, ...second } = await otherCertificates();

Deno.test.afterAll(() => Deno.removeSync(directory, { recursive: true }));

function write({ cert, key }: KeyPair): void {
  Deno.writeTextFileSync(PATHS.cert, cert);
  Deno.writeTextFileSync(PATHS.key, key);
}

Deno.test("a key pair loads despite formatting differences in its files", () => {
  const chain = first.cert + ca;
  const dos = (text: string) => `\ufeff${text.replaceAll("\n", "\r\n")}`;
  const written: [KeyPair, string][] = [
    [first, first.cert],
    [{ cert: dos(first.cert), key: dos(first.key) }, first.cert],
    [{ ...first, key: first.key.replaceAll("\n", " \n  ") }, first.cert],
    [{ cert: ca + first.cert, key: `\n${first.key}` }, chain],
    [{ cert: `${first.key}Bag Attributes\n${chain}`, key: first.key + chain }, chain],
  ];
  for (const [pair, cert] of written) {
    write(pair);
    assertEquals(readKeyPair("X", PATHS), { cert, key: first.key });
  }
});

Deno.test("unusable certificate files are rejected with an error naming the file", () => {
  const block = (label: string) => `-----BEGIN ${label}-----\nAAAA\n-----END ${label}-----\n`;
  const encrypted = createPrivateKey(first.key).export({
    type: "pkcs8",
    format: "pem",
    cipher: "aes-256-cbc",
    passphrase: "secret",
  });
  const refused: [KeyPair, string][] = [
    [{ cert: first.cert, key: second.key }, "X_KEY: the key in"],
    [{ cert: first.cert, key: "nothing" }, "X_KEY: "],
    [{ cert: first.key, key: first.key }, "holds no certificate"],
    [{ cert: first.cert, key: first.cert }, "holds no private key"],
    [{ cert: first.cert, key: String(encrypted) }, "without a passphrase"],
    [{ cert: block("CERTIFICATE"), key: first.key }, `X_CERT: ${PATHS.cert} cannot be used`],
    [{ cert: first.cert, key: block("PRIVATE KEY") }, `X_KEY: ${PATHS.key} cannot be used`],
  ];
  for (const [pair, part] of refused) {
    write(pair);
    assertStringIncludes(assertThrows(() => readKeyPair("X", PATHS), ConfigError).message, part);
  }
  const gone = { ...PATHS, key: `${directory}/none.pem` };
  assertThrows(() => readKeyPair("X", gone), ConfigError, "X_KEY: there is no file");
});

Deno.test("valid new files are reloaded, and expiry is warned about daily", async () => {
  const lines: string[] = [];
  const note = (msg: string): void => void lines.push(msg);
  const log: Logger = { ...silentLog, info: note, warn: note, error: note };
  let nowMs = Date.now();
  const watch = new CertificateWatch(log, () => nowMs);
  const shown: KeyPair[] = [];
  write(first);
  watch.add({
    name: "clients",
    shown: first,
    read: () => readKeyPair("X", PATHS),
    show: (next) => void shown.push(next),
  });
  await watch.look();
  assertEquals([lines, shown], [[], []]);
  write({ cert: second.cert, key: first.key });
  await watch.look();
  await watch.look();
  assertEquals(shown, []);
  assertEquals(lines.splice(0), ["a new certificate cannot be used; the one before stays"]);
  write(second);
  await watch.look();
  await watch.look();
  assertEquals(shown, [second]);
  assertEquals(lines.splice(0), ["certificate reloaded"]);
  const [left] = watch.family.get().values;
  assertEquals([left!.labels, Math.round(left!.value / 86_400)], [{ listener: "clients" }, 90]);

  nowMs += 77 * DAY_MS;
  await watch.look();
  await watch.look();
  nowMs += DAY_MS;
  await watch.look();
  nowMs += 13 * DAY_MS;
  await watch.look();
  const soon = "a certificate ends soon; replace its files";
  assertEquals(lines, [soon, soon, "a certificate has ended; replace its files"]);
  watch.close();
});
