// Streams and caches over HTTP (spec/http.md §5, §7).

import { assertEquals, assertMatch } from "@std/assert";
import { poll } from "../support/poll.ts";
import { apiOf, codeOf, headOf, RawHttp, startBroker } from "./api.ts";

Deno.test("streams and caches can be read and written over HTTP", async (test) => {
  await using broker = await startBroker();
  const api = apiOf(broker);

  await test.step("a paged read returns records with their keys and headers", async () => {
    const records = [{ data: { a: 1 }, key: "k", headers: { h: "é" } }, { text: "<b>" }, {
      base64: "/w==",
    }];
    const published = await api("POST streams/events/records?shard=0", records);
    assertEquals(published.json, [0, 1, 2].map((offset) => ({ shard: 0, offset })));
    const page = (await api("GET streams/events/records")).json;
    const read = page.records.map((
      { shard: _, offset: __, time: ___, ...rest }: Record<string, unknown>,
    ) => rest);
    assertEquals([read, page.next], [records, 3]);
    const { json } = await api("GET streams/events/records?from=0&limit=1&encoding=text");
    assertEquals([json.records[0].text, json.next], ['{"a":1}', 1]);
    assertEquals(codeOf(await api("GET streams/events/records?from=9")), "409 cursor_in_future");
  });

  await test.step("a repeated publish with `expectedOffset` is refused", async () => {
    const publish = () =>
      api("POST streams/events/records?expectedOffset=3", { text: "x", key: "k" });
    assertEquals((await publish()).json, { shard: 0, offset: 3 });
    const { code, outcome, available } = (await publish()).json;
    assertEquals([code, outcome, available], ["offset_mismatch", "refused", 4]);
    const keyed = await api("POST streams/events/records", { text: "x" }, {
      "idempotency-key": "1",
    });
    assertEquals(codeOf(keyed), "400 invalid_request");
    const mixed = [{ key: "a", text: "x" }, { key: "b", text: "x".repeat(9e6) }];
    assertEquals(codeOf(await api("POST streams/events/records", mixed)), "413 limit_exceeded");
    assertEquals((await api("GET streams/events/records")).json.next, 4);
  });

  await test.step("server-sent events of all shards resume from any id without a gap", async () => {
    const publish = (from: number) =>
      api(
        "POST streams/wide/records",
        Array.from({ length: 20 }, (_, at) => ({ key: `${from + at}`, data: from + at })),
      );
    const seen: number[] = [];
    const follow = async (count: number, ...fields: string[]): Promise<string> => {
      using raw = await RawHttp.open(broker);
      await raw.send(headOf(broker, "GET streams/wide/events", ...fields));
      let id = /id: (.*)/.exec(await raw.until(/id: .*\n\n/))![1]!;
      for (; count > 0; count--) {
        const [, next, data] = /id: (.*)\ndata: (.*)/.exec(await raw.until(/data: .*\n\n/))!;
        id = next!;
        seen.push(JSON.parse(data!).data);
      }
      return `Last-Event-ID: ${id}`;
    };
    await publish(100);
    let position = await follow(0);
    await publish(0);
    position = await follow(7, position);
    await publish(20);
    await follow(33, position);
    assertEquals(seen.sort((a, b) => a - b), Array.from({ length: 40 }, (_, at) => at));
    assertEquals(codeOf(await api("GET streams/wide/events?from=1.2")), "409 stale_position");
    await poll(async () => await broker.metric("felix_sub_connection_subscribers") === 0);
  });

  await test.step("with spread=true, records without a key go to all shards", async () => {
    const shards = new Set<number>();
    await poll(async () => {
      const { json } = await api("POST streams/wide/records?spread=true", { text: "x" });
      return shards.add(json.shard).size === 8;
    }, { everyMs: 0 });
    const both = await api("POST streams/wide/records?spread=true&shard=1", { text: "x" });
    assertEquals(codeOf(both), "400 invalid_argument");
  });

  await test.step("cache entries have versions, and are never served as HTML", async () => {
    const path = "caches/sessions/entries/a%2Fb%20%C3%A9";
    assertEquals(codeOf(await api(`GET ${path}`)), "404 key_not_found");
    const html = { "content-type": "text/html", "if-none-match": "*" };
    const etag = (await api(`PUT ${path}`, "<script>", html)).headers.get("etag")!;
    assertEquals(codeOf(await api(`PUT ${path}`, "other", html)), "412 precondition_failed");
    const { text, headers } = await api(`GET ${path}`);
    assertEquals(
      [
        text,
        ...["etag", "content-type", "x-content-type-options"].map((name) => headers.get(name)),
      ],
      ["<script>", etag, "application/octet-stream", "nosniff"],
    );
    assertMatch(headers.get("content-security-policy")!, /^sandbox/);
    assertEquals(codeOf(await api(`GET ${path}`, undefined, { "if-none-match": etag })), "304");
    const ifMatch = async (method: string, value: string) =>
      (await api(`${method} ${path}`, undefined, { "if-match": value })).status;
    assertEquals([await ifMatch("PUT", etag), await ifMatch("PUT", etag)], [204, 412]);
    assertEquals([await ifMatch("DELETE", etag), await ifMatch("DELETE", "*")], [412, 204]);
    assertEquals([await ifMatch("PUT", "*"), await ifMatch("PUT", "7")], [412, 400]);
    await api(`PUT ${path}?ttlMs=50`, "brief");
    await poll(async () => (await api(`GET ${path}`)).status === 404);
  });

  await test.step("large counter values keep full precision", async () => {
    const add = (delta?: number) => api("POST caches/sessions/counters/n", { delta });
    const keyed = await api("POST caches/sessions/counters/n", {}, { "idempotency-key": "1" });
    assertEquals([codeOf(keyed), (await add()).json], ["400 invalid_request", { value: 1 }]);
    await add(Number.MAX_SAFE_INTEGER);
    assertEquals((await add(1)).text, '{"value":9007199254740993}\n');
    for (const _ of [1, 2]) {
      assertEquals((await api("DELETE caches/sessions/counters/n")).status, 204);
    }
    assertEquals((await api("POST caches/sessions/counters/n", { ttlMs: 0 })).status, 400);
    assertEquals((await api("POST caches/sessions/counters/n", { ttlMs: 1 })).json, { value: 1 });
    await poll(async () => (await api("GET caches/sessions/counters/n")).status === 404, {
      what: "the expiry",
    });
  });
});
