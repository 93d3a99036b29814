// Each cause of an unreachable control plane has its own log message.

import { assertStringIncludes } from "@std/assert";
import { createCertificateAuthority, issueCertificate } from "@felix/transport/certificates";
import { freePorts } from "../../tests/support/free_ports.ts";
import { ControlPlane } from "./control_plane/control_plane_client.ts";

async function failureOf(url: string, client?: Deno.HttpClient): Promise<string> {
  const trusting: typeof fetch = (input, init) =>
    fetch(input, { ...init, ...(client && { client }) });
  const plane = new ControlPlane({ urls: [url], token: null, fetch: trusting });
  const { signal } = new AbortController();
  const asking = plane.ask("GET", "/v1/nodes", { timeoutMs: 20_000, signal });
  return await asking.then(() => "it answered", (error) => error.message);
}

Deno.test("an unreachable control plane: the log line names the cause", async () => {
  const authority = await createCertificateAuthority("a test");
  const leaf = await issueCertificate(authority, { names: ["broker.example"] });
  const options = { hostname: "127.0.0.1", port: 0, onListen: () => {} };
  const answer = () => new Response("here");
  await using plain = Deno.serve(options, answer);
  await using secure = Deno.serve({ ...options, cert: leaf.cert, key: leaf.key }, answer);
  using trusting = Deno.createHttpClient({ caCerts: [authority.cert] });
  const [http, https] = [plain.addr.port, secure.addr.port];
  const cases: [string, string, Deno.HttpClient?][] = [
    [`https://localhost:${http}`, "the server speaks http"],
    [`http://localhost:${https}`, "the server speaks https"],
    [`https://localhost:${https}`, "an untrusted CA"],
    [`https://localhost:${https}`, 'not valid for name "localhost"', trusting],
    ["http://nowhere.invalid", "no such host"],
  ];
  for (const [url, expected, client] of cases) {
    assertStringIncludes(await failureOf(url, client), expected);
  }
  const [closed] = await freePorts(1);
  assertStringIncludes(await failureOf(`http://127.0.0.1:${closed}`), "Connection refused");
});

Deno.test("an expired control plane certificate is reported in the log", async () => {
  const authority = await createCertificateAuthority("a test");
  const { cert, key } = await issueCertificate(authority, {
    names: ["127.0.0.1"],
    validFrom: new Date("2020-01-01"),
    validUntil: new Date("2020-02-01"),
  });
  const options = { hostname: "127.0.0.1", port: 0, cert, key, onListen: () => {} };
  await using server = Deno.serve(options, () => new Response("here"));
  using trusting = Deno.createHttpClient({ caCerts: [authority.cert] });
  const expected = await failureOf(`https://127.0.0.1:${server.addr.port}`, trusting);
  assertStringIncludes(expected, "its certificate has expired");
});
