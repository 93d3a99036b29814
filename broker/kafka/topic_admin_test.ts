// Topic administration against a mock of the REST API.

import { assertEquals, assertStringIncludes } from "@std/assert";
import { UNLIMITED } from "../catalog/catalog_file.ts";
import { topicAdminOf } from "./topic_admin.ts";

const MEMBER = {
  nodeId: "b1",
  controlplaneUrl: "http://one.invalid,http://two.invalid/",
  devInfo: null,
  catalogFile: null,
};
const TOPIC = {
  tenant: "t1",
  namespace: "default",
  name: "_orders",
  shards: 3,
  replicationFactor: null,
  maxAgeMs: 1500,
  maxBytes: null,
  isCompact: true,
};

type Reply = number | readonly [status: number, code: string] | Error;

function mock(...replies: Reply[]) {
  const requests: Request[] = [];
  const fetcher: typeof fetch = (url, init) => {
    requests.push(new Request(url, init));
    const reply = replies.shift()!;
    if (reply instanceof Error) return Promise.reject(reply);
    const [status, code] = typeof reply === "number" ? [reply, ""] : reply;
    const body = status === 204 ? null : JSON.stringify({ code, message: "why" });
    return Promise.resolve(new Response(body, { status }));
  };
  return { requests, fetcher };
}

Deno.test("a topic is created as a durable stream, with the caller's token", async () => {
  const { requests, fetcher } = mock(201);
  const outcome = await topicAdminOf(MEMBER, fetcher).create(() => Promise.resolve("abc"), TOPIC);
  assertEquals(outcome.kind, "done");
  assertEquals(requests[0]!.url, "http://one.invalid/v1/tenants/t1/namespaces/default/streams");
  assertEquals(requests[0]!.headers.get("authorization"), "Bearer abc");
  assertEquals(await requests[0]!.json(), {
    stream: "_orders",
    kind: "Stream",
    shards: 3,
    durable: true,
    delivery: "AtLeastOnce",
    consistency: "Quorum",
    retention: { max_age_seconds: 2, max_size_bytes: UNLIMITED },
    cleanup_policy: "compact",
  });
});

Deno.test("control plane replies map to topic results; a failed instance is skipped", async () => {
  const refused = new Error("connection refused");
  const rows: readonly (readonly ["create" | "delete", Reply[], string])[] = [
    ["create", [200], "exists"],
    ["create", [[409, "conflict"]], "exists"],
    ["create", [[409, "not_finalized"]], "unsupported"],
    ["create", [400], "invalid"],
    ["create", [404], "invalid"],
    ["create", [401], "forbidden"],
    ["create", [503, 200], "done"],
    ["create", [refused, 200], "exists"],
    ["create", [refused, 503], "unavailable"],
    ["delete", [204], "done"],
    ["delete", [404], "missing"],
    ["delete", [403], "forbidden"],
    ["delete", [503, 404], "done"],
  ];
  for (const [method, replies, kind] of rows) {
    const outcome = await topicAdminOf(MEMBER, mock(...replies).fetcher)[method]("abc", TOPIC);
    assertEquals(outcome.kind, kind, `${method} ${replies}`);
  }
});

Deno.test("an empty, `.` or `..` topic name is never sent to the control plane", async () => {
  const { requests, fetcher } = mock();
  for (const name of ["", ".", ".."]) {
    const outcome = await topicAdminOf(MEMBER, fetcher).delete("abc", { ...TOPIC, name });
    assertEquals(outcome.kind, "missing");
  }
  assertEquals(requests, []);
});

Deno.test("a standalone broker creates topics only through the felix dev admin API", async () => {
  const alone = { ...MEMBER, nodeId: null, catalogFile: "/etc/catalog.yml" };
  const { requests, fetcher } = mock(201);
  const { kind, message } = await topicAdminOf(alone, fetcher).create("abc", TOPIC);
  assertEquals(kind, "unsupported");
  assertStringIncludes(message, "/etc/catalog.yml");
  const devInfo = JSON.stringify({ controlplanes: ["http://dev.invalid"] });
  await topicAdminOf({ ...alone, devInfo }, fetcher).create("abc", TOPIC);
  assertStringIncludes(requests[0]!.url, "http://dev.invalid/v1/");
});
