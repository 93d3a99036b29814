// REST requests against canned responses: what is sent, what is retried and where, and which errors
// result.

import { assert, assertEquals, assertRejects, assertThrows } from "@std/assert";
import {
  ConnectionError,
  CursorError,
  InvalidArgumentError,
  OutcomeUnknownError,
  TimeoutError,
} from "../../errors/classes.ts";
import { credentialTokens } from "../../token/credentials.ts";
import { AdminClient } from "../admin_client.ts";
import { AdminError } from "./admin_error.ts";
import { Rest } from "./rest.ts";

/** A canned response: a status and body, or a network failure. */
type Answer = readonly [status: number, body?: unknown] | "unreachable" | "silent";

interface Sent {
  /** Method, host and path with its parameters. */
  readonly line: string;
  readonly headers: Headers;
  readonly body: unknown;
}

const READY: Answer = [200, { status: "ok" }];
const UNAVAILABLE: Answer = [503, { code: "unavailable", message: "no majority" }];

/** A token for the tenant `acme`. */
const TOKEN = `x.${
  new TextEncoder().encode('{"tid":"acme"}').toBase64({ alphabet: "base64url" })
}.x`;

/** Creates a client whose requests receive `answers` in order. */
function clientWith(answers: readonly Answer[], urls: string | string[] = "http://a") {
  const sent: Sent[] = [];
  const respond = async (input: RequestInfo | URL, init: RequestInit = {}): Promise<Response> => {
    const { host, pathname, search } = new URL(String(input));
    const body = init.body === undefined ? undefined : JSON.parse(String(init.body));
    const line = `${init.method} ${host}${pathname}${search}`;
    sent.push({ line, headers: new Headers(init.headers), body });
    const answer = answers[sent.length - 1];
    assert(answer !== undefined, `nobody expected ${line}`);
    if (answer === "unreachable") throw new TypeError("connection refused");
    if (answer === "silent") {
      return await new Promise((_, reject) => {
        init.signal!.addEventListener("abort", () => reject(init.signal!.reason));
      });
    }
    const [status, value] = answer;
    return new Response(value === undefined ? null : JSON.stringify(value), { status });
  };
  const timeoutMs = answers.includes("silent") ? 1 : 60_000;
  const client = new AdminClient({ url: urls, token: TOKEN, fetch: respond, timeoutMs });
  return { client, sent, lines: () => sent.map(({ line }) => line) };
}

Deno.test("a listing reads all pages and converts names to camelCase", async () => {
  const stream = { tenant_id: "acme", namespace: "default", stream: "a", delivery: "AtLeastOnce" };
  const { client, sent, lines } = clientWith([
    [200, { items: [stream], next_cursor: "more" }],
    [200, { items: [{ ...stream, stream: "b", routing: "jump_hash" }] }],
  ]);
  assertEquals(await Array.fromAsync(client.streams.list()) as unknown[], [
    {
      tenant: "acme",
      namespace: "default",
      name: "a",
      delivery: "atLeastOnce",
      keyMapping: "modulo",
    },
    {
      tenant: "acme",
      namespace: "default",
      name: "b",
      delivery: "atLeastOnce",
      keyMapping: "jumpHash",
    },
  ]);
  const path = "GET a/v1/tenants/acme/namespaces/default/streams?limit=1000";
  assertEquals(lines(), [path, `${path}&cursor=more`]);
  assertEquals(sent[0]!.headers.get("authorization"), `Bearer ${TOKEN}`);
});

Deno.test("a read is retried on the next member", async () => {
  const urls = ["http://a", "http://b/"];
  const { client, lines } = clientWith(["unreachable", UNAVAILABLE, [200, { items: [] }]], urls);
  assertEquals(await client.placement.plan(), []);
  assertEquals(lines(), ["a", "b", "a"].map((host) => `GET ${host}/v1/placement/plan`));
});

Deno.test("a POST that is safe to repeat is retried on the next member after a 503", async () => {
  const rest = new Rest({
    urls: ["http://a", "http://b"],
    token: { token: () => Promise.resolve(TOKEN) },
    timeoutMs: 60_000,
    retries: 0,
    pause: () => Promise.resolve(),
    fetch: (url) => {
      const status = String(url).startsWith("http://a") ? 503 : 200;
      return Promise.resolve(Response.json({ code: "unavailable", status }, { status }));
    },
  });
  assertEquals((await rest.repeatable<{ status: number }>("POST", "/v1/any", {})).status, 200);
});

Deno.test("a read without a response fails with the underlying cause", async () => {
  const refused = clientWith(["unreachable", "unreachable", "unreachable"]);
  await assertRejects(() => refused.client.placement.plan(), ConnectionError, "http://a");
  const late = clientWith(["silent", "silent", "silent"]);
  await assertRejects(() => late.client.placement.plan(), TimeoutError, "within 1 ms");
  const missing = clientWith([[404, { code: "not_found", message: "there is no node x" }]]);
  const error = await assertRejects(() => missing.client.nodes.get("x"), AdminError, "no node x");
  assertEquals([error.status, error.code, error.retryable], [404, "not_found", false]);
  const stranger = clientWith([[200, "hello"]]);
  await assertRejects(() => stranger.client.placement.plan(), AdminError, "check the URL");
});

