// Every operation that sends a request, against every fault. The error follows from the operation's
// effect and from whether a broker may have applied the request (spec/client.md §4.1).

import type { FelixClaim } from "../groups/claim.ts";
import type { FelixGroup } from "../groups/group_handle.ts";
import { assert, assertEquals, assertInstanceOf, assertRejects } from "@std/assert";
import type { FelixClient } from "../client_types.ts";
import {
  ConnectionError,
  InvalidArgumentError,
  OutcomeUnknownError,
  TimeoutError,
} from "../errors/classes.ts";
import { FelixError } from "../errors/felix_error.ts";
import { ABORT_REASON, type Fault, FAULTS, underFault } from "../../tests/scripted/faults.ts";
import { connectTo } from "../testing/fixture.ts";
import { MemoryBroker } from "../../tests/scripted/memory_broker.ts";
import { ScriptedBroker } from "../../tests/scripted/scripted_broker.ts";
import { on } from "../testing/scripts.ts";
import { test } from "../../tests/scripted/virtual_time.ts";
import type { CallOptions } from "../types.ts";
import type { Effect } from "./retry_policy.ts";

const RECORD = { shard: 0, offset: 0n, attempts: 1 };
const LARGE = "x".repeat(2000);

async function handlesOf(client: FelixClient) {
  const [stream, queue] = [client.stream("orders"), client.queue("orders")];
  const group = stream.group("g");
  return {
    stream,
    queue,
    group,
    cache: client.cache("sessions"),
    counters: client.counters("sessions"),
    claim: group.claimed(RECORD),
    job: await queue.add(1),
    producer: await stream.producer(),
  };
}

type Handles = Awaited<ReturnType<typeof handlesOf>>;
/** A row that takes `value` is also run with one that exceeds the broker's frame limit. */
type Run = (handles: Handles, options: CallOptions, value: string) => Promise<unknown>;

