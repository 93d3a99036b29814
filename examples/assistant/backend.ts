// Assistant backend: serves the page, adds and changes jobs, and issues tokens that read the output
// of one customer's jobs. The answers go from the broker to the page, and not through this server.

import { connect } from "@felix/client";
import { Hono } from "@hono/hono";
import { HTTPException } from "@hono/hono/http-exception";
import { startAssistant } from "./assistant.ts";

const client = await connect();
const questions = client.queue<string>("questions", { create: true });
const worker = startAssistant(client, questions);

const addresses = (Deno.env.get("BROKER_URLS") ?? "ws://127.0.0.1:5000").split(",");
const flags = ["--quiet", "--platform=browser", "--import-map=../../client/browser_imports.json"];
const bundler = { args: ["bundle", ...flags, "page.js"], cwd: import.meta.dirname! };
const { stdout: script } = await new Deno.Command(Deno.execPath(), bundler).output();
const page = await Deno.readTextFile(new URL("index.html", import.meta.url));

/** The job `id`, if it belongs to `customer`. */
async function jobOf({ customer, id }: { customer: string; id: string }) {
  const job = questions.job(id);
  const info = await job.info();
  if (info?.key !== customer) throw new HTTPException(404, { message: "no such question" });
  return job;
}

const app = new Hono();
app.get("/", (c) => c.html(page));
app.get("/page.js", (c) => c.body(script, 200, { "content-type": "text/javascript" }));

// A real backend takes the customer from its own session, and not from the path.
app.get("/customers/:customer/session", async (c) => {
  const { customer } = c.req.param();
  // A job's key is the subject of its record. A name such as "*" is refused.
  const allow = ["stream.read:filter:questions/{customer}"];
  const token = await client.createToken({ subject: customer, allow, names: { customer } });
  return c.json({ addresses, tenant: client.tenant, token });
});

app.post("/customers/:customer/questions", async (c) => {
  const { id } = await questions.add(await c.req.text(), { key: c.req.param("customer") });
  return c.json(id);
});

app.post("/customers/:customer/questions/:id/stop", async (c) => {
  const job = await jobOf(c.req.param());
  return c.json(await job.cancel({ force: true }));
});

app.post("/customers/:customer/questions/:id/approval", async (c) => {
  const job = await jobOf(c.req.param());
  return c.json(await job.send("approval", await c.req.text() === "yes"));
});

Deno.serve({ hostname: "127.0.0.1", port: Number(Deno.env.get("PORT") ?? 8000) }, app.fetch);
await worker.done;
