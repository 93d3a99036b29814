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

  await test.step("a page that implies shard 0 of several is refused", async () => {
    const refused = await api("GET streams/wide/records");
    assertEquals(codeOf(refused), "400 invalid_argument");
    assertMatch(JSON.stringify(refused.json), /wide has \d shards.* pass shard/);
    for (const path of ["events/records", "wide/records?shard=0", "wide/records?last=1"]) {
      assertEquals((await api(`GET streams/${path}`)).status, 200, path);
    }
  });

  await test.step("one invalid header refuses the whole array", async () => {
    const before = (await api("GET streams/events/records")).json.next;
    const records = [{ text: "a", key: "a" }, { text: "b", key: "b", headers: { "": "x" } }];
    assertEquals(codeOf(await api("POST streams/events/records", records)), "400 invalid_argument");
    assertEquals((await api("GET streams/events/records")).json.next, before);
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

  await test.step("an entry's TTL is set and read alone, and a prefix is cleared", async () => {
    const path = "caches/sessions/entries/page%2F1";
    const touch = (ttlMs: number) => api(`POST ${path}/touch`, { ttlMs });
    const remaining = async () => (await api(`GET ${path}`)).headers.get("felix-remaining-ms");
    assertEquals(codeOf(await touch(5)), "404 key_not_found");
    await api(`PUT ${path}`, "v");
    assertEquals([(await touch(900_000)).status, (await remaining())?.length], [204, 6]);
    assertEquals([(await touch(0)).status, await remaining()], [204, null]);
    const clear = (body: object) => api("POST caches/sessions/clear", body);
    assertEquals((await clear({})).status, 400);
    assertEquals((await clear({ prefix: "page/" })).json, { count: 1 });
    assertEquals(codeOf(await api(`GET ${path}`)), "404 key_not_found");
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

  await test.step("every condition and range is honoured or refused", async () => {
    const path = "caches/sessions/entries/digits";
    await api(`PUT ${path}`, "0123456789");
    const etag = (await api(`GET ${path}`)).headers.get("etag")!;
    const date = new Date(0).toUTCString();
    const table: [method: string, headers: object, expected: string][] = [
      ["GET", { "if-match": '"x"' }, "412"],
      ["GET", { "if-match": "" }, "400"],
      ["GET", { "if-match": `"x,y", ${etag}`, "if-unmodified-since": date }, "200 0123456789"],
      ["GET", { "if-none-match": `"x", W/${etag}` }, "304"],
      ["GET", { "if-none-match": etag.replace(/-.*"/, '"') }, "304"],
      ["GET", { range: "bytes=2-4", "if-range": etag }, "206 234 bytes 2-4/10"],
      ["GET", { range: "bytes=-3" }, "206 789 bytes 7-9/10"],
      ["GET", { range: "bytes=8-99" }, "206 89 bytes 8-9/10"],
      ["GET", { range: "bytes=10-" }, "416 bytes */10"],
      ["GET", { range: "bytes=2-4", "if-range": date }, "200 0123456789"],
      ["PUT", { "content-range": "bytes 5-5/10" }, "400"],
      ...["PUT", "DELETE"].flatMap((method): typeof table => [
        [method, { "if-none-match": etag }, "412"],
        [method, { "if-none-match": "*" }, "412"],
        [method, { "if-match": `W/${etag}` }, "412"],
        [method, { "if-match": etag.replace(/-.*"/, '-7"') }, "412"],
        [method, { "if-unmodified-since": date }, "400"],
        [method, { range: "bytes=0-1" }, "400"],
      ]),
      ["PUT", { "if-match": etag.replace(/-.*"/, '"') }, "204"],
      ["PUT", { "if-none-match": etag }, "204"],
    ];
    for (const [method, sent, expected] of table) {
      const { status, text, headers } = await api(`${method} ${path}`, undefined, sent);
      const parts = [status, status < 300 && text, headers.get("content-range")];
      assertEquals(parts.filter(Boolean).join(" "), expected, `${method} ${JSON.stringify(sent)}`);
    }
    const puts = [..."abcde"].map((value) => api(`PUT ${path}`, value, { "if-match": "*" }));
    assertEquals((await Promise.all(puts)).map(codeOf), Array(5).fill("204"));
    const counter = await api("DELETE caches/sessions/counters/n", undefined, { "if-match": etag });
    assertEquals(codeOf(counter), "400 invalid_request");
  });

  await test.step("binary keys and headers of records and jobs arrive unchanged", async () => {
    const fields = { keyBase64: "AAAAyA==", headers: { a: "b" }, headersBase64: { v: "yA==" } };
    const fieldsIn = ({ key, keyBase64, headers, headersBase64 }: Record<string, unknown>) =>
      JSON.parse(JSON.stringify({ key, keyBase64, headers, headersBase64 }));
    await api("POST streams/sms/records", { ...fields, data: 1 });
    assertEquals(fieldsIn((await api("GET streams/sms/records")).json.records[0]), fields);
    const { json: page } = await api("GET streams/sms/records?encoding=base64");
    assertEquals(page.records[0].headersBase64, { a: "Yg==", v: "yA==" });
    const [job] = (await api("POST queues/sms/claims")).json;
    assertEquals(fieldsIn(job), fields);
    const { json: info } = await api(`GET queues/sms/jobs/${encodeURIComponent(job.id)}`);
    assertEquals(fieldsIn(info), { keyBase64: fields.keyBase64 });
    const added = { key: "k", headers: {}, headersBase64: fields.headersBase64 };
    await api("POST queues/sms/jobs", { ...added, data: 2 });
    assertEquals(fieldsIn((await api("POST queues/sms/claims")).json[0]), added);
    const both = await api("POST streams/sms/records", { ...fields, key: "k", data: 1 });
    assertEquals(codeOf(both), "400 invalid_request");
  });

  await test.step("positions name their log, and those without one still work", async () => {
    const start = async (query: string) => {
      using raw = await RawHttp.open(broker);
      await raw.send(headOf(broker, `GET streams/events/events?${query}`));
      return await raw.until(/data: .*\n\n|"detail"/);
    };
    const id = /id: (.*)\nevent: position\ndata/.exec(await start("position=true"))![1]!;
    const { next, logId } = (await api("GET streams/events/records")).json;
    assertEquals(id, `${next}-${logId}`);
    await api(`POST streams/events/records?expectedOffset=${next}&logId=${logId}`, { text: "new" });
    for (const query of [`lastEventId=${id}&from=earliest`, `from=${next}`]) {
      assertMatch(await start(query), /"text":"new"/);
    }
    const refused = [
      await api(`GET streams/events/events?from=${next}-7`),
      await api(`GET streams/events/records?from=${next}&logId=7`),
      await api(`POST streams/events/records?expectedOffset=${next + 1}&logId=7`, { text: "x" }),
    ];
    assertEquals(refused.map(codeOf), Array(3).fill("409 stale_position"));
  });

  await test.step("Basic is offered, but not to browsers, which may send any header", async () => {
    const challenge = async (headers: object) =>
      (await apiOf(broker, "none")("GET queues/mail", undefined, headers)).headers
        .get("www-authenticate");
    assertEquals(await challenge({}), 'Basic realm="felix", Bearer');
    const origin = "http://localhost:8000";
    const plain = { "user-agent": "Mozilla/5.0", "accept-language": "en" };
    for (const browser of [{ origin }, { "sec-fetch-site": "none" }, plain]) {
      assertEquals(await challenge(browser), "Bearer");
    }
    const { headers } = await api("OPTIONS streams/events/events", undefined, { origin });
    assertEquals(headers.get("access-control-allow-headers"), "authorization, *");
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

Deno.test("records and events can be filtered by subject", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const publish = (...subjects: string[]) =>
    api("POST streams/events/records?shard=0", subjects.map((subject) => ({ subject, text: "x" })));
  await publish("a.1", "b.1", "c", "a.2.x");
  const { json } = await api("GET streams/events/records?subject=a.%3E&subject=c");
  const keys = json.records.map(({ key }: { key: string }) => key);
  assertEquals([keys, json.next, json.isEnd], [["a.1", "c", "a.2.x"], 4, true]);
  for (const route of ["records", "events"]) {
    assertEquals(
      codeOf(await api(`GET streams/events/${route}?subject=a.`)),
      "400 invalid_argument",
    );
  }
  assertEquals(codeOf(await publish("a.3", "a.*")), "400 invalid_argument");

  assertMatch((await api("GET streams/events/records?key=a.*")).json.detail, /filter in "subject"/);
  await api("POST streams/wide/records", { key: "k.*", text: "x" });
  const literal = async (filter: string) =>
    (await api(`GET streams/wide/records?subject=${filter}&last=1`)).json.records[0]?.key;
  assertEquals([await literal("k.*"), await literal("k.1")], ["k.*", undefined]);

  const { shard } = (await api("POST streams/wide/records", { subject: "a.1", text: "x" })).json;
  assertEquals((await api("GET streams/wide/records?subject=a.1")).json.records[0].shard, shard);

  using raw = await RawHttp.open(broker);
  await raw.send(headOf(broker, "GET streams/events/events?from=earliest&subject=b.*"));
  assertMatch(await raw.until(/data: .*\n\n/), /"offset":1,.*"key":"b.1"/);
  await publish("c");
  const quiet = await raw.until(/id: 5-.*\n\n/);
  assertEquals(quiet.includes("data:"), false, "the id advances without a match");
  await publish("b.2");
  assertMatch(await raw.until(/data: .*\n\n/), /"offset":5,.*"key":"b.2"/);
});

Deno.test("a condition refuses the position of a page that lacks some of all records", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const record = { subject: "a", text: "x" };
  const read = async (last: number) =>
    (await api(`GET streams/events/records?subject=a&last=${last}`)).json.position;
  const publish = (since: string) =>
    api(`POST streams/events/records?ifUnchanged=a&since=${since}`, record);
  assertEquals((await publish(await read(1000))).status, 201);
  await api("POST streams/events/records", Array(1000).fill(record));
  const partial = await read(1000);
  assertEquals(codeOf(await publish(partial)), "400 invalid_argument");
  assertEquals((await publish(await read(999))).status, 201);
  using raw = await RawHttp.open(broker);
  await raw.send(headOf(broker, `GET streams/events/events?from=${partial}`));
  assertMatch(await raw.until(/data: .*\n\n/), /"offset":1001\b/);
});

Deno.test("a subject's newest records in all shards can be read, and followed", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const publish = (shard: number, text: string) =>
    api(`POST streams/wide/records?shard=${shard}`, [{ subject: "a", text }, { text: "other" }]);
  for (const [at, text] of ["one", "two", "three"].entries()) await publish(at % 2, text);
  assertEquals(codeOf(await api("GET streams/wide/records?subject=a")), "400 invalid_argument");
  const { json } = await api("GET streams/wide/records?subject=a&last=2");
  const seen = json.records.map(({ shard, text }: Record<string, unknown>) => `${shard}:${text}`);
  assertEquals([seen, json.isEnd, json.mayHaveOlder], [["1:two", "0:three"], true, true]);
  await publish(1, "four");
  using history = await RawHttp.open(broker);
  await history.send(headOf(broker, "GET streams/wide/events?subject=a&last=3"));
  const events = await history.until(/("text":[^]*){3}\n\n/);
  assertEquals(events.match(/(?<="text":")\w+/g), ["two", "three", "four"]);
  for (const start of [`from=${json.position}`, "last=1", `last=3&lastEventId=${json.position}`]) {
    using raw = await RawHttp.open(broker);
    await raw.send(headOf(broker, `GET streams/wide/events?subject=a&${start}`));
    assertMatch((await raw.until(/data: .*\n\n/)).match(/data: .*/)![0], /"four"/);
  }
});

Deno.test("an event id of release 0.11.0 stays valid, and a missing shard is refused", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  for (const text of ["old", "new"]) await api("POST streams/wide/records?shard=4", { text });
  using raw = await RawHttp.open(broker);
  const id = "Last-Event-ID: 0.0.0.0.1.0.0.0-0_______";
  await raw.send(headOf(broker, "GET streams/wide/events", id));
  assertMatch(await raw.until(/data: .*\n/), /id: 0.0.0.0.2.0.0.0-0_______\ndata: .*"new"/);
  assertEquals(codeOf(await api("GET streams/wide/events?shard=8")), "400 invalid_argument");
});

Deno.test("records are published with ids and conditions over HTTP", async () => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const post = (query: string, body: unknown) => api(`POST streams/wide/records?${query}`, body);
  const rows = (...ids: string[]) => ids.map((id) => ({ id, text: id }));
  await post("dedupeMs=60000", rows("a"));
  assertEquals((await post("dedupeMs=60000", rows("b", "a"))).json, [
    { shard: 0, offset: 1, duplicate: false },
    { shard: 0, offset: 0, duplicate: true },
  ]);

  const since = async (query = "") =>
    `since=${(await api(`GET streams/wide/records?last=1${query}`)).json.position}`;
  const own = `ifUnchanged=a.1&${await since()}`;
  const event = { key: "a.1", text: "" };
  for (const duplicate of [false, true]) {
    const { json } = await post(`${own}&dedupeMs=60000`, [{ ...event, id: "c" }, event]);
    assertEquals(json[1].duplicate, duplicate);
  }
  assertEquals(codeOf(await post(own, event)), "409 offset_mismatch");
  for (const page of ["", "&shard=1"]) {
    const several = `ifUnchanged=b&ifUnchanged=a.*&shard=1&${await since(page)}`;
    assertEquals((await post(several, event)).status, 201);
    assertEquals(codeOf(await post(several, event)), "409 offset_mismatch");
  }

  const routed = ["c.1", "c.2", "c.3"].map((subject) => ({ routingKey: "7", subject, text: "" }));
  const entity = `ifUnchanged=c.*&${await since()}`;
  const { shard } = (await post("", { key: "7", text: "" })).json;
  for (const query of [entity, ""]) {
    for (const place of (await post(query, routed)).json) assertEquals(place.shard, shard);
  }
  assertEquals(codeOf(await post(entity, routed)), "409 offset_mismatch");

  const refused = [
    await post("shard=0", routed),
    await post(entity, [...routed, { ...event, routingKey: "8" }]),
    await post("", rows("a")),
    await post("dedupeMs=1", [...rows("d"), event]),
    await post("dedupeMs=1&shard=0", rows("d", "e")),
    await post("dedupeMs=1&spread=true", rows("d")),
    await post("ifUnchanged=a.1", event),
    await post(await since(), event),
    await post(`ifUnchanged=a.*&${await since()}`, event),
  ];
  assertEquals(refused.map(({ status }) => status), Array(refused.length).fill(400));
});
