// Jobs over HTTP, also beside the TypeScript client (spec/http.md §6).

import { connect } from "@felix/client";
import { assert, assertEquals, assertMatch, assertStringIncludes } from "@std/assert";
import { poll, sleep } from "../support/poll.ts";
import { apiOf, codeOf, headOf, RawHttp, startBroker } from "./api.ts";

Deno.test("jobs can be added, claimed and completed over HTTP", async (test) => {
  await using broker = await startBroker();
  const api = apiOf(broker);
  const { tenant, token, caFile } = broker;
  await using client = await connect({ addresses: broker.broker, tenant, token, tls: { caFile } });
  const claim = async (queue: string, body = {}) =>
    (await api(`POST queues/${queue}/claims`, body)).json;
  const settle = async (queue: string, { receipt }: { receipt: string }, how: string, body = {}) =>
    codeOf(await api(`POST queues/${queue}/claims/${receipt}/${how}`, body));
  const stateOf = async (id: string) => (await api(`GET queues/mail/jobs/${id}`)).json.state;

  await test.step("a job is added once, claimed, extended, completed and awaited", async () => {
    const job = '{"data":{"n":12345678901234567890},"key":"k","name":"n","headers":{"a":"b"}}';
    const add = () => api("POST queues/mail/jobs", job, { "idempotency-key": "order/7" });
    assertEquals([(await add()).status, (await add()).json], [201, {
      id: "order/7",
      duplicate: true,
    }]);
    const awaited = api("GET queues/mail/jobs/order%2F7?waitMs=50000");
    const claimed = await api("POST queues/mail/claims", { max: 10 });
    assertStringIncludes(claimed.text, '"data":{"n":12345678901234567890}');
    const [{ id, key, name, attempts, headers }, ...more] = claimed.json;
    assertEquals([id, key, name, attempts, headers, more], [
      "order/7",
      "k",
      "n",
      1,
      { a: "b" },
      [],
    ]);
    assertEquals(await stateOf("order%2F7"), "active");
    assertEquals(await settle("mail", claimed.json[0], "extend"), "200");
    for (const _ of ["once", "repeated"]) {
      assertEquals(await settle("mail", claimed.json[0], "complete", { result: [1] }), "204");
    }
    assertEquals([(await awaited).json.state, (await awaited).json.result], ["completed", [1]]);
  });

  await test.step("a job with overlap waits for the previous job with its id", async () => {
    const add = (data: number, overlap = "wait") => {
      const body = { data, id: "doc", ...data === 2 ? { replace: true } : { overlap } };
      return api("POST queues/mail/jobs", body, { "idempotency-key": `${data}` });
    };
    const next = () => poll(async () => (await claim("mail"))[0]);
    await add(1);
    const first = await next();
    await add(2);
    await add(3);
    assertEquals([(await add(2)).json.duplicate, (await add(4, "skip")).status], [true, 400]);
    const { state, waitsFor } = (await api("GET queues/mail/jobs/doc")).json;
    assertEquals([state, await stateOf(waitsFor)], ["delayed", "active"]);
    await settle("mail", first, "complete");
    const last = await next();
    assertEquals([last.data, await settle("mail", last, "complete")], [3, "204"]);
  });

  await test.step("`at` may have a space, and an offset without a colon", async () => {
    const add = (at: unknown) => api("POST queues/mail/jobs", { data: 1, at });
    for (
      const at of [
        "2090-01-31T08:00:00Z",
        "2090-01-31 09:00:00+01:00",
        "2090-01-31T09:00:00+0100",
        "2090-01-31 02:30:00.000000-0530",
        "2090-01-31 09:00:00+01",
      ]
    ) {
      const { id } = (await add(at)).json;
      const { dueAt } = (await api(`GET queues/mail/jobs/${encodeURIComponent(id)}`)).json;
      assertEquals(dueAt, "2090-01-31T08:00:00.000Z", at);
    }
    const wrong = ["2090-01-31 09:00:00", "2090-01-31", "2090-02-30 09:00:00+0100", "", 5, null];
    for (const at of [...wrong, "2090-01-31 09:00:00+010", "2090-01-31 09:00:00+2500"]) {
      assertEquals(codeOf(await add(at)), "400 invalid_request", `${at}`);
    }
    const rule = { everyMs: 1000, startAt: "2090-01-31 09:00:00+0100", data: 1 };
    assertEquals(codeOf(await api("PUT queues/mail/schedules/s", rule)), "204");
    const [{ startAt }] = (await api("GET queues/mail/schedules")).json;
    assertEquals(startAt, "2090-01-31T08:00:00.000Z");
  });

  await test.step("a failed job is retried after its backoff, then dead-lettered", async () => {
    const backoff = { baseMs: 1, maxMs: 1 };
    await api("POST queues/mail/jobs", { id: "f", data: 1, attempts: 2, backoff });
    for (const attempts of [1, 2]) {
      const [job] = await claim("mail");
      assertEquals(job.attempts, attempts);
      assertEquals(await settle("mail", job, "fail", { error: `no ${attempts}` }), "204");
    }
    const { state, errors } = (await api("GET queues/mail/jobs/f")).json;
    assertEquals([state, errors.length, errors[0].message], ["dead", 2, "no 1"]);
    await api("POST queues/mail/jobs", { id: "g", data: 1 });
    const [doomed] = await claim("mail");
    for (const _ of ["once", "repeated"]) {
      assertEquals(await settle("mail", doomed, "fail", { retry: false }), "204");
    }
    assertEquals((await api("GET queues/mail")).json.dead, 2);
  });

  await test.step("an abandoned claim uses up an attempt, and its receipt goes stale", async () => {
    await api("POST queues/mail/jobs", { id: "lost", data: 1 });
    const [old] = await claim("mail", { visibilityMs: 100 });
    const [job] = await claim("mail");
    assertEquals([job.id, job.attempts], ["lost", 2]);
    for (const how of ["complete", "extend", "fail"]) {
      assertEquals(await settle("mail", old, how), "409 stale_claim");
    }
    assertEquals(await settle("mail", { receipt: "nonsense" }, "fail"), "400 invalid_argument");
    assertEquals(await settle("mail", job, "complete", { result: "x".repeat(70_000) }), "204");
    assertMatch((await api("GET queues/mail/jobs/lost")).json.resultError, /64 KiB/);
  });

  await test.step("a claim cannot be extended beyond the job's timeout", async () => {
    await api("POST queues/sms/jobs", { data: 1, attempts: 1, attemptTimeoutMs: 200 });
    const [job] = await claim("sms");
    assert(job.visibilityMs <= 200);
    await sleep(250);
    assertEquals(await settle("sms", job, "extend"), "409 stale_claim");
  });

  await test.step("a caller that disconnects while waiting claims no job", async () => {
    using raw = await RawHttp.open(broker);
    await raw.send(headOf(broker, "POST queues/mail/claims", "Content-Length: 0"));
    await sleep(200);
    raw.socket.close();
    await sleep(100);
    await api("POST queues/mail/jobs", { id: "next", data: 1 });
    const [job] = await claim("mail");
    assertEquals([job.id, job.attempts], ["next", 1]);
    await settle("mail", job, "complete");
  });

  await test.step("no two idempotency keys give the same id, and they are UTF-8", async () => {
    const add = async (key: string, body: object) =>
      [(await api("POST queues/parts/jobs", body, { "idempotency-key": key })).json].flat()[0];
    const job = { data: 1, delayMs: 600_000 };
    const added = [await add("k", [job])];
    for (const key of ["k", "k:0", "k~0", "k~0~", "\xc3\xa9"]) added.push(await add(key, job));
    assertEquals(added.map(({ id }) => id), ["k~0", "k", "k:0", "k~0~", "k~0~~", "é"]);
    assertEquals(await add("\xe9", job), { id: "é", duplicate: true });
    for (const { id } of added) await api(`DELETE queues/parts/jobs/${encodeURIComponent(id)}`);
  });

  await test.step("a repeated replace adds nothing, and a new one adds a job", async () => {
    for (const [id, keys] of [["own", ["a", "b"]], [undefined, ["same", "same"]]] as const) {
      for (const [data, key] of keys.entries()) {
        const body = { id, data, replace: true, delayMs: 1 };
        const add = () => api("POST queues/mail/jobs", body, { "idempotency-key": key });
        assertEquals((await add()).status, 201);
        await settle("mail", (await claim("mail"))[0], "complete");
        assertEquals((await add()).status, 200);
      }
    }
  });

  await test.step("a job that has expired is not claimed", async () => {
    const { id } = (await api("POST queues/mail/jobs", { data: 1, expiresInMs: 1 })).json;
    await poll(async () => await stateOf(id) === "cancelled");
    assertEquals(await claim("mail", { waitMs: 0 }), []);
  });

  await test.step("waiting jobs can be cancelled, and running jobs with force", async () => {
    const jobs = [{ data: 1, delayMs: 60_000 }, { data: 2 }];
    const added = await api("POST queues/mail/jobs", jobs, { "idempotency-key": '"c"' });
    assertEquals(added.json.map(({ id }: { id: string }) => id), ["c~0", "c~1"]);
    await claim("mail");
    const cancel = async (path: string) => codeOf(await api(`DELETE queues/mail/jobs/${path}`));
    assertEquals(
      [await cancel("c~0"), await cancel("c~1"), await cancel("c~1?force=true"), await cancel("x")],
      ["204", "409 not_cancellable", "204", "404 job_unknown"],
    );
    assertEquals(await stateOf("c~1"), "cancelled");
    assertEquals(await claim("mail", { waitMs: 0 }), []);
  });

  await test.step("a child job completed over HTTP wakes its TypeScript parent", async () => {
    const [parents, parts] = [client.queue("sms"), client.queue<number, number>("parts")];
    await using _worker = parents.work((job) => job.children("parts", parts, [3]));
    const parent = await parents.add(null);
    await poll(async () => (await parent.info())?.state === "parked");
    const [child] = await claim("parts");
    await settle("parts", child, "complete", { result: child.data * 2 });
    assertEquals(await parent.result({ timeoutMs: 10_000 }), [6]);
  });

  await test.step("a value resumes a waiting job, and the first value stands", async () => {
    const send = async (id: string, name: string, body: unknown) => {
      const answer = await api(`POST queues/sms/jobs/${id}/values/${name}`, body);
      return answer.status < 300 ? `${answer.status} ${answer.json.outcome}` : codeOf(answer);
    };
    const queue = client.queue("sms");
    const wait = { timeoutMs: 60_000 };
    await using _worker = queue.work(async (job) => [
      await job.waitFor("a/b", wait),
      await job.waitFor("text", wait),
      await job.waitFor("bytes", wait),
    ]);
    const job = await queue.add(null, { id: "asks" });
    await queue.add(null, { id: "later", delayMs: 3_600_000 });
    await poll(async () => (await job.info())?.state === "parked");
    assertEquals(await send("asks", "a%2Fb", { data: { ok: true } }), "201 stored");
    assertEquals(await send("asks", "a%2Fb", { data: { ok: false } }), "200 duplicate");
    for (const body of [{}, { ok: true }, { data: 1, text: "1" }]) {
      assertEquals(await send("asks", "text", body), "400 invalid_request");
    }
    for (const text of ["", "1".repeat(65_537)]) {
      assertEquals(await send("asks", "text", { text }), "400 invalid_argument");
    }
    assertEquals(await send("asks", "text", { text: "null" }), "201 stored");
    assertEquals(await send("asks", "bytes", { base64: btoa("7") }), "201 stored");
    assertEquals(await job.result({ timeoutMs: 10_000 }), [{ ok: true }, null, 7]);
    assertEquals(await send("asks", "other", { data: 1 }), "200 late");
    assertEquals(await send("later", "text", { data: 1 }), "201 stored");
    assertEquals(await send("missing", "text", { data: 1 }), "404 job_unknown");
  });

  await test.step("a retry forgets the steps that `rerun` names", async () => {
    const [queue, runs] = [client.queue("sms", { group: "rerun" }), [] as string[]];
    await using _worker = queue.work(async (job) => {
      if (job.id !== "stuck") return;
      for (const name of ["a", "b", "c"]) await job.step(name, () => runs.push(name));
      if (runs.length === 3) throw new Error("stuck");
    });
    const job = await queue.add(null, { id: "stuck", attempts: 1 });
    await job.result().catch(() => {});
    const retry = async (names: string) =>
      codeOf(await api(`POST queues/sms/jobs/stuck/retry?group=rerun&${names}`));
    assertEquals(await retry("rerun=d"), "400 invalid_request");
    assertEquals(await retry("rerun=a&rerun=c"), "204");
    await job.result({ timeoutMs: 30_000 });
    assertEquals(runs.join(), "a,b,c,a,c");
  });

  await test.step("without a control plane, no queue or token can be created", async () => {
    assertEquals(codeOf(await api("PUT queues/mail")), "200");
    assertEquals(codeOf(await api("PUT queues/missing")), "501 unsupported");
    const user = { subject: "ada", allow: ["stream.read:mail"] };
    assertEquals(codeOf(await api("POST tokens", user)), "501 unsupported");
  });

  await test.step("claim requests return jobs from every shard", async () => {
    const keys = Array.from({ length: 64 }, (_, at) => `key-${at}`).sort();
    await api("POST queues/wide/jobs", keys.map((key) => ({ key, data: key })));
    const seen: string[] = [];
    while (seen.length < keys.length) {
      for (const job of await claim("wide", { max: 100 })) seen.push(job.data);
    }
    assertEquals(seen.sort(), keys);

    await api("POST queues/wide/jobs", keys.flatMap((key) => Array(8).fill({ key, data: key })));
    const shards = new Set<string>();
    for (let count = 0; count < 8; count++) shards.add((await claim("wide"))[0].id.split("@")[0]);
    assertEquals(shards.size, 8, "shards with a backlog take turns");
  });
});

