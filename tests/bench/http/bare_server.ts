// The baseline of `deno task bench http`: a Hono handler with TLS that parses a job, appends it to
// a file, and responds after an fsync shared by concurrent requests. It runs on `node:https`, as a
// server that shares its port must, or on the faster `Deno.serve`.

import { Hono } from "@hono/hono";
import { serve } from "@hono/node-server";
import { createServer } from "node:https";

const [kind, port, certFile, keyFile, path] = Deno.args as [string, string, string, string, string];
const file = await Deno.open(path, { create: true, append: true });
const encoder = new TextEncoder();
let [count, lines] = [0, ""];
let running: Promise<void> = Promise.resolve();
let next: Promise<void> | null = null;

function append(line: string): Promise<void> {
  lines += line;
  return next ??= running = running.then(() => {
    file.writeSync(encoder.encode(lines));
    [next, lines] = [null, ""];
    return file.syncData();
  });
}

const app = new Hono().post("/v1/queues/:queue/jobs", async (context) => {
  const [id, { data }] = [`0@${count++}`, await context.req.json<{ data: unknown }>()];
  await append(`${JSON.stringify(data)}\n`);
  return context.json({ id, duplicate: false }, 201);
});
const [cert, key] = [certFile, keyFile].map((each) => Deno.readTextFileSync(each)) as [
  string,
  string,
];
const address = { hostname: "127.0.0.1", port: Number(port) };
if (kind === "Deno.serve") Deno.serve({ ...address, cert, key }, app.fetch);
else {serve({
    ...address,
    fetch: app.fetch,
    createServer,
    serverOptions: { cert, key, keepAliveTimeout: 600_000 },
  });}
