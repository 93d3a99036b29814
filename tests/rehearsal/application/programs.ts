// Small programs, written as the guides would write them. A wrong answer throws, and so counts as a
// failed call.

import type { FelixClient } from "@felix/client";
import { rateLimitStore } from "@felix/client/express-rate-limit";
import { sessionStore } from "@felix/client/express-session";
import { equal, ok } from "node:assert/strict";
import { EventEmitter, once } from "node:events";
import { promisify } from "node:util";
import { CREATE, type Program, type Round, type Scene } from "./scene.ts";

/** Shorter than the defaults, so that a disturbance of ten seconds outlasts a claim or a lock. */
const LEASE_MS = 6000;
const WAIT = { timeoutMs: 60_000 };

function arrival(events: EventEmitter, name: string): Promise<unknown> {
  return once(events, name, { signal: AbortSignal.timeout(WAIT.timeoutMs) });
}

type Callback = (error: unknown, value?: unknown) => void;

function sessions({ client, calls, work }: Scene): Round {
  class Store {
    declare get: (id: string, done: Callback) => void;
    declare set: (id: string, session: unknown, done: Callback) => void;
    declare touch: Store["set"];
  }
  const store = sessionStore({ Store }, client.cache("sessions", CREATE));
  return async (id) => {
    await promisify(store.set)(id, { user: "ada", cookie: { expires: null } });
    await calls(50, async (n) => {
      const session = await promisify(store.get)(id);
      ok(session);
      await work(n);
      await promisify(store.touch)(id, session);
    });
  };
}

function rateLimit({ client, calls, work }: Scene): Round {
  const counters = client.counters("limits", CREATE);
  const store = rateLimitStore(counters);
  return (id) =>
    calls(50, async (n) => {
      ok((await store.increment(id)).totalHits <= 50);
      await work(n);
      await Promise.all([counters.add("views", 1), counters.get("views")]);
    });
}

function pages({ client, calls, work }: Scene): Round {
  const cache = client.cache("pages", CREATE);
  const load = (key: string, edition: string) =>
    cache.getOrSet(key, async () => {
      await work(key + edition);
      return edition.repeat(30_000);
    }, { ttlMs: 600_000 });
  return async (id) => {
    const keys = Array.from({ length: 100 }, (_, n) => `${id}/${n}`);
    await calls(200, (n) => load(`${id}/${n % 100}`, "a"));
    await calls(10, async (n) => {
      await cache.delete(`${id}/${n}`);
      await load(`${id}/${n}`, "b");
      equal((await cache.getText(`${id}/${n}`))?.[0], "b");
    });
    await calls(1, () => cache.getMany(keys));
  };
}

async function reports({ client, calls, work }: Scene): Promise<Round> {
  const cache = client.cache("rows", CREATE);
  const keys = Array.from({ length: 100 }, (_, n) => `row:${n}`);
  await Promise.all(keys.map((key) => cache.put(key, new Uint8Array(30_000))));
  return async () => {
    for (let report = 0; report < 14; report++) {
      await calls(1, async () => equal((await cache.getMany(keys)).size, keys.length));
      await work(report);
    }
  };
}

function locks({ client, calls, work, lockLeaseMs }: Scene): Round {
  const cache = client.cache("locks", CREATE);
  const leaseMs = lockLeaseMs ?? LEASE_MS;
  return (id) => calls(10, (n) => cache.withLock(`${id}/${n % 5}`, () => work(n), { leaseMs }));
}

function jobs({ client, calls, work, standby }: Scene): Round {
  const serve = (on: FelixClient) =>
    on.queue<number, number>("mail", CREATE).work(async ({ data, attempts }) => {
      if (data % 5 === 4 && attempts === 1) throw new Error("the mail server is busy");
      await work(data);
      return data;
    }, { concurrency: 20, visibilityMs: LEASE_MS, retry: { baseMs: 50 }, onError() {} });
  serve(client);
  standby(serve);
  const mail = client.queue<number, number>("mail", CREATE);
  return () => calls(10, async (n) => equal(await (await mail.add(n)).result(WAIT), n));
}

function workflow({ client, calls, work }: Scene): Round {
  const orders = client.queue<number, string>("checkout", CREATE);
  orders.work(async (job) => {
    await job.step("charge", () => work(`charge ${job.data}`));
    const approver = await job.waitFor("approval");
    await job.step("ship", () => work(`ship ${job.data}`));
    return `approved by ${approver}`;
  }, { concurrency: 10 });
  return () =>
    calls(10, async (n) => {
      const order = await orders.add(n);
      await order.send("approval", "ada");
      equal(await order.result(WAIT), "approved by ada");
    });
}

function view({ client, calls, work }: Scene, ordered: boolean): Round {
  const stream = client.stream(ordered ? "ledger" : "stock", CREATE);
  const applied = new EventEmitter();
  stream.group("view", ordered ? { ordered } : {}).consume(async (event) => {
    await work(event.text());
    applied.emit(event.text());
  });
  return (id) =>
    calls(30, (n) =>
      Promise.all([
        arrival(applied, `${id}/${n}`),
        stream.publish(`${id}/${n}`, { subject: `orders.${n % 10}` }),
      ]));
}

async function subscriber({ client, calls, work }: Scene): Promise<Round> {
  const stream = client.stream("news", CREATE);
  const events = await stream.subscribe();
  return async (id) => {
    const publish = (n: number) => stream.publish(`${id}/${n}`);
    await calls(100, publish);
    await Promise.all([work("first"), work("second").then(() => calls(100, publish))]);
    await stream.publish("end");
    let count = 0;
    while ((await events.next(WAIT))?.text() !== "end") ok(++count <= 200);
    equal(count, 200);
  };
}

async function replay({ client, calls, work }: Scene): Promise<Round> {
  const stream = client.stream("history", CREATE);
  const records = Array.from({ length: 1000 }, () => new Uint8Array(4000));
  await stream.publishBatch(records);
  return () =>
    calls(1, async () => {
      const events = await stream.subscribe({ start: "earliest" });
      for (const _ of records) await work(`${(await events.next(WAIT))?.offset}`);
      await events.close();
    });
}

export const PROGRAMS: Readonly<Record<string, Program>> = {
  "sessions": { start: sessions },
  "rate limit": { start: rateLimit },
  "pages": { start: pages },
  "reports": { start: reports },
  "locks": { start: locks },
  "jobs": { start: jobs },
  "workflow": { start: workflow },
  "view": { start: (scene) => view(scene, false) },
  "ordered view": { start: (scene) => view(scene, true) },
  "subscriber": { start: subscriber },
  "replay": { start: replay },
};
