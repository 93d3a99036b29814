// `felix push` against a receiver on loopback (spec/http.md §9).

import { assert, assertEquals, assertMatch } from "@std/assert";
import { poll } from "../support/poll.ts";
import { ServerProcess } from "../support/server_process.ts";
import { apiOf, startBroker } from "./api.ts";

const SECRETS = ["a", "b"].map((letter) => letter.repeat(32));

async function signature(secret: string, content: string): Promise<string> {
  const [raw, data] = [secret, content].map((text) => new TextEncoder().encode(text));
  const key = await crypto.subtle.importKey("raw", raw!, { name: "HMAC", hash: "SHA-256" }, false, [
    "sign",
  ]);
  return `v1,${new Uint8Array(await crypto.subtle.sign("HMAC", key, data!)).toBase64()}`;
}

Deno.test("felix push posts signed jobs, and settles them by the response", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const seen = new Map<string, { id: string; attempt: string; atMs: number }[]>();
  const slow = Promise.withResolvers<void>();
  await using receiver = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const [body, header] = [await request.text(), (name: string) => request.headers.get(name)!];
      const content = `${header("webhook-id")}.${header("webhook-timestamp")}.${body}`;
      const expected = await Promise.all(SECRETS.map((secret) => signature(secret, content)));
      if (header("webhook-signature") !== expected.join(" ")) {
        return new Response("forged", {
          status: 410,
        });
      }
      const kind = JSON.parse(body);
      const tries = seen.getOrInsert(kind, []);
      tries.push({ id: header("webhook-id"), attempt: header("felix-attempt"), atMs: Date.now() });
      if (kind === "gone") return new Response("no more", { status: 410 });
      if (kind === "moved") return Response.redirect(new URL("/other", request.url), 307);
      if (kind === "slow") await slow.promise;
      if (kind === "busy" && tries.length === 1) {
        return new Response(null, { status: 429, headers: { "retry-after": "2" } });
      }
      if (kind === "flaky" && tries.length === 1) return new Response("oops", { status: 500 });
      return Response.json({ sent: kind });
    },
  );
  const secretFile = `${broker.state}/secret`;
  await Deno.writeTextFile(secretFile, SECRETS.map((each) => `whsec_${btoa(each)}\r\n`).join(""));
  await using push = new ServerProcess({
    module: "felix.ts",
    args: ["push", "mail", `http://127.0.0.1:${receiver.addr.port}/`, "--secret-file", secretFile],
    env: { FELIX_DEV_FILE: `${broker.state}/dev.json` },
  });
  const run = async (id: string, attempts = 2) => {
    await api("POST queues/mail/jobs", { id, data: id, attempts });
    return (await api(`GET queues/mail/jobs/${id}?waitMs=50000`)).json;
  };
  const [plain, busy, flaky, gone, moved] = await Promise.all(
    [run("plain"), run("busy", 1), run("flaky"), run("gone"), run("moved", 1)],
  );
  assertEquals([plain.state, plain.result], ["completed", { sent: "plain" }]);
  const [first, second] = seen.get("busy")!;
  assertEquals([busy.state, second!.attempt, second!.id], ["completed", "1", first!.id]);
  assert(second!.atMs - first!.atMs >= 1990);
  assertEquals([flaky.state, seen.get("flaky")!.map(({ attempt }) => attempt)], ["completed", [
    "1",
    "2",
  ]]);
  assertMatch(`${gone.state} ${seen.get("gone")!.length} ${gone.error}`, /^dead 1 .*410 no more/);
  assertEquals([moved.state, seen.get("moved")!.length], ["dead", 1]);
  assertEquals(new Set(seen.values().map(([each]) => each!.id)).size, 5);

  const running = run("slow");
  await poll(() => seen.has("slow"));
  const stopped = push.stop();
  setTimeout(slow.resolve, 300);
  assertEquals([await stopped, (await running).state], [0, "completed"]);
});

Deno.test("felix push outlasts an outage, obeys a 429 and keeps its URL secret", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const postedMs = new Map<string, number[]>();
  await using receiver = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    async (request) => {
      const kind = await request.json();
      const count = postedMs.getOrInsert(kind, []).push(Date.now());
      if (kind === "down" && count <= 7) return new Response(null, { status: 502 });
      if (kind === "echo") return new Response(request.url, { status: 404 });
      if (kind === "busy" && count === 1) {
        return new Response(null, { status: 429, headers: { "retry-after": "2" } });
      }
      const endless = new ReadableStream({ start: (body) => body.enqueue(Uint8Array.of(0x31)) });
      return new Response(kind === "late" ? endless : null);
    },
  );
  const secretFile = `${broker.state}/secret`;
  await Deno.writeTextFile(secretFile, `whsec_${btoa(SECRETS[0]!)}`);
  const origin = `http://127.0.0.1:${receiver.addr.port}`;
  await using push = new ServerProcess({
    module: "felix.ts",
    args: ["push", "mail", `${origin}/in?k=v`, "--secret-file", secretFile]
      .concat("--request-timeout-ms", "3000"),
    env: { FELIX_DEV_FILE: `${broker.state}/dev.json` },
  });
  const run = async (id: string, options: object = {}) => {
    await api("POST queues/mail/jobs", { id, data: id, backoff: { baseMs: 1 }, ...options });
    return (await api(`GET queues/mail/jobs/${id}?waitMs=50000`)).json;
  };
  const [down, late, echo] = await Promise.all(
    [run("down"), run("late"), run("echo", { attempts: 2 })],
  );
  assertEquals([down.state, down.attempts], ["completed", 8]);
  assertEquals([late.state, late.attempts, late.result], ["completed", 1, undefined]);
  assertEquals([echo.attempts, echo.error], [2, `PushFailed: status 404 ${origin}…`]);

  const busy = run("busy");
  await poll(async () => postedMs.has("busy") && (await api("GET queues/mail")).json.active === 0);
  await Promise.all([busy, run("next")]);
  assert(postedMs.get("next")![0]! - postedMs.get("busy")![0]! >= 1990);
  await poll(() => /status 429: all jobs wait until 2/.test(push.stderr));
});