const ROWS: Record<Effect, Record<string, Run>> = {
  read: {
    "stream.read": ({ stream }, o) => stream.read(o),
    "stream.offsetAt": ({ stream }, o) => stream.offsetAt(new Date(1), o),
    "stream.state": ({ stream }, o) => stream.state("s", o),
    "stream.routing": ({ stream }, o) => stream.routing(o),
    "stream.ackDurability": ({ stream }, o) => stream.ackDurability(o),
    "stream.groups": ({ stream }, o) => stream.groups(o),
    "stream.producer": ({ stream }, o) => stream.producer(o),
    "stream.subscribe": ({ stream }, o) => stream.subscribe(o),
    "cache.get": ({ cache }, o, value) => cache.get(value, o),
    "cache.getText": ({ cache }, o) => cache.getText("k", o),
    "cache.entries": ({ cache }, o) => Array.fromAsync(cache.entries(o)),
    "cache.getMany": ({ cache }, o) => cache.getMany(["k"], o),
    "cache.entry": ({ cache }, o) => cache.entry("k", o),
    "cache.keys": ({ cache }, o) => cache.keys(o),
    "cache.stats": ({ cache }, o) => cache.stats(o),
    "cache.shards": ({ cache }, o) => cache.shards(o),
    "cache.watch": ({ cache }, o) => cache.watch({ key: "k", ...o }),
    "cache.mirror": ({ cache }, o) => cache.mirror({ prefix: "", ...o }),
    "counters.get": ({ counters }, o) => counters.get("k", o),
    "group.poll": ({ group }, o) => group.poll(o),
    "group.describe": ({ group }, o) => group.describe(o),
    "group.deadLetters": ({ group }, o) => group.deadLetters(o),
    "group.readDeadLetters": ({ group }, o) => Array.fromAsync(group.readDeadLetters(o)),
    "queue.claim": ({ queue }, o) => queue.claim(o),
    "queue.jobs": ({ queue }, o) => Array.fromAsync(queue.jobs("waiting", o)),
    "queue.counts": ({ queue }, o) => queue.counts(o),
    "queue.settings": ({ queue }, o) => queue.settings(o),
    "queue.schedules": ({ queue }, o) => queue.schedules(o),
    "queue.events": ({ queue }, o) => queue.events(o),
    "job.info": ({ job }, o) => job.info(o),
    "job.output": ({ job }, o) => Array.fromAsync(job.output({ ...o, follow: false })),
  },
  repeatable: {
    "stream.publish at least once": ({ stream }, o) =>
      stream.publish("v", { ...o, delivery: "atLeastOnce" }),
    "cache.touch": ({ cache }, o) => cache.touch("k", { ...o, ttlMs: 1 }),
    "cache.clear": ({ cache }, o) => cache.clear(o),
    "cache.put with idempotentRetry": ({ cache }, o) =>
      cache.put("k", "v", { ...o, idempotentRetry: true }),
    "producer.publish": ({ producer }, o, value) => producer.publish(value, o),
    "producer.publishBatch": ({ producer }, o) => producer.publishBatch(["v"], o),
    "producer.publishBatches": ({ producer }, o) => producer.publishBatches([["v"]], o),
    "claim.ack": ({ claim }, o) => claim.ack(o),
    "claim.nack": ({ claim }, o) => claim.nack(o),
    "claim.extend": ({ claim }, o) => claim.extend(1000, o),
    "claim.extendToTimeout": ({ claim }, o) => (claim as FelixClaim).extendToTimeout(1000, 1, o),
    "claim.deadLetter": ({ claim }, o) => claim.deadLetter(o),
    "group.ackAll": ({ group, claim }, o) => group.ackAll([claim], o),
    "group.discard": ({ group }, o) => group.discard(RECORD, o),
    "group.redrive": ({ group }, o) => group.redrive(RECORD, o),
    "group.sendRedrive": ({ group }, o) => (group as FelixGroup).sendRedrive(RECORD, o),
    "group.update": ({ group }, o) => (group as FelixGroup).update({ ordered: true }, o),
    "group.seek if new": ({ group }, o) => group.seek("earliest", { ...o, ifNew: true }),
    "queue.add": ({ queue }, o, value) => queue.add(value, o),
    "queue.addMany": ({ queue }, o) => queue.addMany([{ data: 1 }, { data: 2 }], o),
    "queue.cancelAll": ({ queue }, o) => queue.cancelAll({ ...o, key: "k" }),
    "queue.drain": ({ queue }, o) => queue.drain(o),
    "queue.schedule": ({ queue }, o, value) => queue.schedule("s", { everyMs: 1000 }, value, o),
    "queue.unschedule": ({ queue }, o) => queue.unschedule("s", o),
    "queue.configure": ({ queue }, o) => queue.configure({ concurrency: 1 }, o),
    "queue.pause": ({ queue }, o) => queue.pause(o),
    "queue.resume": ({ queue }, o) => queue.resume(o),
    "job.cancel": ({ job }, o) => job.cancel(o),
    "job.promote": ({ job }, o) => job.promote(o),
    "job.send": ({ job }, o, value) => job.send("n", value, o),
  },
  once: {
    "stream.publish": ({ stream }, o, value) => stream.publish(value, o),
    "stream.publish if": ({ stream }, o) => stream.publish("v", { ...o, expectedOffset: 0n }),
    "stream.publishBatch": ({ stream }, o) => stream.publishBatch(["v"], o),
    "stream.commit": ({ stream }, o, value) => stream.commit(value, o),
    "stream.trim": ({ stream }, o) => stream.trim(1n, { ...o, expectedOffset: 2n }),
    "cache.put": ({ cache }, o, value) => cache.put("k", value, o),
    "cache.delete": ({ cache }, o) => cache.delete("k", o),
    "cache.putIf": ({ cache }, o, value) => cache.putIf("k", value, "absent", o),
    "cache.deleteIf": ({ cache }, o) => cache.deleteIf("k", 1n, o),
    "counters.add": ({ counters }, o) => counters.add("k", 1, o),
    "counters.addWithExpiry": ({ counters }, o) =>
      counters.addWithExpiry("k", 1, { ...o, ttlMs: 1000 }),
    "counters.delete": ({ counters }, o) => counters.delete("k", o),
    "group.seek": ({ group }, o) => group.seek("earliest", o),
    "group.delete": ({ group }, o) => group.delete(o),
  },
};

/** Rows whose request asks for a shard count. */
const LOOKUPS = ["stream.routing", "stream.ackDurability", "cache.shards"];
/** Rows whose error in doubt keeps the class and code of its cause, also after a timeout. */
const KEEPS_CLASS =
  /^(job\.|cache\.(touch|clear)|queue\.(?!add)|group\.(discard|\w+drive|update|seek if))/;

/** Methods that send no request of their own: they are local, or made of the rows above. */
const WITHOUT_REQUEST: Record<keyof Handles, string> = {
  stream: "publishMany batcher writable group lacksRetention",
  cache: "putVersioned getOrMiss getOrSet withLock tryLock",
  counters: "",
  producer: "resolve close newId stop end",
  group: "pollAs claimed claimOf consume consumeBatch startWorker",
  claim: "header traced text json complete fail ackInBatch release hold",
  queue:
    "request work workBatch claimed link childJobs job retryDead runSchedule ensureRetention " +
    "status",
  job: "follow result retry census findOutput",
};

