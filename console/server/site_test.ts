// The console's routes, its policy and its one-time links, without a socket.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { ConsoleUnavailable } from "./files.ts";
import { SignInLinks } from "./links.ts";
import { contentSecurityPolicy } from "./policy.ts";
import { type ConsoleSite, consoleSite, type SiteOptions } from "./site.ts";

function siteWith(options: Partial<SiteOptions> = {}): ConsoleSite {
  return consoleSite({
    brokers: () => [],
    failed() {},
    files: (name) => Promise.resolve(name),
    ...options,
  });
}

function ask(site: ConsoleSite, line: string, secret = ""): Promise<Response> {
  const [method, path] = line.split(" ") as [string, string];
  return site(
    new Request(`http://127.0.0.1${path}`, {
      method,
      headers: { authorization: `Bearer ${secret}` },
    }),
  )!;
}

Deno.test("only the console's own files are served", async () => {
  const site = siteWith();
  assertEquals(await (await ask(site, "GET /console/")).text(), "index.html");
  assertEquals((await ask(site, "GET /")).headers.get("location"), "console/");
  assertEquals(ask(site, "GET /v1/nodes"), null);
  for (
    const line of ["GET /console/..%2fdeno.json", "GET /console/toString", "POST /console/token"]
  ) {
    assertEquals((await ask(site, line)).status, 404, line);
  }
});

Deno.test("a failed build of the console's script gives a 503 and is logged", async () => {
  const [error, logged] = [new ConsoleUnavailable("no registry"), [] as unknown[]];
  const site = siteWith({ files: () => Promise.reject(error), failed: (why) => logged.push(why) });
  const response = await ask(site, "GET /console/app.js");
  assertEquals([response.status, (await response.json()).message, logged], [503, "no registry", [
    error,
  ]]);
});

Deno.test("the CSP lists the brokers' hosts and omits malformed addresses", () => {
  const brokers = ["one.example:5000", "127.0.0.1:5000", "x; script-src *:1"];
  const policy = contentSecurityPolicy({ brokers, relay: false });
  assertStringIncludes(policy, "script-src 'self';");
  assertEquals(
    policy.split("connect-src ")[1],
    "'self' wss://one.example:* wss://127.0.0.1:* ws://127.0.0.1:*",
  );
  assertEquals(contentSecurityPolicy({ brokers, relay: true }).split("connect-src ")[1], "'self'");
});

Deno.test("a sign-in link works once, and its session issues tokens until sign-out", async () => {
  const links = new SignInLinks({
    namespace: "shop",
    token: (to) => Promise.resolve(to),
    onUsed() {},
  });
  const site = siteWith({ links });
  const code = links.link("").split("=")[1];
  const token = "POST /console/token?audience=felix-broker";
  assertEquals((await ask(site, token, code)).status, 401);
  const { secret } = await (await ask(site, "POST /console/session", code)).json();
  assertEquals((await ask(site, "POST /console/session", code)).status, 401);
  assertEquals(await (await ask(site, token, secret)).json(), { token: "felix-broker" });
  await ask(site, "DELETE /console/session", secret);
  assertEquals((await ask(site, token, secret)).status, 401);
});
