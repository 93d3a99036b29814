// Over loopback: a request goes to the checked address, whatever the name resolves to.

import { assertEquals, assertRejects } from "@std/assert";
import { testCertificates } from "../../../tests/support/certificates.ts";
import { IdentityProvider } from "../../../tests/support/clusters/identity_provider.ts";
import { freePortRange } from "../../../tests/support/free_ports.ts";
import { PROGRAMS } from "../../../tests/support/programs.ts";
import { temporaryFolder } from "../../../tests/support/temporary_folder.ts";
import { ProviderDocumentError, ProviderDocuments } from "./provider_documents.ts";
import { networkWith, providerNetwork } from "./provider_network.ts";

Deno.test("a request uses the given address but the URL's host name", async () => {
  const unused = `http://localhost:${await freePortRange(1)}/`;
  const server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen: () => {} }, (request) => {
    const { pathname, search } = new URL(request.url);
    if (pathname === "/moved") return Response.redirect(unused);
    return Response.json({ host: request.headers.get("host"), path: pathname + search });
  });
  const host = `idp.invalid:${server.addr.port}`;
  const signal = providerNetwork.timeout(10_000);
  const get = (path: string) =>
    providerNetwork.fetch(new URL(`http://${host}${path}`), ["127.0.0.1"], signal);
  try {
    assertEquals(await (await get("/keys?a=b")).json(), { host, path: "/keys?a=b" });
    assertEquals((await get("/moved")).status, 302);
    const policy = { allowInsecureHttp: false, allowPrivate: false };
    const documents = new ProviderDocuments(providerNetwork, policy);
    const address = `http://localhost:${server.addr.port}`;
    assertEquals((await documents.get(`${address}/x`))["path"], "/x");
    await assertRejects(() => documents.get(`${address}/moved`), ProviderDocumentError, "302");
    await assertRejects(() => documents.get(unused), ProviderDocumentError);
  } finally {
    await server.shutdown();
  }
});

Deno.test("a request accepts a key set, and uses the proxy unless the host is exempt", async () => {
  const serve = (name: string) =>
    Deno.serve(
      { hostname: "127.0.0.1", port: 0, onListen: () => {} },
      ({ headers }) => Response.json([name, headers.get("accept")!.includes("jwk-set+json")]),
    );
  await using provider = serve("provider");
  await using proxy = serve("proxy");
  const url = new URL(`http://idp.invalid:${provider.addr.port}/keys`);
  const get = async (NO_PROXY: string, scheme: string) => {
    const network = networkWith({ HTTP_PROXY: `${scheme}127.0.0.1:${proxy.addr.port}`, NO_PROXY });
    return await (await network.fetch(url, ["127.0.0.1"], network.timeout(10_000))).json();
  };
  for (const scheme of ["http://", ""]) {
    assertEquals(await get("", scheme), ["proxy", true]);
    assertEquals(await get("idp.invalid", scheme), ["provider", true]);
  }
  assertEquals(await get("idp.invalid", "socks5://"), ["provider", true]);
});

Deno.test("the error for an unreachable provider names the cause", async () => {
  const policy = { allowPrivate: true, allowInsecureHttp: false };
  const fails = (url: string, expected: string) =>
    assertRejects(
      () => new ProviderDocuments(providerNetwork, policy).get(url),
      ProviderDocumentError,
      expected,
    );
  const provider = await IdentityProvider.start();
  const url = `${provider.issuer}/keys`;
  {
    await using _ = provider;
    await fails(url, "NODE_EXTRA_CA_CERTS");
  }
  await fails(url, "ECONNREFUSED");
});

Deno.test("a private CA is trusted under the permissions of the control plane's task", async () => {
  await using provider = await IdentityProvider.start();
  await using folder = await temporaryFolder();
  const [caFile, script] = [`${folder.path}/ca.pem`, `${folder.path}/fetch.ts`];
  await Deno.writeTextFile(caFile, (await testCertificates()).ca);
  await Deno.writeTextFile(
    script,
    `import { providerNetwork as network } from "${import.meta.resolve("./provider_network.ts")}";
    const answer = await network.fetch(new URL(Deno.args[0]), [], network.timeout(60_000));
    console.log(Object.keys(await answer.json()).join());`,
  );
  const { flags } = PROGRAMS.controlplane;
  const { stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["run", "--no-config", "--no-prompt", ...flags, script, `${provider.issuer}/keys`],
    env: { NODE_EXTRA_CA_CERTS: caFile, NO_PROXY: "*" },
    stderr: "inherit",
  }).output();
  assertEquals(new TextDecoder().decode(stdout), "keys\n");
});