async function check(effect: Effect, name: string, run: Run, fault: Fault): Promise<void> {
  const isTooLarge = fault === "above the broker's frame limit";
  if (isTooLarge && run.length < 3) return;
  const { error, received, wasRedirected, redirects } = await underFault(fault, async (client) => {
    const handles = await handlesOf(client);
    return (options) => run(handles, options, isTooLarge ? LARGE : "v");
  }, { isLookup: LOOKUPS.includes(name) });
  const isInDoubt = FAULTS[fault] && effect !== "read";
  assertEquals(error instanceof OutcomeUnknownError, isInDoubt, `${error}`);
  if (fault === "aborted in flight") {
    return assertEquals(isInDoubt ? (error as Error).cause : error, ABORT_REASON);
  }
  assertInstanceOf(error, FelixError);
  assertEquals(error.outcomeUnknown, isInDoubt);
  if (isTooLarge) assertEquals([error.code, received], ["limit_exceeded", 0]);
  if (fault === "lost before sending") assertInstanceOf(error, ConnectionError);
  if (fault === "lost once, then refused") assertEquals(received, effect === "once" ? 1 : 2);
  if (fault.endsWith("refused") && !isInDoubt) assertEquals(error.code, "forbidden");
  assertEquals(redirects, wasRedirected ? [1, 1] : [0, 0], "redirects");
  if (fault === "unanswered" && effect === "read") {
    assertEquals([error.code, error.retryable], ["timeout", true]);
  }
  if (!isInDoubt) return;
  if (fault === "unanswered" && KEEPS_CLASS.test(name)) assertInstanceOf(error, TimeoutError);
  else if (fault === "unanswered" || effect === "once") assertEquals(error.code, "outcome_unknown");
  if (fault === "lost after sending" && (KEEPS_CLASS.test(name) || name.startsWith("claim."))) {
    assertInstanceOf(error, ConnectionError);
    assertEquals(error.code, "connection");
  }
}

for (const fault of Object.keys(FAULTS) as Fault[]) {
  test(`the error of every operation is true when its request is ${fault}`, async () => {
    const wrong: string[] = [];
    for (const [effect, rows] of Object.entries(ROWS)) {
      for (const [name, run] of Object.entries(rows)) {
        await check(effect as Effect, name, run, fault)
          .catch((error) => wrong.push(`${name}: ${error.message.replace(/\s+/g, " ")}`));
      }
    }
    assert(wrong.length === 0, wrong.join("\n"));
  });
}

test("every operation rejects an option that it would ignore, and sends nothing", async () => {
  const { read, repeatable, once } = ROWS;
  const { "claim.extendToTimeout": _, "group.sendRedrive": __, ...writes } = repeatable;
  const { error, received } = await underFault("refused", async (client) => {
    const handles = await handlesOf(client);
    return async () => {
      for (const run of Object.values({ ...read, ...writes, ...once })) {
        // The call is outside `assertRejects`, because it must not throw.
        const call = run(handles, { timeout: 5 } as CallOptions, "v");
        await assertRejects(() => call, InvalidArgumentError, "has no option timeout");
      }
    };
  });
  assertEquals([error, received], [undefined, 0]);
});

test("every method of a handle is a row, or sends no request of its own", async () => {
  const rows = Object.values(ROWS).flatMap(Object.keys);
  const unlisted: string[] = [];
  await underFault("refused", async (client) => {
    for (const [kind, handle] of Object.entries(await handlesOf(client))) {
      const known = ["constructor", ...WITHOUT_REQUEST[kind as keyof Handles].split(" ")];
      const members = Object.getOwnPropertyDescriptors(Object.getPrototypeOf(handle));
      for (const [name, { value }] of Object.entries(members)) {
        const isListed = known.includes(name) || rows.includes(`${kind}.${name}`);
        if (typeof value === "function" && !isListed) unlisted.push(`${kind}.${name}`);
      }
    }
    return () => Promise.resolve();
  });
  assertEquals(unlisted, []);
});

test("a write that one shard applied and another refused is not reported as refused", async () => {
  const types = ["deno.job_add", "deno.schedule_upsert", "deno.schedule_delete"] as const;
  const script = on([...types, "deno.queue_drain", "group_delete"], (stream, message) => {
    if (script.seen > 1) return stream.refuse("limit_exceeded", "fatal");
    const { request_id } = message;
    if (message.type === "deno.job_add") {
      stream.send({ type: "deno.job_added", request_id, jobs: [{ offset: 0n }] });
    } else if (message.type === "deno.queue_drain") {
      stream.send({ type: "deno.queue_drained", request_id, count: 1 });
    } else if (message.type === "group_delete") {
      stream.send({ type: "group_deleted", request_id, existed: true });
    } else stream.send({ type: "deno.job_changed", request_id, found: true });
  });
  const memory = new MemoryBroker({ orders: 2 });
  await using broker = await ScriptedBroker.start(script, { memory });
  await using client = await connectTo(broker);
  const queue = client.queue("orders");
  const writes = [
    () => queue.addMany([{ data: 1 }, { data: 2 }]),
    () => queue.schedule("s", { everyMs: 1000 }, 1),
    () => queue.unschedule("s"),
    () => queue.drain(),
    () => client.group("orders", "g").delete(),
  ];
  for (const write of writes) {
    script.seen = 0;
    await assertRejects(write, OutcomeUnknownError);
    assertEquals((await assertRejects(write, FelixError)).outcomeUnknown, false);
  }
});