Deno.test("a write is sent once, to a member that has just responded", async () => {
  const spec = { tenant: "new", displayName: "New" };
  const { client, lines, sent } = clientWith(
    ["unreachable", READY, [201, { tenant_id: "new", display_name: "New" }]],
    ["http://a", "http://b"],
  );
  assertEquals(await client.tenants.create(spec), spec);
  assertEquals(lines(), [
    "GET a/v1/system/ready",
    "GET b/v1/system/ready",
    "POST b/v1/tenants",
  ]);
  assertEquals(sent[2]!.body, { tenant_id: "new", display_name: "New" });
  for (const silence of ["unreachable", "silent"] as const) {
    const cut = clientWith([READY, silence]);
    await assertRejects(() => cut.client.tenants.create(spec), OutcomeUnknownError, "may have");
  }
  const unsure = clientWith([READY, UNAVAILABLE]);
  const error = await assertRejects(() => unsure.client.tenants.create(spec), AdminError);
  assertEquals([error.outcomeUnknown, error.retryable], [true, false]);
});

Deno.test("a create request leaves a missing consistency to the control plane", async () => {
  for (const kind of ["streams", "caches"] as const) {
    const queryOf = async (settings: object) => {
      const { client, sent } = clientWith([READY, [201, {}]]);
      await client[kind].create({ name: "orders", replicationFactor: 2, ...settings });
      return sent.at(-1)!.line.split("?")[1];
    };
    assertEquals(await queryOf({}), "consistency=auto");
    assertEquals(await queryOf({ consistency: "leader" }), undefined);
  }
});

Deno.test("`ensure` accepts an existing stream unless an immutable setting differs", async () => {
  const conflict: Answer = [409, { code: "conflict", message: "other settings" }];
  const found: Answer = [200, { stream: "orders", shards: 4, consistency: "Quorum" }];
  const same = clientWith([READY, conflict, found]);
  const { consistency } = await same.client.streams.ensure({ name: "orders", shards: 4 });
  assertEquals(consistency, "quorum");
  const other = clientWith([READY, conflict, found]);
  await assertRejects(
    () => other.client.streams.ensure({ name: "orders", shards: 8 }),
    AdminError,
    "shards 4, not 8",
  );
});

Deno.test("a shard watch resumes by sequence number and reports missed changes", async () => {
  const change = (seq: number) => ({ seq, op: "unassigned", key: {}, assignment: null });
  const { client, lines } = clientWith([
    [200, { items: [change(3), change(4)], next_seq: 5 }],
    [200, { items: [], next_seq: 5 }],
    [200, { items: [change(9)], next_seq: 10 }],
  ]);
  const seen: bigint[] = [];
  const follow = async (): Promise<void> => {
    for await (const { seq } of client.shards.watch(3n, { waitMs: 0 })) seen.push(seq);
  };
  const error = await assertRejects(follow, CursorError);
  assertEquals([error.requested, error.available], [5n, 9n]);
  assertEquals(seen, [3n, 4n]);
  assertEquals(lines().map((line) => /since=\d+/.exec(line)![0]), [
    "since=3",
    "since=5",
    "since=5",
  ]);
});

Deno.test("path-altering names and non-URL addresses are rejected", async () => {
  const { client, lines } = clientWith([[404, { code: "not_found", message: "" }]]);
  for (const name of ["", ".", "..", "half \ud83d"]) {
    await assertRejects(
      () => client.streams.delete(name),
      InvalidArgumentError,
      "is not a valid name",
    );
  }
  await assertRejects(() => client.nodes.get("a/../b?c"), AdminError);
  assertEquals(lines(), ["GET a/v1/nodes/a%2F..%2Fb%3Fc"]);
  const make = (url: string | string[]) => () => new AdminClient({ url, token: "" });
  assertThrows(make("localhost:8443"), InvalidArgumentError);
  assertThrows(make([]), InvalidArgumentError);
  const nameless = new AdminClient({ url: "http://a", token: "" });
  await assertRejects(() => nameless.keys.list(), InvalidArgumentError, "no tenant");
});

Deno.test("a silent member is not waited for, and the next read skips it", async () => {
  const asked: { host: string; signal: AbortSignal }[] = [];
  const respond: typeof fetch = (url, init) => {
    const [{ host }, signal] = [new URL(String(url)), (init as RequestInit).signal!];
    asked.push({ host, signal });
    if (host === "a") return new Promise((_, reject) => signal.addEventListener("abort", reject));
    assertEquals(asked[0]!.signal.aborted, asked.length > 2);
    return Promise.resolve(Response.json({ items: [], felix_token: TOKEN }));
  };
  const url = ["http://a", "http://b"];
  const client = new AdminClient({ url, token: TOKEN, fetch: respond });
  for (let read = 0; read < 2; read++) await Array.fromAsync(client.streams.list());
  assertEquals(asked.splice(0).map(({ host }) => host), ["a", "b", "b"]);

  const credentials = { name: "n", tenant: "acme", secret: "s", controlPlanes: url, brokers: [] };
  assertEquals(await credentialTokens(credentials, "felix-broker", respond).token(), TOKEN);
  assertEquals(asked.map(({ host }) => host), ["a", "b"]);
});
