// Bundles the example page and serves it on this machine, with the development broker's token.
//
//   deno task dev                                  # in another terminal
//   deno run --allow-net --allow-read --allow-run examples/browser/serve.ts [dev.json]

import { fileURLToPath } from "node:url";

const pathOf = (relative: string) => fileURLToPath(new URL(relative, import.meta.url));

/** The settings that the page needs to connect. */
export interface Session {
  readonly addresses: string;
  readonly tenant: string;
  readonly token: string;
}

async function bundle(): Promise<string> {
  const imports = pathOf("../../client/browser_imports.json");
  const { success, stdout } = await new Deno.Command(Deno.execPath(), {
    args: ["bundle", "--quiet", "--platform=browser", `--import-map=${imports}`, "app.js"],
    cwd: pathOf("."),
    stderr: "inherit",
  }).output();
  if (!success) throw new Error("the page cannot be bundled");
  return new TextDecoder().decode(stdout);
}

/** Serves the page on a loopback port; port 0 picks a free one. */
export async function servePage(
  port: number,
  session: () => Session | Promise<Session>,
): Promise<Deno.HttpServer<Deno.NetAddr>> {
  const [page, script] = await Promise.all([Deno.readTextFile(pathOf("index.html")), bundle()]);
  const file = (body: string, type: string) =>
    new Response(body, { headers: { "content-type": type } });
  return Deno.serve({ hostname: "127.0.0.1", port }, async (request) => {
    const { hostname, pathname } = new URL(request.url);
    // Another site could point its own name at this machine to read the token (DNS rebinding).
    if (!["localhost", "127.0.0.1"].includes(hostname)) return new Response(null, { status: 403 });
    if (pathname === "/") return file(page, "text/html");
    if (pathname === "/app.js") return file(script, "text/javascript");
    if (pathname === "/session") return Response.json(await session());
    return new Response(null, { status: 404 });
  });
}

/** The session that a `dev.json` describes. */
export async function developmentSession(path: string): Promise<Session> {
  const { webSocket, tenant, tokenFile } = JSON.parse(await Deno.readTextFile(path));
  return { addresses: webSocket, tenant, token: (await Deno.readTextFile(tokenFile)).trim() };
}

if (import.meta.main) {
  await servePage(8000, () => developmentSession(Deno.args[0] ?? ".felix/dev.json"));
}
