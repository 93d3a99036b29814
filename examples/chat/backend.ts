// Chat backend: serves the page and issues tokens limited to one room each (docs/browser.md). All
// rooms share one stream, and a room is a subject.

import { connect } from "@felix/client";

const client = await connect();
await client.stream("chat", { create: true }).read({ maxRecords: 1 });
const addresses = (Deno.env.get("BROKER_URLS") ?? "ws://127.0.0.1:5000").split(",");
const flags = ["--quiet", "--platform=browser", "--import-map=../../client/browser_imports.json"];
const bundler = { args: ["bundle", ...flags, "page.js"], cwd: import.meta.dirname! };
const { stdout: script } = await new Deno.Command(Deno.execPath(), bundler).output();
const PAGE = `<!DOCTYPE html><title>Chat</title><script type="module" src="/page.js"></script>
<p role="status"></p><ul></ul><form><input name="text" aria-label="Message" required></form>`;

Deno.serve({ hostname: "127.0.0.1", port: Number(Deno.env.get("PORT") ?? 8000) }, async (call) => {
  const { pathname, searchParams } = new URL(call.url);
  const file = (body: BodyInit, type: string) =>
    new Response(body, { headers: { "content-type": type } });
  if (pathname === "/page.js") return file(script, "text/javascript");
  if (pathname !== "/session") return file(PAGE, "text/html");
  // A real backend takes the user from its own session, and checks that they may join the room.
  const user = searchParams.get("user");
  const room = searchParams.get("room");
  if (!user || !room) return new Response(null, { status: 403 });
  // A name such as ">" or "7.staff" is refused.
  const allow = ["stream.read,stream.append:filter:chat/rooms.{room}"];
  const token = await client.createToken({ subject: user, allow, names: { room } });
  return Response.json({ addresses, tenant: client.tenant, room: `rooms.${room}`, token });
});
