// The listener under oversized, malformed and resumed requests (spec/controlplane.md §2).

import { assertEquals, assertLess } from "@std/assert";
import { otherCertificates, testCertificates } from "../../tests/support/certificates.ts";
import { answeredInTurn, memoryGrowthMib } from "../../tests/support/clusters/tls_probes.ts";
import { Listener } from "./listener.ts";

const ADDRESS = { hostname: "127.0.0.1", port: 0 };
const LARGE = `/ HTTP/1.1\r\nhost: a\r\ncontent-length: ${2 ** 28}\r\n\r\n`;
const PIPELINED = `GET / HTTP/1.1\r\nhost: a\r\npadding: ${"x".repeat(8000)}\r\n\r\n`;
const NEVER = "new Promise(() => {})";

for (
  const [name, answer, head, filler] of [
    ["an unread body", NEVER, `POST ${LARGE}`, "x"],
    ["the body of a long poll", NEVER, `GET ${LARGE}`, "x"],
    ["the body of a refused request", "new Response()", `POST ${LARGE}`, "x"],
    ["pipelined long polls", NEVER, PIPELINED, PIPELINED],
    ["unread responses", "new Response(new Uint8Array(200_000))", PIPELINED, PIPELINED],
  ] as const
) {
  Deno.test(`https: memory stays bounded under ${name}`, async () => {
    const { ca, cert, key } = await testCertificates();
    const source = `const { Listener } = await import("${import.meta.resolve("./listener.ts")}");
      const listener = await Listener.open(
        ${JSON.stringify(ADDRESS)}, () => ${answer}, ${JSON.stringify({ cert, key })});`;
    assertLess(await memoryGrowthMib(source, { ca, cert, key }, head, filler), 128);
  });
}

Deno.test("https: session resumption does not bypass the client certificate check", async () => {
  const { ca, cert, key } = await testCertificates();
  const listener = await Listener.open(ADDRESS, () => new Response(), { ca, cert, key });
  const open = await Listener.open(ADDRESS, () => new Response(), { cert, key });
  const other = await otherCertificates();
  const foreign = await Listener.open(ADDRESS, () => new Response(), { ca: other.ca, cert, key });
  try {
    const { port } = listener;
    assertEquals(await answeredInTurn([open.port, port], { ca }), [true, false]);
    assertEquals(await answeredInTurn([foreign.port, port], { ...other, ca }), [true, false]);
    assertEquals(await answeredInTurn([port, port, port], { ca, cert, key }), [true, true, true]);
  } finally {
    await open.stop(AbortSignal.timeout(10_000));
    await foreign.stop(AbortSignal.timeout(10_000));
    await listener.stop(AbortSignal.timeout(10_000));
  }
});

Deno.test("the largest token fits in the headers, and a malformed host gets 400", async () => {
  const listener = await Listener.open(ADDRESS, () => new Response());
  const statusOf = async (headers: string) => {
    using connection = await Deno.connect({ ...ADDRESS, port: listener.port });
    await connection.write(new TextEncoder().encode(`GET / HTTP/1.1\r\n${headers}\r\n\r\n`));
    const start = new Uint8Array(12);
    await connection.read(start);
    return new TextDecoder().decode(start).slice(9);
  };
  try {
    assertEquals(await statusOf(`host: a\r\nauthorization: Bearer ${"x".repeat(23_000)}`), "200");
    for (const host of ["[", "a b", "a:port", "user@a"]) {
      assertEquals(await statusOf(`host: ${host}`), "400", host);
    }
  } finally {
    await listener.stop(AbortSignal.timeout(10_000));
  }
});
