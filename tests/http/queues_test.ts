// Managing queues over HTTP: creation, pauses, lists, retries, progress, schedules and tokens for
// users (spec/http.md §2.1, §6).

import { assert, assertEquals, assertMatch } from "@std/assert";
import { poll } from "../support/poll.ts";
import { apiOf, codeOf, startBroker } from "./api.ts";
import { startServer } from "./server.ts";

const idsOf = (jobs: { id: string }[]) => jobs.map(({ id }) => id);

Deno.test("queues are managed over HTTP with the development token", async (test) => {
  await using broker = await startBroker({ launcher: true });
  const api = apiOf(broker);
  const code = async (line: string, body?: unknown) => codeOf(await api(line, body));
  const claim = async (queue: string, body = {}) =>
    (await api(`POST queues/${queue}/claims`, body)).json;

  await test.step("a queue is created once, and only the given settings change", async () => {
    assertEquals(await code("POST queues/new/jobs", { data: 1 }), "404 not_found");
    assertEquals(await code("PUT queues/new", { attempts: 2, concurrency: 3 }), "200");
    assertEquals(await code("POST queues/new/jobs", { data: 1 }), "201");
    const { attempts, concurrency } =
      (await api("PUT queues/new", { reset: ["concurrency"] })).json;
    assertEquals([attempts, concurrency, (await api("GET queues/new")).json.waiting], [
      2,
      undefined,
      1,
    ]);
    assertEquals(await code("PUT queues/new?namespace=other"), "200");
    assertEquals((await api("GET queues/new?namespace=other")).json.waiting, 0);
    assertEquals(await code("PUT queues/no%20name"), "400 invalid_request");
  });

  await test.step("`shards` is given to what is created, and checked otherwise", async () => {
    for (const path of ["queues/tasks", "streams/pieces", "caches/pieces"]) {
      assertEquals(await code(`PUT ${path}`, { shards: 3 }), "200");
      assertEquals(await code(`PUT ${path}`, { shards: 3 }), "200");
      assertEquals(await code(`PUT ${path}`, { shards: 2 }), "409 conflict");
      assertEquals(await code(`PUT ${path}`, { shards: 0 }), "400 invalid_request");
    }
    assertEquals(
      await code("PUT queues/limited", { shards: 4, concurrency: 2 }),
      "400 invalid_argument",
    );
    assertEquals(await code("PUT queues/limited", { shards: 2, concurrency: 2 }), "200");
    assertEquals((await api("PUT streams/tasks")).json, { shards: 3 });
    assertEquals((await api("PUT caches/plain")).json, { shards: 1 });
  });

  await test.step("a new queue keeps finished jobs for seven days, until a reset", async () => {
    const retentionOf = async (name: string, body?: object) =>
      (await api(`PUT queues/${name}`, body)).json.retentionMs;
    for (const name of ["new", "tasks"]) assertEquals(await retentionOf(name), 604_800_000);
    assertEquals(await retentionOf("pieces"), undefined);
    assertEquals(await retentionOf("tasks", { reset: ["retentionMs"] }), undefined);
  });

  await test.step("a paused queue delivers nothing until it is resumed", async () => {
    assertEquals(await code("POST queues/new/pause"), "204");
    assertEquals((await api("GET queues/new/settings")).json.paused, true);
    assertEquals(await claim("new", { waitMs: 0 }), []);
    assertEquals(await code("POST queues/new/resume"), "204");
    assertEquals((await claim("new")).length, 1);
  });

  await test.step("a cursor misses no job, though earlier ones leave the list", async () => {
    for (const [state, delayMs] of [["waiting", 0], ["delayed", 600_000]] as const) {
      for (const newestFirst of [false, true]) {
        const queue = `queues/${state}-${newestFirst}`;
        await api(`PUT ${queue}`, { shards: 3 });
        const added = idsOf(
          (await api(`POST ${queue}/jobs`, Array(12).fill({ data: 1, delayMs }))).json,
        );
        const list = `GET ${queue}/jobs?state=${state}&newestFirst=${newestFirst}`;
        const all = idsOf((await api(list)).json.jobs);
        assertEquals(all.toSorted(), added.toSorted());
        const late = (await api(`${list}&skip=5&limit=1`)).json;
        const rest = (await api(`${list}&cursor=${late.nextCursor}`)).json;
        assertEquals(idsOf([...late.jobs, ...rest.jobs]), all.slice(5));
        const seen: string[] = [];
        for (let from = ""; from !== "&cursor=undefined";) {
          const { jobs, nextCursor } = (await api(`${list}&limit=5${from}`)).json;
          seen.push(...idsOf(jobs));
          await api(`DELETE ${queue}/jobs/${jobs[0].id}`);
          from = `&cursor=${nextCursor}`;
        }
        assertEquals(seen, all);
        assertEquals(await code(`${list}&cursor=1_2`), "400 invalid_argument");
      }
    }
    assertEquals(await code("GET queues/mail/jobs?state=dead&skip=100100"), "200");
  });

  await test.step("a generated id is the same everywhere, and names its queue", async () => {
    await api("PUT queues/named", {});
    const { id } = (await api("POST queues/named/jobs", { data: 1 })).json;
    const [, bare, origin] = /^(0@0)~(\w+)$/.exec(id)!;
    assertEquals(idsOf(await claim("named")), [id]);
    for (const name of [id, bare]) {
      assertEquals((await api(`GET queues/named/jobs/${name}`)).json.id, name);
    }
    const stale = `queues/named/jobs/${bare}~${origin}0`;
    for (
      const line of [`GET ${stale}?waitMs=50`, `DELETE ${stale}?force=true`, `POST ${stale}/retry`]
    ) {
      assertEquals(await code(line), "404 job_unknown");
    }
    assertEquals(await code("POST queues/named/jobs", { id, data: 1 }), "400 invalid_argument");
  });

  await test.step("dead jobs are listed in pages, and retried singly or all at once", async () => {
    await api("POST queues/mail/jobs", ["a", "b", "c"].map((id) => ({ id, data: id })));
    for (const { receipt } of await claim("mail", { max: 3 })) {
      await api(`POST queues/mail/claims/${receipt}/fail`, { retry: false });
    }
    const page = async (query: string) => {
      const { jobs, next } = (await api(`GET queues/mail/jobs?state=dead&${query}`)).json;
      return [idsOf(jobs), next];
    };
    assertEquals(await page("limit=2"), [["a", "b"], 2]);
    assertEquals(await page("limit=1&skip=2"), [["c"], undefined]);
    assertEquals(await page("limit=1&newestFirst=true"), [["c"], 1]);
    assertEquals(await code("GET queues/mail/jobs"), "400 invalid_request");
    const retry = (id: string) => code(`POST queues/mail/jobs/${id}/retry`);
    assertEquals(
      [await retry("a"), await retry("a"), await retry("x")],
      ["204", "409 not_dead", "404 job_unknown"],
    );
    assertEquals((await api("POST queues/mail/retry")).json, { count: 2 });
    assertEquals(idsOf(await claim("mail", { max: 3 })).sort(), ["a", "b", "c"]);
  });

  await test.step("a page of large jobs ends early", async () => {
    await api("POST queues/parts/jobs", Array(4).fill({ text: "x".repeat(600_000) }));
    const { jobs, next } = (await api("GET queues/parts/jobs?state=waiting")).json;
    assertEquals([jobs.length, jobs[0].text.length, next], [2, 600_000, 2]);
  });

  await test.step("progress is replaced, and log lines add up over attempts", async () => {
    const report = ({ receipt }: { receipt: string }, body: object) =>
      code(`POST queues/sms/claims/${receipt}/progress`, body);
    await api("POST queues/sms/jobs", { id: "p", data: 1 });
    const [first] = await claim("sms");
    assertEquals(await report(first, { progress: { done: 1 }, logs: ["one"] }), "204");
    assertEquals(await report(first, { progress: { done: 2 } }), "204");
    await api(`POST queues/sms/claims/${first.receipt}/fail`, { delayMs: 0 });
    const [second] = await claim("sms");
    assertEquals(await report(first, { logs: ["late"] }), "409 stale_claim");
    assertEquals(await report(second, { progress: "x".repeat(5000) }), "400 invalid_argument");
    assertEquals(await report(second, { logs: Array(20).fill("x".repeat(2000)) }), "204");
    assertEquals(await report(second, { logs: ["last"] }), "204");
    await api(`POST queues/sms/claims/${second.receipt}/complete`);
    assertEquals(await report(second, { logs: ["late"] }), "409 stale_claim");
    const { progress, logs } = (await api("GET queues/sms/jobs/p")).json;
    assertEquals([progress, logs.length, logs[1].text.length], [{ done: 2 }, 22, 1000]);
    assertEquals([logs[0].attempt, logs[0].text, logs[21].attempt], [1, "one", 2]);
  });

  await test.step("a schedule is set, listed, run at once and deleted", async () => {
    const path = "queues/sms/schedules";
    const rule = '{"cron":"0 3 1 1 *","startAt":"2090-01-01T00:00:00+01:00","name":"report",' +
      '"data":12345678901234567890}';
    assertEquals(await code(`PUT ${path}/yearly`, rule), "204");
    assertMatch((await api(`GET ${path}`)).text, /12345678901234567890,"nextAt":"2090-01-01T03:/);
    const { id } = (await api(`POST ${path}/yearly/run`)).json;
    const [job] = await claim("sms");
    assertEquals([job.id, job.name], [id, "report"]);
    assertEquals(await code(`DELETE ${path}/yearly`), "204");
    assertEquals(await code(`POST ${path}/yearly/run`), "404 schedule_unknown");
    for (const wrong of [{ data: 1 }, { cron: "never", data: 1 }, { everyMs: 100 }]) {
      assertMatch(await code(`PUT ${path}/wrong`, wrong), /^400 /);
    }
    await api(`PUT ${path}/once`, { everyMs: 100, count: 1, text: "tick" });
    assertEquals((await claim("sms"))[0].text, "tick");
    const ended = { name: "once", everyMs: 100, count: 1, fired: 1, text: "tick" };
    await poll(async () => assertEquals((await api(`GET ${path}`)).json, [ended]) ?? true);
  });

  await test.step("a token's filter takes names, and a prefix of subjects is refused", async () => {
    const ask = (allow: string, room = "7") =>
      api("POST tokens", { subject: "ada", allow: [allow], names: { room } });
    const filter = "stream.read:filter:chat/rooms.{room}";
    assertEquals(Object.keys((await ask(filter)).json), ["token"]);
    assertEquals(codeOf(await ask(filter, ">")), "400 invalid_argument");
    assertEquals(codeOf(await ask("stream.read:chat/rooms.*")), "400 invalid_argument");
  });

  await test.step("a user's token is for its namespace, and creates nothing", async () => {
    const asked = { subject: "ada", allow: ["stream.read:new*"] };
    const user = apiOf(broker, (await api("POST tokens?namespace=other", asked)).json.token);
    assertEquals(codeOf(await user("GET streams/new/records?namespace=other")), "200");
    assertMatch(codeOf(await user("GET streams/new/records")), /^40[34] /);
    assertEquals(codeOf(await user("POST tokens?namespace=other", asked)), "403 forbidden");
    assertEquals(codeOf(await user("PUT queues/newer?namespace=other")), "403 forbidden");
  });
});

Deno.test("a cluster creates queues and tokens only as the caller's credential may", async () => {
  await using server = await startServer();
  const { api, machines } = server;
  assertEquals(codeOf(await api("PUT queues/mail")), "200");
  assertEquals(codeOf(await api("POST queues/mail/jobs", { data: 1 })), "201");

  const reader = await server.asNew("reader", "--allow 'stream.subscribe:*'");
  const tokenFor = (allow: string) => reader("POST tokens", { subject: "ada", allow: [allow] });
  assertEquals(codeOf(await reader("PUT queues/other")), "403 forbidden");
  const creator = await server.asNew("creator", "--allow stream.manage,cache.manage:parts");
  for (const path of ["streams/parts", "caches/parts"]) {
    assertEquals(codeOf(await reader(`PUT ${path}`)), "403 forbidden");
    assertEquals((await creator(`PUT ${path}`, { shards: 2 })).json, { shards: 2 });
  }
  assertEquals(codeOf(await reader("POST queues/mail/pause")), "403 forbidden");
  assertEquals(codeOf(await tokenFor("stream.append:mail")), "403 forbidden");
  assertEquals(codeOf(await tokenFor("stream.eat:mail")), "400 invalid_request");
  const user = server.as(`Bearer ${(await tokenFor("stream.read:mail")).json.token}`);
  assertEquals((await user("GET streams/mail/records")).json.records.length, 1);
  const refusal = await user("POST tokens", { subject: "bob", allow: ["stream.read:mail"] });
  assertMatch(`${codeOf(refusal)} ${refusal.json.detail}`, /^403 forbidden .*Basic/);

  const manager = await server.asNew("manager", "--allow stream.manage:other");
  assertEquals(codeOf(await manager("PUT queues/other")), "200");

  const narrow = await server.asNew(
    "narrow",
    "--allow 'stream.create,cache.create,group.read:own*'",
  );
  for (const path of ["streams/own", "caches/own", "queues/own-jobs"]) {
    assertEquals([codeOf(await narrow(`PUT ${path}`)), codeOf(await narrow(`PUT ${path}`))], [
      "200",
      "200",
    ]);
  }
  assertEquals(codeOf(await narrow("PUT queues/own-jobs", { concurrency: 1 })), "403 forbidden");
  assertEquals(codeOf(await narrow("GET streams/own/records")), "403 forbidden");

  await machines.felix("stream delete mail --yes");
  await poll(async () => (await api("GET queues/mail")).status === 404);
  assertEquals(codeOf(await api("PUT queues/mail")), "200", "a deleted queue is created again");
  assert((await api("GET queues/mail")).json.waiting === 0);
});
