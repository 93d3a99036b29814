// What a beginner's mistakes cause (spec/client.md §16): none is silent, and each says what to do.

import { connect, type FelixClient } from "@felix/client";
import { AdminClient } from "@felix/client/admin";
import {
  InvalidArgumentError,
  JobError,
  NotFoundError,
  UnsupportedError,
} from "@felix/client/errors";
import { assertEquals, assertMatch, assertRejects, assertThrows } from "@std/assert";
import { connectTo } from "../support/dev_client.ts";
import { testsOnOneBroker } from "../support/one_broker.ts";
import { poll } from "../support/poll.ts";
import type { DevBroker } from "../support/servers.ts";

function withWarnings(run: (client: FelixClient, warnings: string[]) => Promise<void>) {
  return async (broker: DevBroker, namespace: string) => {
    const warnings: string[] = [];
    const warn = (text: string) => warnings.push(text);
    const logger = { debug() {}, info() {}, error() {}, warn };
    await using client = await connectTo(broker, { namespace, logger });
    await run(client, warnings);
  };
}

const wrong = (value: unknown) => value as never;

testsOnOneBroker("first mistakes", { durable: true }, {
  "a value in place of options is refused": withWarnings(async (client) => {
    const [stream, queue] = [client.stream("events"), client.queue("events")];
    const [cache, five] = [client.cache("sessions"), wrong(5)];
    await using events = await stream.subscribe();
    await using watch = await cache.watch({ key: "k" });
    const job = await queue.add(1);
    const calls: Record<string, () => unknown> = {
      "cache.put": () => cache.put("k", "v", five),
      "watch.next": () => watch.next(five),
      "subscription.next": () => events.next(five),
      publishMany: () => stream.publishMany([{ payload: "1", key: "k" }], five),
      group: () => stream.group("g", five),
      "queue.add": () => queue.add(1, five),
      "queue.counts": () => queue.counts(five),
      "queue.retryDead": () => queue.retryDead(five),
      "queue.schedules": () => queue.schedules(five),
      "queue.unschedule": () => queue.unschedule("none", five),
      "queue.settings": () => queue.settings(five),
      "queue.configure": () => queue.resume(five),
      "job.promote": () => job.promote(five),
      "job.cancel": () => job.cancel(five),
      "job.follow": () => Array.fromAsync(job.follow(five)),
      "claim.complete": async () => (await queue.claim())[0]!.complete(1, five),
      namespace: () => client.namespace("other").cache("sessions", five),
      close: () => client.close(five),
      "queue.work": () => queue.work(() => {}, five).stop(),
      "queue.workBatch": () => queue.workBatch(() => {}, five).stop(),
    };
    for (const [name, call] of Object.entries(calls)) {
      const text = `${name} got a number in place of its options`;
      await assertRejects(async () => await call(), InvalidArgumentError, text);
    }
  }),

  "a refusal names the type": withWarnings(async (client) => {
    const [queue, stream] = [client.queue("events"), client.stream("events")];
    const ordered = stream.group("g", { ordered: true });
    class Row {
      payload = "";
      ifUnchanged = true;
    }
    const refused: Record<string, () => unknown> = {
      "read its result with `for await`": () => stream.subscribe(wrong(() => {})),
      "a Date in place of its options": () => queue.add(1, wrong(new Date())),
      "a boolean as force, not a string": () => queue.job("a").cancel({ force: wrong("false") }),
      "a function as onError, not a string": () => queue.work(() => {}, { onError: wrong("log") }),
      "an object as retry, not a number": () => queue.work(() => {}, { retry: wrong(3) }),
      "an array of keys, not a string": () => client.cache("sessions").getMany(wrong("key")),
      "timeoutMs must be a number above 0": () => ordered.consume(() => {}, { timeoutMs: 0 }),
      "remove lingerMs": () => ordered.consumeBatch(() => {}, { lingerMs: 5 }),
      "did you mean subject?": () => stream.publishBatch([wrong({ payload: "", subjct: "a" })]),
      "takes no delayMs in a record": () =>
        stream.batcher().add(wrong({ payload: "", delayMs: 1 })),
      "takes no id in a record": () =>
        stream.publishMany([wrong({ payload: "", offset: 1, id: 1 })]),
      "takes no ifUnchanged in a record": () => stream.publishBatch([new Row()]),
      "paused must be true or false": () => queue.configure({ paused: wrong("false") }),
      "keep must be true or false": () => queue.configure({ keep: wrong(0) }),
      "backoff has no member type": () =>
        queue.configure({ backoff: wrong({ baseMs: 1, type: "fixed" }) }),
      "give only one of them": () => stream.publish("", { subject: "a", recordKey: "b" }),
      "give each record its key": () => stream.publishMany(["a"], wrong({ key: "k" })),
    };
    for (const [text, call] of Object.entries(refused)) {
      await assertRejects(async () => await call(), InvalidArgumentError, text);
    }
    assertEquals((await queue.counts(wrong(false))).waiting, 0);
    await stream.publish("read", { subject: "a.b" });
    await stream.publish("read", { recordKey: Uint8Array.of(0xff, 32) });
    await stream.publishBatch((await stream.read()).records);
    const keys = (await stream.read()).records.map(({ recordKey }) => recordKey);
    assertEquals(keys.slice(2), keys.slice(0, 2));
  }),

  "a record with too many headers fails alone": withWarnings(async (client) => {
    const stream = client.stream("events");
    const headers = Array.from({ length: 1025 }, (_, at) => [`h${at}`, ""] as const);
    const [batcher, producer] = [stream.batcher(), await stream.producer()];
    const settled = await Promise.allSettled([{}, { headers }, {}].flatMap((fields) => [
      batcher.add({ payload: "", ...fields }),
      producer.publish("", fields),
      stream.publish("", { ...fields, ack: "none" }),
    ]));
    const codes = settled.map((each) => "reason" in each ? each.reason.code : "");
    assertEquals(codes.join(), ",,,limit_exceeded,limit_exceeded,limit_exceeded,,,");
  }),

  "the command for a missing stream has its name and namespace": withWarnings(async (client) => {
    for (const call of [() => client.stream("a").publish(""), () => client.queue("a").add(1)]) {
      const { message } = await assertRejects(call, NotFoundError);
      assertMatch(message, /`felix stream create a --namespace \S+`/);
    }
  }),

  "what could never work is refused": withWarnings(async (client) => {
    const address = wrong("localhost:5000");
    await assertRejects(() => connect(address), InvalidArgumentError, "not a string");
    assertThrows(() => new AdminClient(address), InvalidArgumentError, "not a string");
    assertThrows(() => client.group("events", "g").consume(wrong({})), InvalidArgumentError);
    const stream = client.stream("events");
    const advice: Record<string, () => Promise<unknown>> = {
      "an array": () => stream.publishBatch(wrong("abc")),
      "JSON.stringify": () => stream.publish(wrong({ a: 1 })),
      "0n": () => stream.subscribe({ start: wrong(0) }),
      "at must be a number or a Date": () => client.queue("events").add(1, { at: wrong("2030") }),
    };
    for (const text in advice) await assertRejects(advice[text]!, InvalidArgumentError, text);
  }),

  "a missing queue, stream or cache says how to create it": withWarnings(async (client) => {
    await Promise.all([
      assertRejects(() => client.queue("none").add(1), NotFoundError, "{ create: true }"),
      assertRejects(() => client.stream("none").publish("1"), NotFoundError, "stream create"),
      assertRejects(() => client.cache("none").get("k"), NotFoundError, "cache create"),
    ]);
  }),

  "a replay that reads what an error's copy lacks warns": withWarnings(async (client, warnings) => {
    const [queue, error] = [client.queue("events"), Object.assign(new Error(), { socket: wrong })];
    await using _worker = queue.work(async (job) => {
      await job.step("call", () => Promise.reject(error), { attempts: 1 })
        .catch(({ socket }) => socket);
      await job.waitFor("go");
    });
    const job = await queue.add(null);
    await poll(async () => (await job.info())?.state === "parked");
    await job.send("go", true);
    await job.result();
    assertMatch(warnings.join(), /error of "call" lacks \(its member "socket"\)/);
  }),

  "only a worker without onError logs dead jobs": withWarnings(async (client, warnings) => {
    const queue = client.queue("events");
    const deathsWith = async (options: object) => {
      await using _worker = queue.work(() => Promise.reject(new Error("sold out")), options);
      const jobs = await queue.addMany(Array(12).fill({ data: 1, attempts: 1 }));
      for (const job of jobs) await assertRejects(() => job.result(), JobError);
      return warnings.splice(0).filter((text) => text.includes("is dead"));
    };
    assertEquals(await deathsWith({ onError() {} }), []);
    const deaths = await deathsWith({});
    assertEquals(deaths.length, 10);
    assertMatch(deaths[0]!, /^job "0@12.*" of events is dead after attempt 1: ".*sold out"$/);
    assertMatch(deaths[9]!, /no more are logged/);
  }),

  "a dead final run is not logged as a dead job": withWarnings(async (client, warnings) => {
    const queue = client.queue("events");
    await queue.claim({ ended: true, waitMs: 0 });
    await client.queue("events", { group: "workers.end" }).configure({ attempts: 1 });
    await using _worker = queue.work(() => 1, { onEnd: () => Promise.reject(new Error("down")) });
    await queue.add(1, { id: "my job" });
    const text = await poll(() => warnings.find((text) => text.includes("is dead")));
    assertMatch(text, /^onEnd of job "my job" of events is dead after attempt 1: ".*down"\. /);
    assertMatch(text, /run `felix job retry events 'my job' --group workers\.end --tenant /);
  }),
});

Deno.test("a runtime that is too old is refused, with the version that it needs", async () => {
  const method = Object.getOwnPropertyDescriptor(Uint8Array.prototype, "toBase64");
  Reflect.deleteProperty(Uint8Array.prototype, "toBase64");
  try {
    const connecting = () => connect({ addresses: [], tenant: "t1", token: "token" });
    await assertRejects(connecting, UnsupportedError, "use Node 26");
  } finally {
    Object.defineProperty(Uint8Array.prototype, "toBase64", method!);
  }
});