Deno.test("requests about many jobs", async (test) => {
  await using broker = await startBroker();
  const api = apiOf(broker);

  await test.step("the jobs of one key are listed by pages, and cancelled", async () => {
    const jobs = ["ada", "bob", "ada", "ada"].map((key, data) => ({ key, data }));
    const later = jobs.map((job) => ({ ...job, delayMs: 3_600_000 }));
    await api("POST queues/mail/jobs", [...jobs, ...later]);
    for (const state of ["waiting", "delayed"]) {
      const list = async (more: string) =>
        (await api(`GET queues/mail/jobs?state=${state}&key=ada&limit=1${more}`)).json;
      const second = await list("&skip=1");
      const third = await list(`&cursor=${second.nextCursor}`);
      assertEquals([second.jobs[0].data, third.jobs[0].data, third.nextCursor], [2, 3, undefined]);
    }
    assertEquals((await api("DELETE queues/mail/jobs")).status, 400);
    assertEquals((await api("DELETE queues/mail/jobs?key=ada")).json, { cancelled: 6 });
    const { waiting, delayed } = (await api("GET queues/mail")).json;
    assertEquals([waiting, delayed], [1, 1]);
  });

  await test.step("a worker that fails a job can hold the whole queue", async () => {
    await api("POST queues/sms/jobs", [{ data: 1 }, { data: 2 }]);
    const [job] = (await api("POST queues/sms/claims", {})).json;
    const body = { error: "429", delayMs: 60_000, wholeQueue: true };
    assertEquals(codeOf(await api(`POST queues/sms/claims/${job.receipt}/fail`, body)), "204");
    assertEquals((await api("POST queues/sms/claims", { waitMs: 0 })).json, []);
  });
});
