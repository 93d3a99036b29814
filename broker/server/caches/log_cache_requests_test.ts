// A pending response is charged with its value, so that a stream's gets cannot fill the memory. A
// get joins the log's queue of writes only if it must.

import { ByteWriter } from "@felix/wire";
import { assertEquals } from "@std/assert";
import { CacheForwards } from "../forwarding/cache_forwards.ts";
import { AnswerBudget } from "../output/answer_budget.ts";
import { OrderedAnswers } from "../output/ordered_answers.ts";
import { KeyOrder } from "./key_order.ts";
import { LogCacheRequests } from "./log_cache_requests.ts";

const VALUE = new Uint8Array(256 * 1024);
const NAMED = { tenant_id: "t", namespace: "n", cache: "c", key: "k" };
const CLIENT = { features: 0 } as never;
const never = () => new Promise<never>(() => {});

function openStream(isByKey = false) {
  const context = { wallMs: () => 0, metrics: { cache: {} } } as never;
  const outbox = { writer: new ByteWriter() } as never;
  const answers = new OrderedAnswers(new AnswerBudget(), outbox, () => {}, isByKey);
  /** Sends requests until the stream reads no more; returns how many are pending. */
  const fill = (send: () => void) => {
    while (!answers.full) send();
    return answers.owed;
  };
  return { context, outbox, answers, fill };
}

for (const type of ["cache_get", "cache_delete"]) {
  const request = { ...NAMED, type } as never;

  Deno.test(`${type} is charged with the stored value, or with that of a pending put`, () => {
    for (const isStored of [true, false]) {
      const { context, answers, fill } = openStream();
      const requests = new LogCacheRequests(context, CLIENT, answers, new KeyOrder());
      const entryOf = () => isStored ? { bytes: VALUE.length } : undefined;
      const log = { entryOf, get: never, getInOrder: never, put: never, delete: never } as never;
      if (!isStored) requests.put(log, { ...NAMED, request_id: 1n }, VALUE, null);
      assertEquals(fill(() => requests.serve(request, log, true, never)), 4);
    }
  });

  Deno.test(`a forwarded ${type} is charged with the size of the recent values`, async () => {
    const { context, outbox, answers, fill } = openStream();
    const by = { node: "n2", generation: 1 };
    const result = { kind: "cached", value: VALUE, version: null, isApplied: true, by };
    const owner = { send: () => Promise.resolve(result) } as never;
    const forwards = new CacheForwards(context, owner, CLIENT, outbox, answers, new KeyOrder());
    const send = () => forwards.serve(request, {} as never, true);
    assertEquals(fill(send), 16);
    await answers.allAnswered();
    assertEquals(fill(send), 4);
    await answers.allAnswered();
  });
}

Deno.test("with answers by key, a get is read in order only behind a write of its key", () => {
  const { context, answers } = openStream(true);
  const requests = new LogCacheRequests(context, CLIENT, answers, new KeyOrder());
  const reads: string[] = [];
  const noting = (read: string) => () => {
    reads.push(read);
    return never();
  };
  const log = { entryOf() {}, get: noting("now"), getInOrder: noting("in order"), put: never };
  const get = () => {
    requests.serve({ ...NAMED, type: "cache_get" } as never, log as never, true, never);
  };
  requests.put(log as never, { ...NAMED, key: "other", request_id: 1n }, VALUE, null);
  get();
  get();
  requests.put(log as never, { ...NAMED, request_id: 2n }, VALUE, null);
  get();
  assertEquals(reads, ["now", "now", "in order"]);
});
