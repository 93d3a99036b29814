// A small store that survives the loss of a machine: text by key, the same on every member of a
// Raft group, over HTTP. Start three of them, each with its own FELIX_RAFT_NODE_ID,
// FELIX_RAFT_DATA_DIR and ports; then any of them can be asked:
//
//   curl -X PUT localhost:9001/keys/color -d blue
//   curl localhost:9002/keys/color

// deno-lint-ignore-file no-console -- a program that prints what it does

import { createHash } from "node:crypto";
import {
  decodeKeyValueAnswer,
  encodeKeyValueCommand,
  KeyValueMachine,
  RaftError,
  RaftMember,
  readFlags,
  readMemberSettings,
} from "@felix/raft";
import { RealDisk } from "@felix/storage";

const machine = new KeyValueMachine();
const variables = readFlags(Deno.args, (name) => Deno.env.get(name));
const settings = readMemberSettings(variables, Deno.readTextFileSync);
const member = await RaftMember.start({
  settings,
  machine,
  disk: new RealDisk(),
  tell: (event, details) => console.log(event, JSON.stringify(details)),
  failed: (error) => {
    console.error(error);
    Deno.exit(1);
  },
});

async function answer(request: Request): Promise<Response> {
  const { pathname, searchParams } = new URL(request.url);
  if (pathname === "/status") {
    const state = createHash("sha256");
    for (const piece of machine.save()) state.update(piece);
    return Response.json({
      ...member.status,
      notReady: member.notReady,
      state: state.digest("hex"),
    });
  }
  if (pathname === "/metrics") return new Response(member.metrics);
  const key = decodeURIComponent(pathname.slice("/keys/".length));
  if (!pathname.startsWith("/keys/")) return new Response("not found\n", { status: 404 });
  if (request.method === "PUT") {
    const command = encodeKeyValueCommand({ op: "put", key, value: await request.text() });
    const result = await member.write(command);
    const value = result.kind === "answer" ? decodeKeyValueAnswer(result.answer) : {};
    return Response.json({ index: result.index, ...value });
  }
  // Without `local`, the read is linearizable: it sees every previously acknowledged write.
  if (!searchParams.has("local")) await member.barrier();
  const value = machine.get(key);
  return value === null ? new Response("nothing\n", { status: 404 }) : new Response(value);
}

const server = Deno.serve({
  hostname: "127.0.0.1",
  port: Number(Deno.env.get("PORT") ?? 0),
  onListen: ({ port }) => console.log(`listening on http://127.0.0.1:${port}`),
  onError: (error) => {
    const known = error instanceof RaftError;
    return Response.json({ error: known ? error.code : "internal" }, { status: known ? 503 : 500 });
  },
}, answer);

const stop = async () => {
  await member.close();
  await server.shutdown();
  Deno.exit(0);
};
Deno.addSignalListener("SIGTERM", stop);
Deno.addSignalListener("SIGINT", stop);
