// The baseline of `deno task bench http`: a Hono handler on the runtime's own server, with TLS. It
// parses a job, appends it to a file, and responds after one fsync for all that arrived meanwhile.

import { Hono } from "@hono/hono";

const [port, certFile, keyFile, path] = Deno.args as [string, string, string, string];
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
  const [id, { data }] = [`0@${count++}`, await context.req.json()];
  await append(`${JSON.stringify(data)}\n`);
  return context.json({ id, duplicate: false }, 201);
});
const [cert, key] = [certFile, keyFile].map((each) => Deno.readTextFileSync(each)) as [
  string,
  string,
];
Deno.serve({ hostname: "127.0.0.1", port: Number(port), cert, key }, app.fetch);
